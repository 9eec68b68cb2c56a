import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sum } from 'simple-statistics'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { PeerScript } from '../../../../harness/peers/script/peer-script.ts'

const MEMBER = 'member'
const alive = (member, incarnation = 1) => ({ member, status: 'alive', incarnation })
/** Ten broadcasts fit into a datagram. */
const DIALECT = {
  sizeOf: () => 10,
  roomBytes: () => 100,
  syncIntervalMs: ({ antiEntropyMs }) => antiEntropyMs,
  retentionMs: () => 60_000,
  gossipsLearntMembers: false,
}

/** A member that has joined 999 peers with memberlist's LAN settings, on virtual time. */
function joined(dialect = {}, count = 999) {
  const script = new PeerScript({
    peers: Array.from({ length: count }, (_, index) => `p${index}`),
    isPeer: (address) => address.startsWith('p'),
    protocol: configFrom('lan'),
    dialect: { ...DIALECT, ...dialect },
    random: seededRandom(1, 0),
  })
  let nowMs = 0
  const give = (input) => script.handle(input, nowMs)
  const pass = (durationMs) => {
    nowMs += durationMs
    return give({ kind: 'tick' })
  }
  give({ kind: 'state', updates: [alive(MEMBER)] })
  pass(10_000)
  const change = (change, peer) => give({ kind: 'change', change, peer })
  const send = (to, message) =>
    give({ kind: 'message', from: MEMBER, to, message: { broadcasts: [], ...message } })
  return { script, give, pass, change, send }
}

const kinds = (effects) => effects.map(({ kind, message }) => message?.kind ?? kind)
const countOf = (kind, effects) => kinds(effects).filter((one) => one === kind).length
const heard = (effects) => effects.flatMap(({ message }) => message?.broadcasts ?? [])
const statuses = (effects) => [...new Set(heard(effects).map(({ status, key }) => status ?? key))]

test('at rest, a member gets the probes and state syncs of one member, at any size', () => {
  for (const count of [9, 9999]) {
    const effects = joined({}, count).pass(60_000)
    assert.deepEqual(
      [countOf('ping', effects), countOf('sync', effects), effects.length],
      [60, 2, 62],
    )
    assert.ok(new Set(effects.map(({ from }) => from)).size >= 9)
  }
})

test('a change is heard as often as a member retransmits it', () => {
  for (const [count, times] of [
    [62, 8],
    [9000, 16],
  ]) {
    const { change, pass } = joined({}, count)
    change('join', 'pNew')
    assert.deepEqual(heard(pass(10_000)), Array(times).fill(alive('pNew')))
  }
})

test('gossip saturates, and sends every change once before it repeats any', () => {
  const { script, change, pass } = joined()
  for (let index = 0; index < 500; index++) change('join', `pNew${index}`)
  // Fifteen gossip messages and one ping.
  assert.equal(new Set(heard(pass(1000)).map(({ member }) => member)).size, 160)
  assert.equal(script.backlog, 340)
})

test("a joiner's gossip of what it has learnt waits until it would fill a datagram", () => {
  // Of their 36 updates, the last 8 wait for the next joiner.
  assert.equal(staleGossip(withJoiners(3, 500), 60).count, 28)
})

test('a running peer answers directly and through a relay, and a crashed one does not', () => {
  const { change, send, pass } = joined()
  const ack = {
    kind: 'send',
    from: 'p1',
    to: MEMBER,
    message: { kind: 'ack', sequence: 7, broadcasts: [] },
  }
  const request = { kind: 'ping-req', sequence: 7, target: 'p2' }
  assert.deepEqual(send('p1', { kind: 'ping', sequence: 7 }), [ack])
  assert.deepEqual(send('p1', request), [ack])
  assert.deepEqual(heard(send('p2', request)), [alive('p2')])
  change('crash', 'p2')
  assert.deepEqual([send('p2', { kind: 'ping', sequence: 8 }), send('p1', request)], [[], []])
  assert.equal(countOf('nack', pass(500)), 1)
})

test('a crashed peer is suspected, declared dead after the timeout, and then forgotten', () => {
  const { script, change, pass } = joined()
  const entry = () => script.state().find(({ member }) => member === 'p1')
  change('crash', 'p1')
  assert.deepEqual(statuses(pass(12_000)), ['suspect'])
  assert.deepEqual(statuses(pass(12_000)), ['dead'])
  assert.equal(entry().status, 'dead')
  pass(60_000)
  assert.equal(entry(), undefined)
  change('join', 'p1')
  assert.deepEqual(entry(), alive('p1', 2))
})

