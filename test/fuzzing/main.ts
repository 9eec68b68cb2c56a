/** The command line for long fuzzing sessions: `npm run fuzz -- --target strace --minutes 60`. */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { formatCount } from '../../analysis/formatting/format.ts'
import { Counterexample, fuzz } from './fuzz.ts'
import { TARGETS, type TargetName } from './targets.ts'

const HELP = `npm run fuzz -- [--target NAME]… [--minutes N] [--seed N]

  --target NAME  what is fuzzed, all by default: ${Object.keys(TARGETS).join(', ')}
  --minutes N    for how long each, 1 by default
  --seed N       tries the same inputs in the same order again`

const { values } = parseArgs({
  options: {
    target: { type: 'string', multiple: true, default: Object.keys(TARGETS) },
    minutes: { type: 'string', default: '1' },
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    help: { type: 'boolean', default: false },
  },
})
const [minutes, seed] = [Number(values.minutes), Number(values.seed)]
const unknown = values.target.filter((name) => !Object.hasOwn(TARGETS, name))

if (values.help) console.log(HELP)
else if (unknown.length > 0 || !(minutes > 0) || !Number.isInteger(seed)) {
  console.error(HELP)
  process.exitCode = 2
} else {
  for (const name of values.target as TargetName[]) {
    try {
      const inputs = await fuzz(TARGETS[name], seed, minutes * 60_000)
      console.log(`${name}: took all of ${formatCount(inputs)} inputs`)
    } catch (error) {
      if (!(error instanceof Counterexample)) throw error
      console.error(`${name}: ${error.message}\n`)
      process.exitCode = 1
    }
  }
}
