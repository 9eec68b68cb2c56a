import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  failureCountsOf,
  judgeOutcome,
  undecidedRuns,
} from '../../../../analysis/cost/judgement/cost-failures.ts'
import {
  exiting,
  HEALTHY,
  MEASURED,
  panicking,
  SPOILED,
  UNDONE,
} from '../../../support/scripted-cost.ts'

const endingOf = (isCounted, ending) =>
  judgeOutcome({ name: 'run', isCounted }, { conduct: HEALTHY, measured: MEASURED, ...ending })

test('Valgrind may be the cause only of what its member did not report itself', () => {
  const crashes = [{ signature: 'panicked', members: [MEASURED], atS: 1, lines: ['panicked'] }]
  const memory = {
    isCulprit: false,
    bytes: 1e6,
    growthBytesPerS: 0,
    allMembersBytes: 1e7,
    limit: 'the machine',
    limitBytes: 1e9,
    availableBytes: 0,
  }
  const peersFailed = {
    ...HEALTHY,
    warnings: [{ code: 'peers-failed', message: 'gone', advice: null }],
  }
  for (const [ending, plain, counted] of [
    [{}, '', ''],
    [UNDONE, 'failure', 'undecided'],
    [exiting({ signal: 'SIGSEGV' }), 'failure', 'undecided'],
    [exiting({ signal: 'SIGSEGV' }, ['a copy']), 'failure', 'failure'],
    [panicking('nil map'), 'failure', 'failure'],
    [{ conduct: { ...HEALTHY, crashes } }, 'failure', 'failure'],
    [{ ...SPOILED, conduct: { ...HEALTHY, crashes } }, 'failure', 'failure'],
    [SPOILED, 'spoiledBy', 'spoiledBy'],
    [{ ...UNDONE, conduct: peersFailed }, 'spoiledBy', 'spoiledBy'],
    [exiting({ signal: 'SIGKILL', memory }), 'spoiledBy', 'spoiledBy'],
  ]) {
    const kinds = [false, true].map((isCounted) => Object.keys(endingOf(isCounted, ending)).join())
    assert.deepEqual(kinds, [plain, counted], JSON.stringify(ending))
  }
})

/** A letter for each of the candidate's runs: `u` left its work undone, and `.` is clean. */
function runsOf(counted, plain) {
  return [counted, plain].flatMap((letters, index) =>
    [...letters].map((letter) => ({
      side: 'candidate',
      isCounted: index === 0,
      ...endingOf(index === 0, letter === 'u' ? UNDONE : {}),
    })),
  )
}

test('a failure under Valgrind is undecided until runs without it confirm it, or prove Valgrind the cause', () => {
  for (const [counted, plain, undecided, failed] of [
    ['uuu', '', 3, 0],
    ['uuu', '...', 3, 0],
    ['uuu', '......', 0, 0],
    ['uu.', '......', 2, 0],
    ['u..', '......', 1, 0],
    ['u..', '..u...', 0, 2],
  ]) {
    const runs = runsOf(counted, plain)
    const found = [undecidedRuns(runs).length, failureCountsOf({ runs }).candidate.failed]
    assert.deepEqual(found, [undecided, failed], `${counted} ${plain}`)
  }
})