test('a short pause goes unnoticed, and a longer one is refuted', () => {
  const { change, pass } = joined()
  for (const [durationMs, expected] of [
    [500, []],
    [8000, ['suspect', 'alive']],
  ]) {
    change('pause', 'p1')
    assert.deepEqual(
      statuses([...pass(durationMs), ...change('resume', 'p1'), ...pass(100_000)]),
      expected,
    )
  }
})

test('a running peer refutes a suspicion once', () => {
  const { script, send, pass } = joined()
  const broadcasts = [{ member: 'p1', status: 'suspect', incarnation: 1, by: MEMBER }]
  for (const to of ['p2', 'p3']) send(to, { kind: 'gossip', broadcasts })
  assert.deepEqual(heard(pass(1000))[0], alive('p1', 2))
  assert.equal(script.counts.refutations, 1)
})

test("a leave follows the application's announcement", () => {
  const { change, pass } = joined({ announce: (key) => ({ key, bytes: [] }) })
  change('leave', 'p1')
  assert.deepEqual([statuses(pass(500)), statuses(pass(5000))], [['leave'], ['leave', 'left']])
})

test('a member is pinged without a pause until it has heard every peer, and an ack carries no broadcast', () => {
  const { script, give, send } = joined({}, 5)
  const pings = [
    ...give({ kind: 'drain', isOn: true }),
    ...send('p1', { kind: 'ack', sequence: 0 }),
  ]
  assert.equal(new Set(pings.map(({ from }) => from)).size, 5)
  assert.deepEqual(kinds(send('p1', { kind: 'ack', sequence: 1, broadcasts: [alive('p2')] })), [
    'ping',
  ])
  assert.equal(script.isDraining, true)
  assert.deepEqual(send('p1', { kind: 'ack', sequence: 2 }), [])
  assert.equal(script.isDraining, false)
})

test('real members hear of each other, and one that has ended gets nothing more', () => {
  const { give, change, pass } = joined()
  give({ kind: 'state', updates: [alive('second')] })
  assert.deepEqual(heard(pass(5000).filter(({ to }) => to === MEMBER))[0], alive('second'))
  change('crash', 'second')
  assert.deepEqual(statuses(pass(30_000)), ['suspect', 'dead'])
  assert.deepEqual([...new Set(pass(30_000).map(({ to }) => to))], [MEMBER])
})

const HEARTBEATS = { heartbeatMs: 15_000, heartbeat: (key) => ({ key, bytes: [] }) }

test('each peer sends one heartbeat in a period, unless it is silent', () => {
  const beats = []
  const heartbeat = (peer) => {
    beats.push(peer)
    return HEARTBEATS.heartbeat(peer)
  }
  const { change, pass } = joined({ ...HEARTBEATS, heartbeat }, 4)
  change('crash', 'p0')
  change('leave', 'p1')
  for (const step of ['crash', 'join', 'pause', 'resume']) change(step, 'p2')
  change('join', 'pNew')
  beats.length = 0
  const effects = pass(30_000)
  assert.deepEqual(beats.sort(), ['p2', 'p2', 'p3', 'p3', 'pNew', 'pNew'])
  assert.ok(heard(effects).some(({ key }) => key === 'p3'))
})

test('a member hears no heartbeat until it has registered, and heartbeats do not prolong a drain', () => {
  let isRegistered = false
  const { script, give, pass, send } = joined(
    { ...HEARTBEATS, hasRegistered: () => isRegistered },
    3,
  )
  assert.deepEqual(heard(pass(15_000)), [])
  isRegistered = true
  assert.deepEqual(statuses(pass(16_000)).sort(), ['p0', 'p1', 'p2'])
  give({ kind: 'drain', isOn: true })
  send('p1', { kind: 'ack', sequence: 1, broadcasts: [HEARTBEATS.heartbeat('p1')] })
  assert.equal(script.isDraining, false)
})

test("a joiner's broadcast of the state that it has learnt reaches as many members as it is sent to", () => {
  const { change } = joined({ learntState: () => ({ key: 'state', bytes: [] }) }, 2)
  assert.deepEqual(statuses(change('join', 'pNew')), ['state'])
})

