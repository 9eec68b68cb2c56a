/** Waiting, leaks, the second profile, the smaller cluster and coverage, each as it decides a verdict. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCell, leadingCell } from '../../../../analysis/cost/judgement/cost-cells.ts'
import { culpritOf } from '../../../../analysis/cost/judgement/describe-change.ts'
import {
  coverageClause,
  unreachedFindings,
} from '../../../../analysis/cost/judgement/describe-coverage.ts'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'
import { costMetricId, costMetricNamed } from '../../../../analysis/cost/metrics/cost-metrics.ts'
import { intervalText, summaryCells } from '../../../../analysis/cost/report/cost-text.ts'
import { LAZY, measuredCost } from '../../../support/cost-runs.ts'

const CRITERIA = { margin: 0.05 }
const CHEAPER = { factors: { 'join.instructions': 0.8 } }

/** Runs without Valgrind, with these totals in a join phase of `work` peers. */
const plainRuns = (measure, base, candidate, work = 100) =>
  Object.entries({ base, candidate }).flatMap(([side, totals]) =>
    totals.map((total) => ({
      side,
      isCounted: false,
      work: { join: work },
      phases: { join: { [measure]: total / work } },
    })),
  )
const verdictOf = (measure, ...sides) =>
  judgeCell(
    { runs: plainRuns(measure, ...sides), among: 'peers' },
    { phase: 'join', measure },
    CRITERIA,
  ).verdict

test('waiting is a regression if even the shortest run blocks for much longer', () => {
  for (const [base, candidate, expected] of [
    [[0, 0.01], [1.2, 1.3], 'regression'],
    [[1.2, 1.3], [0, 0.01], 'improvement'],
    [[0, 0], [0.04, 0.04], 'equivalent'],
    [[0, 0], [0, 3], 'equivalent'],
    [[1, 1], [2.9, 2.9], 'equivalent'],
    [[0, 0], [0.2, 0.2], 'inconclusive'],
    [[0, 0, 0], [0.2, 0.2, 0.2], 'regression'],
    [[0, 1], [1.2, 1.3], 'inconclusive'],
    [[0, 0, 1], [1.2, 1.3, 1.2], 'regression'],
  ])
    assert.equal(verdictOf('blockedS', base, candidate), expected, `${base} → ${candidate}`)
})

test("a leak is growth per unit of work beyond the base's, however short the phase", () => {
  for (const [base, candidate, work, expected] of [
    [[0, 0], [3, 3], 3, 'regression'],
    [[0, 0], [2, 2], 3, 'equivalent'],
    [[0, 0], [20, 25], 100, 'regression'],
    [[0, 0], [8, 8], 100, 'equivalent'],
    [[50, 50], [52, 52], 100, 'equivalent'],
    [[0, 0], [0, 100], 100, 'equivalent'],
    [[-30, -30], [0, 0], 100, 'equivalent'],
    [[100, 100], [0, 0], 100, 'improvement'],
  ]) {
    for (const measure of ['goroutines', 'threads', 'descriptors'])
      assert.equal(verdictOf(measure, base, candidate, work), expected, `${base} → ${candidate}`)
  }
})

test('one or two allocations more in a whole phase are no change', () => {
  assert.equal(verdictOf('allocations', [25, 26], [26, 27], 24), 'equivalent')
  assert.equal(verdictOf('allocations', [25, 25], [49, 49], 24), 'regression')
})

test('a commit that blocks is a regression although it takes fewer instructions', () => {
  const measured = measuredCost(CHEAPER)
  const runs = [...measured.runs, ...plainRuns('blockedS', [0, 0], [1, 1])]
  const { cost, verdict } = judgeCost({ ...measured, runs }, CRITERIA)
  assert.deepEqual([verdict, leadingCell(cost, verdict).measure], ['regression', 'blockedS'])
})

test('the summary has waiting only if it has changed', () => {
  const shown = [0, 1].map((blockedS) => {
    const measured = measuredCost()
    const runs = [...measured.runs, ...plainRuns('blockedS', [0, 0], [blockedS, blockedS])]
    return summaryCells(judgeCost({ ...measured, runs }, CRITERIA).cost).some(
      ({ measure }) => measure === 'blockedS',
    )
  })
  assert.deepEqual(shown, [false, true])
})

