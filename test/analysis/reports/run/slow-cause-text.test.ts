/** The summary's line about the slowest probes. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SlowCycle } from '../../../../analysis/records/run-record.ts'
import type { CauseKind } from '../../../../analysis/records/slow-cause.ts'
import { causeSummary } from '../../../../analysis/reports/run/slow-cause-text.ts'

const CYCLE: SlowCycle = {
  agent: 'a',
  target: 'b',
  atS: 1,
  answerS: 0.01,
  outcome: 'acked',
  traceId: null,
  spans: [],
  blame: null,
}

function cycles(count: number, kind: CauseKind | null, member: string | null = null): SlowCycle[] {
  return Array.from({ length: count }, () => ({
    ...CYCLE,
    cause: kind && { kind, member, evidence: '' },
  }))
}

const lost = (delayS, target, cause, count = 1) =>
  Array.from({ length: count }, () => ({
    ...CYCLE,
    target,
    cause: { member: null, evidence: '', delayS, ...cause },
  }))

test('it names the member that lost the most time, not the commonest cause', () => {
  const slowest = [
    ...lost(0.06, 'd', { kind: 'blocked', member: 'd' }, 2),
    ...lost(0.06, 'd', { kind: 'unknown', delayedBy: 'd' }),
    ...lost(0.002, 'b', { kind: 'cpu-wait', member: 'b' }, 7),
  ]
  assert.equal(
    causeSummary(slowest),
    '3 of the 10 slowest probes went to d, which was blocked in 2 of them, and lost 180 ms in all',
  )
  assert.equal(
    causeSummary(cycles(1, 'pause', 'a')),
    'the slowest probe came from a, which was paused, and lost 10.0 ms',
  )
})

test('probes of unknown cause count for the member that they share', () => {
  const slowest = ['b', 'c', 'd'].flatMap((target) => lost(0.05, target, { kind: 'unknown' }))
  assert.equal(
    causeSummary(slowest),
    '3 of the 3 slowest probes came from a and lost 150 ms in all; the cause is unknown',
  )
})

test("the network's delays count for no member", () => {
  assert.equal(
    causeSummary(cycles(2, 'network')),
    '2 of the 2 slowest probes waited for the network and lost 20.0 ms in all',
  )
})

test('it says so when no cause is known or no probe was delayed, and nothing for an older record', () => {
  assert.equal(
    causeSummary([...cycles(2, 'unknown'), ...cycles(1, null)]),
    '2 of the 3 slowest probes went to b and lost 20.0 ms in all; the cause is unknown',
  )
  assert.equal(causeSummary(cycles(3, null)), 'no probe was delayed by 500 µs or more')
  assert.deepEqual([causeSummary([CYCLE]), causeSummary([])], [undefined, undefined])
})
