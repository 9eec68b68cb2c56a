import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  unexplainedRemoval,
  withQuietStart,
} from '../../../../analysis/check/random/unexplained-removal.ts'
import { CaseScript } from '../../../support/case-script.ts'
import { scheduleOf, stepOf } from '../../../support/random-schedules.ts'

/** The cluster has formed at 1 s, and the schedule begins at 2 s. */
function isUnexplained(steps, removedAtS = 5) {
  const { timeline, marks } = new CaseScript()
    .expect(0, 1, 'formed')
    .affect(2, 'abc')
    .report(removedAtS, 'a', 'b', 'dead')
    .record()
  return unexplainedRemoval({ ...timeline, marks }, scheduleOf(steps)) !== undefined
}
const updates = (amount, bytes) => stepOf('updates', { amount, bytes, forMs: 2000 })

for (const [name, harmless, harmful] of [
  ['a delay', [stepOf('delay', { amount: 20 })], [stepOf('delay', { amount: 21 })]],
  ['the rate of updates', [updates(100, 16)], [updates(101, 16)]],
  ['the size of updates', [updates(20, 1000)], [updates(20, 1001)]],
  ['the kind of step', [stepOf('duplicates')], [stepOf('calls')]],
  [
    'the first harmful step',
    [stepOf('cut', { atMs: 3100 })],
    [stepOf('cut', { atMs: 9000 }), stepOf('cut', { atMs: 2900 })],
  ],
]) {
  test(`${name} decides whether a removal is explained`, () => {
    assert.deepEqual([isUnexplained(harmless), isUnexplained(harmful)], [true, false])
  })
}

test('a removal counts once the cluster has formed', () => {
  assert.deepEqual([isUnexplained([], 0.5), isUnexplained([], 1.5)], [false, true])
})

test('a quiet start delays every step by two paces', () => {
  const { steps } = withQuietStart(scheduleOf([stepOf('cut'), stepOf('cut', { atMs: 500 })]), 1000)
  assert.deepEqual(
    steps.map(({ atMs }) => atMs),
    [2000, 2500],
  )
})
