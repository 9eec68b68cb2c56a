import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TypicalTrip } from '../../../../analysis/round-trips/typical.ts'
import { causeOfDivided } from '../../../../analysis/run/slow-probes/cause-of.ts'
import { LOCK, Peer, SCENE_NS, SLEEP, WORK } from '../../../support/thread-scenes.ts'

const LATE = '1 running 1030, 1 asleep 1120'
const PREEMPTED = '1 running 30, 1 preempted 60, 1 running 1060, 1 asleep 1120'

function causeOf(
  script,
  queuedUs = 0,
  { ackUs = 1100, usedNs = SCENE_NS, usualRttNs, ...known } = {},
) {
  const peer = new Peer()
  const typical = new TypicalTrip()
  for (const trip of peer.usually()) typical.take(trip)
  peer.usedNs += usedNs - SCENE_NS
  const trip = peer.answer(script, ackUs, { 1: queuedUs })
  const division = { trip, usual: typical.timesNs, otherwise: { kind: 'unknown' }, ...known }
  const probe = { prober: 'a', target: 'peer', sentNs: trip.fromNs, answerNs: 1000 * ackUs }
  return causeOfDivided(probe, division, { throttlingOf: () => [], usualRttNs })
}

for (const [name, script, queuedUs, kind] of [
  ['a sleep', SLEEP, 20, 'blocked'],
  ['work', WORK, 20, 'busy'],
  ['a lock that a busy thread holds', LOCK, 20, 'blocked'],
  ['a preemption', PREEMPTED, 1000, 'cpu-wait'],
  [
    'a preemption by another of its threads',
    `${PREEMPTED}, 2 running 60 1, 2 asleep 1060 1`,
    1000,
    'busy',
  ],
  ['a wait in the run queue', LATE, 1000, 'cpu-wait'],
  ['an idle thread whose CPU is slow to wake', LATE, 0, 'cpu-wait'],
  [
    'a sleep that began just before the ping',
    `1 running -200, 1 asleep -100, ${LATE}`,
    0,
    'blocked',
  ],
  ['work that began before the ping', '1 running -200, 1 asleep 1120', 0, 'busy'],
  ['a sleep that may have been a wait in the run queue', SLEEP, 900, 'unknown'],
  [
    'a sleep beside a later preemption',
    `${SLEEP}, 1 running 2000, 1 preempted 2010, 1 running 5010, 1 asleep 5020`,
    3000,
    'blocked',
  ],
  [
    'three causes of equal size',
    '1 running 360, 1 asleep 700, 1 running 1030, 1 asleep 1120',
    0,
    'unknown',
  ],
]) {
  test(`${name} is ${kind}`, () => {
    const cause = causeOf(script, queuedUs)
    assert.deepEqual([cause.kind, cause.delayS], [kind, 1e-3])
  })
}

test('a probe that was hardly delayed has no cause', () => {
  assert.equal(causeOf(WORK, 0, { ackUs: 250 }), undefined)
})

test('a member that was or may have been stopped is not called blocked', () => {
  assert.equal(causeOf(SLEEP, 0, { otherwise: { kind: 'pause' } }).kind, 'pause')
  assert.equal(causeOf(SLEEP, 0, { mayBeStopped: true }).kind, 'unknown')
})

test('a member that ran in the middle of a delay was not stopped', () => {
  const twoSleeps = SLEEP.replace('1 running 1060', '1 running 540, 1 asleep 560, 1 running 1060')
  // One sleep covers the excess if most round trips are slow.
  for (const usualRttNs of [undefined, 700_000])
    assert.equal(
      causeOf(twoSleeps, 0, { otherwise: { kind: 'pause' }, usualRttNs }).kind,
      'blocked',
    )
})

test('running time that the kernel did not count as CPU time was stolen', () => {
  assert.equal(causeOf(WORK, 0, { usedNs: 100_000 }).kind, 'cpu-wait')
  assert.equal(causeOf(WORK, 0, { usedNs: 1_050_000 }).kind, 'busy')
})
