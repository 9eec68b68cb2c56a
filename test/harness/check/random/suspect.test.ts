import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reportedSuspects } from '../../../../harness/check/random/random-case.ts'
import {
  hides,
  pairsWanted,
  standsOut,
  statusOf,
  weigh,
} from '../../../../harness/check/random/suspect.ts'

const failure = { kind: 'exit', signature: 'exited: panic in merge', hasStack: true }
const runWith = (...failures) => ({
  failures,
  errors: [],
  bySignature: new Map(failures.map((one) => [one.signature, one])),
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

const ERROR = { kind: 'logged-error', signature: 'error: bad checksum' }
const talliesOf = (one, [failed, runs], [baseFailed, baseRuns]) => ({
  commit: { runs, shown: new Map([[one.signature, failed]]) },
  base: { runs: baseRuns, shown: new Map(baseFailed > 0 ? [[one.signature, baseFailed]] : []) },
})

test('a failure is frequent from a quarter of the runs and two more', () => {
  assert.deepEqual(
    [statusOfCounts([6, 20], 0), statusOfCounts([7, 20], 0)],
    ['flaky', 'inconclusive'],
  )
})

test('an error needs one pair more than a crash', () => {
  const statusOfError = (count) => {
    const pairs = Array(count).fill({
      commit: { ...runWith(ERROR), failures: [] },
      base: runWith(),
    })
    const tallies = talliesOf(ERROR, [count, 60], [0, count])
    return statusOf({ weight: weigh({ failure: ERROR, test: { pairs, rank: 1 } }, tallies, 1) })
  }
  assert.deepEqual([4, 5].map(statusOfError), ['flaky', 'new'])
})

test('pairs in which the base ended early blame nobody, and five of them keep the verdict open', () => {
  const cutShort = { ...runWith(), doubt: { reason: 'incomplete' } }
  const statusWith = (count) => {
    const pairs = Array(count).fill({ commit: runWith(failure), base: cutShort })
    return statusOf({
      weight: weigh({ failure, test: { pairs } }, talliesOf(failure, [count, 60], [0, count]), 1),
    })
  }
  assert.deepEqual([4, 5, 9].map(statusWith), ['flaky', 'inconclusive', 'inconclusive'])
})

test('a crash of the base hides the failure only if the commit does not have that crash', () => {
  for (const kind of ['exit', 'thread-crash']) {
    const other = { kind, signature: 'exited: SIGABRT' }
    const isHiddenIf = (ofCommit) =>
      hides(runWith(other), failure, talliesOf(ofCommit, [1, 1], [0, 1]))
    assert.deepEqual([isHiddenIf(failure), isHiddenIf(other)], [true, false], kind)
  }
})

test('a failure of both sides is certainly known only with a stack', () => {
  const statusWith = (hasStack) =>
    statusOf({
      weight: weigh({ failure: { ...failure, hasStack } }, talliesOf(failure, [9, 9], [9, 9]), 1),
    })
  assert.deepEqual([true, false].map(statusWith), ['known', 'flaky'])
})

test('an error stands out by a lead of two pairs, or by six runs that chance does not explain', () => {
  const isOfNote = (failed, baseRuns, lead) =>
    standsOut({ failure: ERROR, weight: { lead } }, talliesOf(ERROR, [failed, 10], [0, baseRuns]))
  assert.deepEqual(
    [
      isOfNote(1, 9, 1),
      isOfNote(1, 9, 2),
      isOfNote(5, 40, 0),
      isOfNote(6, 5, 0),
      isOfNote(6, 4, 0),
    ],
    [false, true, false, true, false],
  )
})

test('an error is reported if it is new, or frequent and not known', () => {
  const isReported = (status, failed, lead = 2) =>
    reportedSuspects({
      suspects: new Map([['', { failure: ERROR, weight: { status, lead } }]]),
      tallies: talliesOf(ERROR, [failed, 60], [0, 1]),
    }).length > 0
  assert.deepEqual(
    [
      isReported('new', 1),
      isReported('undecided', 6),
      isReported('undecided', 5),
      isReported('undecided', 6, 0),
      isReported('known', 9),
    ],
    [true, true, false, false, false],
  )
})

test('the report begins with the failure that decides the check', () => {
  const weights = [
    { status: 'known' },
    { status: 'undecided' },
    { status: 'undecided', isSuspicious: true },
    { status: 'new' },
  ]
  const suspects = new Map(
    weights.map((weight, at) => [
      at,
      { failure: { ...failure, kind: at === 3 ? 'race' : 'exit' }, weight },
    ]),
  )
  assert.deepEqual(reportedSuspects({ suspects }).map(statusOf), [
    'new',
    'inconclusive',
    'flaky',
    'known',
  ])
})

test("a crash is not the commit's own if the base has shown it under its former name", () => {
  const cleared = matchesOf(8, runWith(failure), false)
  const renamed = matchesOf(
    1,
    runWith(failure),
    false,
    runWith({ ...failure, signature: 'exited: panic in join' }),
  )
  assert.deepEqual(
    [statusOfCounts([66, 70], 9, cleared), statusOfCounts([66, 70], 9, [...cleared, ...renamed])],
    ['new', 'flaky'],
  )
})

test('a rewording is known only if the commit no longer logs the earlier error', () => {
  const [added, earlier] = ['ack timeout', 'timeout'].map((text) => ({
    kind: 'logged-error',
    signature: `error: ${text}`,
    text,
  }))
  const logging = (one) => ({
    ...runWith(one),
    failures: [],
    errors: [{ signature: one.text, count: 1 }],
  })
  const statusWith = (...ofCommit) => {
    const pairs = Array(8).fill({ commit: logging(added), base: logging(earlier) })
    const tallyOf = (errors) => ({
      runs: 8,
      shown: new Map(errors.map(({ signature }) => [signature, 8])),
    })
    return weigh(
      { failure: added, test: { pairs } },
      { commit: tallyOf(ofCommit), base: tallyOf([earlier]) },
      1,
    ).status
  }
  assert.deepEqual([statusWith(added), statusWith(added, earlier)], ['known', 'new'])
})
