/** A comparison without flags, round by round: when it stops, and what it then says. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { progressText } from '../../../../harness/compare/blocks/round-row.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { afterRound } from '../../../support/stopping.ts'
import { times } from '../../../support/thresholds.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const LOOKS = [8, 16, 24, 32, 40, 48]
const SHORT = {
  planned: 48,
  blocksAtOnce: 8,
  msPerBlock: 1500,
  sequential: { looks: LOOKS, alpha: 0.01 },
  options: { isSized: true, scenario: 'steady' },
  criteria: { margin: 0.05, bound: 0.1, normalizeBy: 'none' },
}
const GATE = { criteria: { ...SHORT.criteria, bound: undefined } }

/** The candidate's blocks alternate between `ratio` times and divided by `scatter`. */
async function measure({
  ratio = 1,
  scatter,
  baseS = 1e-3,
  set = {},
  roundMs = 12_000,
  isTimed = true,
  counts = LOOKS,
  p99Ratio = undefined,
  isShortOfCpu = undefined,
}) {
  const run = (factor: number, tail = 1) => ({
    ...SAMPLE,
    warnings: [],
    rtt: {
      ...SAMPLE.rtt,
      count: 800,
      tail: undefined,
      p50: baseS * factor,
      p99: p99Ratio ? 0.01 * tail : null,
    },
    ...(!isTimed && { rtt: null, rttWithheld: 'only gossip', cpu: { perAgent: 0.01 * factor } }),
  })
  for (const [round, count] of counts.entries()) {
    const blocks = times(count, (at) => ({
      block: at + 1,
      first: at % 4 < 2 ? 'base' : 'candidate',
      base: run(1),
      candidate: run(
        ratio * scatter ** (at % 2 ? 1 : -1),
        p99Ratio ** (at < 8 ? 1 : 0) * 2 ** (at % 2 ? 1 : -1),
      ),
      isShortOfCpu,
    }))
    const none = countFailures(blocks.map(() => null))
    const pace = { elapsedMs: (round + 1) * roundMs, blockMs: roundMs }
    const progress = { blocks, failures: { base: none, candidate: none }, ...pace }
    const { answer, stopped } = await afterRound({ ...SHORT, ...set }, progress)
    if (stopped)
      return { rounds: round + 1, ...withDecision(answer).decision, soFar: answer.comparison }
  }
}

for (const [name, scene, rounds, answer] of [
  ['passes as soon as 10 % is ruled out', { scatter: 1.08 }, 1, 'no-regression'],
  ['passes after a second round', { scatter: 1.15 }, 2, 'no-regression'],
  ['passes a noisy RTT of 50 µs', { scatter: 1.3, baseS: 5e-5 }, 1, 'no-regression'],
  ['ends after two rounds without a hint', { scatter: 1.3 }, 2, 'inconclusive'],
  ['begins no slow second round', { scatter: 1.3, roundMs: 30_000 }, 1, 'inconclusive'],
  [
    'waits for its first look',
    { scatter: 1.05, roundMs: 30_000, counts: [4, 8] },
    2,
    'no-regression',
  ],
  [
    'gives a tail that denies the pass the time of a gate',
    { scatter: 1.05, p99Ratio: 1000 },
    6,
    'inconclusive',
  ],
  [
    'gives it four rounds on a machine that is short of CPU',
    { scatter: 1.05, p99Ratio: 1000, isShortOfCpu: true },
    4,
    'inconclusive',
  ],
  ['gives a mere hint in the tail four rounds', { scatter: 1.05, p99Ratio: 4 }, 4, 'no-regression'],
  [
    'gives up a first look that is too far',
    { scatter: 1.05, roundMs: 40_000, counts: [4, 8] },
    1,
    'inconclusive',
  ],
  ['follows a hint for four rounds', { ratio: 1.12, scatter: 1.27 }, 4, 'inconclusive'],
  [
    'finds 12 % although that is 6 µs',
    { ratio: 1.12, scatter: 1.08, baseS: 5e-5 },
    2,
    'regression',
  ],
  ['ends at once without an RTT', { scatter: 1.3, isTimed: false }, 1, 'inconclusive'],
  ['follows a hint in CPU use', { ratio: 1.2, scatter: 1.15, isTimed: false }, 2, 'regression'],
  ['goes on for a gate, until 5 % is ruled out', { scatter: 1.08, set: GATE }, 3, 'no-regression'],
  [
    'goes on within a budget',
    { scatter: 1.2, set: { sequential: { ...SHORT.sequential, budgetMs: 1e5 } } },
    3,
    'no-regression',
  ],
]) {
  test(`a comparison ${name}`, async () => {
    const result = await measure(scene)
    assert.deepEqual([result.rounds, result.answer], [rounds, answer])
  })
}

// Eight blocks of ±ln(1.08) have an error of ln(1.08) ÷ √7, and Student's t is 2.517 at a one-sided 2 %.
test('the headline gives the bound that was reached', async () => {
  assert.equal((await measure({ scatter: 1.08 })).sentence, 'RTT p50 is at most 7.6 % slower')
  const { sentence } = await measure({ scatter: 1.3, baseS: 5e-5 })
  assert.equal(sentence, 'RTT p50 is at most 14.2 µs (28.3 %) slower')
})

test('an open answer says how far the bound is, and which budget decides', async () => {
  const { sentence } = await measure({ scatter: 1.3 })
  assert.match(sentence, /up to 16\.5 % slower, and 10\.0 % must be ruled out; --budget 3m should/)
})

test('the status has the interval of the verdict, and the metric that leads', async () => {
  const { soFar } = await measure({ scatter: 1.08 })
  const [low, high] = soFar.metrics[0].interval.map((end) => Math.abs(100 * end).toFixed(1))
  assert.equal(progressText(soFar), `RTT p50 0.0 % (−${low} … +${high} %)`)
  assert.match(progressText((await measure({ scatter: 1.3, isTimed: false })).soFar), /^CPU/)
})
