import assert from 'node:assert/strict'
import { test } from 'node:test'
import { noiseAlong, outliersOf, strayValues } from '../../../analysis/statistics/outliers.ts'
import { normalFrom } from '../../support/simulated-runs.ts'

test('the two outliers of the example of Iglewicz and Hoaglin are found, which hide from mean and deviation', () => {
  assert.deepEqual(outliersOf([2.1, 2.6, 2.4, 2.5, 2.3, 2.1, 2.3, 2.6, 8.2, 8.3]), [8, 9])
})

test('few values have no outliers, nor have values of which most are the same', () => {
  assert.deepEqual(outliersOf([1, 1.1, 0.9, 1, 90]), [])
  assert.deepEqual(outliersOf([1, 1, 1, 1, 1, 1, 2]), [])
})

/** Ten ones with a little noise, ten twos. */
const STEPPED = Array.from({ length: 20 }, (_, index) => (index < 10 ? 1 : 2) + 0.01 * (index % 3))

test('one or two values in a row that are far from their neighbours are strays, a new level is none', () => {
  assert.deepEqual(strayValues(STEPPED), [])
  assert.deepEqual(strayValues(STEPPED.with(4, 5)), [4])
  assert.deepEqual(strayValues(STEPPED.with(9, 5).with(10, 6)), [9, 10])
  assert.deepEqual(strayValues(STEPPED.with(0, 5).with(18, 0).with(19, 5)), [0, 18, 19])
  assert.deepEqual(strayValues([...STEPPED, 5, 5.01, 5.02]), [])
})

test('a value apart from others that are all the same is a stray, too', () => {
  const same = STEPPED.map(() => 7)
  assert.deepEqual(strayValues(same), [])
  assert.deepEqual(strayValues(same.with(12, 8)), [12])
  assert.deepEqual(strayValues([1, 9, 1]), [])
})

test('the noise of a series is known whatever steps and strays it has', () => {
  const normal = normalFrom(7)
  const values = Array.from({ length: 400 }, (_, index) => 3 * normal() + (index < 200 ? 0 : 90))
  const noise = noiseAlong(values.with(20, 1e6))
  assert.ok(2.5 < noise && noise < 3.5, `${noise}`)
  assert.equal(noiseAlong([4]), 0)
})
