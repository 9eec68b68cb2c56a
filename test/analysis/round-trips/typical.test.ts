import assert from 'node:assert/strict'
import { test } from 'node:test'
import { largeStates, TypicalTrip, whyNotTypical } from '../../../analysis/round-trips/typical.ts'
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

function typicalOf(script, ackUs, queuedUs = {}) {
  const peer = new Peer()
  const typical = new TypicalTrip()
  const trips = Array.from({ length: 20 }, () => peer.answer(script, ackUs, queuedUs))
  for (const trip of trips.slice(10)) typical.take(trip)
  return typical
}

test('the wait of a woken worker for a CPU is not a sleep, and its work is on another thread', () => {
  const script = '1 running 30, 1 asleep 60, 2 running 9060, 2 asleep 12200'
  const { recorded } = typicalOf(script, 12060, { 2: 9000 })
  assert.deepEqual(recorded.peerS, { waking: 30e-6, running: 3030e-6, preempted: 9e-3, asleep: 0 })
  assert.equal(recorded.handedOnS, 3e-3)
  assert.deepEqual(largeStates(recorded), ['running'])
})

test('a worker that hands the ping back makes a hand-over, and a thread that only sleeps makes none', () => {
  const script =
    '1 running 30, 1 asleep 60, 2 running 100, 2 asleep 300, 1 running 320, 1 asleep 400'
  const { handOverS, isHandedBack } = typicalOf(script, 350).recorded
  // Neither thread runs from 60 to 100 µs, and from 300 to 320 µs.
  assert.deepEqual([handOverS, isHandedBack], [60e-6, true])
  assert.equal(typicalOf(SLEEP, 1100).recorded.handOverS, undefined)
})

test('a wait is alone only if no other thread runs during it', () => {
  assert.equal(typicalOf(SLEEP, 1100).waitsAlone, true)
  assert.equal(typicalOf(`${SLEEP}, 2 running 1020, 2 asleep 1040`, 1100).waitsAlone, false)
})

test('only a long state of the program is worth tracing', () => {
  assert.deepEqual(largeStates(typicalOf(SLEEP, 1100).recorded), ['asleep'])
  assert.deepEqual(largeStates(typicalOf('1 running 150, 1 asleep 700', 650).recorded), [])
  const starved = typicalOf('1 running 5000, 1 asleep 5200', 5100, { 1: 4950 })
  assert.deepEqual(largeStates(starved.recorded), [])
})
