import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { SlowestCycles } from '../../../../analysis/metrics/latency/slowest-cycles.ts'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { PROBE_OUTCOMES } from '../../../../analysis/records/probe-table.ts'

const USUAL = { segments: null, lag: summarizeLatency([]) }

/** One cycle per second, with these answer times in milliseconds. A missing value is a timeout, and a negative one is relayed. */
function slowestOf(answersMs: readonly (number | undefined)[]) {
  const slowest = new SlowestCycles()
  answersMs.forEach((ms, sentAtS) => {
    const outcome = PROBE_OUTCOMES[ms === undefined ? 2 : ms < 0 ? 1 : 0] ?? 'acked'
    const answerS = ms === undefined ? Number.NaN : Math.abs(ms) / 1000
    const cycle = { agent: 'a', target: 'b', intendedAtS: sentAtS, sentAtS, answerS, outcome }
    slowest.take(sentAtS, cycle)
  })
  return slowest.list(USUAL)
}

describe('the slowest cycles', () => {
  test('are ten, slowest first', () => {
    const found = slowestOf(Array.from({ length: 40 }, (_, n) => ((n * 7) % 40) + 1))
    assert.deepEqual(
      found.map(({ answerS }) => answerS),
      [40, 39, 38, 37, 36, 35, 34, 33, 32, 31].map((ms) => ms / 1000),
    )
    const [first] = found
    assert.deepEqual([first?.agent, first?.target, first?.atS], ['a', 'b', 17])
    assert.deepEqual([first?.traceId, first?.spans, first?.blame], [null, [], null])
  })

  test('begin with those that got no direct ack, and leave room for the slowest that did', () => {
    const found = slowestOf(Array.from({ length: 30 }, (_, n) => (n < 20 ? undefined : n)))
    assert.deepEqual(
      found.map(({ outcome }) => outcome === 'timed-out'),
      [true, true, true, true, true, false, false, false, false, false],
    )
    const relayed = slowestOf([-600, 1, -700, undefined, 2, -800, -900, -500, -550])
    assert.deepEqual(
      relayed.map(({ answerS }) => answerS),
      [null, 0.9, 0.8, 0.7, 0.6, 0.002, 0.001],
    )
  })

  test('are none where no cycle was measured', () => {
    assert.deepEqual(slowestOf([]), [])
  })
})
