/** Inference from packets, for members that send every message from a new socket. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { responseTimes } from '../../../../analysis/metrics/inference/request-kinds.ts'
import { UNKNOWN_MEMBER } from '../../../../analysis/records/traffic.ts'
import { CycleInference } from '../../../../harness/cluster/packets/cycle-inference.ts'
import { LiveObserver } from '../../../../harness/cluster/packets/live-observer.ts'
import { decoderOf } from '../../../../harness/subjects/adapter-decoder.ts'
import {
  FORMATS,
  formattedTraffic,
  LARGE_PING_FORMATS,
} from '../../../support/formatted-traffic.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const SECRET = 'hunter2'
const OPTIONS = { plantedMs: 10, periods: 52 }
const ANONYMOUS = ({ type, token }) => `${type} ${token} ${SECRET}`
const BINARY = FORMATS['a checksum and a big-endian counter']
const binaryDecoder = decoderOf(() => ({
  datagram(payload) {
    const kind = ['ping', 'ack'][payload[4]]
    return { messages: kind === undefined ? [] : [{ kind, sequence: payload[8] }] }
  },
}))

const hostOf = (member: string): string => `10.0.0.1${member.at(-1)}`
const NETWORKS = {
  loopback: {
    addressOf: (member) => member,
    memberAt: (address) => (address.includes(':900') ? address : undefined),
  },
  virtual: {
    addressOf: (member) => `${hostOf(member)}:9000`,
    memberAt: (address) => `${address.split(':')[0]}:9000`,
  },
}

function packetsOf(transfers, network) {
  return transfers.map(({ from, to, sentNs, content }, index) => ({
    sentNs,
    arrivesNs: sentNs,
    ...(network === NETWORKS.loopback && { ends: { from: UNKNOWN_MEMBER, to } }),
    bytes: ipPacket({
      protocol: 'udp',
      from: network.addressOf(from).replace(/\d+$/, String(40_000 + (index % 300))),
      to: network.addressOf(to),
      payload: Buffer.from(content, 'latin1'),
    }),
  }))
}

for (const [name, network, format, decoder, source] of [
  ['an echo on loopback', NETWORKS.loopback, ANONYMOUS, undefined, 'inferred'],
  [
    'the port in a ping on loopback',
    NETWORKS.loopback,
    ({ type, from }) => (type === 'ack' ? type : `${type} ${from}`),
    undefined,
    'inferred',
  ],
  ['a decoder on loopback', NETWORKS.loopback, BINARY, binaryDecoder, 'inferred'],
  ['a decoder on a virtual network', NETWORKS.virtual, BINARY, binaryDecoder, 'decoder'],
]) {
  test(`${name} gives each probe its prober and its ack`, () => {
    const { transfers, probes } = formattedTraffic(1, format, OPTIONS)
    const observer = new LiveObserver({ isOurs: false, decoder: decoder?.() })
    const found = []
    observer.listen(
      ({ agent, rows: [row] }) => found.push([row[3], row[4], agent]),
      network.memberAt,
    )
    for (const packet of packetsOf(transfers, network)) observer.see(packet)
    const expected = probes.map(({ request, reply }) => [
      request.sentNs,
      reply.sentNs,
      network.addressOf(request.from),
    ])
    const settled = (all) => all.filter(([sentNs]) => sentNs < 9e9).sort(([a], [b]) => a - b)
    assert.deepEqual(settled(found), settled(expected))
    assert.equal(observer.source, source)
  })
}

test('inferred cycles hold no payload', () => {
  const { transfers, probes } = formattedTraffic(1, ANONYMOUS)
  const inference = new CycleInference()
  for (const packet of packetsOf(transfers, NETWORKS.virtual)) inference.add(packet)
  const cycles = inference.analyze(7e9, NETWORKS.virtual.memberAt)
  assert.equal(cycles.length, probes.length)
  assert.ok(!JSON.stringify([cycles, inference.exchanges]).includes(SECRET))
})

test('pings replace the syncs that were reported before the first of them appeared', () => {
  const { transfers, probes } = formattedTraffic(1, ANONYMOUS)
  const late = transfers.filter(
    ({ sentNs, content }) => sentNs > 3e9 || !/^(ping|ack)/.test(content),
  )
  const inference = new CycleInference()
  const [syncs, pings] = [3e9, 7e9].map((untilNs, at) => {
    for (const packet of packetsOf(late, NETWORKS.virtual))
      if (packet.sentNs > at * 3e9 && packet.sentNs <= untilNs) inference.add(packet)
    return inference.analyze(untilNs, NETWORKS.virtual.memberAt)
  })
  assert.deepEqual(
    [...syncs, ...pings].filter((one) => one.replacesEarlier),
    [pings[0]],
  )
  assert.deepEqual(
    pings.map(({ transit }) => transit.sentNs).sort(),
    probes.flatMap(({ request }) => (request.sentNs > 3e9 ? request.sentNs : [])).sort(),
  )
  assert.ok(inference.coverage > 0.95)
})

test('the time after the last packet that was read is not covered', () => {
  const inference = new CycleInference()
  for (const packet of packetsOf(formattedTraffic(1, ANONYMOUS).transfers, NETWORKS.virtual))
    inference.add(packet)
  inference.restartCoverage(8e9)
  inference.analyze(11e9, NETWORKS.virtual.memberAt)
  assert.equal(inference.coverage, 0)
})

test('answered datagrams are not taken for the probes beside pings over TCP', () => {
  const { addressOf, memberAt } = NETWORKS.virtual
  const inference = new CycleInference()
  for (const [index, { from, to, sentNs, content }] of formattedTraffic(
    1,
    ANONYMOUS,
  ).transfers.entries()) {
    const bytes = ipPacket({
      protocol: /^(ping|ack)/.test(content) ? 'tcp' : 'udp',
      from: `${hostOf(from)}:${40_000 + index}`,
      to: addressOf(to),
      payload: Buffer.from(content),
    })
    inference.add({ sentNs, arrivesNs: sentNs, bytes })
  }
  inference.analyze(7e9, memberAt)
  assert.deepEqual(
    responseTimes(inference.exchanges).requestKinds.map(({ transport, count }) => [
      transport,
      count,
    ]),
    [
      ['tcp', 120],
      ['udp', 120],
    ],
  )
})

/** Observes ten seconds of a cluster without syncs. */
function observed(format, options): LiveObserver {
  const { transfers } = formattedTraffic(1, format, { syncEvery: 0, periods: 60, ...options })
  const observer = new LiveObserver({ isOurs: false })
  observer.listen(() => {}, NETWORKS.virtual.memberAt)
  for (const packet of packetsOf(transfers, NETWORKS.virtual)) observer.see(packet)
  return observer
}

