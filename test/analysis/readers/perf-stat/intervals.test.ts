import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSavedPerfStat } from '../../../../analysis/readers/perf-stat/parse-perf-stat.ts'

const linesAt = (endsS) =>
  endsS.flatMap((endS) => [
    `${endS.toFixed(9)} 250.00 msec task-clock`,
    `${endS.toFixed(9)} 1,200 context-switches`,
  ])

for (const [name, endsS, wallS] of [
  ['a whole output', [1, 2, 3, 3.25], 3.25],
  ['a whole output of two intervals', [1, 1.25], 1.25],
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
