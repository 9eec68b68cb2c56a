import assert from 'node:assert/strict'
import { test } from 'node:test'
import { released } from '../../../analysis/check/levels.ts'
import { LIMITS } from '../../support/case-script.ts'

/** The level is 10 before the faults, and is sampled once a second from 30 s on. The deadline is 20 s. */
function stateAfter(seconds, levelAt, name = 'goroutines') {
  const sample = (atS, level) => ({ atS, member: 'a', values: { [name]: level } })
  const later = Array.from({ length: seconds + 1 }, (_, s) => sample(30 + s, levelAt(s)))
  const period = { members: [], fromS: 30, toS: 30 + seconds }
  return released({ levels: [sample(1, 10), ...later] }, period, LIMITS).state
}

test('a level that stays high is a leak, but only after the deadline', () => {
  assert.deepEqual(
    [19, 20].map((seconds) => stateAfter(seconds, () => 75)),
    ['pending', 'violated'],
  )
  assert.equal(
    stateAfter(20, (s) => 100 + s, 'broadcastQueue'),
    'violated',
  )
})

test('a small rise, a draining queue and a gauge of another kind are no leak', () => {
  assert.equal(
    stateAfter(0, () => 74),
    'met',
  )
  assert.deepEqual(
    [25, 61].map((seconds) => stateAfter(seconds, (s) => 900 - s)),
    ['pending', 'met'],
  )
  assert.equal(
    stateAfter(0, () => 1e6, 'heapBytes'),
    'met',
  )
})
