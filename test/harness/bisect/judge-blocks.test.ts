import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countFailures } from '../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { METRICS } from '../../../analysis/metrics/catalogue.ts'
import {
  blockDifferences,
  isGoodBroken,
  isSettled,
  judgeBlocks,
} from '../../../harness/bisect/judge-blocks.ts'
import { UnmeasurableError } from '../../../harness/building/checkout/build-checkout.ts'
import { FLAWLESS, flawed } from '../../support/flawed-runs.ts'

const RTT = METRICS.find(({ id }) => id === 'rtt.p50')
const withRtt = (factor) => ({ ...FLAWLESS, rtt: { ...FLAWLESS.rtt, p50: 1e-4 * factor } })
/** Of 400 probes, `slow` take 1 ms instead of 0.1 ms. */
const withSlow = (slow, factor = 1) => ({
  ...FLAWLESS,
  rtt: { ...withRtt(factor).rtt, tail: { bins: { 53: 400 - slow, 80: slow } } },
})
const RUNS = {
  q: withSlow(0),
  r: withSlow(1),
  t: withSlow(8),
  T: withSlow(8, 2),
  '.': withRtt(1),
  s: withRtt(2),
  m: withRtt(1.3),
  0: { ...FLAWLESS, rtt: null },
  ...Object.fromEntries(
    Object.entries({ x: 'exit', h: 'hung', v: 'violation', u: 'backlog', e: 'many-errors' }).map(
      ([letter, kind]) => [letter, { ...flawed(kind), rtt: withRtt(1).rtt }],
    ),
  ),
}

/** Each letter is a run, and a pattern repeats until there are `count` blocks. */
function measuredOf(good, commit, count = 8) {
  const [base, candidate] = [good, commit].map((text) =>
    [...''.padEnd(count, text)].map((letter) => RUNS[letter]),
  )
  const usable = (record) => (useOfRun(record, 'bisect').problem ? undefined : record)
  const outcomesOf = (runs) => runs.map((record) => useOfRun(record, 'bisect').failure ?? null)
  const outcomes = { base: outcomesOf(base), candidate: outcomesOf(candidate) }
  return {
    candidate: { checkout: 'sha' },
    blocks: base.map((record, at) => ({ base: usable(record), candidate: usable(candidate[at]) })),
    outcomes,
    failures: { base: countFailures(outcomes.base), candidate: countFailures(outcomes.candidate) },
  }
}

function judged(good, commit, search = {}) {
  const bisection = { metric: 'rtt.p50', margin: 0.05, looks: [8], steps: [], ...search }
  return judgeBlocks(
    measuredOf(good, commit),
    { blocks: 8, level: 0.01, share: 1 },
    bisection,
    [RTT],
    search.triesTail,
  )
}

/** The bisection after BAD was found to be like this. */
function after(bad, search = {}) {
  const { step, ...choices } = judged('.', bad, search)
  return { ...search, ...choices, steps: [step] }
}

const ERROR = { error: 'cannot decode' }

// The columns are what BAD was like, if it has been judged, the runs of GOOD and of the commit, and its verdict.
for (const [bad, good, commit, verdict, search = {}] of [
  [undefined, '.', '.', 'good'],
  [undefined, '.', 's', 'bad'],
  [undefined, '.', 'm', 'good', { margin: 0.5 }],
  [undefined, '.', 'x', 'bad'],
  [undefined, '.', '0', 'bad'],
  [undefined, '.', 'v.......', 'undecided'],
  [undefined, 'v.......', '.', 'good'],
  [undefined, 'u.......', '.', 'undecided'],
  [undefined, 'v', '.', 'good'],
  [undefined, '.', 'e', 'bad', ERROR],
  [undefined, '.', 's', 'good', ERROR],
  [undefined, '.', 'x', 'undecided', ERROR],
  ['s', '.', 's', 'bad'],
  ['s', '.', 'm', 'good'],
  ['s', '.', 'x', 'skipped'],
  ['s', '.', 'v', 'skipped'],
  ['s', '.', 'v.......', 'good'],
  ['x', '.', 'x', 'bad'],
  ['x', '.', 's', 'good'],
  ['x', '.', 'v', 'good'],
  ['x', '.', 'h', 'skipped'],
  ['x', 'x', 'x', 'undecided'],
  ['e', '.', 'e', 'bad', ERROR],
  ['e', '.', '.', 'good', ERROR],
  ['e', '.', 'x', 'skipped', ERROR],
]) {
  test(`after ${bad ?? 'no step'}, ${commit} against ${good} is ${verdict} ${JSON.stringify(search)}`, () => {
    assert.equal(judged(good, commit, bad ? after(bad, search) : search).step.verdict, verdict)
  })
}

