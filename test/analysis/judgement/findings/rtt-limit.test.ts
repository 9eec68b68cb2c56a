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
const PARTIAL = { warnings: [{ code: 'cycles-partial', message: '', advice: '' }] }

function judged(text, doubts) {
  const thresholds = checkThresholds(record, [parseThreshold(text).threshold])
  const run = { ...record, thresholds, ...doubts }
  return { isFound: !!findingOf(run, 'rtt-limit-unproven'), isGood: decideRun(run).mark === 'good' }
}

test('a threshold gives no ✓ if messages that could be the probes may exceed it', () => {
  for (const doubts of [SLOW_KIND, SLOW_LEFTOVER, STRAYS, PARTIAL])
    assert.deepEqual(judged('rtt.p50<5ms', doubts), { isFound: true, isGood: false })
})

test('a threshold keeps its ✓ if every kind meets it, or if it is no upper limit on the RTT', () => {
  for (const [text, doubts] of [
    ['rtt.p50<5ms', { rttAssumptions: ['probe', 'reply'] }],
    ['rtt.p50<50ms', SLOW_KIND],
    ['rtt.p50<50ms', SLOW_LEFTOVER],
    ['rtt.p50>1us', STRAYS],
    ['probes.lost<50%', STRAYS],
  ])
    assert.deepEqual(judged(text, doubts), { isFound: false, isGood: true }, text)
})

test('a limit on the tail applies to the tail of another kind', () => {
  const otherRequests = [{ p50: 0.0002, tail: { p95: 0.08, p99: 0.08, max: 9 } }]
  const found = ['rtt.p50<20ms', 'rtt.p95<20ms', 'rtt.p95<1s', 'rtt.p99<50ms'].map(
    (text) => judged(text, { otherRequests }).isFound,
  )
  assert.deepEqual(found, [false, true, false, true])
})

test('a threshold on a withheld RTT gives the reason', () => {
  const withheld = { ...record, rtt: null, rttWithheld: 'too few messages' }
  const [{ isMet, reason }] = checkThresholds(withheld, [parseThreshold('rtt.p50<5ms').threshold])
  assert.deepEqual([isMet, reason], [false, 'too few messages'])
})

test('the row of an unproven threshold has no ✓ either', () => {
  const thresholds = checkThresholds(record, [parseThreshold('rtt.p50<5ms').threshold])
  const tones = [{}, STRAYS].map(
    (doubts) => thresholdTable({ thresholds, ...doubts }).rows[0][2].tone,
  )
  assert.deepEqual(tones, ['good', 'attention'])
})
