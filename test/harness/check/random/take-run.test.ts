import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newSearch } from '../../../../harness/check/random/search-state.ts'
import { statusOf } from '../../../../harness/check/random/suspect.ts'
import { takeRun } from '../../../../harness/check/random/take-run.ts'
import { REPERTOIRE, scheduleOf, stepOf } from '../../../support/random-schedules.ts'

const SIDE = { run: { program: {} }, repertoire: REPERTOIRE }
const CRASH = { kind: 'exit', signature: 'exited: panic in merge', hasStack: true }
const ERROR = { kind: 'logged-error', signature: 'error: bad checksum' }
const DRAW = { kind: 'draw' }
const runWith = (shown = [], more = {}) => ({
  failures: shown.filter((one) => one !== ERROR),
  bySignature: new Map(shown.map((one) => [one.signature, one])),
  errors: [],
  exercised: [],
  hasFormed: true,
  schedule: scheduleOf(),
  ...more,
})

/** A search that has no time left, so that nothing is shrunk. */
function searchOf(plan = {}) {
  const search = Object.assign(newSearch({ commit: SIDE, base: SIDE, seed: 1, ...plan }, 1), {
    isOver: true,
  })
  const take = (side, purpose, outcome) => {
    search.open.set(1, { order: { side }, purpose })
    takeRun(search, 1, outcome, { nowMs: 0, leftMs: 0 })
  }
  const suspect = () => search.suspects.get(CRASH.signature)
  const takePair = (commit, base) => {
    const { test: own, witnesses } = suspect()
    const pair = { suspect: suspect(), test: own, witness: witnesses[0], ended: {} }
    take('base', { kind: 'pair', pair }, base)
    take('commit', { kind: 'pair', pair }, commit)
  }
  return { search, take, takePair, suspect }
}

test('a run counts for its own side, and is usable only if it formed and was judged', () => {
  const { search, take } = searchOf()
  const outcomes = [
    runWith([CRASH]),
    runWith([], { doubt: {} }),
    runWith([], { hasFormed: false }),
    undefined,
  ]
  for (const outcome of outcomes) take('base', { kind: 'control' }, outcome)
  const { base, commit } = search.tallies
  assert.deepEqual(
    [
      base.runs,
      base.formed,
      base.usable,
      [...base.shown.values()],
      commit.runs,
      search.suspects.size,
    ],
    [3, 2, 1, [1], 0, 0],
  )
})

test('the runs that shrink a schedule are not counted', () => {
  const { search, take, suspect } = searchOf()
  take('commit', DRAW, runWith([CRASH]))
  take(
    'commit',
    { kind: 'shrink', suspect: suspect(), witness: suspect().witnesses[0] },
    runWith([CRASH]),
  )
  assert.deepEqual([search.tallies.commit.runs, search.coverage.ended], [1, 1])
})

test('a screen clears a failure only if the base shows it, and is no fresh pair', () => {
  const afterScreen = (outcome) => {
    const { search, take, suspect } = searchOf()
    const seen = runWith([CRASH])
    take('commit', DRAW, seen)
    take('base', { kind: 'screen', suspects: [suspect()], seen }, outcome)
    return [
      suspect().test.screen,
      statusOf(suspect()),
      ...search.matches.map(({ isFresh, commit }) => [isFresh, commit === seen]),
    ]
  }
  assert.deepEqual([runWith([CRASH]), runWith(), undefined].map(afterScreen), [
    ['cleared', 'known', [false, true]],
    ['passed', 'flaky', [false, true]],
    ['passed', 'flaky'],
  ])
})

test('four pairs blame the commit, unless the sides are swapped or a run was cancelled', () => {
  const statusAfter = ([commit, base]) => {
    const { take, takePair, suspect } = searchOf()
    take('commit', DRAW, runWith([CRASH]))
    for (let pairs = 0; pairs < 4; pairs++) takePair(commit, base)
    return statusOf(suspect())
  }
  const [failed, passed] = [runWith([CRASH]), runWith()]
  assert.deepEqual(
    [
      [failed, passed],
      [passed, failed],
      [failed, undefined],
    ].map(statusAfter),
    ['new', 'known', 'inconclusive'],
  )
})

test('a blame stands when the base shows the failure later', () => {
  const { take, takePair, suspect } = searchOf()
  take('commit', DRAW, runWith([CRASH]))
  for (let pairs = 0; pairs < 4; pairs++) takePair(runWith([CRASH]), runWith())
  take('base', { kind: 'control' }, runWith([CRASH]))
  assert.equal(statusOf(suspect()), 'new')
})

test('an error is a suspect only if the base lacks it, or a replay names it', () => {
  const isSuspect = (plan, ofBase = []) => {
    const { search, take } = searchOf(plan)
    take('base', { kind: 'control' }, runWith(ofBase))
    take('commit', DRAW, runWith([ERROR]))
    return search.suspects.size > 0
  }
  const replay = { schedule: { signature: ERROR.signature } }
  assert.deepEqual(
    [
      isSuspect({}),
      isSuspect({}, [ERROR]),
      isSuspect({ base: undefined }),
      isSuspect({ base: undefined, replay }),
    ],
    [true, false, false, true],
  )
})

test('the base is offered a load that the commit has ignored in a judged run', () => {
  const offeredAfter = (more) => {
    const { search, take } = searchOf()
    take('commit', DRAW, runWith([], { schedule: scheduleOf([stepOf('updates')]), ...more }))
    return [search.offered.size, search.forBase.length]
  }
  assert.deepEqual([{}, { exercised: ['updates'] }, { doubt: {} }].map(offeredAfter), [
    [1, 1],
    [0, 0],
    [0, 0],
  ])
})
