import assert from 'node:assert/strict'
import { test } from 'node:test'
import { passiveMembers } from '../../../../analysis/metrics/detection/idle-members.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 4, durationS: 30 })
const SEED = record.perAgent[0].agent
const EVERYONE = { from: null, to: null }

/** `counts` are the probes of each member. A log shows only the answered ones. */
function passive(counts, { source = 'events', faults = [], outcome = 'stopped' } = {}) {
  const perAgent = record.perAgent.map((agent, index) => ({
    ...agent,
    outcome,
    probes: { sent: source === 'log' ? null : counts[index], acked: counts[index] },
  }))
  const measuredUnder = { ...record.measuredUnder, rttSource: source }
  return passiveMembers({ ...record, perAgent, faults, measuredUnder })
}

for (const source of ['events', 'log', 'decoder', 'inferred']) {
  test(`names a member without probes when cycles come from ${source}`, () => {
    assert.deepEqual(passive([0, 30, 29, 31], { source }), [
      { member: SEED, probes: 0, expected: 30 },
    ])
    assert.deepEqual(passive([28, 30, 29, 31], { source }), [])
  })
}

test('names passive members even if they are the majority', () => {
  assert.equal(passive([0, 0, 0, 30]).length, 3)
})

test('names a member that almost never probes, but not one that Lifeguard has slowed down', () => {
  assert.equal(passive([2, 90, 90, 90]).length, 1)
  assert.equal(passive([10, 90, 90, 90]).length, 0)
  assert.equal(passive([10, 90, 90, 90], { source: 'inferred' }).length, 1)
})

test('names no member if probes are unknown, absent everywhere or too few to judge', () => {
  assert.deepEqual(passive([null, null, null, null]), [])
  assert.deepEqual(passive([0, 0, 0, 0]), [])
  assert.deepEqual(passive([0, 2, 2, 2]), [])
  assert.deepEqual(passive([0, 4, 4, 4], { source: 'log' }), [])
  assert.equal(passive([0, 4, 4, 4]).length, 1)
})

test('excuses a member that was down, paused, cut off, late to join or not yet reconverged', () => {
  const counts = [0, 30, 30, 30]
  for (const fault of [
    faultOf('crash', SEED, 0.5),
    faultOf('leave', SEED, 0.5, 2),
    { ...faultOf('pause', SEED, 0.5, 28), agreedAtS: 29 },
    { ...faultOf('join', SEED, 27, 28), agreedAtS: 28 },
    { ...faultOf('cut', SEED, -2), from: [SEED], to: null },
    { ...faultOf('cut', SEED, 1), ...EVERYONE },
  ]) {
    assert.deepEqual(passive(counts, { faults: [fault] }), [], fault.kind)
  }
  assert.deepEqual(passive(counts, { outcome: 'died' }), [])
})

test('counts the time outside faults, and overlapping faults once', () => {
  const faults = [
    { ...faultOf('pause', SEED, 5, 9), agreedAtS: 10 },
    { ...faultOf('starve', SEED, 8, 12), agreedAtS: 13 },
    faultOf('crash', SEED, 28),
    faultOf('crash', record.perAgent[1].agent, 1),
    { ...faultOf('loss', SEED, -2), ...EVERYONE },
  ]
  assert.deepEqual(passive([0, 30, 30, 30], { faults }), [
    { member: SEED, probes: 0, expected: 20 },
  ])
})
