/** What follows a first round of several blocks. Rounds of one block are in measure-blocks.rounds.test.ts. */
import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { refit } from '../../../../harness/compare/blocks/refit.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record: RECORD } = sampleRun({ agents: 2, durationS: 2 })
const EXIT = { code: 'unfinished', message: 'exited', advice: null }

/** Each block is two letters, for its base and its candidate: `.` worked, `r` worked when it was repeated, and `x` failed twice. */
function after(blocks: string[], { cores = 0, startedAlone = [true, true] } = {}) {
  const [base, candidate] = startedAlone.map((hasStarted) => ({ source: { hasStarted } }))
  const sides = {
    builds: { base, candidate },
    runOptions: { isDuet: true, nodes: 4, durationMs: 10_000 },
  }
  const choice = { runOptions: sides.runOptions, blocksMax: 16, mayShield: true }
  const results = blocks.map((block) =>
    ['base', 'candidate'].map((arm, at) => ({
      trial: { arm },
      record: RECORD,
      problem: block[at] === 'x' ? EXIT : undefined,
      rejected: { '.': [], r: [EXIT], x: [EXIT, EXIT] }[block[at]],
    })),
  )
  const tried = { choice, pairing: sides, round: { blocks: results }, load: { cores } }
  const next = refit(tried)?.choice
  return next && [next.blocksMax, next.runOptions.isDuet]
}

for (const [name, blocks, options, expected] of [
  ['is kept if all went well', ['..', '..', '..', '..'], {}, undefined],
  ['is kept if one side fails in some blocks', ['..', '.x', '.x', '..'], {}, undefined],
  ['is kept if one side fails in every block', ['.x', '.x', '.x', '.x'], {}, undefined],
  ['is kept after a single failure', ['..', '.r'], {}, undefined],
  [
    'gets one block if only the first could use the checkouts',
    ['..', 'rr', 'xx', 'xx'],
    {},
    [1, true],
  ],
  [
    'gets one block if only the candidate locks its checkout',
    ['..', '.r', '.x', '.x'],
    {},
    [1, true],
  ],
  ['gets serial runs if its only block fails twice', ['.x'], {}, [1, undefined]],
  [
    'is kept if that side has also failed alone',
    ['.x'],
    { startedAlone: [true, false] },
    undefined,
  ],
  [
    'is halved if it overloads the machine',
    ['..', '..', '..', '..'],
    { cores: 0.2 * availableParallelism() },
    [2, true],
  ],
]) {
  test(`a first round ${name}`, () => {
    assert.deepEqual(after(blocks, options), expected)
  })
}

test('a first round that has overloaded the machine is repeated with half of its blocks', () => {
  const round = { blocks: [], endedBy: 'overload' }
  const tried = { choice: { blocksMax: 16 }, pairing: { runOptions: { isDuet: true } }, round }
  assert.equal(refit({ ...tried, admitted: 4 }).choice.blocksMax, 2)
})
