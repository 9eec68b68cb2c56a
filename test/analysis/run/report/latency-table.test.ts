import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { plainText } from '../../../../analysis/documents/document.ts'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { latencyTable } from '../../../../analysis/run/report/latency-table.ts'
import { shownRun } from '../../../support/shown-run.ts'

describe('the latency table', () => {
  const { rtt, lag, bareRtt } = shownRun()

  test('shows intervals, or the number of samples that a missing one needs', () => {
    const rows = latencyTable({ rtt })?.rows.map((row) => row.map(plainText))
    assert.deepEqual(rows, [
      ['samples', '120', ''],
      ['min', '249 µs', ''],
      ['p50', '579 µs', '558 µs … 606 µs'],
      ['p90', '736 µs', '700 µs … 813 µs'],
      ['p95', '804 µs', '752 µs … 1.11 ms'],
      ['p99', '–', 'needs 368 samples'],
      ['p99.9', '~1.18 ms', 'rough; needs 3,688 samples'],
      ['max', '1.18 ms', ''],
      ['mean', '595 µs', ''],
      ['jitter', '140 µs', ''],
      ['successive diff.', '100 µs', ''],
    ])
  })

  test('has columns for the measured lag and baseline RTT', () => {
    const namesOf = (after: typeof rtt | null) =>
      latencyTable({ rtt, lag, bareRtt: bareRtt && { ...bareRtt, after } })?.columns.map(
        ({ name }) => name,
      )
    const always = ['', 'RTT', '95 % interval', 'sent late', 'baseline, before']
    assert.deepEqual(namesOf(rtt), [...always, 'baseline, after'])
    assert.deepEqual(namesOf(null), always)
    const [, , p50] = latencyTable({ rtt, lag, bareRtt })?.rows ?? []
    assert.deepEqual(p50?.slice(3), ['400 µs', '410 µs', '431 µs'])
  })

  test('has a column for indirect acks if there were any', () => {
    const relayed = { ...rtt, count: 3 }
    const names = latencyTable({ rtt, relayed, lag })?.columns.map(({ name }) => name)
    assert.deepEqual(names?.slice(3), ['indirect acks', 'sent late'])
    const none = latencyTable({ rtt, relayed: summarizeLatency([]), lag })
    assert.equal(none?.columns.length, 4)
  })

  test('is omitted if there are no samples or RTTs were not reported', () => {
    assert.equal(latencyTable({ rtt: null, lag }), undefined)
    assert.equal(latencyTable({ rtt: summarizeLatency([]) }), undefined)
  })
})
