import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { thresholdTable } from '../../../../analysis/run/report/threshold-table.ts'
import { outlineOf } from '../../../support/in-document.ts'
import { shownRun } from '../../../support/shown-run.ts'

const rtt = { metric: 'rtt.p99', unit: 'seconds', operator: '<', limit: 0.001 } as const
const record = shownRun({
  thresholds: [
    { ...rtt, text: 'rtt.p99<1ms', value: 0.000_842, reason: null, isMet: true },
    { ...rtt, text: 'rtt.p99.9<1ms', value: null, reason: 'too few samples', isMet: false },
  ],
})

describe('thresholds in a report', () => {
  test('are shown with their values, or the reason why there is none', () => {
    assert.deepEqual(thresholdTable(record)?.rows, [
      ['rtt.p99<1ms', '842 µs', { text: '✓ met', tone: 'good' }, 'RTT p99'],
      ['rtt.p99.9<1ms', 'too few samples', { text: '✗ missed', tone: 'bad' }, 'RTT p99'],
    ])
  })

  test('determine the verdict when one is missed', () => {
    assert.equal(runVerdict(record).tone, 'bad')
    assert.match(runVerdict(record).text, /1 of 2 thresholds missed/)
    const met = shownRun({ thresholds: record.thresholds.slice(0, 1) })
    assert.doesNotMatch(runVerdict(met).text, /threshold/)
  })

  test('follow the headline metrics, and are omitted if none were set', () => {
    assert.deepEqual(outlineOf(runDocument(record)).slice(1, 3), ['numbers', 'table'])
    assert.equal(thresholdTable(shownRun()), undefined)
    assert.ok(!outlineOf(runDocument(shownRun())).slice(1).includes('table'))
  })
})
