import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TypicalTrip } from '../../../analysis/round-trips/typical.ts'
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
