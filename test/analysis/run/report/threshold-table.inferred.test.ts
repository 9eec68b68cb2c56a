import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findingOf } from '../../../../analysis/judgement/findings/assess-run.ts'
import { checkThresholds, parseThreshold } from '../../../../analysis/metrics/thresholds.ts'
import { decideRun } from '../../../../analysis/run/report/run-verdict.ts'
import { thresholdTable } from '../../../../analysis/run/report/threshold-table.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 4, durationS: 120 })
const SLOW_KIND = { otherRequests: [{ requestBytes: 90, count: 60, p50: 0.02 }] }
const SLOW_LEFTOVER = { leftoverRequests: { count: 1, max: 0.02 } }
const STRAYS = { rttAssumptions: ['probe', 'gossip'] }

test('a threshold on an inferred RTT is met or missed, whatever the other messages', () => {
  for (const beside of [SLOW_KIND, SLOW_LEFTOVER, STRAYS]) {
    const marks = ['rtt.p50<5ms', 'rtt.p50<1us'].flatMap((text) => {
      const thresholds = checkThresholds(record, [parseThreshold(text).threshold])
      const run = { ...record, thresholds, ...beside }
      assert.equal(findingOf(run, 'rtt-limit-unproven'), undefined)
      return [decideRun(run).mark, thresholdTable(run).rows[0][2].tone]
    })
    assert.deepEqual(marks, ['good', 'good', 'bad', 'bad'])
  }
})

test('a threshold on a withheld RTT gives the reason', () => {
  const withheld = { ...record, rtt: null, rttWithheld: 'too few messages' }
  const [{ isMet, reason }] = checkThresholds(withheld, [parseThreshold('rtt.p50<5ms').threshold])
  assert.deepEqual([isMet, reason], [false, 'too few messages'])
})
