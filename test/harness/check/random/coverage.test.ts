import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inconclusive } from '../../../../analysis/check/judge.ts'
import {
  caveatOf,
  cover,
  doubtAbout,
  newCoverage,
  unjudgedOf,
} from '../../../../harness/check/random/coverage.ts'
import { scheduleOf } from '../../../support/random-schedules.ts'

const JUDGED = { schedule: scheduleOf(), failures: [], exercised: [] }
const doubted = (reason) => ({ ...JUDGED, doubt: inconclusive(reason, reason) })

/** Each group is `[count, outcome, tookMs]`. */
function coverageOf(...groups) {
  const coverage = newCoverage()
  for (const [count, outcome, tookMs = 10_000] of groups)
    for (let index = 0; index < count; index++) cover(coverage, outcome, tookMs)
  return coverage
}
const hasCaveat = (...groups) => caveatOf(coverageOf(...groups), undefined) !== undefined

test('a pass needs 20 runs that no crash has ended', () => {
  const crashed = { ...JUDGED, failures: [{ kind: 'exit' }] }
  assert.deepEqual(
    [hasCaveat([20, JUDGED]), hasCaveat([19, JUDGED]), hasCaveat([19, JUDGED], [5, crashed])],
    [false, true, true],
  )
})

test('more than a tenth of broken runs deny a pass, unless the machine was short of CPU', () => {
  const beside40 = (count, reason) => hasCaveat([40, JUDGED], [count, doubted(reason)])
  assert.deepEqual(
    [beside40(4, 'not-formed'), beside40(5, 'not-formed'), beside40(5, 'incomplete')],
    [false, true, true],
  )
  assert.equal(beside40(20, 'cpu-shortage'), false)
})

test('a run that is far overdue at the end denies a pass', () => {
  const withCut = (ms) => hasCaveat([40, JUDGED], [1, undefined, ms])
  assert.deepEqual([withCut(39_000), withCut(41_000)], [false, true])
})

test('a skipped step denies the pass of a replay only', () => {
  const coverage = coverageOf([20, { ...JUDGED, skipped: ['step 1 was skipped'] }])
  assert.equal(caveatOf(coverage, undefined), undefined)
  assert.match(caveatOf(coverage, 20), /step 1 was skipped/)
})

test('the case is inconclusive unless a quarter of its runs were judged', () => {
  const reasonWith = (short) =>
    doubtAbout(coverageOf([5, JUDGED], [short, doubted('cpu-shortage')]))?.reason
  assert.deepEqual([reasonWith(15), reasonWith(16)], [undefined, 'cpu-shortage'])
})

test('each schedule that was not judged in full is counted under one cause', () => {
  const coverage = coverageOf(
    [9, JUDGED],
    [1, { ...JUDGED, failures: [{ kind: 'exit' }] }],
    [2, doubted('cpu-shortage')],
    [3, doubted('not-formed')],
    [4, undefined],
  )
  assert.deepEqual(
    [coverage.judged, unjudgedOf(coverage)],
    [9, { failed: 1, cpuShortage: 2, incomplete: 3, outOfTime: 4 }],
  )
})

test('removals without a fault deny a pass once they repeat, or in the only run of a schedule', () => {
  const removed = { ...JUDGED, removal: 'a removed b' }
  assert.deepEqual(
    [hasCaveat([40, JUDGED], [1, removed]), hasCaveat([40, JUDGED], [2, removed])],
    [false, true],
  )
  assert.match(caveatOf(coverageOf([1, removed]), 1), /a removed b/)
})

test('a run that a failure has ended counts for a replay and against doubt, and a cut one against both', () => {
  const crashed = { ...JUDGED, failures: [{ kind: 'exit' }] }
  const coverage = coverageOf([1, JUDGED], [2, crashed])
  assert.deepEqual(
    [3, 4].map((replays) => caveatOf(coverage, replays) !== undefined),
    [false, true],
  )
  const isDoubted = (...groups) => doubtAbout(coverageOf(...groups)) !== undefined
  assert.deepEqual(
    [isDoubted(), isDoubted([1, crashed], [3, undefined]), isDoubted([1, crashed], [4, undefined])],
    [true, false, true],
  )
})

test('among quick runs, one is overdue only after 30 s', () => {
  const withCut = (ms) => hasCaveat([40, JUDGED, 100], [1, undefined, ms])
  assert.deepEqual([withCut(30_000), withCut(30_001)], [false, true])
})
