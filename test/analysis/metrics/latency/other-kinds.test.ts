import assert from 'node:assert/strict'
import { test } from 'node:test'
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
    assert.deepEqual(summarizeOtherKinds(inference, 0), [{ requestBytes: 90, count: 60, p50 }])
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
