import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clampOutliers } from '../../../analysis/history/strays.ts'

test('outliers are clamped to the range of the other values, and gaps stay', () => {
  assert.deepEqual(clampOutliers([3, 90, null, 5, 1, 4, null], [1, 4, 5, 6]), [
    3,
    5,
    null,
    5,
    3,
    4,
    null,
  ])
})
