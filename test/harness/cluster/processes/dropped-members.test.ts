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
