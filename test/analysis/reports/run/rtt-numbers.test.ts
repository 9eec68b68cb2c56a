import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { formatDuration } from '../../../../analysis/figures/format.ts'
import { rttNumbers } from '../../../../analysis/reports/run/rtt-numbers.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'

describe('the RTT summary', () => {
  test('has n, min, mean, p50, p95, p99, max and jitter', () => {
    const { record } = sampleRun({ agents: 4, durationS: 120 })
    const { count, min, mean, p50, p95, p99, max, jitter } = record.rtt
    assert.ok(p99 > 0)
    assert.deepEqual(
      rttNumbers(record).map(({ value }) => value),
      [String(count), ...[min, mean, p50, p95, p99, max, jitter].map(formatDuration)],
    )
  })

  test('suggests flags that turn 120 samples in 30 s into the 368 that p99 needs', () => {
    const flagsFor = (name) => {
      const implementation = { ...shownRun().implementation, name, settings: { probeIntervalS: 1 } }
      return rttNumbers(shownRun({ implementation }))[5].note.match(/--\S+ \S+/g)
    }
    assert.deepEqual(flagsFor('swimbench'), ['--duration 1m42s', '--probe-interval 250ms'])
    assert.deepEqual(flagsFor('serf'), ['--duration 1m42s'])
  })
})
