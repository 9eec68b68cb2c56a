import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { METRICS } from '../../../../analysis/metrics/catalogue.ts'
import { sampleRun } from '../../../support/sample-run.ts'

describe('the values of a run', () => {
  const { record } = sampleRun({ agents: 5, durationS: 60, crashes: 2, lossShare: 0.01 })
  const run = runValues(record, { block: 3, order: 'second' })

  test('are those of its record, under the ids of thresholds', () => {
    assert.equal(run.id, record.id)
    assert.equal(run.values['rtt.p50'], record.rtt.p50)
    assert.equal(run.values['rtt.p99.9'], record.rtt.p999)
    assert.equal(run.values['lag.mean'], record.lag.mean)
    assert.equal(run.values['falsePositives.deaths'], record.falsePositives.deaths)
    assert.equal(run.values['probes.lost'], record.probes.timedOut / record.probes.sent)
    assert.equal(run.values['cpu.perAgent'], record.cpu.perAgent)
    const firsts = record.detection.map(({ firstDeadS }) => firstDeadS ?? 0)
    assert.equal(run.values['detection.first'], firsts.reduce((a, b) => a + b) / 2)
  })

  test('include its block, baseline RTT and conditions', () => {
    assert.deepEqual([run.block, run.order, run.probes], [3, 'second', record.probes.sent])
    const [before = 0, after = 0] = [record.bareRtt?.before?.p50, record.bareRtt?.after?.p50]
    assert.equal(run.bareRttP50S, ((before ?? 0) + (after ?? 0)) / 2)
    assert.equal(run.circumstances?.['transport'], record.implementation.transport)
    assert.equal(runValues(record).block, undefined)
  })

  test('are null where nothing was measured, never zero', () => {
    const silent = {
      ...record,
      detection: [{ ...(record.detection[0] as never as object), firstDeadS: null }],
      probes: { ...record.probes, sent: 0 },
      bareRtt: null,
    } as typeof record
    const { values, bareRttP50S } = runValues(silent)
    assert.deepEqual(
      [values['detection.first'], values['probes.lost'], values['bareRtt.p50'], bareRttP50S],
      [null, null, null, null],
    )
  })

  test('have ids that are all different', () => {
    assert.equal(new Set(METRICS.map(({ id }) => id)).size, METRICS.length)
  })
})
