import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  crashSignature,
  crashSiteOf,
  exitSignature,
  mayBeRenamed,
} from '../../../../analysis/judgement/signatures/signature.ts'

for (const [one, other, isViolation, expected] of [
  ['nil map in probe', 'nil map in ping', false, true],
  ['nil map in probe', 'nil slice in ping', false, false],
  ['bad index in probe', 'nil map in probe', false, true],
  ['bad index here in probe', 'nil map there in probe', false, false],
  ['code 1', 'code 2', false, false],
  ['Leave kept its state', 'Leave kept old members', false, false],
  ['Leave kept its state', 'Leave kept old members', true, true],
  ['Leave kept its state', 'Leave kept all old members', true, false],
]) {
  test(`“${one}” ${expected ? 'may be' : 'is not'} “${other}” as a ${isViolation ? 'violation' : 'crash'}`, () => {
    assert.deepEqual(
      [mayBeRenamed(one, other, isViolation), mayBeRenamed(other, one, isViolation)],
      [expected, expected],
    )
  })
}

test('an exit without a report is named by its reason, and else by its signal or code', () => {
  const exits = [
    { lastLines: ['joined', 'an error occurred'] },
    { lastLines: ['an error occurred'], signal: 'SIGKILL' },
    { lastLines: ['about to abort'], signal: 'SIGKILL' },
    { lastLines: ['joined'] },
    { lastLines: ['about to abort'], memory: {} },
  ]
  assert.deepEqual(
    exits.map((exit) => exitSignature({ code: 1, signal: null, ...exit })),
    ['an error occurred', 'SIGKILL', 'about to abort', 'code 1', 'memory exhausted'],
  )
})

test("a crash is named after its cause and the subject's own function, and a race after both accesses", () => {
  const [own, library] = [{ function: 'merge' }, { function: 'decode', isDependency: true }]
  const reports = [
    { frames: [own, { function: 'main' }] },
    { frames: [library, own] },
    { frames: [own], cause: 'short read' },
    { frames: [own], otherFrames: [library] },
  ]
  assert.deepEqual(
    reports.map((report) => crashSignature({ message: 'boom', ...report })),
    [
      'boom in merge',
      'boom via decode in merge',
      'short read in merge',
      'data race in decode and merge',
    ],
  )
})

test('a file without a function is no stack', () => {
  const hasStack = (frame) => crashSiteOf({ report: { frames: [frame] } }).hasStack
  assert.deepEqual([{ file: 'a.rs' }, { function: 'f' }].map(hasStack), [false, true])
})
