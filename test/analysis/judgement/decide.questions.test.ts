/** The small questions, and the clauses that explain a missing ✓. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hasUnfinishedCosts, isOnlyProbable } from '../../../analysis/bisect/bisection-question.ts'
import { ruleOnStored } from '../../../analysis/compare/judgement/former-comparison.ts'
import { caveatsOf } from '../../../analysis/compare/report/caveats.ts'
import { decide, headlineOf } from '../../../analysis/judgement/decide.ts'
import { liveQuestion, thresholdQuestion } from '../../../analysis/run/judge-run.ts'
import { sweepQuestion } from '../../../analysis/sweep/judge-sweep.ts'

test('a live cluster needs a view, and no exit', () => {
  const decisions = [
    [true, []],
    [false, []],
    [true, ['a']],
  ].map((given) => decide(liveQuestion(...given)))
  assert.deepEqual(
    decisions.map(({ mark }) => mark),
    ['good', 'attention', 'bad'],
  )
  assert.deepEqual(headlineOf(decisions[1]), {
    tone: 'attention',
    text: "Missing evidence: a member's view",
  })
})

test('a threshold needs a value that meets it', () => {
  assert.deepEqual(
    [
      [0, true],
      [null, true],
      [1, false],
    ].map(([value, isMet]) => decide(thresholdQuestion({ metric: 'a', value, isMet })).mark),
    ['good', 'attention', 'bad'],
  )
})

test('a sweep names the configurations and the runs that it lacks', () => {
  const { sentence } = decide(
    sweepQuestion({ usableRuns: 1, failures: [], unmeasured: ['big'], isInterrupted: true }),
  )
  assert.equal(sentence, 'Missing evidence: a usable run of “big” and the rest of the planned runs')
})

test('only a finished bisection with suspects can be merely probable', () => {
  const bisection = {
    outcome: 'range',
    suspects: [{}],
    sought: [{ kind: 'exit', hasStack: false }],
  }
  assert.deepEqual(
    [{}, { reason: 'gave up' }, { outcome: 'interrupted' }, { suspects: [] }].map((more) =>
      isOnlyProbable({ ...bisection, ...more }),
    ),
    [true, false, false, false],
  )
})

test("a bisection's costs are unfinished if any of its warnings says so", () => {
  const [other, unfinished] = [{ code: 'drift' }, { code: 'cost-unfinished' }]
  assert.deepEqual(
    [undefined, [other], [other, unfinished]].map((warnings) => hasUnfinishedCosts({ warnings })),
    [false, false, true],
  )
})

test('a caveat is given once for each kind and each message, and missed deliveries have both shares', () => {
  const flaws = [
    { kind: 'not-probing', message: 'idle' },
    { kind: 'shared-file', message: 'shared' },
  ]
  const warnings = [
    ['members-not-probing', 'the same kind'],
    ['late-acks', 'shared'],
    ['cost-unfinished', 'first'],
    ['cost-unfinished', 'second'],
    ['dirty-tree', 'only a note'],
  ].map(([code, message]) => ({ code, message }))
  const metrics = [
    { metric: 'rtt.p50', candidateLevel: 1 },
    { metric: 'updates.missed', baseLevel: 0, candidateLevel: 0.02 },
  ]
  assert.deepEqual(
    caveatsOf({ flaws, warnings, metrics }).map(({ message }) => message),
    ['shared', 'idle', 'first', 'the candidate missed 2.00 % of deliveries, and the base 0 %'],
  )
})

test('a comparison of an earlier release needs a primary metric or a phase with values', () => {
  const markOf = (more) =>
    ruleOnStored({ verdict: 'equivalent', options: { primary: [] }, ...more }).mark
  assert.deepEqual(
    [
      { metrics: [{ role: 'primary', change: 0, interval: null }] },
      { cost: { phases: [{}] } },
      {
        metrics: [
          { role: 'primary', change: null },
          { role: 'secondary', change: 0, interval: null },
        ],
      },
    ].map(markOf),
    ['good', 'good', 'attention'],
  )
  assert.deepEqual(
    ['equivalent', 'inconclusive'].map((verdict) => ruleOnStored({ verdict }).sentence),
    ['Missing evidence: a metric that both sides have', ''],
  )
})
