/** Saved `perf stat` output in each format and locale. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSavedPerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'

function read(text: string) {
  const { counters, wallS, unrecognized } = parseSavedPerfStat(text)
  return {
    values: Object.fromEntries(counters.map(({ event, value }) => [event, value])),
    wallS,
    skipped: unrecognized.count,
  }
}

function table(clock: string, switches: string, elapsed = '2.000000000'): string {
  return ` Performance counter stats for 'a':\n\n  ${clock}  #  0.6 CPUs utilized\n  ${switches}   context-switches\n\n  ${elapsed} seconds time elapsed\n  0.5 seconds user\n`
}

const FORMATS: readonly (readonly [name: string, text: string, wallS: number | null])[] = [
  ['an English table', table('1,234.50 msec task-clock', '5,678'), 2],
  ['terminal colours', table('1234.50 msec task-clock', '\x1b[31m5678\x1b[m'), 2],
  ['a German table', table('1.234,50 msec task-clock', '5.678', '2,000000000'), 2],
  ['a French table', table('1\u202f234,50 msec task-clock', '5\u202f678'), 2],
  ['a unit after the event', table('1234.500000  task-clock (msec)', '5678'), 2],
  ['a clock in nanoseconds', table('1,234,500,000  task-clock', '5678'), 2],
  ['repeated runs', table('1234.50 msec task-clock', '5678', '2.000 +- 0.022'), 2],
  ['appended runs', table('617.25 msec task-clock', '2839').repeat(2), 4],
  [
    'CSV with decimal commas',
    '1234,50,msec,task-clock,9,100,00,0,4,CPUs\n5678,,cs,9,100,00,,',
    null,
  ],
  ['CSV of repeated runs', '1234.50;msec;task-clock;7.16%;9;100.00\n5678;;cs;6.13%;9;100.00', null],
  [
    'CSV per CPU',
    'CPU0,1234.50,msec,task-clock,9,100.00\nCPU0,5000,,cs,9,100.00\nCPU1,678,,cs,9,100.00',
    null,
  ],
  [
    'intervals with a summary',
    ' 1.000000000,1234.50,msec,task-clock,9,100.00\n 1.000000000,5000,,cs,9,100.00\n 2.000000000,678,,cs,9,100.00\n summary,5678,,cs,9,100.00',
    2,
  ],
  [
    'JSON',
    '{"counter-value" : "1234.500000", "unit" : "msec", "event" : "task-clock"}\n{"counter-value" : "5678.000000", "unit" : "", "event" : "cs"}',
    null,
  ],
]

for (const [name, text, wallS] of FORMATS) {
  test(`reads ${name}`, () => {
    assert.deepEqual(read(text), {
      values: { 'task-clock': 1234.5, 'context-switches': 5678 },
      wallS,
      skipped: 0,
    })
  })
}

test('does not add up an event that was counted twice', () => {
  assert.deepEqual(read('10,,cycles,9,100.00\n4,,cycles:u,9,100.00\n10,,cycles,9,100.00'), {
    values: { cycles: 10, 'cycles:u': 4 },
    wallS: null,
    skipped: 1,
  })
})

test("does not take the measured program's output for counters", () => {
  assert.deepEqual(read('3 members\n').values, {})
})
