import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  estimateMean,
  estimateMeanDuration,
  studentTQuantile,
  studentTWithin,
} from '../../../analysis/statistics/student-t.ts'

describe("Student's t", () => {
  // Two-sided 95 % and 99 % points as printed in every table.
  for (const [degrees, p95, p99] of [
    [1, 12.706, 63.657],
    [2, 4.303, 9.925],
    [3, 3.182, 5.841],
    [9, 2.262, 3.25],
    [19, 2.093, 2.861],
    [30, 2.042, 2.75],
    [120, 1.98, 2.617],
  ] as const) {
    test(`with ${degrees} degrees of freedom has its tabulated quantiles`, () => {
      assert.ok(Math.abs(studentTQuantile(0.95, degrees) - p95) < 6e-4)
      assert.ok(Math.abs(studentTQuantile(0.99, degrees) - p99) < 6e-4)
      assert.ok(Math.abs(studentTWithin(p95, degrees) - 0.95) < 1e-4)
    })
  }
})

describe('the estimate of a mean', () => {
  test('has the interval of the t distribution', () => {
    const estimate = estimateMean([4.8, 5.2, 5.0, 4.9, 5.1])
    assert.ok(Math.abs((estimate?.mean ?? 0) - 5) < 1e-12)
    const half = (2.776 * Math.sqrt(0.025)) / Math.sqrt(5)
    assert.ok(Math.abs((estimate?.interval?.[1] ?? 0) - 5 - half) < 1e-4)
    assert.ok(Math.abs((estimate?.interval?.[0] ?? 0) - 5 + half) < 1e-4)
  })

  test('has no interval for one value, and is undefined for none', () => {
    assert.deepEqual(estimateMean([7]), { count: 1, mean: 7, interval: undefined })
    assert.equal(estimateMean([]), undefined)
  })
})

describe('the estimate of a mean duration', () => {
  test('has an interval that stays above zero and contains the mean', async () => {
    const durations = fc.array(fc.double({ min: 1e-6, max: 100, noNaN: true }), { minLength: 3 })
    await fc.assert(
      fc.property(durations, (values) => {
        const { mean = 0, interval = [mean, mean] } = estimateMeanDuration(values) ?? {}
        assert.ok(0 <= interval[0] && interval[0] <= mean && mean <= interval[1])
      }),
    )
  })

  test('has no interval for two values', () => {
    assert.deepEqual(estimateMeanDuration([1, 3]), { count: 2, mean: 2, interval: undefined })
  })

  test('matches the ordinary estimate if the values are close together', () => {
    const [low = 0, high = 0] = estimateMeanDuration([4.8, 5.2, 5.0, 4.9, 5.1])?.interval ?? []
    const half = (2.776 * Math.sqrt(0.025)) / Math.sqrt(5)
    assert.ok(Math.abs(low - 5 + half) < 0.01)
    assert.ok(Math.abs(high - 5 - half) < 0.01)
  })

  test('has a wide, positive interval for three widely spread values', () => {
    assert.ok((estimateMean([0.5, 1, 2])?.interval?.[0] ?? 0) < 0)
    assert.ok((estimateMeanDuration([0.5, 1, 2])?.interval?.[0] ?? 0) > 0)
  })
})
