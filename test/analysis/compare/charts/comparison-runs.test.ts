import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { idOf, runsChart } from '../../../../analysis/compare/charts/comparison-runs.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import type { Side } from '../../../../analysis/records/comparison.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

describe('the chart of runs', () => {
  const { comparison, sides } = sampleView({ change: 0.2 })
  const [metric] = comparison.metrics
  assert.ok(metric !== undefined)

  test('has every run that has the metric', () => {
    const chart = runsChart(metric, sides)
    assert.equal(chart?.table.rows.length, 20)
    assert.match(
      chart?.summary ?? '',
      /^10 runs of the base average \d+ µs, 10 runs of the candidate average \d+ µs\./,
    )
  })

  test('is in chronological order if all runs have a start time', () => {
    const at = (side: Side, hour: number): Side => ({
      ...side,
      runs: side.runs.map((run, index) => ({
        ...run,
        startedAt: `2026-11-22T${String(hour + index).padStart(2, '0')}:00:00.000Z`,
      })),
    })
    const chart = runsChart(metric, { base: at(sides.base, 12), candidate: at(sides.candidate, 1) })
    const order = chart?.table.rows.map(([, side]) => side)
    assert.deepEqual(order, [...Array(10).fill('candidate'), ...Array(10).fill('base')])
  })

  test('shows values as they were compared, divided by the baseline RTT if requested', () => {
    const onBareRtt = ({ label, runs }: Side): Side => ({
      label,
      runs: runs.map((run) => ({ ...run, bareRttP50S: 100e-6 })),
    })
    const both = { base: onBareRtt(sides.base), candidate: onBareRtt(sides.candidate) }
    const options = { ...comparison.options, normalizeBy: 'bare-rtt' as const }
    const { metrics } = compareSides(both.base, both.candidate, options)
    const chart = runsChart(metrics[0] ?? metric, both)
    assert.match(chart?.table.rows[0]?.at(-1) ?? '', /^1\.\d\d ×$/)
  })

  test('is omitted without values', () => {
    const nothing = { label: 'x', runs: [] }
    assert.equal(runsChart(metric, { base: nothing, candidate: nothing }), undefined)
  })

  test('has a valid id for any metric name', () => {
    assert.equal(idOf('rtt.p99.9'), 'rtt-p99-9')
    assert.match(idOf('"><img src=x>'), /^[a-z0-9-]+$/)
  })
})
