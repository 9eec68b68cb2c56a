import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timeAxisOf, zoomedAxis } from '../../../analysis/browser/time-range.ts'
import { clockAxis, durationAxis, timeAxis } from '../../../analysis/charts/axes.ts'

const zoomed = (xAxis, from: number, to: number) => zoomedAxis(timeAxisOf({ xAxis }), [from, to])

test('a zoomed time axis has ticks whose labels differ', () => {
  const { axisLabel } = zoomed(timeAxis(0, 600), 120.02, 120.33)
  assert.deepEqual(axisLabel.customValues.map(axisLabel.formatter), [
    '120.05 s',
    '120.1 s',
    '120.15 s',
    '120.2 s',
    '120.25 s',
    '120.3 s',
  ])
})

test('a zoom stays within the axis, and is never empty', () => {
  assert.partialDeepStrictEqual(zoomed(timeAxis(0, 30), -5, 10), { min: 0, max: 10 })
  assert.equal(zoomed(timeAxis(0, 30), 40, 50), undefined)
  assert.equal(zoomed(timeAxis(0, 30), Number.NaN, 5), undefined)
  const clock = zoomed(clockAxis(1.8e9, 1.8e9 + 60), 1.8e9 + 59, 1.8e9 + 70)
  assert.partialDeepStrictEqual(clock, { min: 1.8e9 + 51, max: 1.8e9 + 60 })
  assert.deepEqual(zoomed({ zoomsAs: 'sequence', data: [...'abcd'] }, 3, 3), { min: 2, max: 3 })
})

test('an axis of durations is not time', () => {
  assert.equal(timeAxisOf({ xAxis: durationAxis('RTT', [1, 2]) }), undefined)
})
