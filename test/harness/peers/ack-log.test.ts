import assert from 'node:assert/strict'
import { test } from 'node:test'
import { peerWarnings } from '../../../analysis/metrics/capacity/peers.ts'
import { checkThresholds, parseThreshold } from '../../../analysis/metrics/thresholds.ts'
import { AckLog } from '../../../harness/peers/ack-log.ts'

/** A ping each second for 20 s, in steps of a second. `waitOf` gives the time until its ack, in milliseconds. */
function timed(waitOf, stepAt = (_second) => ({})) {
  const log = new AckLog(0, 500)
  const all = Array.from({ length: 20 }, (_, second) => ({ sequence: second, atMs: 1000 * second }))
  for (const { sequence: second, atMs } of all) {
    const acks = all
      .map((ping) => ({ ...ping, atMs: ping.atMs + (waitOf(ping.sequence) ?? 1) }))
      .filter((ack) => Math.floor(ack.atMs / 1000) === second)
    const { usedMs = 0, waitedMs = 0, ...more } = stepAt(second)
    const activity = new Map([['member', { usedMs, waitedMs }]])
    const pings = [{ member: 'member', sequence: second, atMs }]
    log.take({ pings, acks, syncs: [], stalls: [], activity, atMs: atMs + 999, ...more })
  }
  return log.summary()
}

const slowFifth = (waitMs) => (second) => (second === 5 ? waitMs : undefined)
const inFifth = (step) => (second) => (second === 5 ? step : {})

test('a short stall is the maximum, and a percentile needs enough acks', () => {
  const { count, p50, p99, max, late, slowest, overTime } = timed(slowFifth(300))
  assert.deepEqual([count, p50, p99, max, late], [20, 0.001, null, 0.3, 0])
  assert.deepEqual([slowest[0].atS, overTime.length], [5, 20])
})

test('a ping is late whether its ack comes after the timeout or never', () => {
  const stalled = (second) => (second >= 5 && second < 9 ? 9000 - 1000 * second : undefined)
  assert.deepEqual([timed(stalled).late, timed(stalled).unanswered, timed(stalled).max], [4, 0, 4])
  const lost = timed(slowFifth(Number.POSITIVE_INFINITY))
  assert.deepEqual([lost.late, lost.unanswered, lost.count, lost.max], [1, 1, 19, 0.001])
})

test("a time in which the peers stood still too is not the member's", () => {
  const { late, max } = timed(slowFifth(900), inFifth({ stalls: [{ fromMs: 5000, toMs: 5890 }] }))
  assert.deepEqual([late, max], [0, 0.001])
})

test('the slowest ack gets a cause only if no other is left', () => {
  const causeOf = (step) => timed(slowFifth(300), inFifth(step)).slowest[0].cause
  const steps = [
    {},
    { usedMs: 290 },
    { waitedMs: 290 },
    { usedMs: 290, waitedMs: 290 },
    { usedMs: 290, syncs: [{ fromMs: 4990, toMs: 5200 }] },
  ]
  assert.deepEqual(steps.map(causeOf), ['blocked', 'busy', 'cpu-wait', null, 'state-sync'])
})

test('acks that a stall leaves untimed are counted, and deny the tick if they are most', () => {
  const stalledUntil = (endS) =>
    timed(
      () => 100,
      (second) =>
        second < endS ? { stalls: [{ fromMs: 1000 * second, toMs: 1000 * second + 90 }] } : {},
    )
  const judged = (acks) => {
    const peers = { acks, script: {}, samples: [], changes: {} }
    const codes = peerWarnings({ peers, faults: [], implementation: { settings: {} } }).map(
      ({ code }) => code,
    )
    const { threshold } = parseThreshold('peers.acks.late<1')
    return [acks.count, acks.discarded, codes, checkThresholds({ peers }, [threshold])[0].isMet]
  }
  assert.deepEqual(judged(stalledUntil(17)), [3, 17, ['acks-discarded'], false])
  assert.deepEqual(judged(stalledUntil(10)), [10, 10, [], true])
  assert.deepEqual(judged(stalledUntil(0)), [20, 0, [], true])
})
