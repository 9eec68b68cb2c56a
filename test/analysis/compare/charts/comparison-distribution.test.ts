import assert from 'node:assert/strict'
import { test } from 'node:test'
import { distributionCharts } from '../../../../analysis/compare/charts/comparison-distribution.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

test('the RTTs of both sides are overlaid if both have samples', () => {
  const { rtts } = sampleView({ change: 0.2 })
  assert.ok(rtts !== undefined)
  const charts = distributionCharts(rtts)
  assert.deepEqual(
    charts.map(({ id }) => id),
    ['comparison-tail', 'comparison-cumulative'],
  )
  assert.match(charts[1]?.summary ?? '', /^5,000 round trips of the base and 5,000 /)
  const [withLimit] = distributionCharts(rtts, { limitS: 1e-3 })
  assert.deepEqual(withLimit.option.series[2].data[0], [0, -3])
  for (const { option, table } of charts) {
    assert.deepEqual(JSON.parse(JSON.stringify(option)), option)
    assert.equal(table.columns.length, 3)
  }
  assert.deepEqual(distributionCharts({ ...rtts, base: [] }), [])
  assert.deepEqual(distributionCharts({ ...rtts, base: [{ encoded: 'broken' }] }), [])
})
