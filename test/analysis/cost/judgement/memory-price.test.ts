import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'

/** Each side is the values of an idle cycle, and its retained memory. */
function judged(base, candidate, bytePrice = 0.5) {
  const runsOf = (side, { liveBytes = 700_000, ...idle }) =>
    [1, 2].map((number) => ({
      side,
      name: `${side}-${number}`,
      isCounted: true,
      bytePrice,
      phases: { idle, retained: { liveBytes } },
    }))
  const runs = [...runsOf('base', base), ...runsOf('candidate', candidate)]
  const { verdict, cost } = judgeCost(
    { members: 1000, among: 'peers', functions: [], runs },
    { margin: 0.05 },
  )
  return { verdict, ...cost.phases[0] }
}

const FRESH = { instructions: 140_000, allocatedBytes: 160_000 }
const POOLED = { instructions: 150_000, allocatedBytes: 10_000 }

test('a few instructions for far fewer allocations are an improvement, and the reverse is a regression', () => {
  const { verdict, instructions } = judged(FRESH, POOLED)
  // 150,000 + 5,000 instructions against 140,000 + 80,000.
  assert.deepEqual(
    [verdict, instructions.pricedChange.toFixed(4)],
    ['improvement', (155 / 220 - 1).toFixed(4)],
  )
  assert.equal(judged(POOLED, FRESH).verdict, 'regression')
})

test('the saved bytes pay for no more than their price, and for nothing without a collector', () => {
  assert.equal(judged(FRESH, { ...POOLED, instructions: 240_000 }).verdict, 'regression')
  assert.equal(judged(FRESH, POOLED, 0).verdict, 'regression')
})

test('a pool may keep what one unit of work used to allocate', () => {
  const verdicts = [64_000, 400_000].map(
    (kept) => judged(FRESH, { ...POOLED, liveBytes: 700_000 + kept }).verdict,
  )
  assert.deepEqual(verdicts, ['improvement', 'regression'])
})

test("without counters of allocations, far less CPU time outweighs a collected program's instructions", () => {
  const verdictWith = (cpuS) =>
    judged({ instructions: 140_000, cpuS: 1e-4 }, { instructions: 150_000, cpuS }).verdict
  assert.deepEqual([3e-5, 1e-4].map(verdictWith), ['improvement', 'regression'])
})
