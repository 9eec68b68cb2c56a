import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRewording } from '../../../../analysis/judgement/failures/rewording.ts'

const logged = (signature, runs = 1, count = 1) => Array(runs).fill({ signature, count })
const bothWays = (one, other) => [isRewording(one, other), isRewording(other, one)]

test('a rewording occurs in at most twice as many runs, with at most three times as many lines', () => {
  const earlier = logged('failed to decode the ping', 4, 10)
  for (const [runs, count, expected] of [
    [8, 5, true],
    [9, 5, false],
    [4, 30, true],
    [4, 31, false],
  ])
    assert.deepEqual(bothWays(logged('cannot parse the ping', runs, count), earlier), [
      expected,
      expected,
    ])
})

for (const [one, other, expected] of [
  ['timeout', 'ack timeout', true],
  ['timeout', 'slow ack timeout', false],
  ['stale queue entry found', 'stale queue lock held', true],
  ['stale queue entry found today', 'stale queue lock held twice', false],
  ['gossip: table corrupt', 'gossip: table locked', false],
  ['corrupt', 'locked', false],
  ['failed to merge remote state', 'failed to encode remote state', false],
]) {
  test(`“${one}” ${expected ? 'may be' : 'is not'} “${other}”`, () => {
    assert.deepEqual(bothWays(logged(one), logged(other)), [expected, expected])
  })
}
