import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DroppedMembers } from '../../../../harness/cluster/processes/dropped-members.ts'

const slotOf = (address, changes = {}) => ({
  address,
  hasLeft: false,
  process: { isRunning: true, condition: 'running' },
  ...changes,
})

/** Whether there is a warning after `a` has reported these states of `b`, each at its second. */
function warns(states, { a = {}, b = {}, isDisturbed = false, probeIntervalMs = 1000 } = {}) {
  const dropped = new DroppedMembers(probeIntervalMs)
  const cluster = { isDisturbed, slots: [slotOf('a', a), slotOf('b', b)] }
  for (const [atS, state] of Object.entries(states))
    dropped.take({ agent: 'a', peer: 'b', state, timeNs: Number(atS) * 1e9 }, cluster)
  return dropped.warnings().length > 0
}

test('a death counts only between two running members of an undisturbed cluster', () => {
  assert.equal(warns({ 1: 'dead' }), true)
  for (const excuse of [
    { isDisturbed: true },
    { a: { hasLeft: true } },
    { b: { hasLeft: true } },
    { b: { process: { isRunning: false, condition: 'killed' } } },
    { b: { process: { isRunning: true, condition: 'died' } } },
  ])
    assert.equal(warns({ 1: 'dead' }, excuse), false, JSON.stringify(excuse))
})

test('a suspicion counts only if it is refuted late', () => {
  const late = { 1: 'suspect', 4: 'suspect', 7: 'alive' }
  const twice = { 1: 'suspect', 2: 'alive', 8: 'suspect', 9: 'alive' }
  assert.deepEqual(
    [warns(late), warns(twice), warns(late, { probeIntervalMs: 5000 })],
    [true, false, false],
  )
})

test('a suspicion may stand for 5 s, or for five probe intervals', () => {
  const refutedAfter = (seconds, probeIntervalMs) =>
    warns({ 1: 'suspect', [1 + seconds]: 'alive' }, { probeIntervalMs })
  assert.deepEqual(
    [refutedAfter(5, 100), refutedAfter(6, 100), refutedAfter(10, 2000), refutedAfter(11, 2000)],
    [false, true, false, true],
  )
  assert.equal(warns({ 1: 'suspect', 9: 'left' }), false)
})

test('a member that declares itself dead has dropped nobody', () => {
  const dropped = new DroppedMembers(1000)
  dropped.take({ agent: 'a', peer: 'a', state: 'dead' }, { slots: [slotOf('a')] })
  assert.deepEqual(dropped.warnings(), [])
})
