/** What each reported failure says about who failed, when, where and in which words. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  answersTo,
  identityOf,
  storedFailureOf,
} from '../../../../analysis/judgement/failures/failure.ts'
import {
  errorFailure,
  errorLinesOf,
  exitFailure,
  threadFailure,
  violationFailure,
} from '../../../../analysis/judgement/failures/reported-failures.ts'
import { MEMORY_STOP, THREAD_CRASH } from '../../../support/flawed-runs.ts'

const EXIT = { members: ['a', 'b'], code: 1, signal: null, afterS: 1, lastLines: ['bye'] }
const ERROR = { signature: 'lost #', level: 'error', count: 2, members: ['b'], example: 'lost 7' }

test('an exit has the time at which one of its members died', () => {
  const fault = (kind, to, startedAtS) => ({ kind, to, startedAtS })
  const faults = [
    fault('pause', ['a'], 1),
    fault('died', ['c'], 2),
    fault('died', null, 3),
    fault('died', ['b'], 4),
  ]
  assert.deepEqual(exitFailure(EXIT, faults), {
    kind: 'exit',
    signature: 'exited: code 1',
    member: 'a',
    hasStack: false,
    observed: 'a member exited: code 1',
    quote: ['bye'],
    atS: 4,
  })
  assert.equal(exitFailure(EXIT).atS, null)
})

test('a crash is observed by its cause, and a lack of memory by its figures', () => {
  const report = { isFatal: true, message: 'a.b failed.', frames: [] }
  const observedOf = (more) => exitFailure({ ...EXIT, ...more }).observed
  assert.equal(observedOf({ report }), 'a.b failed')
  assert.match(observedOf({ memory: { ...MEMORY_STOP, isCulprit: true } }), /to 512 MiB/)
})

test("a thread's crash has its report and its place", () => {
  const { signature, lines } = THREAD_CRASH
  const failure = threadFailure(THREAD_CRASH)
  const identity = {
    kind: 'thread-crash',
    signature: `exited: ${signature}`,
    hasStack: true,
  }
  assert.deepEqual(failure, {
    ...identity,
    member: 'a',
    observed: signature,
    quote: lines,
    atS: 1,
    location: 'member.rs:11',
  })
  assert.deepEqual(
    [identityOf(failure), storedFailureOf(failure)],
    [identity, { ...identity, quote: lines, location: 'member.rs:11' }],
  )
})

test('a violation is observed by its first line, and a race by its signature', () => {
  const reported = { signature: 'lost #', member: 'a', atS: 2, lines: ['lost 7', 'in Leave'] }
  assert.deepEqual(violationFailure({ ...reported, kind: 'violation' }), {
    kind: 'violation',
    signature: 'violation: lost #',
    member: 'a',
    hasStack: false,
    observed: 'lost 7',
    quote: ['in Leave'],
    atS: 2,
  })
  const frames = [{ function: 'f', file: 'a.go', line: 3 }]
  assert.deepEqual(violationFailure({ ...reported, kind: 'race', frames }), {
    kind: 'race',
    signature: 'race: lost #',
    member: 'a',
    hasStack: true,
    observed: 'lost #',
    quote: reported.lines,
    atS: 2,
    location: 'a.go:3',
  })
  const bare = violationFailure({ ...reported, kind: 'violation', lines: [] })
  assert.equal(bare.observed, 'lost #')
  assert.deepEqual(storedFailureOf(bare), {
    kind: 'violation',
    signature: 'violation: lost #',
    hasStack: false,
  })
})

test('a logged error quotes its example', () => {
  assert.deepEqual(errorFailure(ERROR), {
    kind: 'logged-error',
    signature: 'error: lost #',
    member: 'b',
    hasStack: false,
    observed: 'members log “lost #”',
    quote: ['lost 7'],
    atS: null,
  })
})

test('only a logged error answers to a stored family of names', () => {
  const answers = (kind, label, stored) =>
    answersTo({ kind, signature: `${label}: lost bob` }, stored)
  assert.deepEqual(
    [
      answers('logged-error', 'error', 'lost <name>'),
      answers('logged-error', 'error', 'error: lost <name>'),
      answers('logged-error', 'error', 'lost alice'),
      answers('violation', 'violation', 'lost <name>'),
      answers('violation', 'violation', 'lost bob'),
    ],
    [true, true, false, false, true],
  )
})

test('the most frequent error is named', () => {
  const textOf = (...errors) => errorLinesOf({ errors }).text
  assert.equal(textOf(ERROR), 'members logged 2 error lines, all of them “lost #”')
  assert.equal(
    textOf(ERROR, { ...ERROR, signature: 'late', count: 5 }),
    'members logged 7 error lines, most often “late”',
  )
})
