import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changeIntervalText, TOO_FEW_RUNS } from '../../../analysis/formatting/metric-text.ts'
import { estimateMeanDuration } from '../../../analysis/statistics/student-t.ts'

test('an interval that is too wide to mean anything is withheld, and a large clear change is not', () => {
  const text = (low: number, high: number) =>
    changeIntervalText({ scale: 'ratio', unit: 'seconds' }, [low, high])
  assert.equal(text(-0.999999, 1_177_105), TOO_FEW_RUNS)
  assert.equal(text(-0.8, 4), TOO_FEW_RUNS)
  assert.equal(text(-0.3, 0.5), '−30.0 … +50.0 %')
  assert.equal(text(19, 299), '× 20.0 … × 300')
  assert.equal(text(7, 12), '+700 % … × 13.0')
  assert.equal(estimateMeanDuration([0.01, 0.02, 9])?.interval, undefined)
})
