import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failuresOf } from '../../../../analysis/judgement/failures/failures-of.ts'
import { FLAWLESS, flawed, MEMORY_STOP } from '../../../support/flawed-runs.ts'

const kindsOf = (...call) =>
  failuresOf(...call)
    .map(({ kind }) => kind)
    .join(' ')
const QUIET = { members: ['a'], code: 1, signal: null, afterS: 1, lastLines: ['gave up'] }

// A flaw that voids the run excuses only what it may have caused.
for (const [command, flaw, more, kinds] of [
  ['compare', 'hung', { exits: [QUIET] }, 'exit hung'],
  ['compare', 'instrument-failed', { exits: [QUIET] }, ''],
  ['run', 'instrument-failed', { exits: [QUIET] }, 'exit'],
  [
    'compare',
    'instrument-failed',
    { exits: [{ ...QUIET, memory: { ...MEMORY_STOP, isCulprit: true } }] },
    'exit',
  ],
  ['compare', 'peers-behind', { exits: [QUIET] }, 'exit'],
  ['check', 'short-of-cpu', { exits: [QUIET] }, 'exit'],
  ['check', 'short-of-cpu', { exits: [{ ...QUIET, isOnStop: true }] }, ''],
  ['check', 'interrupted', { exits: [QUIET] }, 'exit'],
]) {
  test(`in ${command}, ${flaw} and ${JSON.stringify(Object.keys(more.exits[0]).at(-1))} leave “${kinds}”`, () => {
    assert.equal(kindsOf({ ...flawed(flaw), ...more }, command), kinds)
  })
}

test("peers that fell behind, and a shortage that voids the run, excuse the member's silence", () => {
  assert.deepEqual(
    [
      kindsOf(flawed('probes-unanswered', 'wrong-member-list'), 'compare'),
      kindsOf(flawed('probes-unanswered', 'wrong-member-list', 'peers-behind'), 'compare'),
      kindsOf(flawed('hung', 'short-of-memory'), 'compare'),
      kindsOf(flawed('hung', 'short-of-cpu'), 'sweep'),
      kindsOf(flawed('hung', 'short-of-cpu'), 'sweep', { accepted: ['short-of-cpu'] }),
      kindsOf(flawed('hung'), 'compare', { accepted: ['hung'] }),
    ],
    ['probes-unanswered wrong-member-list', '', '', '', 'hung', ''],
  )
})

test('each signature is listed once, as its worst kind, and none hides another', () => {
  const exits = [{ ...QUIET, isOnStop: true }, QUIET, { ...QUIET, code: 3 }]
  assert.equal(kindsOf({ ...FLAWLESS, exits }, 'compare'), 'exit exit')
})

test('logged errors are listed only for the commands that weigh them', () => {
  assert.deepEqual(
    ['run', 'check'].map((command) => kindsOf(flawed('many-errors'), command)),
    ['', 'logged-error'],
  )
})
