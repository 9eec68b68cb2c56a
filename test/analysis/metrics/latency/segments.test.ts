import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  KERNEL_STAMP_ERROR_NS_MAX,
  type RoundTrip,
  SEGMENT_NAMES,
  splitRoundTrip,
} from '../../../../analysis/metrics/latency/segments.ts'

const trip: RoundTrip = {
  sentNs: 1000,
  peerKernelNs: 11_000,
  peerAwakeNs: 41_000,
  peerSentNs: 46_000,
  kernelNs: 58_000,
  awakeNs: 98_000,
  ackNs: 105_000,
}

describe('a round trip', () => {
  test('is split at the timestamps that both members report', () => {
    assert.deepEqual(splitRoundTrip(trip), [10_000, 30_000, 5000, 12_000, 40_000, 7000])
  })

  test('has slightly inaccurate kernel timestamps clamped into order', () => {
    const early = splitRoundTrip({ ...trip, peerKernelNs: 0, kernelNs: 42_000 })
    assert.deepEqual(early, [0, 40_000, 5000, 0, 52_000, 7000])
    const late = splitRoundTrip({ ...trip, peerKernelNs: 42_000, kernelNs: 99_000 })
    assert.deepEqual(late, [40_000, 0, 5000, 52_000, 0, 7000])
  })

  test('is not split if a kernel timestamp is too far off', () => {
    const off = KERNEL_STAMP_ERROR_NS_MAX + 1
    assert.equal(splitRoundTrip({ ...trip, peerKernelNs: trip.sentNs - off }), undefined)
    assert.equal(splitRoundTrip({ ...trip, peerKernelNs: trip.peerAwakeNs + off }), undefined)
    assert.equal(splitRoundTrip({ ...trip, kernelNs: trip.peerSentNs - off }), undefined)
    assert.equal(splitRoundTrip({ ...trip, kernelNs: trip.awakeNs + off }), undefined)
  })

  test('is not split if the reply was sent outside its time span', () => {
    for (const byNs of [-1e6, 1e6]) {
      const { peerKernelNs, peerAwakeNs, peerSentNs } = trip
      const other = {
        peerKernelNs: peerKernelNs + byNs,
        peerAwakeNs: peerAwakeNs + byNs,
        peerSentNs: peerSentNs + byNs,
      }
      assert.equal(splitRoundTrip({ ...trip, ...other }), undefined)
    }
  })

  test('is split into six parts, none below zero, that sum to the RTT', async () => {
    const durationNs = fc.nat(10_000_000)
    const error = fc.integer({ min: -KERNEL_STAMP_ERROR_NS_MAX, max: KERNEL_STAMP_ERROR_NS_MAX })
    const start = fc.nat(2 ** 50)
    await fc.assert(
      fc.property(
        start,
        fc.tuple(durationNs, durationNs, durationNs, durationNs, durationNs, durationNs),
        fc.tuple(error, error),
        (sentNs, [a, b, c, d, e, f], [peerError, ourError]) => {
          const peerAwakeNs = sentNs + a + b
          const peerSentNs = peerAwakeNs + c
          const awakeNs = peerSentNs + d + e
          const split = splitRoundTrip({
            sentNs,
            peerKernelNs: sentNs + a + peerError,
            peerAwakeNs,
            peerSentNs,
            kernelNs: peerSentNs + d + ourError,
            awakeNs,
            ackNs: awakeNs + f,
          })
          assert.ok(split !== undefined)
          assert.equal(split.length, SEGMENT_NAMES.length)
          assert.ok(split.every((ns) => ns >= 0 && Number.isInteger(ns)))
          assert.equal(
            split.reduce((sum, ns) => sum + ns, 0),
            a + b + c + d + e + f,
          )
        },
      ),
    )
  })

  test('of any seven moments is split into parts that sum to the RTT, or not at all', async () => {
    const moment = fc.integer({ min: 0, max: 40_000 })
    const trips = fc.record({
      sentNs: moment,
      peerKernelNs: moment,
      peerAwakeNs: moment,
      peerSentNs: moment,
      kernelNs: moment,
      awakeNs: moment,
      ackNs: moment,
    })
    await fc.assert(
      fc.property(trips, (any) => {
        const split = splitRoundTrip(any)
        if (split === undefined) return
        assert.ok(split.every((ns) => ns >= 0))
        assert.equal(
          split.reduce((sum, ns) => sum + ns, 0),
          any.ackNs - any.sentNs,
        )
      }),
    )
  })
})
