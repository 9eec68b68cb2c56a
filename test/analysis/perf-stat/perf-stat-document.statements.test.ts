/** Every statement in the summary of `perf-stat`: its definition, a planted truth, and an input in which it is absent. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSavedPerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'
import { perfStatFileDocument } from '../../../analysis/perf-stat/perf-stat-document.ts'
import { counterWarnings } from '../../../harness/perf-stat/counter-warnings.ts'
import { factsIn, rowsIn, saidIn } from '../../support/in-document.ts'
import { statementsOf } from '../../support/statements.ts'

const STATEMENTS = {
  'Counters: total': 'the sum over threads, CPUs, intervals and runs',
  'Counters: per second': 'the total divided by the elapsed time',
  'Counters: per probe cycle': 'the total divided by the probe cycles that the member began',
  'The member uses N of CPU time and N instructions per probe cycle.': 'two of those',
  'N probe cycles completed during the capture.': 'their denominator',
  'instructions per CPU cycle': 'a ratio of two counters that cover the same code and time',
  clock: 'the same, of cycles and the task clock',
  'branches mispredicted': 'the same',
  'cache references missed': 'the same',
  'Not supported by this machine: page faults.': 'the counters without a value, by reason',
  'Runs: run': 'each of several runs in one file',
  'Runs: elapsed': 'its elapsed time',
  'Runs: ratios': 'its ratios',
}

function table(...rows: string[]): string {
  return `Performance counter stats for 'a':\n${rows.join('\n')}\n2.0 seconds time elapsed\n`
}

function documentOf(text: string, cycles: number | null = null) {
  const { runs, ...parsed } = parseSavedPerfStat(text)
  return perfStatFileDocument('a', { ...parsed, cycles }, counterWarnings(parsed), runs)
}

const FULL = table(
  ...['500.00 msec task-clock', '1,000,000,000 cycles', '3,000,000,000 instructions'],
  ...['400 branches', '4 branch-misses', '50 cache-references', '10 cache-misses'],
  '<not supported> page-faults',
)

test('the summary has these statements and no others', () => {
  const all = [documentOf(FULL, 100), documentOf(FULL + FULL)].flatMap(statementsOf)
  assert.deepEqual(new Set(all), new Set(Object.keys(STATEMENTS)))
})

test('half a second of CPU time in two seconds and 100 probe cycles', () => {
  const document = documentOf(FULL, 100)
  assert.deepEqual(rowsIn(document, 'Counters').slice(0, 2), [
    ['task clock', '500 ms', '25.0 % of a core', '5.00 ms', ''],
    ['CPU cycles', '1,000,000,000', '500,000,000', '10,000,000', ''],
  ])
  assert.match(saidIn(document), /5\.00 ms of CPU time and 30,000,000 instructions/)
  assert.deepEqual(Object.values(factsIn(document)), ['3.00', '2.00 GHz', '1.00 %', '20.0 %'])
  assert.deepEqual(rowsIn(documentOf(FULL + FULL), 'Runs')[1]?.slice(0, 2), ["2 'a'", '2.00 s'])
})

test('a file with one counter and no elapsed time has only the total', () => {
  assert.deepEqual(statementsOf(documentOf('7,,cycles,100,100.00,,')), ['Counters: total'])
})

test('user-only counters and stray lines each get their warning', () => {
  const warned = (text: string) =>
    statementsOf(documentOf(text)).flatMap((one) => /^! (.*)/.exec(one)?.[1] ?? [])
  assert.deepEqual(warned(table('7 cycles:u')), ['user-space-only'])
  assert.deepEqual(warned(table('7 cycles', 'Done!')), ['capture-unrecognized'])
})

test('counters of different code or runs have no ratio', () => {
  const mixed = table('500.00 msec task-clock:u', '1,000 cycles:u', '3,000 instructions')
  const partly =
    table('<not counted> cycles', '9 instructions') + table('3 cycles', '9 instructions')
  for (const text of [mixed, partly]) assert.deepEqual(factsIn(documentOf(text)), {})
})

test('two types of core that ran at once give their raw counts as a lower bound', () => {
  const document = documentOf(
    table(
      '3000.00 msec task-clock',
      '4,000 cpu_atom/cycles/ (70.00%)',
      '10,000 cpu_core/cycles/ (80.00%)',
    ),
  )
  assert.equal(rowsIn(document, 'Counters')[1]?.[1], 'at least 10,800')
  assert.deepEqual(factsIn(document), {})
})

test('the CPU time is the task clock, which the user and system seconds only divide', () => {
  const said = (row: string) =>
    saidIn(documentOf(`${table(row)}0.1 seconds user\n0.4 seconds sys\n`))
  assert.match(said('800.00 msec task-clock'), /800 ms .* 40\.0 % .* 20\.0 % .* 80\.0 % /)
  assert.match(said('400 branches'), /500 ms .* 25\.0 % /)
})
