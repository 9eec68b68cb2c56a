import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  type RunHistogram,
  shiftFunction,
} from '../../../../analysis/compare/metrics/shift-function.ts'
import { encodeHistogram, histogramOf } from '../../../../analysis/metrics/latency/rtt-histogram.ts'
import { normalFrom } from '../../../support/simulated-runs.ts'

type Runs = { readonly runs: number; readonly samples: number; readonly factor: number }

/** Each run has its own level, with samples spread around it. */
function samplesOf({ runs, samples, factor }: Runs, normal: () => number): Float64Array[] {
  return Array.from({ length: runs }, () => {
    const level = 120e-6 * factor * Math.exp(0.05 * normal())
    return Float64Array.from({ length: samples }, () => level * Math.exp(0.4 * normal()))
  })
}

function encoded(runs: readonly Float64Array[], blocks = false): RunHistogram[] {
  return runs.map((samples, index) => ({
    encoded: encodeHistogram(histogramOf([samples])),
    ...(blocks && { block: index }),
  }))
}

function nearestRank(runs: readonly Float64Array[], quantile: number): number {
  const sorted = Float64Array.from(runs.flatMap((run) => [...run])).sort()
  return sorted[Math.ceil(quantile * sorted.length) - 1] ?? 0
}

describe('the shift function', () => {
  test('has the quantiles of all samples of a side, to a third of a percent', () => {
    const normal = normalFrom(1)
    const base = samplesOf({ runs: 6, samples: 2000, factor: 1 }, normal)
    const candidate = samplesOf({ runs: 7, samples: 1000, factor: 1.3 }, normal)
    const { points, runs } = shiftFunction(encoded(base), encoded(candidate), { seed: 1 })
    assert.deepEqual(runs, { base: 6, candidate: 7 })
    for (const { quantile, baseS, candidateS, change } of points) {
      assert.ok(Math.abs(baseS / nearestRank(base, quantile) - 1) < 1 / 300, `${quantile}`)
      assert.ok(Math.abs(candidateS / nearestRank(candidate, quantile) - 1) < 1 / 300)
      assert.ok(Math.abs(change - (candidateS / baseS - 1)) < 1e-12)
    }
  })

  test('leaves out quantiles for which a side has too few samples', () => {
    const few = encoded(samplesOf({ runs: 2, samples: 40, factor: 1 }, normalFrom(1)))
    const { points } = shiftFunction(few, few, { seed: 1 })
    assert.equal(points.at(-1)?.quantile, 0.95)
    assert.equal(points[0]?.quantile, 0.05)
  })

  test('has bands of zero width for identical runs, and no bands for fewer than six', () => {
    const same = encoded(samplesOf({ runs: 8, samples: 500, factor: 1 }, normalFrom(2)), true)
    const { points, paired } = shiftFunction(same, same, { seed: 1 })
    assert.equal(paired, true)
    for (const { changeBand } of points) assert.deepEqual(changeBand, [0, 0])
    const few = shiftFunction(same.slice(0, 5), same.slice(0, 5), { seed: 1 })
    assert.ok(few.points.length > 0 && few.points.every(({ changeBand }) => changeBand === null))
  })

  test('is reproducible from its seed', () => {
    const normal = normalFrom(3)
    const base = encoded(samplesOf({ runs: 6, samples: 200, factor: 1 }, normal))
    const candidate = encoded(samplesOf({ runs: 6, samples: 200, factor: 1 }, normal))
    const once = shiftFunction(base, candidate, { seed: 5 })
    assert.deepEqual(shiftFunction(base, candidate, { seed: 5 }), once)
    assert.equal(once.paired, false)
  })

  test('usually has zero in the band of the median for identical builds, but not for different ones', () => {
    const normal = normalFrom(4)
    const medianOf = (factor: number) => {
      const base = samplesOf({ runs: 10, samples: 200, factor: 1 }, normal)
      const candidate = samplesOf({ runs: 10, samples: 200, factor }, normal)
      const options = { seed: 1, resamples: 200 }
      const { points } = shiftFunction(encoded(base), encoded(candidate), options)
      return points.find(({ quantile }) => quantile === 0.5)?.changeBand ?? [0, 0]
    }
    const bands = Array.from({ length: 60 }, () => medianOf(1))
    assert.ok(bands.filter(([low, high]) => low <= 0 && 0 <= high).length >= 54)
    const [low] = medianOf(1.3)
    assert.ok(low > 0)
  })

  test('skips unreadable histograms', () => {
    const good = encoded(samplesOf({ runs: 6, samples: 200, factor: 1 }, normalFrom(5)))
    const { runs, points } = shiftFunction(
      [...good, { encoded: 'junk' }],
      [{ encoded: '' }, ...good],
      { seed: 1 },
    )
    assert.deepEqual(runs, { base: 6, candidate: 6 })
    assert.ok(points.length > 0)
  })

  test('is empty for empty input', () => {
    assert.deepEqual(shiftFunction([], [], { seed: 1 }).points, [])
    const empty = [{ encoded: encodeHistogram(histogramOf([])) }]
    assert.deepEqual(shiftFunction(empty, empty, { seed: 1 }).points, [])
  })

  test('works on counts, so that runs may have more samples than could be listed', () => {
    const runsOf = (slowNs: number) => {
      const histogram = histogramOf([])
      histogram.recordValueWithCount(100_000, 3e9)
      histogram.recordValueWithCount(slowNs, 1e9)
      const encoded = encodeHistogram(histogram)
      return Array.from({ length: 100 }, (_, block) => ({ encoded, block }))
    }
    const { points, runs } = shiftFunction(runsOf(200_000), runsOf(400_000), { seed: 1 })
    assert.deepEqual(runs, { base: 100, candidate: 100 })
    assert.ok(points.length > 20)
    for (const { quantile, change } of points)
      assert.ok(Math.abs(change - (quantile <= 0.75 ? 0 : 1)) < 0.01, `${change} at ${quantile}`)
  })
})
