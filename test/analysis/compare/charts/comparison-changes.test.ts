import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { color } from '../../../../analysis/charts/chart.ts'
import { changesChart } from '../../../../analysis/compare/charts/comparison-changes.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

describe('the chart of all changes', () => {
  const { comparison } = sampleView({ change: 0.2 })

  test('has a bar for every relative change, and the margin as a band', () => {
    const chart = changesChart(comparison)
    assert.equal(chart?.table.rows.length, 2)
    assert.match(chart?.summary ?? '', /margin of 5\.0 %/)
    assert.deepEqual(JSON.parse(JSON.stringify(chart?.option)), chart?.option)
  })

  test('says when a bar is truncated', () => {
    const wild = comparison.metrics.map((metric) => ({ ...metric, interval: [-0.9, 30] as const }))
    const chart = changesChart({ ...comparison, metrics: wild })
    assert.match(chart?.summary ?? '', /truncated\./)
  })

  test('draws a regression beyond the axis in its colour, with its value', () => {
    const [first] = comparison.metrics
    const large = {
      ...first,
      role: 'exploratory',
      verdict: 'regression',
      change: 3,
      interval: [2, 4],
    }
    const chart = changesChart({ ...comparison, metrics: [first, large] } as never)
    const dot = { itemStyle: { color: color('dead') }, label: { formatter: '+300 %' } }
    assert.partialDeepStrictEqual(chart?.option['series'], [{ name: 'change', data: [dot] }])
  })

  test('is omitted when no metric has a relative change', () => {
    const none = comparison.metrics.map((metric) => ({ ...metric, change: null, interval: null }))
    assert.equal(changesChart({ ...comparison, metrics: none }), undefined)
  })
})
