import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import type { CompareOptions, RunValues, Side } from '../../../../analysis/records/comparison.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'

const OPTIONS: CompareOptions = {
  margin: 0.05,
  primary: ['rtt.p50'],
  normalizeBy: 'none',
  design: 'interleaved',
  seed: 1,
}
/** A little deterministic noise. */
const NOISE = [0.01, -0.02, 0.005, 0.015, -0.01, 0, 0.02, -0.005, 0.008, -0.012]

type Given = Readonly<Record<string, readonly (number | null)[]>>

function sideOf(label: string, given: Given, extra: Partial<RunValues> = {}): Side {
  const count = Math.max(...Object.values(given).map((values) => values.length))
  const runs = Array.from({ length: count }, (_, block): RunValues => {
    const values = Object.fromEntries(
      Object.entries(given).map(([id, each]) => [id, each[block] ?? null]),
    )
    return { id: `${label}-${block}`, values, block, startedAt: null, bareRttP50S: null, ...extra }
  })
  return { label, runs }
}

function noisy(level: number, count: number, offset = 0): number[] {
  return Array.from(
    { length: count },
    (_, index) => level * (1 + (NOISE[(index + offset) % NOISE.length] ?? 0)),
  )
}

function compare(base: Given, candidate: Given, options: Partial<CompareOptions> = {}) {
  return compareSides(sideOf('base', base), sideOf('candidate', candidate), {
    ...OPTIONS,
    ...options,
  })
}

const onlyMetric = (result: ReturnType<typeof compareSides>) => {
  const [metric] = result.metrics
  assert.ok(metric)
  return metric
}