test('the first step chooses the failure to follow, or else the size of the change', () => {
  const [crash, slow] = [judged('v', 'x'), judged('.', 's')]
  assert.deepEqual(
    [crash.sought.map(({ kind }) => kind), crash.step.failures.blamed],
    [['exit'], 'candidate'],
  )
  assert.deepEqual([slow.signatures, slow.step.change.toFixed(3)], [undefined, '1.000'])
})

test('GOOD is broken if 85 % of eight runs failed, and it has passed in no complete block', () => {
  const isBroken = ([good, commit, count]) => isGoodBroken(measuredOf(good, commit, count))
  assert.deepEqual(
    [
      ['x', '.', 7],
      ['x', '.', 8],
      ['v', '.', 8],
      ['xxxxxxx.', '.', 8],
      ['xxxxxxx.', 'x', 8],
      ['xxxxxx..', 'x', 8],
    ].map(isBroken),
    [false, true, true, false, true, false],
  )
})

test('a missing value skips the commit only if GOOD has it', () => {
  const isSkipped = ([base, candidate]) => {
    const blocks = [{ base: withRtt(base), candidate: withRtt(candidate) }]
    try {
      return blockDifferences(blocks, { ...RTT, of: ({ rtt }) => (rtt.p50 < 0 ? null : rtt.p50) })
    } catch (error) {
      return error instanceof UnmeasurableError
    }
  }
  assert.deepEqual(
    [
      [1, -1],
      [-1, 1],
      [1, 0],
      [0, 1],
    ].map(isSkipped),
    [true, false, true, false],
  )
})

test('the first step follows the metric that changed, and its metrics share the error rate', () => {
  const measured = measuredOf('.', 'sm')
  const steady = { ...RTT, id: 'steady', of: () => 1 }
  const chosen = (metrics, level, steps = []) => {
    const bisection = { metric: metrics[0].id, margin: 0.05, looks: [8], steps }
    const { metric, step } = judgeBlocks(
      measured,
      { blocks: 8, level, share: 1 },
      bisection,
      metrics,
    )
    return `${metric} ${step.verdict}`
  }
  assert.deepEqual(
    [
      chosen([steady, RTT], 0.1),
      chosen([RTT], 0.015),
      chosen([steady, RTT], 0.015),
      chosen([steady, RTT], 0.1, [{ change: 1 }]),
    ],
    ['rtt.p50 bad', 'rtt.p50 bad', 'rtt.p50 undecided', 'steady good'],
  )
})

test('failures settle a step before its look only at high odds, or if GOOD is broken', () => {
  const isSettledAt = ([good, commit, count]) =>
    isSettled(measuredOf(good, commit, count), { metric: 'rtt.p50', steps: [] })
  assert.deepEqual(
    [
      ['.', 'x', 4],
      ['.', 'x', 8],
      ['.', 's', 8],
      ['x', 'x', 8],
    ].map(isSettledAt),
    [false, true, false, true],
  )
})

test('the default search turns to slow probes only if they rose and the median did not', () => {
  const followed = (bad, triesTail = true) => {
    const { metric, step } = judged('q', bad, { triesTail })
    return [metric, step.verdict]
  }
  assert.deepEqual(followed('t'), ['rtt.slow', 'bad'])
  assert.deepEqual(followed('T'), ['rtt.p50', 'bad'])
  assert.deepEqual(followed('qr'), ['rtt.p50', 'good'])
  assert.deepEqual(followed('t', false), ['rtt.p50', 'good'])
})

test('a commit is like the end whose share of slow probes it has', () => {
  const { step, ...choices } = judged('q', 't', { metric: 'rtt.slow' })
  assert.equal(step.change, 0.02)
  const verdicts = ['t', 'qr', 'qt'].map(
    (commit) => judged('q', commit, { ...choices, steps: [step] }).step.verdict,
  )
  assert.deepEqual(verdicts, ['bad', 'good', 'undecided'])
})
