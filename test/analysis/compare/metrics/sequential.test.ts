import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { isLargeChange, sequentialDesign } from '../../../../analysis/compare/metrics/sequential.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { simulatedSides } from '../../../support/simulated-runs.ts'

test('looks are at even counts and end with the plan; more looks lower the level', () => {
  const [few, many] = [sequentialDesign(12), sequentialDesign(40)]
  assert.deepEqual(few.looks, [8, 10, 12])
  assert.deepEqual(many.looks, [8, 10, 12, 16, 20, 24, 30, 36, 40])
  assert.ok(few.alpha > many.alpha && few.alpha < 0.03, `${few.alpha}`)
  assert.ok(many.alpha > 0.05 / many.looks.length)
  assert.deepEqual(sequentialDesign(6), { looks: [6], alpha: 0.05 })
})

test('in 95 % of comparisons, the interval of every look contains the true change', () => {
  const design = sequentialDesign(16)
  const missesAt = (alpha: number) =>
    Array.from({ length: 300 }, (_, seed) => {
      const sides = simulatedSides({ seed, blocks: 16, spread: 0.05, drift: 0, change: 0.05 })
      return design.looks.some((blocks) => {
        const [base, candidate] = sides.map(({ label, runs }) => ({
          label,
          runs: runs
            .filter(({ block = 0 }) => block <= blocks)
            .map((run) => ({ ...run, values: { 'rtt.p50': run.values['rtt.p50'] } })),
        }))
        const options = {
          margin: 0.05,
          primary: ['rtt.p50'],
          normalizeBy: 'none',
          design: 'interleaved',
        }
        const [low, high] = compareSides(base, candidate, { ...options, seed, alpha }).metrics[0]
          .interval
        return low > 0.05 || high < 0.05
      })
    }).filter(Boolean).length / 300
  const [adjusted, plain] = [missesAt(design.alpha), missesAt(0.05)]
  assert.ok(adjusted <= 0.07 && plain > 0.08, `${adjusted}, ${plain}`)
})

test('four blocks show a doubling, and a bias of 5 % that they share makes no large change', () => {
  const random = seededRandom(1)
  const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
  const shareOfLarge = (ratio: number, blocks: number): number => {
    const rounds = Array.from({ length: 500 }, () => {
      const bias = Math.log(ratio) + 0.05 * normal()
      return Array.from({ length: blocks }, () => bias + 0.045 * normal())
    })
    return rounds.filter(isLargeChange).length / rounds.length
  }
  assert.deepEqual([shareOfLarge(1, 4), shareOfLarge(1, 8), shareOfLarge(2, 3)], [0, 0, 0])
  assert.ok(shareOfLarge(2, 4) > 0.95 && shareOfLarge(0.5, 4) > 0.95)
})
