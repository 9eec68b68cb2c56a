import assert from 'node:assert/strict'
import { test } from 'node:test'
import { outliersOf, seriesNoise, strayValues } from '../../../analysis/statistics/outliers.ts'
import { normalFrom } from '../../support/simulated-runs.ts'

test('finds the two outliers in the example of Iglewicz and Hoaglin, which mean and standard deviation miss', () => {
  assert.deepEqual(outliersOf([2.1, 2.6, 2.4, 2.5, 2.3, 2.1, 2.3, 2.6, 8.2, 8.3]), [8, 9])
})

test('finds no outliers among few values, or if most values are equal', () => {
  assert.deepEqual(outliersOf([1, 1.1, 0.9, 1, 90]), [])
  assert.deepEqual(outliersOf([1, 1, 1, 1, 1, 1, 2]), [])
})

/** Ten values near 1 followed by ten values near 2. */
const STEPPED = Array.from({ length: 20 }, (_, index) => (index < 10 ? 1 : 2) + 0.01 * (index % 3))

test('one or two consecutive values far from their neighbours are outliers, and a new level is not', () => {
  assert.deepEqual(strayValues(STEPPED), [])
  assert.deepEqual(strayValues(STEPPED.with(4, 5)), [4])
  assert.deepEqual(strayValues(STEPPED.with(9, 5).with(10, 6)), [9, 10])
  assert.deepEqual(strayValues(STEPPED.with(0, 5).with(18, 0).with(19, 5)), [0, 18, 19])
  assert.deepEqual(strayValues([...STEPPED, 5, 5.01, 5.02]), [])
})

test('a value that differs from otherwise constant values is an outlier', () => {
  const same = STEPPED.map(() => 7)
  assert.deepEqual(strayValues(same), [])
  assert.deepEqual(strayValues(same.with(12, 8)), [12])
  assert.deepEqual(strayValues([1, 9, 1]), [])
})

test('the noise estimate of a series is unaffected by steps and outliers', () => {
  const normal = normalFrom(7)
  const values = Array.from({ length: 400 }, (_, index) => 3 * normal() + (index < 200 ? 0 : 90))
  const noise = seriesNoise(values.with(20, 1e6))
  assert.ok(2.5 < noise && noise < 3.5, `${noise}`)
  assert.equal(seriesNoise([4]), 0)
})
