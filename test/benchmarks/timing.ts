/**
 * The timed stage of `compare` on no-ops: its p99 against a lone run, its false claims, and its duration against another release.
 *
 *   npm run bench -- timing [--subjects HEAD,memberlist,foca] [--tries 3] [--no-realtime] [--busy COMMAND] [--old MAIN_JS] [--out DIR]
 *
 * Start it on an idle machine. `--busy` repeats a shell command, such as a parallel build, beside the comparisons only.
 * `--old` is the `dist/harness/cli/main.js` of another release, which then takes turns with this one.
 *
 * Each comparison is an A/A test of eight blocks, which is the first look of an ordinary one. Noise differs between releases, so
 * `s to ±3 %` extrapolates the time to one precision of the median, by the square of the interval's width.
 */
import { execFileSync, spawn } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'

const ROOT = resolve(import.meta.dirname, '../..')
const CLI = join(ROOT, 'dist/harness/cli/main.js')
const LONE_RUN = '--probe-interval 50ms --warmup 1s --duration 10s --no-bare-rtt'.split(' ')
const PRECISION = 0.03

const { values } = parseArgs({
  options: {
    subjects: { type: 'string', default: 'HEAD,memberlist,foca' },
    tries: { type: 'string', default: '3' },
    'no-realtime': { type: 'boolean', default: false },
    busy: { type: 'string' },
    old: { type: 'string' },
    out: { type: 'string', default: 'results/timing-benchmark' },
  },
})

type Try = Readonly<Record<'seconds' | 'p99S' | 'halfWidth', number>> & {
  readonly claimsChange: boolean
}

const releases = [
  { name: 'this', cli: CLI, flags: values['no-realtime'] ? ['--no-realtime'] : [] },
  ...(values.old ? [{ name: 'old', cli: resolve(values.old), flags: [] }] : []),
]
mkdirSync(values.out, { recursive: true })
for (const subject of values.subjects.split(',')) {
  // Builds are not timed.
  for (const { cli } of releases) compare(cli, subject, ['--blocks', '1', '--duration', '1s'])
  const loneP99sS: number[] = []
  const results = releases.map((release) => ({ ...release, tries: [] as Try[] }))
  for (let count = 0; count < Number(values.tries); count++) {
    loneP99sS.push(loneP99S(subject))
    using _work = values.busy === undefined ? undefined : keepBusy(values.busy)
    for (const { cli, flags, tries } of results)
      tries.push(compare(cli, subject, ['--blocks', '8', ...flags]))
  }
  const rows = results.map(({ name, tries }) => [`${subject}, ${name}`, rowOf(tries, loneP99sS)])
  console.table(Object.fromEntries(rows))
}

function perform<T>(cli: string, args: readonly string[], file: string): T {
  const out = mkdtempSync(resolve(values.out, `${args[0]}-`))
  execFileSync(process.execPath, [cli, ...args, '--quiet', '--out', out], { cwd: ROOT })
  const [path = file] = globSync(join(out, 'results', '*', file))
  return JSON.parse(readFileSync(path, 'utf8'))
}

function loneP99S(subject: string): number {
  const args = ['run', ...(subject === 'HEAD' ? [] : [subject]), ...LONE_RUN]
  return perform<RunRecord>(CLI, args, 'record.json').rtt?.p99 ?? Number.NaN
}

function compare(cli: string, subject: string, flags: readonly string[]): Try {
  const startedAtMs = performance.now()
  const args = ['compare', subject, '--aa', '--no-explain', ...flags]
  const { metrics, verdict, changes = [] } = perform<Comparison>(cli, args, 'comparison.json')
  const [p50, p99] = ['rtt.p50', 'rtt.p99'].map((id) => metrics.find(({ metric }) => metric === id))
  const [low, high] = p50?.interval ?? [Number.NaN, Number.NaN]
  return {
    seconds: (performance.now() - startedAtMs) / 1000,
    p99S: p99?.baseLevel ?? Number.NaN,
    halfWidth: (high - low) / 2,
    claimsChange: changes.length > 0 || verdict === 'regression' || verdict === 'improvement',
  }
}

/** The loop ends by itself if this process is killed. */
function keepBusy(command: string): Disposable {
  const loop = `while kill -0 ${process.pid}; do ${command}; done`
  const { pid } = spawn('sh', ['-c', loop], { detached: true, stdio: 'ignore' })
  return { [Symbol.dispose]: () => void (pid && process.kill(-pid)) }
}

function rowOf(tries: readonly Try[], loneP99sS: number[]): Record<string, number | string> {
  const middle = (read: (one: Try) => number) => Number(median(tries.map(read)).toPrecision(3))
  return {
    'p99, µs': middle(({ p99S }) => 1e6 * p99S),
    '÷ lone run': middle(({ p99S }) => p99S / median(loneP99sS)),
    seconds: middle(({ seconds }) => seconds),
    'p50, ± %': middle(({ halfWidth }) => 100 * halfWidth),
    's to ±3 %': middle(({ seconds, halfWidth }) => seconds * (halfWidth / PRECISION) ** 2),
    claims: `${tries.filter(({ claimsChange }) => claimsChange).length} of ${tries.length}`,
  }
}
