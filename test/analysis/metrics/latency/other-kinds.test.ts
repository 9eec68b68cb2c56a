import assert from 'node:assert/strict'
import { test } from 'node:test'
import { leftoverExchange } from '../../../../analysis/metrics/latency/hidden-exchanges.ts'
import { inferCycles } from '../../../../analysis/metrics/latency/infer-cycles.ts'
import {
  hasSlowerKind,
  summarizeOtherKinds,
} from '../../../../analysis/metrics/latency/other-kinds.ts'
import {
  FORMATS,
  formattedTraffic,
  LARGE_PING_FORMATS,
} from '../../../support/formatted-traffic.ts'

const FREQUENT_SYNCS = { periods: 15, syncEvery: 0, timedSyncs: 3, ackJitterMs: 0 }
const WORDS = LARGE_PING_FORMATS['words with an id']
const flatAt = (rttS) => ({ p95: rttS, p99: rttS, max: rttS })
const inferred = (format, options, seed = 1) =>
  inferCycles(formattedTraffic(seed, format, { ...FREQUENT_SYNCS, ...options }).transfers)

for (const [name, format] of Object.entries(LARGE_PING_FORMATS)) {
  test(`a frequent sync is not timed in place of a slow probe: ${name}`, () => {
    for (const timedSyncs of [2, 5])
      assert.ok(
        'withheld' in inferred(format, { plantedMs: 20, timedSyncs }),
        `${timedSyncs} syncs`,
      )
  })
}

test('the reason for an unknown RTT has the size and the delay of each kind', () => {
  assert.match(inferred(WORDS, { plantedMs: 20 }).withheld, /24 B.* 1[0-4]\d µs; 90 B.* 20\.2 ms/)
})

test('a kind that is passed over keeps its own RTT', () => {
  for (const [options, p50] of [
    [{ plantedMs: 0.4 }, 0.0006],
    [{ plantedMs: 20, timedSyncsRotate: true }, 0.0202],
  ]) {
    const inference = inferred(WORDS, options)
    assert.deepEqual(summarizeOtherKinds(inference, 0), [
      { requestBytes: 90, count: 60, p50, tail: flatAt(p50) },
    ])
    assert.deepEqual(summarizeOtherKinds(inference, 4e9), [])
    assert.equal(hasSlowerKind(inference), true)
  }
})

test('a request of the type ping has no other kinds', () => {
  const { cycles, otherKinds } = inferred(FORMATS['JSON with a random id'], { plantedMs: 20 })
  assert.deepEqual([cycles.length, otherKinds], [60, undefined])
})

test('one-way gossip is no kind of request, even on timers in phase', () => {
  for (const phasesMs of [0, 20, 200]) {
    const { cycles, otherKinds } = inferred(WORDS, { timedSyncs: 0, hasGossip: true, phasesMs })
    assert.deepEqual([cycles?.length, otherKinds], [60, undefined], `phases within ${phasesMs} ms`)
  }
})

test('a slow request that is larger and seconds apart gets a row, and leaves the RTT known', () => {
  const { transfers } = formattedTraffic(1, WORDS, {
    ...FREQUENT_SYNCS,
    timedSyncs: 5,
    plantedMs: 1,
  })
  const inference = inferCycles(
    transfers.map((one) => ({ ...one, sentNs: 50 * one.sentNs, arrivesNs: 50 * one.sentNs })),
  )
  assert.equal(inference.cycles.length, 300)
  assert.deepEqual(summarizeOtherKinds(inference, 0), [
    { requestBytes: 90, count: 60, p50: 0.06, tail: flatAt(0.06) },
  ])
})

/** Encrypted pings and acks whose sizes overlap. */
const overlapping =
  (bytes) =>
  ({ type, noise }) =>
    noise((bytes[type] ?? 40) + (noise(1).charCodeAt(0) % 30))

test('pings that form no kind are timed beside rare syncs that do', () => {
  const { transfers, probes } = formattedTraffic(
    1,
    overlapping({ ping: 48, sync: 200, state: 400 }),
    { periods: 50, syncEvery: 0, timedSyncs: 0.1 },
  )
  const { cycles, otherKinds } = inferCycles(transfers)
  assert.deepEqual(
    new Set(cycles.map(({ reply }) => reply)),
    new Set(probes.map(({ reply }) => reply)),
  )
  assert.deepEqual(
    otherKinds.map(({ length }) => length),
    [20],
  )
})

test('gossip to several peers does not hide a slow exchange with jitter', () => {
  const slow = formattedTraffic(1, WORDS, { syncEvery: 0, plantedMs: 20, ackJitterMs: 20 })
  const gossip = [2, 3]
    .flatMap(
      (seed) => formattedTraffic(seed, WORDS, { hasGossip: true, periodJitterMs: 200 }).transfers,
    )
    .filter(({ content }) => content.startsWith('NEWS'))
  const find = (transfers) =>
    leftoverExchange(
      transfers.toSorted((a, b) => a.sentNs - b.sentNs),
      { delayNsMin: 1e6, spanNsMin: 3e9 },
    )
  const acks = new Map(slow.probes.map(({ request, reply }) => [request, reply]))
  const found = find([...slow.transfers, ...gossip])
  assert.ok(
    found.filter(({ request, reply }) => acks.get(request) === reply).length > acks.size / 2,
  )
  assert.equal(find(gossip), undefined)
})

test('two members give no RTT if their other messages could be pings and acks', () => {
  const options = { members: 2, phasesMs: 20, plantedMs: 20, timedSyncs: 2, hasGossip: true }
  for (let seed = 1; seed <= 10; seed++)
    assert.ok(
      'withheld' in inferred(LARGE_PING_FORMATS['acks of the size of pings'], options, seed),
      `seed ${seed}`,
    )
})

test('a hidden exchange whose pairs are in doubt gets no RTT of its own', () => {
  const options = {
    members: 3,
    phasesMs: 20,
    plantedMs: 261,
    ackJitterMs: 0.1,
    timedSyncs: 10,
    hasGossip: true,
  }
  const sized = ({ type }) =>
    'x'.repeat({ ping: 90, ack: 90, sync: 24, state: 18, gossip: 130 }[type])
  assert.ok('withheld' in inferred(sized, options, 556))
})

test('an update that its recipients pass on to all peers is no request', () => {
  const { transfers } = formattedTraffic(1, WORDS, { syncEvery: 0 })
  const members = [...new Set(transfers.map(({ from }) => from))]
  const broadcast = (from, sentNs, bytes) => {
    for (const to of members.filter((one) => one !== from))
      transfers.push({ from, to, sentNs, arrivesNs: sentNs, bytes, content: `NEWS ${sentNs}` })
  }
  for (let round = 0; round < 24; round++) {
    const origin = members[round % 4]
    for (const member of members)
      broadcast(member, round * 25e7 + (member === origin ? 0 : 3e7), 700)
  }
  const { cycles, otherKinds } = inferCycles(transfers)
  assert.deepEqual([cycles?.length, otherKinds], [120, undefined])
})
