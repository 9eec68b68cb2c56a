/** Where the gates of 0.10.0 and 0.11.0 disagree, a real regression fails and an unchanged input passes. */
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { seededRandom } from '../../../analysis/statistics/seeded-random.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { compareTexts, noisy } from '../../support/compared-texts.ts'
import { adapter } from '../../support/experiment-kinds.ts'
import { mockContext, withRtt } from '../../support/mock-executor.ts'
import { emptyCharts, noVirtualNetwork, useMocks } from '../../support/mocks.ts'
import { scriptedCost } from '../../support/scripted-cost.ts'
import { stagedRuns } from '../../support/staged-runs.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts, noVirtualNetwork)

const benchmarks = (count: number, runs: number, noise: number) => (factor, random) => [
  'benchmark,time_ms',
  ...['parse', 'merge', 'sort', 'hash', 'scan', 'copy']
    .slice(0, count)
    .flatMap((name, at) =>
      noisy((10 + at) * factor, runs, noise, random).map((ms) => `${name},${ms.toFixed(2)}`),
    ),
]
const latencies = (factor, random) =>
  noisy(10 * factor, 600, 0.3, random).map((ms) => `${ms.toFixed(3)}ms`)
const besideTimes = (heading: string, cell: (value: number) => string) => (factor, random) => [
  `time_ms,${heading}`,
  ...noisy(40 * factor, 10, 0.15, random).map(
    (value) => `${(100 + random()).toFixed(2)},${cell(Math.round(value))}`,
  ),
]
const stopwatch = besideTimes(
  'elapsed',
  (s) => `${Math.floor(s / 60)}:${String(s % 60).padStart(2, '0')}`,
)
const unnamed = (factor, random) => ['widgets', ...noisy(50 * factor, 8, 0.01, random)]

describe('with both gates, two files of', () => {
  for (const [name, linesOf, factor, expected] of [
    ['three benchmarks of three runs', benchmarks(3, 3, 0.02), 2, '99 regression regression'],
    ['three benchmarks of three runs', benchmarks(3, 3, 0.01), 1.15, '99 regression regression'],
    ['three benchmarks of three runs', benchmarks(3, 3, 0.02), 1, '3 inconclusive inconclusive'],
    ['three noisy benchmarks', benchmarks(3, 3, 0.15), 2, '99 regression regression'],
    ['three constant benchmarks', benchmarks(3, 3, 0), 2, '99 regression regression'],
    ['three benchmarks of two runs', benchmarks(3, 2, 0.02), 2, '99 regression regression'],
    ['six benchmarks of one run', benchmarks(6, 1, 0.02), 2, '99 regression regression'],
    ['six benchmarks of one run', benchmarks(6, 1, 0.02), 1.1, '3 inconclusive inconclusive'],
    ['600 latencies', latencies, 1, '0 equivalent no-regression'],
    ['600 latencies', latencies, 1.15, '99 regression regression'],
    ['noisy mm:ss beside a time', stopwatch, 1, '0 equivalent no-regression'],
    ['noisy mm:ss beside a time', stopwatch, 2, '99 regression regression'],
    [
      'noisy shares beside a time',
      besideTimes('cpu', (share) => `${share}%`),
      1,
      '0 equivalent no-regression',
    ],
    [
      'noisy numbers beside a time',
      besideTimes('wait_ms', String),
      1,
      '3 inconclusive inconclusive',
    ],
    ['values without a direction', unnamed, 2, '99 regression regression'],
    ['values without a direction', unnamed, 0.5, '1 inconclusive not-measured'],
  ]) {
    test(`${name} that differ by a factor of ${factor} give ${expected}`, async () => {
      await using folder = await temporaryFolder()
      const random = seededRandom(1)
      writeFileSync(join(folder.path, 'a.csv'), linesOf(1, random).join('\n'))
      writeFileSync(join(folder.path, 'b.csv'), linesOf(factor, random).join('\n'))
      const command = 'compare a.csv b.csv --json --fail-on regression --fail-on inconclusive'
      const { code, stdout } = await cliInProcess(command.split(' '), { cwd: folder.path })
      const { verdict, decision } = JSON.parse(stdout)
      assert.equal(`${code} ${verdict} ${decision.answer}`, expected)
      assert.equal((decision.label ?? verdict).toLowerCase().replace(' ', '-'), decision.answer)
    })
  }
})

