/** What follows a first round of several blocks. Rounds of one block are in measure-blocks.rounds.test.ts. */
import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { firstChoice, refit } from '../../../../harness/compare/blocks/refit.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record: RECORD } = sampleRun({ agents: 2, durationS: 2 })
const FITTING = { sizing: ['durationMs'], metrics: [] }
const EXIT = { code: 'unfinished', message: 'exited', advice: null }

/** Each block is two letters, for its base and its candidate: `.` worked, `r` worked when it was repeated, and `x` never started. */
function after(blocks: string[], { cores = 0, startedAlone = [true, true] } = {}) {
  const [base, candidate] = startedAlone.map((hasStarted) => ({ source: { hasStarted } }))
  const sides = {
    builds: { base, candidate },
    runOptions: { isDuet: true, nodes: 4, durationMs: 10_000 },
  }
  const choice = firstChoice(sides, FITTING)
  const results = blocks.map((block) =>
    [...block].map((letter) => ({
      problem: letter === 'x' ? EXIT : undefined,
      rejected: { '.': [], r: [EXIT], x: [EXIT, EXIT] }[letter],
    })),
  )
  const attempts = blocks.flatMap((block) =>
    ['base', 'candidate'].map((side, at) => ({
      side,
      failure: block[at] === 'x' ? { isAtStart: true } : null,
    })),
  )
  const records = blocks.filter((block) => !block.includes('x')).flatMap(() => [RECORD, RECORD])
  const pairing = { ...sides, runOptions: choice.runOptions }
  const next = refit(
    { choice, pairing, round: { blocks: results }, attempts, records, load: { cores } },
    FITTING,
  )
  return next && [next.blocksMax, next.runOptions.isDuet, next.runOptions.durationMs]
}

for (const [name, blocks, options, expected] of [
  ['is kept if all went well', ['..', '..', '..', '..'], {}, undefined],
  ['is kept after a failure in a few blocks', ['..', '.x', '..', '..'], {}, undefined],
  ['is kept after a single failure', ['..', '.r'], {}, undefined],
  [
    'gets one block if only the first could use the checkout',
    ['..', 'rr', 'xx', 'xx'],
    {},
    [1, true, 10_000],
  ],
  ['gets short serial runs if a side never starts', ['.x'], {}, [1, undefined, 500]],
  [
    'gets its full length if a side starts after all',
    ['..'],
    { startedAlone: [true, false] },
    [16, true, 10_000],
  ],
  ['is kept if nothing has ever started', ['xx'], { startedAlone: [false, false] }, undefined],
  [
    'is halved if it overloads the machine',
    ['..', '..', '..', '..'],
    { cores: 0.2 * availableParallelism() },
    [2, true, 10_000],
  ],
]) {
  test(`a first round ${name}`, () => {
    assert.deepEqual(after(blocks, options), expected)
  })
}
