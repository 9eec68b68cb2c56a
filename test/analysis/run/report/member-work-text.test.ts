import assert from 'node:assert/strict'
import { test } from 'node:test'
import { spinningSentence } from '../../../../analysis/run/report/member-work-text.ts'

const saidOf = (perAgent, packetsPerMemberPerSecond, rest = {}) =>
  spinningSentence({
    cpu: { perAgent },
    traffic: { packetsPerMemberPerSecond },
    faults: [],
    ...rest,
  })

test('a member spins only if it is at rest, and its packets do not explain its CPU use', () => {
  assert.match(saidOf(0.5, 2), /50 % of a core, or 250 ms/)
  const silent = [saidOf(0.1, 2), saidOf(0.5, 200), saidOf(0.5, 0), saidOf(0.5, 2, { updates: {} })]
  assert.deepEqual(silent, Array(4).fill(undefined))
})

test('a member that uses little CPU time polls only if most of that is waking and trying', () => {
  const workWith = (schedulingShare) => ({ memberWork: { schedulingShare, packetsShare: 0.1 } })
  assert.match(saidOf(0.018, 0.4, workWith(0.85)), /2 % of a core, or 45 ms/)
  const silent = [saidOf(0.018, 0.4, workWith(0.4)), saidOf(0.005, 0.4, workWith(0.85))]
  assert.deepEqual(silent, [undefined, undefined])
})