describe('a comparison', () => {
  test('reports a slowdown as a regression, with its change and interval', () => {
    const result = compare({ 'rtt.p50': noisy(1e-4, 10) }, { 'rtt.p50': noisy(1.2e-4, 10, 3) })
    const metric = onlyMetric(result)
    assert.equal(result.verdict, 'regression')
    assert.ok(Math.abs((metric.change ?? 0) - 0.2) < 0.02)
    const [low = 0, high = 0] = metric.interval ?? []
    assert.ok(low > 0.15 && low < 0.2 && high > 0.2 && high < 0.25)
    assert.equal(metric.p, 2 / 1024)
    assert.equal(metric.blocks.length, 10)
    assert.deepEqual([metric.reason, metric.blocksToDecide], [null, null])
  })

  test('reports a speed-up as an improvement, symmetrically', () => {
    const result = compare({ 'rtt.p50': noisy(1.2e-4, 8, 3) }, { 'rtt.p50': noisy(1e-4, 8) })
    assert.equal(result.verdict, 'improvement')
    assert.ok(Math.abs((onlyMetric(result).change ?? 0) - (1 / 1.2 - 1)) < 0.02)
  })

  test('reports a change within the margin as equivalent, however significant it is', () => {
    const result = compare({ 'rtt.p50': noisy(1e-4, 10) }, { 'rtt.p50': noisy(1.02e-4, 10) })
    assert.equal(result.verdict, 'equivalent')
  })

  test('is inconclusive with too much noise, and estimates the blocks needed', () => {
    const wild = [1, 1.3, 0.8, 1.1, 0.9, 1.25, 1, 0.85]
    const result = compare({ 'rtt.p50': noisy(1, 8) }, { 'rtt.p50': wild })
    const metric = onlyMetric(result)
    assert.equal(result.verdict, 'inconclusive')
    assert.match(metric.reason ?? '', /includes both zero/)
    assert.ok((metric.blocksToDecide ?? 0) > 20)
  })

  test('of fewer than six blocks is inconclusive, even when the difference is plain', () => {
    const result = compare({ 'rtt.p50': noisy(1, 5) }, { 'rtt.p50': noisy(3, 5, 2) })
    assert.equal(result.verdict, 'inconclusive')
    assert.match(onlyMetric(result).reason ?? '', /5 of the 6 runs/)
    assert.equal(onlyMetric(result).blocksToDecide, null)
    assert.ok(result.warnings.some(({ code }) => code === 'too-few-runs'))
  })

  test('of too few blocks gives one piece of advice, and no estimate', () => {
    const result = compare({ 'rtt.p50': [1, 1, 1] }, { 'rtt.p50': [0.9, 1.05, 1.15] })
    const text = renderMarkdown(storedComparisonDocument(result))
    assert.deepEqual(text.match(/--blocks \d+|at least \d+ runs|should/g), ['--blocks 10'])
  })

  test('of two primary metrics in six blocks needs a seventh, unless an interval lies beyond the margin', () => {
    const base = { 'rtt.p50': noisy(1, 6), 'rtt.p99': noisy(2, 6, 1) }
    const candidate = { 'rtt.p50': noisy(2, 6, 2), 'rtt.p99': noisy(4, 6, 3) }
    const primary = ['rtt.p50', 'rtt.p99']
    const clear = compare(base, candidate, { primary })
    assert.equal(clear.verdict, 'regression')
    const margin = Math.min(...clear.metrics.map(({ change }) => change)) - 1e-6
    const result = compare(base, candidate, { primary, margin })
    assert.equal(result.verdict, 'inconclusive')
    assert.deepEqual(
      result.metrics.map(({ pAdjusted, blocksToDecide }) => [pAdjusted, blocksToDecide]),
      [
        [2 / 32, 7],
        [2 / 32, 7],
      ],
    )
  })

  test('takes the verdict of its worst primary metric, and ignores exploratory ones', () => {
    const base = { 'rtt.p50': noisy(1, 8), 'rtt.p99': noisy(1, 8, 1), 'lag.p50': noisy(1, 8, 2) }
    const candidate = {
      'rtt.p50': noisy(0.8, 8, 3),
      'rtt.p99': noisy(1.3, 8, 4),
      'lag.p50': noisy(9, 8, 5),
    }
    const both = compare(base, candidate, { primary: ['rtt.p50', 'rtt.p99'] })
    assert.equal(both.verdict, 'regression')
    assert.equal(compare(base, candidate).verdict, 'improvement')
    const lag = both.metrics.find(({ metric }) => metric === 'lag.p50')
    assert.deepEqual([lag?.role, lag?.pAdjusted, lag?.verdict], ['exploratory', null, 'regression'])
    assert.equal(lag?.q, 2 / 256)
  })

  test('leaves a primary metric out of the verdict that neither side has, and says so', () => {
    const values = { 'rtt.p50': noisy(1, 8), 'rtt.p99': [null] }
    const result = compare(values, values, { primary: ['rtt.p50', 'rtt.p99'] })
    assert.equal(result.verdict, 'equivalent')
    assert.ok(result.warnings.some(({ code }) => code === 'primary-not-measured'))
  })

  test('does not conclude anything from a metric that only one side has', () => {
    const result = compare({ 'rtt.p50': noisy(1, 8) }, { 'rtt.p50': [null] })
    assert.equal(result.verdict, 'inconclusive')
    assert.equal(onlyMetric(result).reason, 'it was not measured in any candidate run')
  })

  test('compares higher-is-better the other way round', () => {
    const metrics = [
      {
        id: 'rate',
        title: 'rate',
        unit: 'per-second',
        better: 'higher',
        marginAbsolute: null,
        scalesWithBareRtt: false,
      },
    ] as const
    const result = compare(
      { rate: noisy(1, 8) },
      { rate: noisy(2, 8, 1) },
      { primary: ['rate'], metrics },
    )
    assert.equal(result.verdict, 'improvement')
  })

  test('treats undefined metrics as plain numbers for which lower is better', () => {
    const result = compare({ x: noisy(1, 8) }, { x: noisy(2, 8, 1) }, { primary: ['x'] })
    assert.deepEqual([result.verdict, onlyMetric(result).unit], ['regression', 'number'])
  })

  test('has levels that differ by exactly the change, regardless of the medians', async () => {
    // The machine had two speeds, and chance decided which side got which, so the medians are 40 % apart.
    const base = [100, 101, 209, 210, 211, 100]
    const candidate = [100.5, 101.5, 210, 211, 120, 176]
    const metric = onlyMetric(compare({ 'rtt.p50': base }, { 'rtt.p50': candidate }))
    const { baseLevel, candidateLevel, change } = metric
    assert.ok(Math.abs((candidateLevel ?? 0) / (baseLevel ?? 1) - 1 - (change ?? 9)) < 1e-12)
    // Values are whole nanoseconds, because ratios of the smallest doubles would overflow.
    const seconds = fc.integer({ min: 0, max: 1e10 }).map((ns) => ns / 1e9)
    const sides = fc.array(seconds, { minLength: 1, maxLength: 9 })
    const designs = fc.constantFrom('interleaved' as const, 'recorded' as const)
    await fc.assert(
      fc.property(sides, sides, designs, (one, other, design) => {
        const result = compare({ 'rtt.p50': one }, { 'rtt.p50': other }, { design })
        const { scale, baseLevel: from, candidateLevel: to, change: by } = onlyMetric(result)
        if (from === null || to === null || by === null) return assert.fail('a level is missing')
        const expected = scale === 'ratio' ? from * (1 + by) : from + by
        assert.ok(Math.abs(to - expected) < 1e-9 * Math.max(1, to), `${from} ${by} ${to}`)
      }),
    )
  })

  test('has the level of the one side that was measured', () => {
    const { baseLevel, candidateLevel, change } = onlyMetric(
      compare({ 'rtt.p50': [1, 4] }, { 'rtt.p50': [null] }),
    )
    assert.deepEqual([baseLevel, candidateLevel, change], [2, null, null])
  })

  test('is unchanged by being stored and read back', () => {
    const result = compare({ 'rtt.p50': noisy(1, 8) }, { 'rtt.p50': noisy(1.1, 8, 1) })
    assert.deepEqual(parseComparison(JSON.stringify(result)), { ok: true, comparison: result })
    assert.equal(parseComparison('{').ok, false)
    assert.match(JSON.stringify(parseComparison('{"base":1}')), /"problem":"base: /)
  })
})

describe('counts of rare events', () => {
  const ids = { primary: ['falsePositives.deaths'] }
  const deaths = (...values: number[]) => ({ 'falsePositives.deaths': values })

  test('are compared by difference', () => {
    const result = compare(deaths(0, 0, 0, 0, 0, 0, 0, 0), deaths(1, 2, 1, 1, 2, 1, 1, 1), ids)
    const metric = onlyMetric(result)
    assert.equal(result.verdict, 'regression')
    assert.deepEqual([metric.scale, metric.change, metric.margin], ['difference', 1.25, 0.5])
  })

  test('that are all zero are equivalent once there are enough runs for the rule of three', () => {
    const zeros = (count: number) => deaths(...new Array<number>(count).fill(0))
    assert.equal(compare(zeros(8), zeros(8), ids).verdict, 'equivalent')
    const few = onlyMetric(compare(zeros(6), zeros(6), ids))
    assert.deepEqual([few.verdict, few.blocksToDecide], ['inconclusive', 8])
  })

  test('are inconclusive if a single one is not zero', () => {
    const result = compare(deaths(0, 0, 0, 0, 0, 0, 0, 0), deaths(0, 0, 0, 3, 0, 0, 0, 0), ids)
    assert.equal(result.verdict, 'inconclusive')
  })

  test('need the number of probes if they are shares', () => {
    const lost = { 'probes.lost': new Array<number>(8).fill(0) }
    const primary = { ...OPTIONS, primary: ['probes.lost'] }
    const verdict = (extra: Partial<RunValues>) =>
      compareSides(sideOf('a', lost, extra), sideOf('b', lost, extra), primary).verdict
    assert.equal(verdict({}), 'inconclusive')
    assert.equal(verdict({ probes: 40 }), 'inconclusive')
    assert.equal(verdict({ probes: 4000 }), 'equivalent')
  })
})

describe('a time metric with some zero values', () => {
  test('is compared by difference, with the margin as a share of the median of the base', () => {
    const base = { 'lag.p50': [0, ...noisy(1e-4, 7)] }
    const result = compare(base, { 'lag.p50': noisy(5e-4, 8, 2) }, { primary: ['lag.p50'] })
    const metric = onlyMetric(result)
    assert.deepEqual([metric.scale, result.verdict], ['difference', 'regression'])
    assert.ok(Math.abs(metric.margin - 0.05e-4) < 1e-6)
    assert.ok(result.warnings.some(({ code }) => code === 'zeros'))
  })
})

describe('runs that were not interleaved', () => {
  test('are compared with the Welch test, with a warning that drift is not excluded', () => {
    const result = compare(
      { 'rtt.p50': noisy(1, 10) },
      { 'rtt.p50': noisy(1.2, 7, 3) },
      { design: 'recorded' },
    )
    const metric = onlyMetric(result)
    assert.deepEqual([result.verdict, metric.test, metric.blocks], ['regression', 'welch', []])
    assert.ok(result.warnings.some(({ code }) => code === 'drift-not-excluded'))
  })
})

describe('with normalization by the baseline RTT', () => {
  const withBareRtts = (label: string, factor: number) => {
    const bareRtts = [1, 1.4, 0.8, 1.2, 1, 0.7, 1.1, 0.9].map((each) => each * 1e-5)
    const { runs } = sideOf(label, {
      'rtt.p50': bareRtts.map((bareRtt, index) => bareRtt * factor * (1 + (NOISE[index] ?? 0))),
      'lag.p50': noisy(1, 8),
    })
    return {
      label,
      runs: runs.map((run, index) => ({ ...run, bareRttP50S: bareRtts[index] ?? null })),
    }
  }

  test('only RTT metrics are expressed in multiples of it', () => {
    const options = { ...OPTIONS, normalizeBy: 'bare-rtt' } as const
    const result = compareSides(withBareRtts('a', 10), withBareRtts('b', 12), options)
    const [rtt, lag] = result.metrics
    assert.deepEqual([rtt?.unit, lag?.unit], ['bare-rtts', 'seconds'])
    assert.ok(Math.abs((rtt?.base.median ?? 0) - 10) < 0.1)
    assert.equal(result.verdict, 'regression')
    assert.ok(result.warnings.some(({ code }) => code === 'normalized'))
  })

  test('runs without a baseline RTT are excluded', () => {
    const options = { ...OPTIONS, normalizeBy: 'bare-rtt' } as const
    const values = { 'rtt.p50': noisy(1, 8) }
    const result = compareSides(sideOf('a', values), sideOf('b', values), options)
    assert.equal(result.verdict, 'inconclusive')
    assert.ok(result.warnings.some(({ code }) => code === 'no-bare-rtt'))
  })
})

describe('for any numbers', () => {
  const values = fc.array(fc.double({ min: 1e-6, max: 10, noNaN: true }), {
    minLength: 6,
    maxLength: 9,
  })
  const OPPOSITE = {
    regression: 'improvement',
    improvement: 'regression',
    equivalent: 'equivalent',
    inconclusive: 'inconclusive',
  } as const

  test('swapping the sides reverses the verdict', async () => {
    await fc.assert(
      fc.property(values, values, fc.constantFrom('interleaved', 'recorded'), (a, b, design) => {
        const [base, candidate] = [{ 'rtt.p50': a }, { 'rtt.p50': b }]
        const there = compare(base, candidate, { design })
        const back = compare(candidate, base, { design })
        assert.equal(OPPOSITE[there.verdict], back.verdict)
        const product = (1 + (onlyMetric(there).change ?? 0)) * (1 + (onlyMetric(back).change ?? 0))
        assert.ok(Math.abs(product - 1) < 1e-6)
      }),
    )
  })

  test('the unit makes no difference', async () => {
    await fc.assert(
      fc.property(values, values, (a, b) => {
        const inMs = (each: readonly number[]) => ({ 'rtt.p50': each.map((value) => value * 1000) })
        const one = onlyMetric(compare({ 'rtt.p50': a }, { 'rtt.p50': b }))
        const other = onlyMetric(compare(inMs(a), inMs(b)))
        assert.equal(one.verdict, other.verdict)
        assert.ok(Math.abs((one.change ?? 0) / (other.change ?? 0) - 1) < 1e-6 || one.change === 0)
      }),
    )
  })

  test('the change lies in its interval', async () => {
    await fc.assert(
      fc.property(values, values, (a, b) => {
        const { change, interval } = onlyMetric(compare({ 'rtt.p50': a }, { 'rtt.p50': b }))
        const [low = 1, high = -1] = interval ?? []
        assert.ok(low <= (change ?? Number.NaN) + 1e-9 && (change ?? Number.NaN) <= high + 1e-9)
      }),
    )
  })
})