test('without streams, a joiner gets a feed and then all peers and other members, one ping at a time', () => {
  const { give, pass } = joined({ syncsByDatagram: true }, 25)
  const fromJoiner = (message) =>
    give({ kind: 'message', from: 'joiner', to: 'p1', message: { broadcasts: [], ...message } })
  const announce = { kind: 'announce', broadcasts: [alive('joiner')] }
  const [feed, lost] = fromJoiner(announce)
  assert.deepEqual([kinds([feed, lost]), heard([feed]).length], [['feed', 'ping'], 10])
  const pings = pass(3000)
    .filter(({ to, message }) => to === 'joiner' && message.kind === 'ping')
    .slice(-1)
  assert.deepEqual(heard(pings), heard([lost]))
  for (const { message } of pings)
    pings.push(...fromJoiner({ kind: 'ack', sequence: message.sequence }))
  assert.deepEqual(
    pings.map((ping) => heard([ping]).length),
    [10, 10, 6],
  )
  assert.equal(new Set(heard(pings).map(({ member }) => member)).size, 26)
  assert.deepEqual(kinds(fromJoiner(announce)), ['feed'])
})

test('without streams, a state sync is an announce', () => {
  const effects = joined({ syncsByDatagram: true }).pass(60_000)
  assert.deepEqual([countOf('announce', effects), countOf('sync', effects)], [2, 0])
})

test('the forecast gives the time that the queued gossip will take', () => {
  const { script, change, pass } = joined({ gossipsLearntMembers: true })
  for (let count = 0; count < 100; count++) change('join', `p${1000 + count}`)
  // Each join is 16 updates about the joiner and up to 16 from it, and 17 datagrams a second carry ten each.
  assert.equal(Math.round(script.forecast.queuedS), 18)
  pass(22_000)
  assert.ok(script.forecast.queuedS < 0.1)
  assert.equal(Math.round(script.forecast.offeredS), 19)
})

/** The seconds in which updates about long-known peers arrive, and their number. */
function staleGossip({ pass }, durationS) {
  const bySecond = Array.from(
    { length: durationS },
    () => heard(pass(1000)).filter(({ member }) => !member.startsWith('pNew')).length,
  )
  return { count: sum(bySecond), lastS: bySecond.findLastIndex(Boolean) + 1 }
}

function withJoiners(count, peers) {
  const cluster = joined({ gossipsLearntMembers: true }, peers)
  for (let index = 0; index < count; index++) cluster.change('join', `pNew${index}`)
  return cluster
}

const isNear = (value, expected) => Math.abs(value / expected - 1) < 0.06

test("a member gets its share of the joiners' member lists as soon as there is room, at every size", () => {
  // Each of 100 joiners sends every update 12 or 16 times, and 16 datagrams a second carry ten each.
  for (const [peers, updates] of [
    [499, 1200],
    [1999, 1600],
  ]) {
    const { count, lastS } = staleGossip(withJoiners(100, peers), 30)
    // Some of those updates are about joiners, and the joiners' own come first.
    const stale = (updates * peers) / (peers + 100)
    assert.ok(count > 0.85 * stale && count < 1.05 * stale, `${count} updates`)
    assert.ok(isNear(lastS, (2 * updates) / 160), `until ${lastS} s`)
  }
})

test('a joiner that has gone sends no more of its member list', () => {
  const cluster = withJoiners(50, 499)
  for (let index = 0; index < 50; index++) cluster.change('leave', `pNew${index}`)
  assert.equal(staleGossip(cluster, 60).count, 0)
})

test('joins at a pace that gossip carries leave no growing backlog, although the queue is never empty', () => {
  const queuedAfter = (everyMs, peers) => {
    const { script, change, pass } = joined({ gossipsLearntMembers: true }, peers)
    for (let count = 0; count * everyMs < 120_000; count++) {
      change('join', `p${1000 + count}`)
      pass(everyMs)
    }
    return script.forecast.queuedS
  }
  // Gossip carries 5 joins a second.
  assert.ok(queuedAfter(250) < 1 && queuedAfter(133) > 40)
  // A cluster that starts small carries about 7.
  assert.ok(queuedAfter(190, 99) < 1 && queuedAfter(100, 99) > 40)
})
