import assert from 'node:assert/strict'
import { test } from 'node:test'
import { paceFromRtt } from '../../../../analysis/compare/judgement/faster-pace.ts'

test('only a shorter RTT counts towards the faster pace of probes', () => {
  const runs = (periodMs: number, rttMs: number) => [
    { rtt: { p50: rttMs / 1000, count: 40_000 / periodMs }, durationS: 10, config: { nodes: 4 } },
  ]
  const paceWith = (periodMs: number, rttMs: number): number =>
    Number(paceFromRtt({ base: runs(100, 50), candidate: runs(periodMs, rttMs) }).toFixed(2))
  assert.deepEqual(
    [paceWith(60, 10), paceWith(100, 10), paceWith(50, 50), paceWith(20, 10)],
    [1.67, 1, 1, 1.67],
  )
})
