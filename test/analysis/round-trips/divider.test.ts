import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { LOCK, Peer, SCENE_NS, SLEEP } from '../../support/thread-scenes.ts'

const stepsOf = ({ steps }) =>
  steps
    .map(({ tid, state, fromNs, toNs }) => `${tid} ${state} ${(toNs - fromNs) / 1000}`)
    .join(', ')

test('a reader that hands the ping to a worker is followed', () => {
  const trips = new Peer().usually('1 running 30, 1 asleep 70, 2 running 90, 2 asleep 200', 150)
  assert.equal(stepsOf(trips.at(-1)), '1 waking 30, 1 running 40, 2 asleep 20, 2 running 60')
})

test('the same wait is work if the other thread usually takes part, and otherwise a wait beside a rival', () => {
  const pooled = new Peer().usually(LOCK, 1100).at(-1)
  assert.match(stepsOf(pooled), /2 running 980/)
  const peer = new Peer()
  peer.usually()
  const locked = peer.answer(LOCK, 1100)
  assert.equal(stepsOf(locked), '1 waking 30, 1 running 30, 1 asleep 1000, 1 running 40')
  assert.deepEqual(locked.steps[2].rival, { tid: 2, hasCpu: false })
})

test('a thread that is always busy is not taken for the one that answers', () => {
  const peer = new Peer()
  peer.answer('2 running -500', 100)
  assert.equal(stepsOf(peer.usually().at(-1)), '1 waking 30, 1 running 70')
})

test('a thread that has exited no longer runs', () => {
  assert.equal(new Peer().answer('1 running -90, 1 exit -50, 1 preempted -40', 100), undefined)
})

test('the steps of any schedule cover the leg without a gap or an overlap', () => {
  const random = seededRandom(1, 0)
  const peer = new Peer()
  let divided = 0
  for (let round = 0; round < 300; round++) {
    const script = [1, 2, 3].flatMap((tid) => {
      let us = -100
      const next = () => (us += 1 + Math.floor(120 * random()))
      return [0.5, 0.5, 0.5, 1].flatMap((sleeps) => [
        `${tid} running ${next()}`,
        `${tid} ${random() < sleeps ? 'asleep' : 'preempted'} ${next()}`,
      ])
    })
    const trip = peer.answer(script.join(', '), 300)
    if (trip === undefined) continue
    divided += 1
    const { steps, fromNs, toNs } = trip
    assert.deepEqual(
      [...steps.map((one) => one.fromNs), toNs],
      [fromNs, ...steps.map((one) => one.toNs)],
    )
  }
  assert.ok(divided > 150)
})

test('a thread that runs in the very first round trip is not yet a usual one', () => {
  assert.equal(new Peer().answer(LOCK, 1100).steps[2].state, 'asleep')
})

test('a thread that is scheduled again after its exit does not run for ever', () => {
  const peer = new Peer()
  peer.answer('1 running 30, 1 asleep 120, 2 running 200, 2 exit 300, 2 preempted 310', 100)
  peer.answer('1 running 30, 1 asleep 120, 2 running 200', 100)
  const later = peer.log.within('peer', { fromNs: 2 * SCENE_NS - 1000, toNs: 2 * SCENE_NS })
  assert.deepEqual(later, [])
})

test('work is followed on a pool so large that no worker is a usual one', () => {
  const peer = new Peer()
  const trips = Array.from({ length: 40 }, (_, at) =>
    peer.answer(`${SLEEP}, ${10 + at} running 70, ${10 + at} asleep 1050`, 1100),
  )
  assert.match(stepsOf(trips.at(-1)), /49 running 980/)
})

test('a worker is followed although it waited for a CPU for longer than it ran', () => {
  const peer = new Peer()
  const script =
    '1 running 30, 1 asleep 60, 2 running 9060, 2 asleep 10060, 1 running 10080, 1 asleep 10200'
  const trips = Array.from({ length: 5 }, () => peer.answer(script, 10100, { 2: 9000 }))
  const ofWorker = trips.at(-1).steps.filter(({ tid }) => tid === 2)
  assert.deepEqual(
    ofWorker.map(({ state, queuedNs }) => [state, queuedNs]),
    [
      ['asleep', 9e6],
      ['running', 0],
    ],
  )
})

test('a thread that ran before the ping came is a rival, although it is often woken', () => {
  const peer = new Peer()
  const holder = '2 running -500, 2 asleep 1050, 2 running 1080, 2 asleep 1200'
  const trip = peer.usually(`${SLEEP}, ${holder}`, 1100).at(-1)
  assert.match(stepsOf(trip), /1 running 30, 1 asleep 1000, 1 running 40$/)
})
