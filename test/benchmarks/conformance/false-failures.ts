/**
 * Runs whole suites on implementations that should pass, each with a new seed. Fails if any case fails even once, or
 * is inconclusive. `--at-once` overlaps suites, which makes their durations upper bounds.
 *
 *     node test/benchmarks/conformance/false-failures.ts [--suites 5] [--at-once 1] [--out .] [IMPLEMENTATION...]
 */
import { parseArgs } from 'node:util'
import { countsText } from '../../../analysis/check/result.ts'
import { check } from '../../../harness/library/api.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    suites: { type: 'string', default: '5' },
    'at-once': { type: 'string', default: '1' },
    out: { type: 'string', default: '.' },
  },
})

const implementations = positionals.length > 0 ? positionals : ['swimbench', 'memberlist@v0.7.0']
const queue = implementations
  .flatMap((name) => Array<string>(Number(values.suites)).fill(name))
  .values()
await Promise.all(Array.from({ length: Number(values['at-once']) }, runSuites))

async function runSuites(): Promise<void> {
  for (const implementation of queue) {
    const { cases, seed, durationS } = await check({ implementation, attempts: 1, out: values.out })
    console.log(
      `${implementation}, seed ${seed}: ${countsText(cases)} in ${durationS.toFixed(0)} s`,
    )
    for (const { name, result, observed, timeline } of cases) {
      if (result !== 'failed' && result !== 'inconclusive') continue
      console.log(`  ${name} ${result}: ${observed} (${timeline})`)
      process.exitCode = 1
    }
  }
}
