import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { metricTable, zerosText } from '../../../../analysis/compare/report/metric-table.ts'
import { columnsByRank } from '../../../support/in-document.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

describe('the metrics of a comparison', () => {
  const { comparison } = sampleView({ change: 0.2, options: { primary: ['rtt.p99'] } })
  const rowOf = (role: 'primary' | 'exploratory') => {
    const table = metricTable(comparison, role)
    const [row, ...others] = table?.rows ?? []
    assert.equal(others.length, 0)
    assert.equal(row?.length, table?.columns.length)
    return row ?? []
  }

  test('have a row each, with the primary metrics in a separate table', () => {
    const [title, , , change, , verdict, chance, runs] = rowOf('primary')
    assert.equal(title, 'RTT p99')
    assert.match(String(change), /^\+[\d.]+ %$/)
    assert.deepEqual(verdict, { text: 'regression', tone: 'bad' })
    assert.match(String(chance), /^(?:< 0\.001|0\.\d{3})$/)
    assert.equal(runs, '10 + 10')
  })

  test('that were zero in every run are named without a row, unless the user asked for them', () => {
    const zero = { runs: 2, values: [0, 0] }
    const metrics = comparison.metrics.map((one) => ({ ...one, base: zero, candidate: zero }))
    const zeros = { ...comparison, metrics }
    assert.equal(metricTable(zeros, 'exploratory'), undefined)
    assert.equal(metricTable(zeros, 'primary')?.rows.length, 1)
    assert.equal(zerosText(zeros), 'Zero in every run of both sides: RTT p50.')
    assert.equal(zerosText(comparison), '')
  })

  test('have a base and a candidate that differ by the change', () => {
    const [, base, candidate, change] = rowOf('primary').map(String).map(Number.parseFloat)
    assert.ok(base && candidate && change)
    assert.ok(
      Math.abs(candidate / base - 1 - change / 100) < 0.01,
      `${base} ${candidate} ${change}`,
    )
  })

  test('that are exploratory have a q and are not highlighted', () => {
    const [title, , , , , verdict, chance] = rowOf('exploratory')
    assert.equal(title, 'RTT p50')
    assert.equal(verdict, 'regression')
    assert.match(String(chance), /^(?:< 0\.001|0\.\d{3})$/)
  })

  test('keep the change and the verdict where there is little room', () => {
    const table = metricTable(comparison, 'primary') ?? assert.fail('there is no table')
    assert.deepEqual(columnsByRank(table).slice(0, 3), ['metric', 'change', 'verdict'])
  })

  test('that neither side has are omitted unless they are primary', () => {
    const unknown = comparison.metrics.map((metric) => ({
      ...metric,
      base: { ...metric.base, runs: 0 },
      candidate: { ...metric.candidate, runs: 0 },
    }))
    const none = { ...comparison, metrics: unknown }
    assert.equal(metricTable(none, 'exploratory'), undefined)
    assert.equal(metricTable(none, 'primary')?.rows.length, 1)
  })
})
