/** Searches for scenarios that break an invariant: `npx node test/simulation/random/main.ts --seeds 4096 --minutes 5`. */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { formatCount } from '../../../analysis/formatting/format.ts'
import { search } from './search.ts'

const HELP = `npx node test/simulation/random/main.ts [--seeds N] [--minutes N] [--members N] [--seed N]

  --seeds N     how many scenarios, 300 by default
  --minutes N   about how long each is before it becomes calm, in virtual time, 1 by default
  --members N   how many there are at first, 8 by default
  --seed N      the same scenarios again`

const number = (value: number) => ({ type: 'string', default: String(value) }) as const
const { values } = parseArgs({
  options: {
    seeds: number(300),
    minutes: number(1),
    members: number(8),
    seed: number(randomInt(2 ** 31)),
    help: { type: 'boolean', default: false },
  },
})
const [seeds, minutes, members, seed] = [
  ...[values.seeds, values.minutes, values.members, values.seed].map(Number),
] as [number, number, number, number]

if (values.help) console.log(HELP)
else if (!(seeds >= 1 && minutes > 0 && members >= 2) || !Number.isSafeInteger(seed)) {
  console.error(HELP)
  process.exitCode = 2
} else {
  const { problem, seen } = await search({ seeds, durationMs: minutes * 60_000, members, seed })
  const words = Object.entries(seen).map(([what, count]) => `${formatCount(count)} ${what}`)
  console.log(`${formatCount(seeds)} scenarios, seed ${seed}: ${words.join(', ')}`)
  if (problem !== undefined) {
    console.error(problem)
    process.exitCode = 1
  }
}
