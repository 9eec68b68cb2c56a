import assert from 'node:assert/strict'
import { test } from 'node:test'
import { earlyDeathsRecorder } from '../../../../harness/run/recorders/early-deaths.ts'

/** `states` are what a reports about b, by their times. The measurement begins at 10. */
function codesOf(states: Record<number, string>, faults = []) {
  const recorder = earlyDeathsRecorder({ measurement: { beganAtNs: 10 }, addresses: ['a', 'b'] })
  for (const [timeNs, state] of Object.entries(states))
    recorder.take({ event: 'member', agent: 'a', peer: 'b', state, timeNs: Number(timeNs) })
  return recorder.findings({ faults }).map(({ code }) => code)
}

test('a death before the measurement is a finding, also if it was refuted', () => {
  assert.deepEqual(codesOf({ 1: 'alive', 2: 'dead', 3: 'alive' }), ['members-dropped'])
})

test('a death before the join, during the measurement or after an exit is not', () => {
  assert.deepEqual(codesOf({ 1: 'dead', 2: 'alive' }), [])
  assert.deepEqual(codesOf({ 1: 'alive', 10: 'dead' }), [])
  assert.deepEqual(codesOf({ 1: 'alive', 2: 'dead' }, [{ kind: 'died', to: ['b'] }]), [])
})
