/** What a comparison concludes from the RTTs and the rates of its runs, beside their change. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { paceFromRtt } from '../../../../analysis/compare/judgement/faster-pace.ts'
import { lowerThanRun } from '../../../../analysis/compare/judgement/lower-than-run.ts'
import { lowerRttText } from '../../../../analysis/compare/report/scope.ts'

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

/** Times are in microseconds. The base is the commit `old`, and the candidate has changes. */
function lineFor(
  runUs: number,
  sha: string | undefined,
  [baseUs, candidateUs]: number[],
  measuredUnder: object = { backgroundTraffic: true },
): string {
  const runs = (us: number, dirty: boolean) => [
    { rtt: { p50: us / 1e6 }, commit: { sha: 'old', dirty }, measuredUnder },
  ]
  const sides = { base: runs(baseUs, false), candidate: runs(candidateUs, true) }
  return lowerRttText(lowerThanRun({ p50S: runUs / 1e6, sha }, sides))
}

test('an RTT below that of run is explained by the conditions that the runs had', () => {
  assert.match(
    lineFor(152, 'old', [65, 130]),
    /152 µs, because other traffic keeps the CPUs awake\.$/,
  )
  assert.match(
    lineFor(152, undefined, [65, 70], { realtime: true }),
    /because members have real-time priority\.$/,
  )
})

test('nothing is said if the RTT is as in run, or if an edit or nothing known explains it', () => {
  const lines = [
    lineFor(152, 'old', [140, 65]),
    lineFor(152, undefined, [65, 150]),
    lineFor(5000, undefined, [65, 70]),
    lineFor(152, 'old', [65, 70], {}),
  ]
  assert.deepEqual(lines, ['', '', '', ''])
})
