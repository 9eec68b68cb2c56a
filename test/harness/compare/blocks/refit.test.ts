/** What follows a first round of several blocks. Rounds of one block are in measure-blocks.rounds.test.ts. */
import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { TOO_FEW_MESSAGES } from '../../../../analysis/metrics/inference/cycles-by-time.ts'
import { refit } from '../../../../harness/compare/blocks/refit.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record: RECORD } = sampleRun({ agents: 2, durationS: 2 })
const FITTING = { sizing: ['durationMs'], metrics: [] }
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
  const tried = { ...FITTING, choice, pairing: sides, round: { blocks: results }, load: { cores } }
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

test('a first round with too few messages for an RTT is made longer once, unless its length was given', () => {
  const lengthAfter = (rttWithheld: string, durationMs: number, sizing = ['durationMs']) => {
    const runOptions = { nodes: 4, durationMs }
    const run = {
      trial: { arm: 'base' },
      record: { ...RECORD, rtt: null, rttWithheld },
      rejected: [],
    }
    const tried = { sizing, metrics: [], choice: { runOptions }, pairing: { runOptions } }
    return refit({ ...tried, round: { blocks: [[run]] } })?.choice.runOptions.durationMs
  }
  assert.deepEqual(
    [
      lengthAfter(TOO_FEW_MESSAGES, 10_000),
      lengthAfter(TOO_FEW_MESSAGES, 30_000),
      lengthAfter(TOO_FEW_MESSAGES, 10_000, []),
      lengthAfter('members only gossip', 10_000),
    ],
    [30_000, undefined, undefined, undefined],
  )
})

/** The options after a serial round whose two runs had this many samples, with this load. */
function optionsAfter(counts: number[], sizing: string[], load = { cores: 0, bytes: 0 }) {
  const runOptions = { nodes: 4, durationMs: 10_000 }
  const block = counts.map((count, at) => ({
    trial: { arm: ['base', 'candidate'][at] },
    record: { ...RECORD, durationS: 10, rtt: { ...RECORD.rtt, count } },
    rejected: [],
  }))
  const tried = { sizing, metrics: [], choice: { runOptions }, pairing: { runOptions }, load }
  return refit({ ...tried, round: { blocks: [block], overheadMs: 0 } })?.choice.runOptions
}

test('runs without a median are made as long as their rate needs', () => {
  const lengths = [
    [4, 4],
    [8, 8],
  ].map((counts) => optionsAfter(counts, ['durationMs'])?.durationMs)
  assert.deepEqual(lengths, [20_000, undefined])
})

test('a cluster is made larger only if the machine carries it', () => {
  const loads = [
    { cores: 0.01, bytes: 1 },
    { cores: availableParallelism(), bytes: 1 },
    { cores: 0.01, bytes: 2 ** 50 },
  ]
  const sizes = loads.map((load) => optionsAfter([8, 8], ['nodes'], load)?.nodes)
  assert.deepEqual(sizes, [16, undefined, undefined])
})
