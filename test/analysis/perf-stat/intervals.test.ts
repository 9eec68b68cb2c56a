import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSavedPerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'

const linesAt = (endsS) =>
  endsS.flatMap((endS) => [
    `${endS.toFixed(9)} 250.00 msec task-clock`,
    `${endS.toFixed(9)} 1,200 context-switches`,
  ])

for (const [name, endsS, wallS] of [
  ['a whole output', [1, 2, 3, 3.25], 3.25],
  ['a whole output of two intervals', [1, 1.75], 1.75],
  ['one early interval', [5], null],
  ['two early intervals', [5, 6], null],
  ['two late intervals', [598, 598.25], null],
  ['the first and the last interval', [1, 600], 2],
  ['a whole output of long intervals', [60, 120, 125], 125],
  ['a tail', [598, 599, 600], 3],
  ['a tail with a short last interval', [598, 599, 599.5], 2.5],
  ['an output without its first interval', [2, 3, 4], 3],
  ['a head and a tail', [1, 2, 3, 599, 600], 5],
  ['one late interval', [600], null],
]) {
  test(`the elapsed time of ${name} is ${wallS}`, () => {
    assert.equal(parseSavedPerfStat(linesAt(endsS).join('\n')).wallS, wallS)
  })
}

test('a tail that begins within an interval leaves that one out', () => {
  const { wallS, counters } = parseSavedPerfStat(linesAt([598, 599, 600]).slice(1).join('\n'))
  assert.deepEqual([wallS, ...counters.map(({ value }) => value)], [2, 500, 2400])
})

test('one or two intervals are timed from zero if a heading or the CPU share shows the start', () => {
  const heading = '#  time  counts unit events\n'
  for (const [text, wallS] of [
    [heading + linesAt([5, 6]).join('\n'), 6],
    [heading + linesAt([26]).join('\n'), null],
    [`# started on Monday\n${linesAt([60]).join('\n')}`, 60],
    ['5.000000000,250.00,msec,task-clock,9,100.00,0.050,CPUs utilized', 5],
    ['5.000000000,250.00,msec,task-clock,9,100.00,0.250,CPUs utilized', null],
    [`${heading}5.000000000 250.00 msec task-clock # 0.250 CPUs utilized`, null],
    [
      '{"interval" : 5.000000000, "counter-value" : "250", "unit" : "msec", "event" : "task-clock", "metric-value" : 0.050000, "metric-unit" : "CPUs utilized"}',
      5,
    ],
  ] as const)
    assert.equal(parseSavedPerfStat(text).wallS, wallS, text)
})
