/** Files by their bare names, and one file that has both sides. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { sideNamed } from '../../../../harness/compare/named-side.ts'
import { everySeries } from '../../../../harness/compare/samples/plain-samples.ts'
import { openSamples } from '../../../../harness/compare/samples/sample-source.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { goLines } from '../../../support/compared-texts.ts'
import { emptyCharts, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(emptyCharts)

const around = (level: number): number[] =>
  [1, 1.002, 0.998, 1.001, 0.999, 1].map((one) => one * level)
const hyperfine = (timesS: Record<string, number>): string =>
  JSON.stringify({
    results: Object.entries(timesS).map(([command, timeS]) => ({ command, times: around(timeS) })),
  })

async function outputOf(files: Record<string, string>, args = ['compare', ...Object.keys(files)]) {
  await using folder = await temporaryFolder()
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder.path, name), text)
  return (await cliInProcess(args, { cwd: folder.path })).stdout
}

async function resultOf(files: Record<string, string>, args = ['compare', ...Object.keys(files)]) {
  const stdout = await outputOf(files, [...args, '--json'])
  assert.doesNotMatch(stdout, /hunter/)
  return JSON.parse(stdout)
}

for (const [name, files, expected] of [
  [
    'two files',
    { 'a.txt': goLines('A', around(4)), 'b.txt': goLines('A', around(5)) },
    ['a.txt', '0.25'],
  ],
  [
    'two commands, the new one first',
    { 'a.json': hyperfine({ './new': 5, './old': 4 }) },
    ['./old', '0.25'],
  ],
  [
    'three commands',
    { 'a.json': hyperfine({ 'x -j 1': 4, 'x -j 2 hunter2': 2, 'x -j 4': 5 }) },
    ['x … 1', '-0.50', '0.25'],
  ],
  [
    'two columns',
    {
      'a.csv': `name,old_ms,new_ms\n${around(4)
        .map((one) => `join,${one},5\nsync,${one},2\n`)
        .join('')}`,
    },
    ['old_ms', '0.25', '-0.50'],
  ],
  [
    'two kinds of row',
    {
      'a.csv': `impl,ms\n${around(4)
        .map((one) => `serf,${one}\nfoca,5\n`)
        .join('')}`,
    },
    ['serf', '0.25'],
  ],
] as const)
  test(`${name} are compared without labels`, async () => {
    const { base, verdict, metrics } = await resultOf(files)
    assert.deepEqual(
      [verdict, base, ...metrics.map(({ change }) => change.toFixed(2))],
      ['regression', ...expected],
    )
  })

test('with a file for each run, each kind of request keeps its tail', async () => {
  const recording = (tailMs: number): string =>
    `op,ms\n${'ping,2\n'.repeat(390)}${`ping,${tailMs}\nsync,50\n`.repeat(10)}`
  const files = around(3).flatMap((one, at) => [
    [`old-${at}`, recording(one)],
    [`new-${at}`, recording(4 * one)],
  ])
  const { changes } = await resultOf(Object.fromEntries(files), ['compare', 'old-*', 'new-*'])
  assert.deepEqual(
    changes.map(({ name }) => name),
    ['ping p99'],
  )
})

test('one list alone is refused', async () => {
  assert.match((await resultOf({ 'a.txt': '4\n5\n' })).error.message, /two sides/)
})

test('a branch keeps its name beside a file of that name', async () => {
  await using folder = await temporaryFolder()
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
      cwd: folder.path,
    })
  git('init', '-q', '-b', 'package.json')
  git('commit', '-q', '--allow-empty', '-m', 'First')
  const places = { resultsDir: folder.path, repository: folder.path }
  const sides = [await sideNamed('package.json', places), await sideNamed('./package.json', places)]
  assert.deepEqual(
    sides.map(({ kind }) => kind),
    ['revision', 'samples'],
  )
})

test('a history has a series for each benchmark, from one table or from a file for each day', async () => {
  const days = Array.from({ length: 12 }, (_, at) => ({
    day: `2026-03-${10 + at}`,
    probe: 90 + (at % 2),
    merge: (at < 7 ? 2000 : 2800) + (at % 3),
  }))
  const table = days.map(
    ({ day, probe, merge }) => `${day},Probe,${probe}\n${day},Merge,${merge}\n`,
  )
  const files = {
    'all.csv': `date,benchmark,ns\n${table.join('')}`,
    ...Object.fromEntries(
      days.map(({ day, probe, merge }) => [
        day,
        goLines('Probe', [probe]) + goLines('Merge', [merge]),
      ]),
    ),
  }
  for (const args of [['all.csv'], ['all.csv', '--since', '2026-03-12'], ['2026-*']]) {
    const { series, points } = await resultOf(files, ['history', ...args])
    const steps = series.map(({ id, steps }) => [
      id,
      ...steps.flatMap(({ to, change }) => [points[to].name, change.toFixed(2)]),
    ])
    assert.deepEqual(
      [points.length, ...steps],
      [args.length > 1 ? 10 : 12, ['Probe'], ['Merge', '2026-03-17', '0.40']],
    )
  }
})

test('a summary of hyperfine gives changes without a verdict, with or without ./', async () => {
  const { verdict, metrics } = await resultOf({
    'a.csv': 'command,mean,stddev\n./a,4,1\n./b,4,1',
    'b.csv': 'command,mean,stddev\na,5,1\nb,2,1',
  })
  assert.deepEqual(
    [verdict, ...metrics.map(({ change }) => change.toFixed(2))],
    ['inconclusive', '0.25', '-0.50'],
  )
})

test('a bare file name gives a percentage beside a time too, and a label only the time', async () => {
  const files = { 'a.csv': 'time,cpu\n4,12%\n5,13%' }
  for (const [argument, ids] of [
    ['a.csv', ['time', 'cpu']],
    ['x=a.csv', ['value']],
  ] as const) {
    const { series } = await resultOf(files, ['history', argument])
    assert.deepEqual(
      series.map(({ id }) => id),
      ids,
    )
  }
})

test('the summary asks for more runs only once', async () => {
  for (const other of ['', '\nsync,9']) {
    const text = await outputOf({
      'a.csv': `name,time_ms\njoin,4${other}`,
      'b.csv': `name,time_ms\njoin,5${other}`,
    })
    assert.match(text, /looks 25\.0 % slower/)
    assert.equal(text.match(/measure\s|give\s/gi)?.length, 1)
  }
})

test('the summary leads with a changed time, even if B/op changed by more', async () => {
  const lines = (timeNs: number, bytes: number): string =>
    around(timeNs)
      .map((one) => `BenchmarkJoin-8 100 ${one} ns/op ${bytes} B/op\n`)
      .join('')
  const text = await outputOf({ 'a.txt': lines(400, 800), 'b.txt': lines(300, 100) })
  assert.match(text, /Improvement: Join is 25\.0/)
  assert.match(text, /verdict.*\n +Join +400/)
})

test('the limit of a table counts benchmarks, and not each of their columns', async () => {
  await using folder = await temporaryFolder()
  const seriesOf = async (length: number) => {
    const path = join(folder.path, `${length}.csv`)
    const rows = Array.from({ length }, (_, at) => `join${at * 2},4.5,7.5\n`)
    await writeFile(path, `name,time_ms,cpu_ms\n${rows.join('')}`)
    return everySeries(await openSamples(path))
  }
  assert.equal((await seriesOf(1001)).length, 2002)
  await assert.rejects(seriesOf(2001), /too many series/)
})

test('pairs of columns with two prefixes are the two sides', async () => {
  const rows = around(4).map((one) => `${one},${one * 1.25},${one * 10},${one * 10}\n`)
  const header = 'tcp_time_s,udp_time_s,tcp_rss_mb,udp_rss_mb\n'
  const text = await outputOf({ 'a.csv': header + rows.join('') })
  assert.match(text, /tcp → udp.*Regression: time_s is 25\.0/s)
})

test('too few runs are mentioned once, even if another problem leads', async () => {
  const table = 'name,time_ms\njoin,4\nsync,50\n'
  const text = await outputOf({ 'a.csv': table, 'b.csv': `${table}leave,3,4\n` })
  assert.match(text, /1 problem/)
  assert.equal(text.match(/verdict\s+needs/g)?.length, 1)
})

async function historyText(lines: readonly string[]): Promise<string> {
  const text = await outputOf({ 'a.csv': lines.join('\n') }, ['history', 'a.csv'])
  return text.replace(/\s+/g, ' ')
}

test('a history mentions its problems once, with the remedy', async () => {
  const text = await historyText(['time_ms', '4', '5', 'timeout', '4'])
  assert.equal(text.match(/samples have 1 problem/g)?.length, 1)
  assert.match(text, /Correct these entries/)
})

test('a history says that its main step was largely undone', async () => {
  const values = [10, 10, 200, 200, 15, 15].flatMap(around)
  assert.match(await historyText(['time_ms', ...values.map(String)]), /largely undone by #25/)
})

test('labels after a baseline name runs, even if each row has its own time', async () => {
  const rows = ['baseline', 'cache', 'batching'].flatMap((label, run) =>
    ['join', 'sync'].map(
      (name, at) => `2026-03-01T10:${run}${at}:00Z,${name},${label},${9.5 - run}`,
    ),
  )
  assert.match(await historyText(['date,name,label,time_ms', ...rows]), /join and sync over 3 runs/)
})

test('benchmarks that share a second do not divide the run of a version', async () => {
  const rows = [1, 2].flatMap((run) =>
    ['join', 'sync', 'ping', 'leave'].map(
      (name, at) => `2026-03-01T10:0${run}:0${Math.floor(at / 2)}Z,v1.${run},${name},4.${run}`,
    ),
  )
  assert.match(await historyText(['date,version,name,time_ms', ...rows]), /over 2 runs/)
})
