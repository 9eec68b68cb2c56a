import assert from 'node:assert/strict'
import { test } from 'node:test'
import { formatBytes } from '../../../../analysis/formatting/format.ts'
import type { RunsFigureName } from '../../../../analysis/sweep/repeated-runs.ts'
import { sweptMetricChart } from '../../../../analysis/sweep/report/swept-metric.ts'
import type { MeasuredPoint } from '../../../../analysis/sweep/survey.ts'

function chartOf(unit: string, means: readonly number[]) {
  const points = means.map((mean, index) => ({
    side: 'swimbench',
    settings: { nodes: String(index) },
    figures: { load: { name: 'load', short: 'load', unit, mean, interval: undefined } },
  }))
  return sweptMetricChart(points as unknown as MeasuredPoint[], 'nodes', 'load' as RunsFigureName)
}

test('a metric that is zero at every value has no chart', () => {
  assert.equal(chartOf('count', [0, 0]), undefined)
  assert.notEqual(chartOf('count', [0, 0.5]), undefined)
})

test('byte ticks are round in the unit that they are shown in, and cover the values', () => {
  for (let highest = 3; highest < 2 ** 33; highest *= 1.13) {
    const axis = chartOf('bytes', [1, highest])?.option['yAxis']
    const { min, max, interval } = axis as Record<'min' | 'max' | 'interval', number>
    assert.ok(min === 0 && max >= highest && max / interval <= 6, `${highest}`)
    for (let tick = 0; tick <= max; tick += interval) {
      assert.match(formatBytes(tick), /^[\d,]+(\.(0+|25|50?|75))?\s/, `${highest}`)
    }
  }
})
