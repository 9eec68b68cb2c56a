import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { locateStep } from '../../../analysis/statistics/step-place.ts'
import { normalFrom } from '../../support/simulated-runs.ts'

function stepAt(place: number, height: number, seed: number): number[] {
  const normal = normalFrom(seed)
  return Array.from({ length: 60 }, (_, index) => normal() + (index < place ? 0 : height))
}

describe('the position of a step', () => {
  test('is exact if the noise is small relative to the step', () => {
    assert.equal(locateStep([1, 1.1, 0.9, 1, 5, 5.1, 4.9], 0, 7), 4)
    assert.equal(locateStep([9, 9, 1, 1, 2, 2, 2, 9], 2, 7), 4)
  })

  test('is inside the series', () => {
    for (let seed = 1; seed <= 50; seed += 1) {
      const index = locateStep(stepAt(30, 0.3, seed), 0, 60)
      assert.ok(1 <= index && index <= 59)
    }
  })
})
