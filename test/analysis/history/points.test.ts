import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isWithin, lineOf, pointsOf } from '../../../analysis/history/points.ts'
import { sampleHistoryRun as run, sampleCommits } from '../../support/sample-history.ts'

const commits = sampleCommits(3)
const [first, second, third] = commits.map(({ sha }) => sha)
const line = lineOf(commits)

test('a range includes its first commit or moment, and the time of a commit outranks that of its run', () => {
  const date = (day) => ({ kind: 'date', at: `2026-${day}T00:00:00Z` })
  const commit = (sha) => ({ kind: 'commit', sha })
  for (const [sha, since, known, expected] of [
    [second, date('01-02'), line, true],
    [second, date('01-03'), line, false],
    [second, date('06-01'), undefined, true],
    [null, date('06-02'), line, false],
    [second, commit(second), line, true],
    [second, commit(first), line, true],
    [second, commit(third), line, false],
    [second, commit('unknown'), line, false],
    [null, commit(first), line, false],
    [second, commit(first), undefined, false],
  ])
    assert.equal(isWithin(run({ sha }), since, known), expected, JSON.stringify([sha, since]))
})

test('a point has its commit, and its runs in the order of their start', () => {
  const runs = [2, 0, 3, 1].map((index) => run({ sha: second, run: index }))
  assert.deepEqual(pointsOf(runs, line)[0].point, {
    label: 'c0010000',
    sha: second,
    dirty: false,
    subject: 'change 1',
    at: commits[1].committedAt,
    position: 1,
    runs: ['c001-0', 'c001-1', 'c001-2', 'c001-3'],
  })
})

test('a run without a commit is a point of its own, at the time of its start', () => {
  const runs = [1, 0].map((index) => run({ sha: null, run: index }))
  const common = { sha: null, dirty: false, subject: null, position: null }
  assert.deepEqual(
    pointsOf(runs, line).map(({ point }) => point),
    runs
      .toReversed()
      .map(({ id, startedAt }) => ({ ...common, label: id, at: startedAt, runs: [id] })),
  )
})

test('the order of commits outranks their times, and uncommitted changes follow their commit', () => {
  const runs = [run({ sha: first }), run({ sha: second }), run({ sha: second, dirty: true })]
  for (const given of [runs, runs.toReversed()])
    assert.deepEqual(
      pointsOf(given, lineOf(commits.toReversed())).map(({ point }) => point.label),
      ['c0010000', 'c0010000+', 'c0000000'],
    )
})

test('each uncommitted edit is a point of its own, in the order of their first runs', () => {
  const edits = ['late', 'early', 'early'].map((changes, at) => ({
    ...run({ sha: 'a' }),
    id: `${at}`,
    startedAt: new Date(1000 * (9 - at)).toISOString(),
    commit: { sha: 'a', dirty: true, changes },
  }))
  const line = lineOf([{ sha: 'a', committedAt: new Date(0).toISOString(), subject: '' }])
  assert.deepEqual(
    pointsOf(edits, line).map(({ point }) => [point.label, ...point.runs]),
    [
      ['a+', '2', '1'],
      ['a+2', '0'],
    ],
  )
})
