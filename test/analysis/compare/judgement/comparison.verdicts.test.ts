import assert from 'node:assert/strict'
import { test } from 'node:test'
import { settle } from '../../../../analysis/compare/judgement/comparison.ts'

const EXAMPLE = {
  name: 'convergence',
  run: 'r',
  nodes: 4,
  exits: [],
  detail: 'a member hung',
  isAtStart: false,
  advice: null,
}
const count = (failed: number, runs = 8) => ({
  runs,
  failed,
  ...(failed > 0 && { example: EXAMPLE }),
})

// The columns are the failed runs of eight per side, the timing verdict, whether valid runs are lacking, and the result.
for (const [base, candidate, timed, lacksRuns, verdict, blamed, hasReason] of [
  [0, 0, 'equivalent', false, 'equivalent', undefined, false],
  [0, 1, 'equivalent', false, 'inconclusive', null, true],
  [0, 1, 'improvement', false, 'inconclusive', null, true],
  [0, 1, 'regression', false, 'regression', null, false],
  [0, 5, 'improvement', false, 'regression', 'candidate', false],
  [1, 0, 'equivalent', false, 'equivalent', null, false],
  [5, 0, 'equivalent', false, 'equivalent', 'base', false],
  [8, 0, 'inconclusive', false, 'inconclusive', 'base', true],
  [1, 1, 'equivalent', true, 'equivalent', null, false],
  [1, 1, 'inconclusive', false, 'inconclusive', null, false],
  [1, 1, 'inconclusive', true, 'inconclusive', 'both', true],
  [1, 0, 'inconclusive', true, 'inconclusive', null, true],
  [0, 1, 'inconclusive', true, 'inconclusive', null, true],
] as const) {
  test(`${base} and ${candidate} failures make ${timed}${lacksRuns ? ' without enough runs' : ''} ${verdict}`, () => {
    const counts = { base: count(base), candidate: count(candidate) }
    const result = settle({ verdict: timed } as never, {
      failures: counts as never,
      shortfall: lacksRuns ? 'why' : undefined,
    })
    assert.deepEqual(
      [result.verdict, result.failures?.blamed, 'reason' in result],
      [verdict, blamed, hasReason],
    )
  })
}

test('a blamed side is the first change, with the share of failed runs on each side', () => {
  const changes = (base: number, candidate: number) => {
    const counts = { base: count(base), candidate: count(candidate) }
    const comparison = { verdict: 'equivalent', changes: [{ name: 'other' }] }
    return settle(comparison as never, { failures: counts as never }).changes?.map((one) =>
      [one.name, one.base, one.candidate, one.verdict].join(' ').trim(),
    )
  }
  assert.deepEqual(changes(0, 6), ['convergence 0 0.75 regression', 'other'])
  assert.deepEqual(changes(6, 0), ['convergence 0.75 0 improvement', 'other'])
  assert.deepEqual(changes(1, 1), ['other'])
})

test('a candidate that repairs the updates is an improvement only if none of its own runs failed', () => {
  const base = { ...count(8), exited: 0, undelivered: 8 }
  const verdictWith = (candidate: object) =>
    settle({ verdict: 'equivalent' } as never, { failures: { base, candidate } as never }).verdict
  assert.deepEqual([count(0, 12), count(1, 12)].map(verdictWith), ['improvement', 'inconclusive'])
})

test('a blamed candidate has no savings', () => {
  const changes = [
    { name: 'bytes', verdict: 'improvement' },
    { name: 'cpu', verdict: 'regression' },
  ]
  const names = (base: number, candidate: number) =>
    settle({ verdict: 'equivalent', changes } as never, {
      failures: { base: count(base), candidate: count(candidate) } as never,
    }).changes?.map(({ name }) => name)
  assert.deepEqual(names(0, 6), ['convergence', 'cpu'])
  assert.deepEqual(names(6, 0), ['convergence', 'bytes', 'cpu'])
})

// Two of eight runs is the share at which both sides count as overloaded.
for (const [base, candidate, timed, verdict, blamed] of [
  [1, 2, 'equivalent', 'inconclusive', 'both'],
  [1, 1, 'equivalent', 'inconclusive', null],
  [1, 2, 'regression', 'regression', null],
  [1, 0, 'equivalent', 'inconclusive', null],
  [1, 0, 'improvement', 'improvement', null],
  [6, 0, 'inconclusive', 'inconclusive', 'base'],
] as const) {
  test(`${base} and ${candidate} runs without their updates make ${timed} ${verdict}`, () => {
    const lacking = (failed: number) => ({ ...count(failed), exited: 0, undelivered: failed })
    const failures = { base: lacking(base), candidate: lacking(candidate) } as never
    const result = settle({ verdict: timed } as never, { failures })
    assert.deepEqual([result.verdict, result.failures?.blamed], [verdict, blamed])
  })
}

test('a side that always crashes when it is told to stop keeps the verdict of its timings', () => {
  const base = { ...count(8), exited: 8, example: { ...EXAMPLE, exits: [{ isOnStop: true }] } }
  const failures = { base, candidate: count(0) } as never
  assert.equal(settle({ verdict: 'equivalent' } as never, { failures }).verdict, 'equivalent')
})
