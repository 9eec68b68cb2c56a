import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lowerThanRun } from '../../../../analysis/compare/judgement/lower-than-run.ts'
import { lowerRttText } from '../../../../analysis/compare/report/scope.ts'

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
    lineFor(658_000, 'old', [2360, 4000]),
    lineFor(152, 'old', [65, 70], {}),
  ]
  assert.deepEqual(lines, ['', '', '', '', ''])
})
