/**
 * Start-up time and agent memory, interleaved with another built checkout:
 * `node test/benchmarks/start-up.ts OTHER_CHECKOUT [ROUNDS]`.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { median } from 'simple-statistics'
import { temporaryFolder } from '../support/temporary-folder.ts'

const [other, rounds = '5'] = process.argv.slice(2)
if (other === undefined) throw new Error('usage: start-up.ts OTHER_CHECKOUT [ROUNDS]')
const root = resolve(import.meta.dirname, '../..')

await using folder = await temporaryFolder()
const log = join(folder.path, 'ten-lines.log')
const lines = readFileSync(join(root, 'test/fixtures/flapping/serf-0.log'), 'utf8').split('\n')
writeFileSync(
  log,
  lines
    .filter((line) => /serf:|memberlist:/.test(line))
    .slice(-10)
    .join('\n'),
)

function timed(...args: string[]) {
  const startMs = performance.now()
  const stdout = execFileSync(process.execPath, args, { cwd: folder.path, encoding: 'utf8' })
  return { seconds: (performance.now() - startMs) / 1000, stdout }
}

function measure(checkout: string): Record<string, number> {
  const cli = resolve(checkout, 'dist/harness/cli/main.js')
  const run = timed(cli, 'run', '--duration', '5s', '--json', '--quiet')
  const explain = () => timed(cli, 'explain', log).seconds / timed('-e', '0').seconds
  return {
    'run -d 5s, seconds beyond the 5 s': run.seconds - 5,
    'resident MiB per agent, spans on': JSON.parse(run.stdout).memory.rssBytesPerAgent / 2 ** 20,
    'explain on ten lines / node -e 0': median(Array.from({ length: 3 }, explain)),
  }
}

const results = Array.from({ length: Number(rounds) }, (_, round) =>
  round % 2 === 0
    ? { here: measure(root), there: measure(other) }
    : { there: measure(other), here: measure(root) },
)
console.table(
  Object.keys(results[0].here).map((metric) => ({
    metric,
    here: median(results.map(({ here }) => here[metric])).toFixed(2),
    other: median(results.map(({ there }) => there[metric])).toFixed(2),
    ratio: median(results.map(({ here, there }) => here[metric] / there[metric])).toFixed(2),
  })),
)
