import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sizesOverRuns } from '../../../analysis/sweep/sizes-over-runs.ts'

const from = (atS: number, least: number) => ({ atS, least, median: 4, most: 4 })

test('sizes are means over the runs still in progress, with the minimum of any run', () => {
  const sizes = sizesOverRuns([
    { durationS: 10, sizes: [from(0, 4), from(2, 1), from(4, 4)] },
    { durationS: 5, sizes: [from(0, 4)] },
    { durationS: 10, sizes: null },
  ])
  const at = (atS: number) => sizes.find((size) => size.atS === atS)
  assert.deepEqual(at(1), { atS: 1, least: 4, median: 4, most: 4, lowest: 4 })
  assert.deepEqual(at(3), { atS: 3, least: 2.5, median: 4, most: 4, lowest: 1 })
  assert.deepEqual(at(8), { atS: 8, least: 4, median: 4, most: 4, lowest: 4 })
  assert.deepEqual(sizesOverRuns([]), [])
})
