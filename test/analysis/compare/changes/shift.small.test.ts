import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shiftOf } from '../../../../analysis/compare/changes/shift.ts'

/** Whether a shift is found between two clusters of equal members and two with these increases. */
function isFound(increases: number[][], alpha: number): boolean {
  const base = increases.map((cluster) => cluster.map(() => 1e9))
  const candidate = increases.map((cluster) => cluster.map((increase) => 1e9 + increase))
  return shiftOf({ base, candidate }, { alpha, threshold: () => 10 }) !== undefined
}

// The trimmed t is 15 ÷ √2. With one degree of freedom, p is 0.0598, and eight tests share alpha.
test('four members per side leave the trimmed test one degree of freedom', () => {
  const increases = [
    [10, 19],
    [21, 5000],
  ]
  assert.deepEqual([isFound(increases, 0.49), isFound(increases, 0.47)], [true, false])
})

// Welch's t is 15 ÷ 1. With one degree of freedom, p is 0.0424.
test('two members per side are judged without trimming', () => {
  assert.deepEqual([isFound([[19], [21]], 0.35), isFound([[19], [21]], 0.33)], [true, false])
})
