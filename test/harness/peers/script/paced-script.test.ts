import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { PacedScript } from '../../../../harness/peers/script/paced-script.ts'

const MEMBER = 'member'
const alive = (member) => ({ member, status: 'alive', incarnation: 1 })

/** Ten broadcasts fit into a datagram. */
function started(dialect = {}) {
  const script = new PacedScript({
    peers: ['p0', 'p1', 'p2'],
    isPeer: (address) => address.startsWith('p'),
    protocol: configFrom('lan'),
    dialect: { sizeOf: () => 10, roomBytes: () => 100, ...dialect },
  })
  const send = (message) =>
    script.handle({
      kind: 'message',
      from: MEMBER,
      to: 'p0',
      message: { broadcasts: [], ...message },
    })
  /** Acks each ping, the first `busyAcks` of them with a broadcast. Returns the broadcasts of each ping. */
  const answer = (effects, busyAcks = 0) => {
    const pings = []
    for (let ping = effects.at(-1); ping !== undefined;) {
      const broadcasts = pings.push(ping.message.broadcasts) <= busyAcks ? [{ key: '' }] : []
      ;[ping] = send({ kind: 'ack', sequence: ping.message.sequence, broadcasts })
    }
    return pings
  }
  const drain = (busyAcks) => answer(script.handle({ kind: 'drain', isOn: true }), busyAcks)
  const change = (change, peer) => script.handle({ kind: 'change', change, peer })
  const deliver = () => script.handle({ kind: 'deliver' }).map(({ message }) => message.broadcasts)
  return { script, send, answer, drain, deliver, change }
}

function joined(dialect) {
  const peers = started(dialect)
  peers.script.handle({ kind: 'state', updates: [alive(MEMBER)] })
  return peers
}

test('nothing happens by the clock, and a probe is returned', () => {
  const { script, send, change } = joined()
  assert.deepEqual(
    [change('join', 'p3'), script.handle({ kind: 'tick' }), script.nextMs],
    [[], [], Infinity],
  )
  assert.deepEqual(
    send({ kind: 'ping', sequence: 7 }).map(({ message }) => message.kind),
    ['ack', 'ping'],
  )
})

test('the probed peer returns the probe, unless it has gone', () => {
  const { send, change } = joined()
  const prober = () => send({ kind: 'ping', sequence: 7 }).at(-1).from
  assert.deepEqual([prober(), prober()], ['p0', 'p0'])
  change('leave', 'p0')
  assert.notEqual(prober(), 'p0')
})

test('each change is gossiped twice, a few datagrams at a time, and never on a ping', () => {
  const { deliver, drain, change } = joined()
  for (let index = 0; index < 35; index++) change('join', `p-${index}`)
  assert.deepEqual(drain(), [[]])
  const sizes = [deliver(), deliver(), deliver()].map((datagrams) =>
    datagrams.map(({ length }) => length),
  )
  assert.deepEqual(sizes, [[10, 10, 10, 5, 10, 10], [10, 5], []])
})

test('draining lasts until the member has nothing more to gossip', () => {
  assert.deepEqual([joined().drain(0).length, joined().drain(40).length], [1, 41])
})

test('a death follows its suspicion, and a leave its announcement, in the next stage', () => {
  const { deliver, change } = joined({ announce: (key) => ({ key }) })
  change('crash', 'p2')
  change('leave', 'p1')
  const stages = [deliver(), deliver()].map(([first]) =>
    first.map(({ status, key }) => status ?? key),
  )
  assert.deepEqual(stages, [
    ['suspect', 'leave'],
    ['dead', 'left'],
  ])
})

test('an update is outstanding until the member gossips it, and its own suspicion until it refutes that', () => {
  const { script, deliver, send, change } = joined()
  change('join', 'p3')
  script.handle({ kind: 'suspect', members: [MEMBER] })
  deliver()
  const left = [alive(MEMBER), alive('p3'), { ...alive(MEMBER), incarnation: 2 }].map((update) => {
    send({ kind: 'gossip', broadcasts: [update] })
    return script.outstanding.unechoed
  })
  assert.deepEqual(left, [2, 1, 0])
})

test('each request to relay waits for the ack of the one before', () => {
  const { script, answer } = joined()
  assert.equal(answer(script.handle({ kind: 'relay', count: 3 })).length, 3)
  assert.equal(script.outstanding.relays, 0)
})

test('a peer that ignores a probe is silent for relays and TCP too, until it refutes the suspicion', () => {
  const { script, send, deliver } = joined()
  script.handle({ kind: 'ignore-probe' })
  assert.deepEqual([send({ kind: 'ping', sequence: 7 }), script.statusOf('p0')], [[], undefined])
  assert.equal(send({ kind: 'ping-req', sequence: 7, target: 'p0' })[0].message.kind, 'nack')
  send({ kind: 'gossip', broadcasts: [{ member: 'p0', status: 'suspect', incarnation: 1 }] })
  const refutation = { member: 'p0', status: 'alive', incarnation: 2 }
  assert.deepEqual(
    [deliver()[0], script.statusOf('p0'), script.counts.refutations],
    [[refutation], refutation, 1],
  )
})

test('a member that joins by datagram is told of every peer', () => {
  const { send, answer } = started({ syncsByDatagram: true })
  const [first] = answer(send({ kind: 'announce', broadcasts: [alive(MEMBER)] }))
  assert.deepEqual(
    first.map(({ member }) => member),
    ['p0', 'p1', 'p2'],
  )
})
