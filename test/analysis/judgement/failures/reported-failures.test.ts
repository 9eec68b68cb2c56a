import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  errorLinesOf,
  exitFailure,
  loggedErrors,
  threadFailure,
  violationFailure,
} from '../../../../analysis/judgement/failures/reported-failures.ts'
import { FLAWLESS, FLAWS, THREAD_CRASH } from '../../../support/flawed-runs.ts'

const EXIT = { members: ['a'], code: 2, signal: null, lastLines: ['panic: boom'] }
const logged = (signature, level = 'error', count = 1) => ({ signature, level, count })

test('a crash keeps whether it came after the order to stop, and whether it has a stack', () => {
  const failures = [
    exitFailure(EXIT),
    exitFailure({ ...EXIT, isOnStop: true, report: THREAD_CRASH.report }),
    threadFailure(THREAD_CRASH),
    threadFailure({
      ...THREAD_CRASH,
      isOnStop: true,
      report: { ...THREAD_CRASH.report, frames: [] },
    }),
    violationFailure(FLAWS.violation.violations[0]),
    violationFailure({ ...FLAWS.race.violations[0], frames: [{ function: 'f' }] }),
  ]
  assert.deepEqual(
    failures.map(({ kind, hasStack }) => `${kind} ${hasStack}`),
    [
      'exit false',
      'exit-on-stop true',
      'thread-crash true',
      'thread-crash-on-stop false',
      'violation false',
      'race true',
    ],
  )
})

test('plain output and the lines of crash reports are no errors, but the last lines of an ordinary exit are', () => {
  const errors = [
    logged('banner', 'unknown'),
    logged('slow', 'warn'),
    logged('panic: boom'),
    logged('index out of bounds'),
    logged('gave up'),
  ]
  const exits = [EXIT, { ...EXIT, lastLines: ['gave up'] }]
  assert.deepEqual(
    loggedErrors({ ...FLAWLESS, errors, exits, crashes: [THREAD_CRASH] }).map(
      ({ signature }) => signature,
    ),
    ['slow', 'gave up'],
  )
})

test('the lines of all errors add up, without warnings', () => {
  const errors = [logged('a', 'error', 3), logged('b', 'warn', 50), logged('c', 'error', 4)]
  assert.equal(errorLinesOf({ ...FLAWLESS, errors }).lines, 7)
})