test('an improvement is inconclusive if the smaller cluster shows the opposite', () => {
  const verdictWith = (change, factors = {}) => {
    const growth = { phase: 'join', measure: 'instructions', members: 100, change }
    const explainingRuns = measuredCost({ factors }).runs.map((run) => ({
      ...run,
      name: `smaller-${run.name}`,
    }))
    return judgeCost(measuredCost(CHEAPER, {}, { growth, explainingRuns }), CRITERIA).verdict
  }
  assert.deepEqual(
    [
      verdictWith(-0.1),
      verdictWith(0.01),
      verdictWith(0.2),
      verdictWith(-0.1, { 'idle.instructions': 1.5 }),
    ],
    ['improvement', 'improvement', 'inconclusive', 'inconclusive'],
  )
})

test('the second profile is judged apart from the first, unless it was abandoned', () => {
  const judgeWith = (candidate, rest = {}) => {
    const factors = { 'join.instructions': 3 }
    const { runs } = measuredCost({ factors, ...candidate }, { factors })
    return judgeCost(
      measuredCost({}, {}, { secondProfile: { features: { key: true }, runs, ...rest } }),
      CRITERIA,
    )
  }
  const dearer = { factors: { 'join.instructions': 6 } }
  const { cost, verdict } = judgeWith(dearer)
  const id = costMetricId(leadingCell(cost, verdict))
  assert.deepEqual(
    [verdict, id, costMetricNamed(id).hasFeatures],
    ['regression', 'cost.features.join.instructions', true],
  )
  assert.equal(cost.phases[0].instructions.verdict, 'equivalent')
  assert.equal(judgeWith({}).verdict, 'equivalent')
  assert.equal(judgeWith(dearer, { abandonedBecause: 'x' }).verdict, 'equivalent')
  assert.equal(judgeWith({ count: 1 }).verdict, 'inconclusive')
  assert.equal(judgeWith(LAZY).evidence.failures.candidate.failed, 3)
})

test('the interval that is shown is the one that decided', () => {
  const cell = {
    measure: 'instructions',
    interval: [-0.3, 0.5],
    equivalenceInterval: [-0.01, 0.02],
  }
  const bounds = (verdict) =>
    intervalText({ ...cell, verdict })
      .match(/[\d.]+/g)
      .map(Number)
  assert.deepEqual(
    [bounds('equivalent'), bounds('regression')],
    [
      [1, 2, 90],
      [30, 50, 99.9],
    ],
  )
})

test('a function has most of a change only above half, and none is named for a sliver', () => {
  const cell = { phase: 'join', measure: 'instructions', base: 100, candidate: 200, change: 1 }
  const culprits = [6, 40, 60].map((candidate) =>
    culpritOf({ functions: [{ name: 'f', phase: 'join', base: 0, candidate }] }, cell),
  )
  assert.deepEqual(culprits, [
    undefined,
    { name: 'f', hasMost: false },
    { name: 'f', hasMost: true },
  ])
})

test('only a commit of which no changed function ran has a flaw, and nothing is said if that is unknown', () => {
  const outcomes = [undefined, [], [false], [true, false]].map((ran) => {
    const cost = { changed: ran?.map((one) => ({ name: 'f', file: 'a.go', line: 1, ran: one })) }
    return [unreachedFindings(cost).length, coverageClause(cost)?.match(/\d+/g)]
  })
  assert.deepEqual(outcomes, [
    [0, undefined],
    [0, undefined],
    [1, undefined],
    [0, ['1', '2']],
  ])
})

test('one lucky run of the base earns more runs, but does not keep the verdict open', () => {
  const leadOf = (base) =>
    judgeCell(
      { runs: plainRuns('blockedS', base, [0.06, 0.06, 0.06]), among: 'peers' },
      { phase: 'join', measure: 'blockedS' },
      CRITERIA,
    ).worse
  assert.deepEqual([leadOf([0, 0.05, 0.05]), leadOf([0, 0, 0.05])], ['hint', 'suspicion'])
})
