import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pairsWanted, statusOf, weigh } from '../../../../harness/check/random/suspect.ts'

const failure = { kind: 'exit', signature: 'exited: panic in merge', hasStack: true }
const runWith = (...failures) => ({
  failures,
  errors: [],
  findings: new Map(failures.map((one) => [one.signature, one])),
})

/** The status after so many pairs in which only the commit has shown the failure. */
function statusAfter(count, rank = 1) {
  const pairs = Array(count).fill({ commit: runWith(failure), base: runWith() })
  const tallies = {
    commit: { runs: 60, shown: new Map([[failure.signature, count + 1]]) },
    base: { runs: count, shown: new Map() },
  }
  return statusOf({ weight: weigh({ failure, test: { pairs, rank } }, tallies, 1) })
}

test('repeats on the commit alone make a failure inconclusive, and then new', () => {
  assert.deepEqual(
    [0, 2, 3, 4].map((count) => statusAfter(count)),
    ['flaky', 'flaky', 'inconclusive', 'new'],
  )
})

test('a later test needs more repeats', () => {
  assert.deepEqual([statusAfter(4, 10), statusAfter(6, 10)], ['inconclusive', 'new'])
})

test('a crash waits for its screen only while other work needs the machine', () => {
  const weight = { status: 'undecided', lead: 0 }
  const suspect = { failure, sightings: 1, weight, test: { screen: 'running', pairs: [] } }
  assert.deepEqual([pairsWanted(suspect, 1, false), pairsWanted(suspect, 1, true)], [0, 2])
})

test('a failure of both sides is not known while the commit leads clearly', () => {
  const statusWith = (lead) => {
    const pairs = [
      ...Array(2).fill({ commit: runWith(failure), base: runWith(failure) }),
      ...Array(lead).fill({ commit: runWith(failure), base: runWith() }),
      ...Array(3).fill({ commit: runWith(), base: runWith() }),
    ]
    const tally = { shown: new Map([[failure.signature, 2]]) }
    const weight = weigh({ failure, test: { pairs, rank: 1 } }, { commit: tally, base: tally }, 1)
    return statusOf({ weight })
  }
  assert.deepEqual([2, 3].map(statusWith), ['known', 'flaky'])
})

/** The status without a pair of its own. The base has never shown the failure in its `baseRuns`. */
function statusOfCounts([failed, runs], baseRuns, matches = []) {
  const tallies = {
    commit: { runs, shown: new Map([[failure.signature, failed]]) },
    base: { runs: baseRuns, shown: new Map() },
  }
  return statusOf({ weight: weigh({ failure, test: { pairs: [] } }, tallies, 1, matches) })
}
const matchesOf = (count, commit, isFresh, base = runWith()) =>
  Array(count).fill({ commit, base, isFresh })

test('a failure of many runs is inconclusive without any pair, and a rare one is flaky', () => {
  assert.deepEqual(
    [
      statusOfCounts([66, 66], 0),
      statusOfCounts([3, 3], 0),
      statusOfCounts([13, 35], 3),
      statusOfCounts([9, 60], 33),
      statusOfCounts([2, 2], 0),
      statusOfCounts([3, 17], 7),
      statusOfCounts([4, 60], 33),
    ],
    ['inconclusive', 'inconclusive', 'inconclusive', 'inconclusive', 'flaky', 'flaky', 'flaky'],
  )
})

test('the base clears schedules that failed on the commit, and other schedules prove nothing', () => {
  const after = (matches) => statusOfCounts([66, 70], 40, matches)
  const otherCrash = runWith({ kind: 'exit', signature: 'exited: SIGABRT', hasStack: false })
  assert.deepEqual(
    [
      after(matchesOf(3, runWith(failure), false)),
      after(matchesOf(1, runWith(failure), false)),
      after(matchesOf(40, runWith(), false)),
      after(matchesOf(40, runWith(failure), false, otherCrash)),
    ],
    ['new', 'inconclusive', 'inconclusive', 'inconclusive'],
  )
})

test('the pairs that were made for other failures count, unlike their screens', () => {
  const after = (isFresh) =>
    statusOfCounts([13, 35], 33, [
      ...matchesOf(11, runWith(failure), isFresh),
      ...matchesOf(18, runWith(), isFresh),
    ])
  assert.deepEqual([after(true), after(false)], ['new', 'inconclusive'])
})
