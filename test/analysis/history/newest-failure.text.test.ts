import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attemptOf, newestFailureIn } from '../../../analysis/history/newest-failure.ts'
import { flawed } from '../../support/flawed-runs.ts'

const commit = { sha: 'abcdef0123456789', dirty: false }
/** A run for each list of findings, in the order of their start. */
const textOf = (runs, more = { commit }) =>
  newestFailureIn(
    runs.map((kinds, at) =>
      attemptOf({ ...flawed(...kinds), id: `run-${at}`, startedAt: `2026-01-0${at + 1}`, ...more }),
    ),
  ).newestFailure

test('the trouble of the newest commit has its short hash, and counts all its runs', () => {
  assert.match(textOf([['hung'], [], []]), /^abcdef01 hung in 1 of 3 runs/)
  assert.match(textOf([['not-probing'], []]), /^in 1 of abcdef01's 2 runs, /)
  assert.match(
    textOf([['short-of-cpu'], ['interrupted']]),
    /^abcdef01 has no usable run: the run was interrupted$/,
  )
  assert.equal(textOf([[], ['interrupted']]), undefined)
})

test('without a clean commit, each run stands alone', () => {
  assert.match(textOf([[], ['hung']], { commit: null }), /^run-1 hung in its only run/)
  for (const more of [{ commit: null }, { commit: { ...commit, dirty: true } }])
    assert.equal(textOf([['hung'], []], more), undefined)
})