test('an unnamed probe is an assumption, as are replies without an echo', () => {
  const formats = [ANONYMOUS, BINARY, FORMATS.encrypted, ({ noise }) => noise(64)]
  assert.deepEqual(
    formats.map((format) => observed(format, {}).assumptions),
    [[], ['probe'], ['probe', 'reply'], ['probe', 'reply']],
  )
})

test('the RTT of another kind of request is kept for the record', () => {
  const kindsWith = (timedSyncs) =>
    observed(LARGE_PING_FORMATS['words with an id'], {
      timedSyncs,
      plantedMs: 0.4,
      ackJitterMs: 0,
    }).responseTimes.otherRequests?.map(({ requestBytes, p50 }) => [requestBytes, p50])
  assert.deepEqual([kindsWith(3), kindsWith(0)], [[[90, 0.0006]], undefined])
})

test('a probe has not timed out while its ack may still be unread', () => {
  const { memberAt } = NETWORKS.virtual
  const { transfers, probes } = formattedTraffic(1, ANONYMOUS, { syncEvery: 0 })
  const readUntilNs = probes[20].request.sentNs
  const inference = new CycleInference()
  const cycles = []
  for (const packet of packetsOf(transfers, NETWORKS.virtual)) {
    inference.add(packet)
    if (packet.sentNs === readUntilNs)
      cycles.push(...inference.analyze(readUntilNs + 3e8, memberAt))
  }
  cycles.push(...inference.analyze(7e9, memberAt))
  assert.equal(cycles.filter(({ answer }) => answer).length, probes.length)
})

test('the unpaired share is that of the one-way messages since the warm-up', () => {
  const { transfers, probes } = formattedTraffic(1, FORMATS.encrypted, {
    syncEvery: 0,
    hasGossip: true,
  })
  const paired = new Set(probes.flatMap(Object.values))
  const shares = [2e9, 7e9].map((gossipUntilNs) => {
    const inference = new CycleInference()
    inference.restartCoverage(2e9)
    const sent = transfers.filter((one) => paired.has(one) || one.sentNs < gossipUntilNs)
    for (const packet of packetsOf(sent, NETWORKS.virtual)) inference.add(packet)
    inference.analyze(7e9, NETWORKS.virtual.memberAt)
    return responseTimes(inference.exchanges).unpairedShare
  })
  assert.deepEqual(shares, [0, 3 / 5])
})
