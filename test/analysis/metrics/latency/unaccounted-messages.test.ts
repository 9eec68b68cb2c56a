import assert from 'node:assert/strict'
import { test } from 'node:test'
import { traceAssumptions } from '../../../../analysis/metrics/latency/rtt-assumptions.ts'
import { goOn, unaccounted } from '../../../../analysis/metrics/latency/unaccounted-messages.ts'
import { CycleInference } from '../../../../analysis/syscalls/metrics/inferred-rtts.ts'
import {
  FORMATS,
  formattedTraffic,
  LARGE_PING_FORMATS,
} from '../../../support/formatted-traffic.ts'
import { outcomeOf } from '../../../support/planted-delays.ts'

const READABLE = ({ type }) => type

/** `extra` gives the further messages of each prompt cycle, as [sender, recipient, delay in ms, bytes]. */
function hasDoubt(extra, format = FORMATS.encrypted) {
  const { probes } = formattedTraffic(1, format, { syncEvery: 0 })
  const timed = probes.toSorted((a, b) => a.request.sentNs - b.request.sentNs)
  const unpaired = timed.flatMap(({ request }) =>
    extra(request).map(([from, to, delayMs, bytes = 50]) => {
      const sentNs = request.sentNs + delayMs * 1e6
      return { from, to, sentNs, arrivesNs: sentNs, bytes, content: 'news' }
    }),
  )
  return goOn(unaccounted(unpaired, timed), timed)
}

const oneWay = ({ from, to }) => [[from, to, 50]]
const exchange =
  (delayMs, replyBytes = 50) =>
  ({ from, to }) => [
    [from, to, 20],
    [to, from, 20 + delayMs, replyBytes],
  ]

test('messages on a timer count as gossip only if they also have a readable type', () => {
  assert.deepEqual([hasDoubt(oneWay), hasDoubt(oneWay, READABLE)], [true, false])
})

test('a slow exchange leaves a doubt at any delay, also if its requests and replies share a type', () => {
  for (const delayMs of [2, 30, 200, 1500, 10_000])
    for (const format of [FORMATS.encrypted, READABLE])
      assert.equal(hasDoubt(exchange(delayMs), format), true, `${delayMs} ms`)
})

test('a prompt pair of one size leaves a doubt, because it may be two acks that cross', () => {
  assert.equal(hasDoubt(exchange(0.3)), true)
})

test('prompt exchanges, joins and leaves are no lasting unpaired traffic', () => {
  const joins = (ping) => (ping.sentNs < 3e9 ? oneWay(ping) : [])
  const leaves = (ping) => (ping.sentNs > 5.5e9 ? oneWay(ping) : [])
  assert.deepEqual(
    [exchange(0.3, 80), joins, leaves].map((extra) => hasDoubt(extra)),
    [false, false, false],
  )
})

test('a join among the timed pairs does not hide the types', () => {
  let joins = 0
  assert.equal(
    hasDoubt(oneWay, ({ type }) => (joins++ < 2 ? 'join' : type)),
    false,
  )
})

test('pings that cross in a trace do not pass for prompt pairs', () => {
  const options = {
    members: 2,
    phasesMs: 0,
    syncEvery: 0,
    timedSyncs: 3,
    plantedMs: 56,
    isTrace: true,
  }
  assert.equal(
    outcomeOf(436487552, LARGE_PING_FORMATS['acks of the size of pings'], {
      ...options,
      timedSyncsRotate: true,
    }),
    'warned',
  )
})

test('probes that pass every test of timing for gossip still leave a doubt', () => {
  const common = { periods: 15, syncEvery: 0, timedSyncs: 3, hasGossip: true }
  const outcomes = [
    [
      153626542,
      'one size',
      { members: 6, plantedMs: 154.931, ackJitterMs: 1500, periodJitterMs: 100 },
    ],
    [
      794494550,
      'acks of the size of pings',
      { members: 3, phasesMs: 0, plantedMs: 1.752, ackJitterMs: 30, timedSyncsRotate: true },
    ],
  ].map(([seed, name, options]) =>
    outcomeOf(seed, LARGE_PING_FORMATS[name], { ...common, ...options }),
  )
  assert.deepEqual(outcomes, ['warned', 'warned'])
})

function traceOf(options, further = []) {
  const self = '127.0.0.1:9001'
  const inference = new CycleInference()
  for (const { from, to, sentNs, bytes } of formattedTraffic(1, FORMATS.encrypted, {
    syncEvery: 0,
    ...options,
  }).transfers) {
    if (from === self) inference.add(self, to, 'sent', sentNs, bytes)
    if (to === self) inference.add(self, from, 'received', sentNs, bytes)
  }
  for (const datagram of further) inference.add(self, '127.0.0.1:9002', ...datagram)
  return inference.report()
}

test('a trace keeps its RTT beside gossip, and states the assumption', () => {
  assert.deepEqual(
    [false, true].map((hasGossip) => traceAssumptions(traceOf({ hasGossip })).rttAssumptions),
    [
      ['probe', 'reply'],
      ['probe', 'reply', 'gossip'],
    ],
  )
})

test('one slow request of a traced process leaves a doubt, but one slow reply to a peer does not', () => {
  const hasDoubt = (first, second) =>
    traceOf({}, [
      [first, 3.05e9, 300],
      [second, 3.06e9, 500],
    ]).inferred.hasUnpaired
  assert.deepEqual([hasDoubt('sent', 'received'), hasDoubt('received', 'sent')], [true, undefined])
})

test('a trace that counts cycles without timing them has a reason', () => {
  const { inferred, rttWithheld, probeCycles } = traceOf({
    members: 2,
    ackJitterMs: 5,
    plantedMs: 3,
  })
  assert.deepEqual([inferred, typeof rttWithheld, probeCycles.count], [null, 'string', 30])
})
