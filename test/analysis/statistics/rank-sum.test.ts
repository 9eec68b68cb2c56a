import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rankSum } from '../../../analysis/statistics/rank-sum.ts'

test('the p-value is the share of all divisions into two groups that are at least as uneven', () => {
  const ranks = [...new Array(11).keys()]
  const groups = Array.from({ length: 2 ** 11 }, (_, bits) =>
    ranks.filter((at) => (bits >> at) & 1),
  ).filter(({ length }) => length === 5)
  const distance = (group: number[]): number => Math.abs(group.reduce((a, b) => a + b) - 25)
  for (const group of groups) {
    const expected =
      groups.filter((other) => distance(other) >= distance(group)).length / groups.length
    const { p, interval } =
      rankSum(
        group,
        ranks.filter((one) => !group.includes(one)),
        0.05,
      ) ?? assert.fail()
    assert.ok(Math.abs(p - expected) < 1e-12)
    assert.equal(interval[0] * interval[1] > 0, p <= 0.05)
  }
})

test('equal values show no change', () => {
  assert.deepEqual(rankSum(new Array(50).fill(3), new Array(50).fill(3), 0.05), {
    p: 1,
    interval: [0, 0],
  })
})
