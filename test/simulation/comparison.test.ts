/** Error rates of the comparison statistics, from 200 synthetic comparisons of each kind. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { compareSides } from '../../analysis/compare/metrics/compare-sides.ts'
import type { CompareOptions, Verdict } from '../../analysis/records/comparison.ts'
import { type SimulatedComparison, simulatedSides } from '../support/simulated-runs.ts'

const COMPARISONS = 200
const OPTIONS: CompareOptions = {
  margin: 0.05,
  primary: ['rtt.p50', 'rtt.p99'],
  normalizeBy: 'none',
  design: 'interleaved',
  seed: 1,
}

function verdicts(
  conditions: Omit<SimulatedComparison, 'seed'>,
  options: CompareOptions = OPTIONS,
): Record<Verdict, number> {
  const counts = { regression: 0, improvement: 0, equivalent: 0, inconclusive: 0 }
  for (let seed = 1; seed <= COMPARISONS; seed += 1) {
    const [base, candidate] = simulatedSides({ seed, ...conditions })
    counts[compareSides(base, candidate, options).verdict] += 1
  }
  return counts
}

describe('of 200 comparisons in 10 blocks, with a spread of 5 % and a drift of 10 %,', () => {
  const noise = { blocks: 10, spread: 0.05, drift: 0.1 }

  test('at most 5 % report a difference between identical builds', () => {
    const { regression, improvement } = verdicts({ ...noise, change: 0 })
    assert.ok(regression + improvement <= 0.05 * COMPARISONS, `${regression}, ${improvement}`)
  })

  test('at least 80 % detect a 10 % change, and none reports the opposite direction', () => {
    const slower = verdicts({ ...noise, change: 0.1 })
    assert.ok(slower.regression >= 0.8 * COMPARISONS, JSON.stringify(slower))
    assert.equal(slower.improvement, 0)
    // With two primary metrics, the verdict would also depend on the second, so this case uses only one.
    const one = { ...OPTIONS, primary: ['rtt.p50'] }
    const faster = verdicts({ ...noise, change: 1 / 1.1 - 1 }, one)
    assert.ok(faster.improvement >= 0.8 * COMPARISONS, JSON.stringify(faster))
    assert.equal(faster.regression, 0)
  })

  test('all are inconclusive when limited to 5 blocks', () => {
    const few = verdicts({ ...noise, blocks: 5, change: 0 })
    assert.equal(few.inconclusive, COMPARISONS)
  })
})

test('the significance tests limit false claims even with a margin close to zero', () => {
  const noise = { blocks: 12, spread: 0.05, drift: 0.1, change: 0 }
  const { regression, improvement } = verdicts(noise, { ...OPTIONS, margin: 1e-6 })
  assert.ok(regression + improvement <= 0.07 * COMPARISONS, `${regression}, ${improvement}`)
})

test('identical builds are found equivalent when noise is low', () => {
  const noise = { blocks: 10, spread: 0.01, drift: 0.1, change: 0 }
  const { equivalent } = verdicts(noise, { ...OPTIONS, primary: ['rtt.p50'] })
  assert.ok(equivalent >= 0.8 * COMPARISONS, `${equivalent}`)
})
