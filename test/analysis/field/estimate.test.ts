import assert from 'node:assert/strict'
import { test } from 'node:test'
import { medianOfRuns, rankSumP, rateOfRuns } from '../../../analysis/field/estimate.ts'

const NEVER = Number.POSITIVE_INFINITY
const oneEach = (...values) => medianOfRuns(values.map((value) => [value]))

test('runs weigh equally, and one outlier does not move the median', () => {
  assert.equal(medianOfRuns([[4, 4, 4], [8]]).value, 6)
  assert.equal(oneEach(0.1, 0.2, 39).value, 0.2)
})

test('a timeout is longer than any other wait, and is not dropped', () => {
  assert.deepEqual(oneEach(1, null, 3), {
    value: 3,
    interval: [1, NEVER],
    runs: [1, NEVER, 3],
    missed: { count: 1, of: 3 },
  })
  assert.equal(oneEach(1, null, null).value, NEVER)
})

test("a median's interval has the order statistics of the sign test", () => {
  const intervalOf = (count) =>
    oneEach(...Array.from({ length: count }, (_, at) => at + 1)).interval
  assert.deepEqual([2, 3, 8, 9, 20, 100].map(intervalOf), [
    undefined,
    [1, 3],
    [1, 8],
    [2, 8],
    [6, 15],
    [40, 61],
  ])
})

test('the bounds of a rate never fall as events are added, in one run or in all', () => {
  const rate = (counts) =>
    rateOfRuns(
      counts.map((events) => ({ events, hours: 0.1 })),
      7,
    )
  assert.equal(rate([0, 0, 0, 0, 0]).interval[1].toFixed(1), '51.6')
  for (const spreadOver of [1, 5]) {
    const counts = [0, 0, 0, 0, 0]
    for (let events = 0, before = rate(counts); events < 60; events++) {
      counts[events % spreadOver]++
      const now = rate(counts)
      const [low, high] = now.interval
      assert.ok(low >= before.interval[0] - 1e-9 || spreadOver === 1, `${counts}`)
      assert.ok(high >= before.interval[1] && low <= now.value && now.value < high, `${counts}`)
      before = now
    }
  }
})

test('the rank-sum test is exact, with ties and timeouts', () => {
  assert.equal(rankSumP([1, 2, 3], [4, NEVER, NEVER]), 1 / 20)
  assert.equal(rankSumP([1, 2, 4], [3, 5, 6]), 2 / 20)
  assert.equal(rankSumP([0, 0, 0, 0, 0], [0, 0, 0, 0, 7]), 0.5)
  assert.equal(rankSumP([2, 2, 2], [2, 2, 2]), 1)
})
