import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  attributeTallies,
  byFrequency,
  countShown,
} from '../../../../analysis/judgement/failures/failure-tally.ts'

const shown = (kind, signature, runs, hasStack = true) => ({ kind, signature, runs, hasStack })
const crash = (cause, runs, hasStack) => shown('exit', `exited: ${cause}`, runs, hasStack)
const tally = (runs, ...all) => ({
  runs,
  failed: Math.min(
    runs,
    all.reduce((sum, one) => sum + one.runs, 0),
  ),
  exited: 0,
  shown: all,
})
const OWN = crash('nil map in probe', 8)

// The columns are the failures of eight runs of the base, and what counts against the candidate's first one.
for (const [name, ofBase, ofCandidate, expected] of [
  ['the same crash', [crash('nil map in probe', 3)], [], [3, 8, false]],
  ['the same crash without a stack', [crash('nil map in probe', 3, false)], [], [3, 8, true]],
  ['its former name', [crash('nil map in ping', 3)], [], [3, 8, true]],
  ['both names', [crash('nil map in probe', 6), crash('nil map in ping', 5)], [], [8, 8, false]],
  [
    'a similar crash that the candidate has too',
    [crash('nil map in ping', 3)],
    [crash('nil map in ping', 1)],
    [0, 8, false],
  ],
  ['a fixed crash, which ended its runs', [crash('SIGABRT', 3)], [], [0, 5, false]],
  [
    'a fixed violation, which hid nothing',
    [shown('violation', 'violation: lost', 3)],
    [],
    [0, 8, false],
  ],
  [
    'a fixed crash in the same runs',
    [crash('SIGABRT', 8), crash('nil map in probe', 2)],
    [],
    [2, 2, false],
  ],
]) {
  test(`a base with ${name} has the failure in ${expected[0]} of ${expected[1]} runs`, () => {
    const [{ base, isProbable }] = attributeTallies(
      tally(8, OWN, ...ofCandidate),
      tally(8, ...ofBase),
    )
    assert.deepEqual([base.failed, base.runs, isProbable], expected)
  })
}

test('all failures are tested first, then each signature by its frequency, and exits last', () => {
  const statusesAfter = (runs, options) => {
    const candidate = {
      ...tally(runs, crash('a', runs), crash('b', runs), crash('c', runs)),
      exited: runs,
    }
    return attributeTallies(candidate, tally(runs), options)
      .map(({ status }) => status[0])
      .join('')
  }
  assert.deepEqual(
    [statusesAfter(4), statusesAfter(4, { rank: 2 }), statusesAfter(5), statusesAfter(6)],
    ['uuuun', 'uuuuu', 'nnuun', 'nnnnn'],
  )
})

test('the most frequent failure comes first, unless every run of both sides has it', () => {
  const tests = [
    [8, 8],
    [0, 2],
    [5, 0],
  ].map(([base, candidate]) => ({
    base: { runs: 8, failed: base },
    candidate: { runs: 8, failed: candidate },
  }))
  assert.deepEqual(byFrequency(tests), tests.toReversed())
})

test('a signature counts once for each run, and has a stack only if all of them had one', () => {
  const violation = { kind: 'violation', signature: 'v', hasStack: false }
  const exit = (hasStack) => ({ kind: 'exit', signature: 'e', hasStack })
  assert.deepEqual(countShown([[violation, exit(true)], [], [exit(false)]]), [
    { ...exit(false), runs: 2 },
    { ...violation, runs: 1 },
  ])
})
