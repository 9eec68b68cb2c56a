/** Every statement in the summary of `history`: its definition, a planted truth, and a history in which it is absent. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { labelled, sampleRuns } from '../../../analysis/compare/samples/sample-runs.ts'
import { sampleHistory } from '../../../analysis/history/build-history.ts'
import type { HistoryRun } from '../../../analysis/history/history.ts'
import { historyDocument } from '../../../analysis/history/history-document.ts'
import { differenceText } from '../../../analysis/history/history-text.ts'
import { factsIn, saidIn } from '../../support/in-document.ts'
import {
  historyOf,
  sampleCommits,
  sampleHistoryRun,
  steppedRuns,
} from '../../support/sample-history.ts'
import { statementsOf } from '../../support/statements.ts'

const STATEMENTS = {
  'rtt.p50 at COMMIT N (N … N), worse: N → N': 'a change point, with the levels on both sides',
  'RTT p50  N … N': "the lowest and the highest of the commits' medians",
  'RTT p50': 'the median of each commit, where there are too few for a sparkline',
  '= rtt.p50 rose by N at COMMIT “change N”, from N to N': 'the newest change point for the worse',
  '= no relevant change in rtt.p50 was found from COMMIT to COMMIT':
    'only change points below the margin or the noise',
  '= rtt.p50 was N at COMMIT (the median of N runs) and N at COMMIT (the median of N runs)':
    'the first and the last median of a history that is too short to search',
  '= there are too few commits to tell a change from noise': 'the same history',
  '= `swimbench compare` judges two': 'the same history',
}

const COMMITS = sampleCommits(40)
const documentOf = (runs: readonly HistoryRun[]) => historyDocument(historyOf({ runs }))
const stated = (runs: readonly HistoryRun[]) =>
  statementsOf(documentOf(runs)).map((one) => one.replace(/c\d{7}/g, 'COMMIT'))
const runsOf = (commit: number | null, ...rttsUs: number[]) =>
  rttsUs.map((us, run) =>
    sampleHistoryRun({ sha: COMMITS[commit ?? -1]?.sha ?? null, run, rttP50S: us / 1e6 }),
  )

const STEPPED = steppedRuns(COMMITS, 25, 1.5)
const SLIGHT = steppedRuns(COMMITS, 25, 1.03)
const TWO = [...runsOf(0, 90, 100, 400), ...runsOf(1, 200, 210, 220)]

test('the summary has these statements and no others', () => {
  assert.deepEqual(
    new Set([STEPPED, SLIGHT, TWO].flatMap(stated)),
    new Set(Object.keys(STATEMENTS)),
  )
})

test('100 µs ± 2 % that grow by half, or by 3 %, at commit 25', () => {
  const said = saidIn(documentOf(STEPPED))
  assert.match(said, /at c0250000 \+(49|50)\.\d % .*: (99\.\d|100) µs → 1(49|50) µs/)
  assert.match(documentOf(STEPPED).verdict?.text ?? '', /rose by (49|50)\.\d % at c0250000/)
  assert.match(said, /RTT p50 {2}9[89]\.\d µs … 15[1-3] µs/)
  assert.match(
    saidIn(documentOf(SLIGHT)),
    /Within the margin or the noise: rtt.p50 \+[23]\.\d % at c0250000/,
  )
})

test('a steady history has only its range', () => {
  assert.deepEqual(stated(steppedRuns(COMMITS, 25, 1)), [
    '= no lasting change in rtt.p50 was found from COMMIT to COMMIT',
    'RTT p50  N … N',
  ])
})

test('two commits have their medians, which are named as such', () => {
  const document = documentOf(TWO)
  assert.match(saidIn(document), /c0000000 {2}100 µs.*\nc0010000 {2}210 µs/)
  assert.match(document.verdict?.text ?? '', /100 µs at c0000000 \(the median of 3 runs\)/)
  assert.equal(factsIn(documentOf(runsOf(0, 90, 100, 400)))['RTT p50'], '100 µs')
})

test('runs without a commit are not counted as commits', () => {
  assert.equal(documentOf(TWO).title, 'rtt.p50 over 2 commits, 6 runs')
  assert.equal(documentOf(runsOf(null, 100, 200)).title, 'rtt.p50 over 2 runs')
})

test('a list of numbers is called by its label, and keeps its id', () => {
  const { runs, quantities } = sampleRuns('values', [{ name: 'a', samples: [4, 6] }], 'ms')
  const named = quantities.map((quantity) => labelled(quantity, 'nightly'))
  const history = sampleHistory({ label: 'nightly', runs }, named, '', undefined)
  const { title, verdict } = historyDocument(history)
  assert.deepEqual([history.series[0]?.id, title], ['value', 'nightly over 2 runs'])
  assert.match(verdict?.text ?? '', /^nightly was 4\.00 ms/)
})

test('runs on the same backend differ in what else ran', () => {
  const differences = [{ key: 'world', here: 'local (duet)', there: 'local' }]
  assert.equal(
    differenceText({ runs: 1, commits: 1, run: '', differences }),
    'measured alone instead of both sides at once',
  )
})
