import assert from 'node:assert/strict'
import { test } from 'node:test'
import { historyDocument } from '../../../analysis/history/history-document.ts'
import {
  attemptOf,
  costAttemptsOf,
  newestFailureIn,
} from '../../../analysis/history/newest-failure.ts'
import { measuredCost } from '../../support/cost-runs.ts'
import { FLAWLESS, flawed } from '../../support/flawed-runs.ts'
import { steppedHistory } from '../../support/sample-history.ts'

const at = (day, sha, record = FLAWLESS) => ({
  ...record,
  startedAt: `2026-01-0${day}T00:00:00.000Z`,
  commit: { sha, dirty: false },
})
const hasFailure = (...records) => 'newestFailure' in newestFailureIn(records.map(attemptOf))

test('only the failures of the commit that was measured last count', () => {
  assert.equal(hasFailure(at(2, 'b', flawed('exit')), at(1, 'a')), true)
  assert.equal(hasFailure(at(1, 'b', flawed('violation')), at(2, 'b')), true)
  assert.equal(hasFailure(at(1, 'a', flawed('exit')), at(2, 'b')), false)
})

test('a run that says nothing about the subject counts only if its commit has no other', () => {
  const invalid = at(2, 'b', flawed('short-of-cpu'))
  assert.deepEqual(
    [hasFailure(at(1, 'a'), invalid), hasFailure(at(1, 'b'), invalid)],
    [true, false],
  )
})

test('a history without a change gets no ✓ if its newest runs failed or have no value', () => {
  const stepped = steppedHistory()
  const series = stepped.series.map((one) => ({ ...one, steps: [], overall: undefined }))
  const unmeasured = series.map((one) => ({
    ...one,
    spreads: one.spreads.with(-1, { ...one.spreads.at(-1), runs: 0 }),
  }))
  const tones = [{ series }, { series, newestFailure: 'b hung' }, { series: unmeasured }].map(
    (more) => historyDocument({ ...stepped, ...more }).verdict.tone,
  )
  assert.deepEqual(tones, ['good', 'attention', 'attention'])
})

test('a failure with uncommitted changes, or of another subject, is not that of the commit', () => {
  const [failed, newest] = [at(1, 'b', flawed('exit')), at(2, 'b')]
  const dirty = { commit: { sha: 'b', dirty: true } }
  assert.equal(hasFailure({ ...failed, ...dirty }, newest), false)
  assert.equal(hasFailure(failed, { ...newest, ...dirty }), false)
  assert.equal(
    hasFailure({ ...failed, implementation: { ...failed.implementation, name: 'other' } }, newest),
    false,
  )
  assert.equal(hasFailure({ ...failed, commit: null }), true)
})

test('the newest commit counts even if an older one was measured after it', () => {
  const attempts = [at(1, 'b', flawed('exit')), at(2, 'a')].map(attemptOf)
  const hasFailureOn = (...shas) =>
    'newestFailure' in
    newestFailureIn(
      attempts,
      shas.map((sha) => ({ sha })),
    )
  assert.deepEqual([hasFailureOn('a', 'b', 'unmeasured'), hasFailureOn('b', 'a')], [true, false])
})

test('a run of the newest commit that got ✗ or would deny a comparison its ✓ counts, and an ordinary ! does not', () => {
  assert.deepEqual(
    ['false-deaths', 'not-probing', 'false-suspicions', 'interrupted'].map((kind) =>
      hasFailure(at(1, 'a'), at(2, 'a', flawed(kind))),
    ),
    [true, true, false, false],
  )
})

test('the failures of cost runs count for their own side', () => {
  const measured = measuredCost()
  const sideOf = (sha) => ({ subject: 'mine', commit: { sha, dirty: false } })
  const { failure } = attemptOf(flawed('exit'))
  const failureWith = (side, more) => {
    const runs = measured.runs.map((run) => (run.side === side ? { ...run, ...more } : run))
    const measurement = {
      ...measured,
      startedAt: '2026',
      base: sideOf('old'),
      candidate: sideOf('new'),
      runs,
    }
    return newestFailureIn(costAttemptsOf(measurement, 'id')).newestFailure?.match(/old|new/)?.[0]
  }
  assert.deepEqual(
    [
      failureWith('candidate', { failure }),
      failureWith('candidate', { undecided: failure }),
      failureWith('candidate', { failure, spoiledBy: 'our fault' }),
      failureWith('base', { failure }),
    ],
    ['new', 'new', undefined, undefined],
  )
})
