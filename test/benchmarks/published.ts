/** Prints the tables of published and simulated results in agreement/README.md: `npm run bench -- published`, two minutes. */
import { EXPERIMENTS } from '../simulation/published/experiments.ts'
import { printTable } from './rtt/targets.ts'

const figure = (value: number) => String(Number(value.toPrecision(3)))

for (const { name, perform } of EXPERIMENTS) {
  console.log(`${name}\n`)
  printTable(
    [
      { header: 'what', align: 'left' },
      { header: 'published', align: 'right' },
      { header: 'simulated', align: 'right' },
    ],
    (await perform(1)).map(({ what, published, simulated }) => [
      what,
      figure(published),
      figure(simulated),
    ]),
  )
}
