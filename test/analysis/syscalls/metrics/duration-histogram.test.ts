import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { DurationHistogram } from '../../../../analysis/syscalls/metrics/duration-histogram.ts'

/** Half a nanosecond to months, each order of magnitude as likely as the others. */
const durations = fc.array(
  fc.double({ min: -0.3, max: 15.5, noNaN: true }).map((power) => 10 ** power),
  { minLength: 1, maxLength: 400 },
)

function histogramOf(ns: readonly number[]): DurationHistogram {
  const histogram = new DurationHistogram()
  for (const one of ns) histogram.record(one)
  return histogram
}

describe('a histogram of durations', () => {
  test('has percentiles within 1 % of the exact ones, and withholds the same percentiles', async () => {
    await fc.assert(
      fc.property(durations, (ns) => {
        // Below a microsecond, whole nanoseconds are coarser than 1 %. At the other end, durations are capped at 13 days.
        const usual = ns.map((one) => Math.min(1e14, Math.max(1000, one)))
        const exact = summarizeLatency([Float64Array.from(usual, (one) => one / 1e9)])
        const timing = histogramOf(usual).timing()
        for (const [approximate, wanted] of [
          [timing.p50S, exact.p50],
          [timing.p90S, exact.p90],
          [timing.p99S, exact.p99],
          [timing.intervals.p50?.[0] ?? null, exact.intervals.p50?.[0] ?? null],
          [timing.intervals.p50?.[1] ?? null, exact.intervals.p50?.[1] ?? null],
        ] as const) {
          assert.equal(approximate === null, wanted === null)
          if (approximate !== null && wanted !== null) {
            assert.ok(Math.abs(approximate / wanted - 1) < 0.01, `${approximate} for ${wanted}`)
          }
        }
      }),
    )
  })

  test('keeps the exact count, total, minimum and maximum', async () => {
    await fc.assert(
      fc.property(durations, (ns) => {
        const { count, totalS, minS, maxS, meanS } = histogramOf(ns).timing()
        const total = ns.reduce((sum, one) => sum + one, 0)
        assert.equal(count, ns.length)
        assert.ok(Math.abs(totalS - total / 1e9) <= 1e-9 * total)
        assert.equal(minS, Math.min(...ns) / 1e9)
        assert.equal(maxS, Math.max(...ns) / 1e9)
        assert.ok(meanS !== null && Math.abs(meanS - totalS / count) <= 1e-12 * totalS)
      }),
    )
  })

  test('does not care about the order', async () => {
    await fc.assert(
      fc.property(durations, (ns) => {
        const [there, back] = [histogramOf(ns), histogramOf(ns.toReversed())]
        assert.deepEqual(there.octaves(), back.octaves())
        assert.equal(there.timing().p50S, back.timing().p50S)
      }),
    )
  })

  test('counts every sample in exactly one of its contiguous doubling bins', async () => {
    await fc.assert(
      fc.property(durations, (ns) => {
        const bins = histogramOf(ns).octaves()
        assert.equal(
          bins.reduce((sum, { count }) => sum + count, 0),
          ns.length,
        )
        bins.forEach((bin, index) => {
          if (index > 0) assert.equal(bin.fromS, bins[index - 1]?.toS)
        })
        assert.ok((bins[0]?.count ?? 0) > 0 && (bins.at(-1)?.count ?? 0) > 0)
      }),
    )
  })

  test('counts a negative duration as zero', () => {
    assert.equal(histogramOf([-5]).timing().maxS, 0)
  })

  test('reports no values when it is empty', () => {
    const histogram = new DurationHistogram()
    assert.deepEqual(histogram.octaves(), [])
    assert.deepEqual([histogram.timing().meanS, histogram.timing().p50S], [null, null])
  })
})
