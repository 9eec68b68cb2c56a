import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TypicalTrip, whyNotTypical } from '../../../analysis/round-trips/typical.ts'
import { Peer, SLEEP } from '../../support/thread-scenes.ts'

test('slow round trips do not change the typical one, also in a run that has to be thinned', () => {
  const peer = new Peer()
  const trips = [...peer.usually(), peer.answer(SLEEP, 1100)]
  const typical = new TypicalTrip()
  for (let at = 0; at < 5000; at++) typical.take(trips[at % trips.length])
  const peerS = { waking: 30e-6, running: 70e-6, preempted: 0, asleep: 0 }
  assert.deepEqual(typical.recorded, {
    divided: 5000,
    rttS: 100e-6,
    peerS,
    proberS: 0,
    networkS: 0,
  })
})

test('a round trip is typical only if it rests on most probes and is close to their median', () => {
  const isTypical = (typical) => whyNotTypical(typical, { count: 300, p50: 400e-6 }) === undefined
  assert.ok(isTypical({ divided: 200, rttS: 420e-6 }))
  assert.ok(isTypical({ divided: 100, skipped: 200, rttS: 400e-6 }))
  assert.ok(!isTypical({ divided: 100, rttS: 400e-6 }))
  assert.ok(!isTypical({ divided: 200, rttS: 64e-6 }))
  assert.ok(!isTypical({ divided: 200, rttS: 900e-6 }))
})

test('a typical round trip does not mix a fast and a slow path', () => {
  const peer = new Peer()
  const [[fast], slow] = [peer.usually(), peer.answer(SLEEP, 1100)]
  const typical = new TypicalTrip()
  for (let at = 0; at < 100; at++) typical.take(at < 52 ? fast : slow)
  assert.equal(typical.recorded.rttS, 100e-6)
})