test('at most 5 % of unchanged tables with few runs are a regression', async () => {
  const random = seededRandom(1)
  const table = (): string => benchmarks(6, 3, 0.3)(1, random).join('\n')
  let claims = 0
  for (let trial = 0; trial < 100; trial++)
    if ((await compareTexts(table(), table())).verdict === 'regression') claims++
  assert.ok(claims <= 5, String(claims))
})

/** Returns a function that compares two commits of a new project, whose runs come from `script`. */
function projectIn(folder: string, script, verdictOf = (result) => result.verdict) {
  const cwd = join(folder, 'project')
  mkdirSync(cwd)
  makeRepository(cwd, 2)
  const text = `export { default } from ${JSON.stringify(adapter(folder))}`
  writeFileSync(join(cwd, 'swimbench.adapter.ts'), text)
  return async (...flags: string[]) => {
    const { executor, measured } = mockContext(script)
    const environment = { XDG_CACHE_HOME: join(folder, 'cache') }
    const args = ['compare', 'main~1', 'main', '--json', '--out', folder, ...flags]
    const { code, stdout } = await cliInProcess(args, { cwd, executor, environment })
    return {
      code,
      verdict: verdictOf(JSON.parse(stdout)) ?? stdout,
      hasMeasured: measured().length > 0,
    }
  }
}

/** The first eight blocks show no change in the RTT, and rule out 15 %. The candidate's memory has doubled in all. */
const lateSlowdown = (factor: number) => {
  const runOf = stagedRuns(1, 0.001)
  return ({ name }) => {
    const { memory } = runOf('steady', {})
    if (!name.includes('candidate')) return { memory, ...withRtt(1e-4) }
    const block = Number(/\d+/.exec(name)?.[0] ?? 0)
    const ratio = block > 8 ? factor : 1 + (factor - 1) / 2 + (block % 2 ? 0.07 : -0.07)
    const rssBytesPerAgent = 2 * memory.rssBytesPerAgent
    return { memory: { ...memory, rssBytesPerAgent }, ...withRtt(1e-4 * ratio) }
  }
}

for (const [factor, flags, code, verdict] of [
  [1.08, ['--fail-on', 'regression'], 99, 'regression'],
  [1.08, [], 0, 'regression'],
  [1, [], 0, 'equivalent'],
]) {
  test(`beside another regression, an RTT of ${factor} times the base's is timed until it is ${verdict}, with exit code ${code}`, async () => {
    await using folder = await temporaryFolder()
    const compare = projectIn(
      folder.path,
      lateSlowdown(factor),
      ({ metrics }) => metrics[0].verdict,
    )
    assert.deepEqual(await compare(...flags), { code, verdict, hasMeasured: true })
  })
}

test('a gate measures again, although the same commits have just passed', async () => {
  await using folder = await temporaryFolder()
  const compare = projectIn(folder.path, () => withRtt(1e-4))
  await compare()
  assert.equal((await compare('--fail-on', 'regression')).hasMeasured, true)
})

test('the counts of a harmless commit have leakedBytes', async () => {
  const edits = [{ name: 'g', path: 'f.go', firstLine: 0, lines: ['{', 'g()'], editedLines: [1] }]
  const side = { paths: new Set(['f.go']), edits, otherChanges: [] }
  const { cost, verdict, exitCodes } = await scriptedCost(() => ({ noise: { all: 0 } }), {
    plan: { soaksOnSuspicion: true },
    setup: { source: { base: side, candidate: side } },
  })
  const soaked = cost.phases.filter(({ leakedBytes }) => leakedBytes).map(({ name }) => name)
  assert.deepEqual(
    [soaked, verdict, exitCodes['any-regression']],
    [['idle', 'turnover'], 'equivalent', 0],
  )
})
