/** Two files of single latencies are compared by their percentiles. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Comparison } from '../../../../analysis/records/comparison.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { compareTexts, noisy } from '../../../support/compared-texts.ts'

const latencies = (count: number, seed: number): number[] =>
  noisy(200, count, 0.05, seededRandom(seed))
const compared = (base: number[], candidate: number[]): Promise<Comparison> =>
  compareTexts(['rtt_us', ...base].join('\n'), ['rtt_us', ...candidate].join('\n'))
const verdictsOf = ({ metrics }: Comparison): Record<string, string> =>
  Object.fromEntries(metrics.map(({ metric, verdict }) => [metric, verdict]))

test('a slower tail is a regression, in any order of the values', async () => {
  const slow = latencies(1000, 2).map((one, at) => (at % 50 === 0 ? one + 700 : one))
  const sorted = slow.toSorted((a, b) => a - b)
  for (const candidate of [slow, sorted]) {
    const comparison = await compared(latencies(1000, 1), candidate)
    assert.deepEqual(verdictsOf(comparison), {
      value: 'equivalent',
      p50: 'equivalent',
      p95: 'equivalent',
      p99: 'regression',
    })
    assert.equal(
      comparison.metrics[3]?.candidateLevel?.toFixed(9),
      ((sorted[989] ?? 0) / 1e6).toFixed(9),
    )
    assert.equal(comparison.decision?.exitCodes.regression, 99)
  }
})

test('one burst of slow values is neither a regression nor a ✓', async () => {
  const burst = latencies(1000, 2).map((one, at) => (at < 15 ? one + 700 : one))
  assert.equal((await compared(latencies(1000, 1), burst)).decision?.mark, 'attention')
})

test('unchanged files get a ✓, and only long ones get percentiles', async () => {
  for (const [count, primary] of [
    [50, ['value']],
    [200, ['value', 'p50', 'p95']],
    [10_001, ['p50', 'p95', 'p99']],
  ] as const) {
    const { options, decision } = await compared(latencies(count, 1), latencies(count, 2))
    assert.deepEqual([options.primary, decision?.mark], [primary, 'good'])
  }
})
