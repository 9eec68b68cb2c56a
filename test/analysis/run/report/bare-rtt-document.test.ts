import assert from 'node:assert/strict'
import { test } from 'node:test'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { bareRttDocument } from '../../../../analysis/run/report/bare-rtt-document.ts'
import { rowsIn, saidIn } from '../../../support/in-document.ts'

const rtt = summarizeLatency([Float64Array.from({ length: 100 }, (_, index) => (80 + index) / 1e6)])

test('the baseline RTT report has percentiles with intervals, and the measurement method', () => {
  const document = bareRttDocument({ gapS: 0.1, rtt, lost: 0 })
  assert.deepEqual(document.about, ['two processes, no protocol, one round trip every 100 ms'])
  const rows = rowsIn(document, 'RTT and scheduling lag')
  assert.deepEqual(rows[2], ['p50', '129 µs', '119 µs … 140 µs'])
  assert.deepEqual(rows[5], ['p99', '–', 'needs 368 samples'])
  assert.equal(saidIn(document), '')
})

test('lost round trips are reported', () => {
  assert.equal(saidIn(bareRttDocument({ gapS: 1, rtt, lost: 2 })), '2 round trips unanswered.')
})
