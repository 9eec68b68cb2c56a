import assert from 'node:assert/strict'
import { test } from 'node:test'
import { blockWeights } from '../../../../analysis/compare/metrics/block-weights.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { weightedMean } from '../../../../analysis/statistics/weighted-mean.ts'
import { normalFrom } from '../../../support/simulated-runs.ts'

const QUIET = 0.012
const NOISY = 0.12

/** Each block is [log ratio, error of the base, error of the candidate]. */
function compared(blocks) {
  const side = (label, isCandidate) => ({
    label,
    runs: blocks.map(([change, ...errors], block) => ({
      id: `${label}-${block}`,
      values: { 'rtt.p50': 1e-4 * Math.exp(isCandidate ? change : 0) },
      block,
      startedAt: null,
      bareRttP50S: null,
      rttError: errors[Number(isCandidate)],
    })),
  })
  const options = { margin: 0.05, primary: ['rtt.p50'], normalizeBy: 'none', design: 'interleaved' }
  return compareSides(side('base', false), side('candidate', true), { ...options, seed: 1 })
}

/** Eight quiet blocks and four noisy ones. `spreads` are the true standard deviations of their log ratios. */
function mixed(seed, change, spreads = [0.02, 0.2]) {
  const normal = normalFrom(seed)
  return Array.from({ length: 12 }, (_, block) =>
    block % 3 === 0
      ? [change + spreads[1] * normal(), NOISY, NOISY]
      : [change + spreads[0] * normal(), QUIET, QUIET],
  )
}

const seeds = Array.from({ length: 400 }, (_, index) => index + 1)
const shareOf = (holds) => seeds.filter(holds).length / seeds.length

test('equal weights give the usual mean, error and degrees of freedom', () => {
  const { mean, error, degrees } = weightedMean([1, 2, 6], [0.5, 0.5, 0.5])
  assert.deepEqual([mean, error.toFixed(9), degrees], [3, Math.sqrt(7 / 3).toFixed(9), 2])
})

test('noisy blocks do not hide that the builds are equivalent', () => {
  const unweighted = (seed) => mixed(seed, 0).map(([change]) => [change])
  assert.ok(shareOf((seed) => compared(mixed(seed, 0)).verdict === 'equivalent') > 0.95)
  assert.ok(shareOf((seed) => compared(unweighted(seed)).verdict === 'equivalent') < 0.2)
})

test('noisy blocks do not hide a regression, and the levels show the same change', () => {
  assert.ok(shareOf((seed) => compared(mixed(seed, 0.14)).verdict === 'regression') > 0.95)
  const { metrics, warnings } = compared(mixed(1, 0.14))
  const [{ baseLevel, candidateLevel, change }] = metrics
  assert.ok(Math.abs(candidateLevel / baseLevel - 1 - change) < 1e-9)
  assert.ok(warnings.some(({ code }) => code === 'noisy-blocks'))
})

test('the interval keeps its coverage, even if the weights are wrong', () => {
  for (const spreads of [
    [0.02, 0.2],
    [0.05, 0.05],
    [0.2, 0.02],
  ]) {
    const misses = shareOf((seed) => {
      const [low, high] = compared(mixed(seed, 0, spreads)).metrics[0].interval
      return low > 0 || high < 0
    })
    assert.ok(misses < 0.075, `${spreads}: ${misses}`)
  }
})

test('runs that are slow and noisy on one side only count in full', () => {
  const blocks = mixed(1, 0).map(([change, error]) =>
    error === NOISY ? [0.6, QUIET, NOISY] : [change, QUIET, QUIET],
  )
  const [{ change, verdict, blocks: shown }] = compared(blocks).metrics
  assert.deepEqual([...new Set(shown.map(({ weight }) => weight))], [1])
  assert.ok(change > 0.2)
  assert.notEqual(verdict, 'equivalent')
})

test('one quiet block counts no more than the next three', () => {
  const weights = blockWeights([0.01, 0.1, 0.1, 0.1, 0.2].map((rttError) => [{ rttError }]))
  assert.deepEqual(
    weights.map((weight) => weight.toFixed(2)),
    ['1.00', '1.00', '1.00', '1.00', '0.25'],
  )
})
