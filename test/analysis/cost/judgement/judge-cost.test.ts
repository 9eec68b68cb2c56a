import assert from 'node:assert/strict'
import { test } from 'node:test'
import { settle } from '../../../../analysis/compare/judgement/comparison.ts'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { cellsOf, isListed, leadingCell } from '../../../../analysis/cost/judgement/cost-cells.ts'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'
import { costRuns, LAZY, measuredCost } from '../../../support/cost-runs.ts'

const judge = (measured, criteria = {}) => judgeCost(measured, { margin: 0.05, ...criteria })
const listed = ({ cost }) =>
  cellsOf(cost)
    .filter(isListed)
    .map(({ phase, measure, verdict }) => `${phase}.${measure} ${verdict}`)
function decide(measured) {
  const { verdict, evidence } = judge(measured)
  const settled = settle({ verdict, metrics: [] }, evidence)
  return [settled.verdict, ruleOnStored(settled).mark]
}

test('equal builds are equivalent after one round', () => {
  const judgement = judge(measuredCost())
  assert.deepEqual(
    [judgement.verdict, judgement.isOpen, listed(judgement)],
    ['equivalent', false, []],
  )
  assert.deepEqual(decide(measuredCost()), ['equivalent', 'good'])
})

test('a change is listed from 2 %, and decides from the margin', () => {
  const verdicts = [1.01, 1.03, 1.1, 0.9].map((factor) => {
    const judgement = judge(measuredCost({ factors: { 'turnover.instructions': factor } }))
    return [judgement.verdict, ...listed(judgement)]
  })
  assert.deepEqual(verdicts, [
    ['equivalent'],
    ['equivalent', 'turnover.instructions equivalent'],
    ['regression', 'turnover.instructions regression'],
    ['improvement', 'turnover.instructions improvement'],
  ])
})

test('a cheaper phase does not pay for a dearer one, nor fewer instructions for more bytes', () => {
  for (const dearer of ['idle.instructions', 'join.sentBytes', 'retained.liveBytes']) {
    const judgement = judge(measuredCost({ factors: { 'join.instructions': 0.5, [dearer]: 1.1 } }))
    const { phase, measure } = leadingCell(judgement.cost, judgement.verdict)
    assert.deepEqual([judgement.verdict, `${phase}.${measure}`], ['regression', dearer])
  }
})

test('the margins of a gate are wider', () => {
  const verdicts = [1.1, 1.2].map(
    (factor) =>
      judge(measuredCost({ factors: { 'idle.instructions': factor } }), { isGate: true }).verdict,
  )
  assert.deepEqual(verdicts, ['equivalent', 'regression'])
})

test('noisy instructions keep the verdict open, and another noisy measure does not', () => {
  const verdicts = ['idle.instructions', 'idle.sentBytes'].map((id) => {
    const side = { noise: { [id]: 0.1 } }
    const { verdict, isOpen } = judge(measuredCost(side, side))
    return [verdict, isOpen]
  })
  assert.deepEqual(verdicts, [
    ['inconclusive', true],
    ['equivalent', false],
  ])
})

test('among real copies, only the idle phase must be precise', () => {
  assert.equal(judge(measuredCost({}, {}, { among: 'copies' })).verdict, 'equivalent')
  const factors = { 'turnover.instructions': 1.1 }
  assert.equal(judge(measuredCost({ factors }, {}, { among: 'copies' })).verdict, 'equivalent')
})

test('among real copies, CPU time that instructions do not confirm needs a second round', () => {
  const outcomes = [3, 6].map((count) => {
    const measured = measuredCost({ count }, { count }, { among: 'copies' })
    for (const { side, phases } of measured.runs) phases.idle.cpuS = side === 'base' ? 43e-6 : 55e-6
    const { verdict, isOpen } = judge(measured)
    return [verdict, isOpen]
  })
  assert.deepEqual(outcomes, [
    ['inconclusive', true],
    ['regression', false],
  ])
})

test('an improvement has no tick while another phase may have regressed', () => {
  const noise = { 'idle.instructions': 0.1 }
  const measured = measuredCost({ noise, factors: { 'join.instructions': 0.5 } }, { noise })
  assert.deepEqual(decide(measured), ['improvement', 'attention'])
})

test('a build that does less work is no improvement', () => {
  const factors = { 'idle.instructions': 0.5 }
  for (const phase of ['idle', 'updates']) {
    const measured = measuredCost({ factors, done: { [phase]: 0.5 } }, { done: { [phase]: 1 } })
    assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
  }
  const lazy = measuredCost(
    { count: 6, ...LAZY },
    { count: 6, isCounted: false },
    { uncountedBecause: 'x' },
  )
  assert.deepEqual(decide(lazy), ['regression', 'bad'])
})

test('a small loss of updates counts if every run shows it, and not if it may be chance', () => {
  const decideWith = (...shares) => {
    const measured = measuredCost({ factors: { 'join.sentBytes': 0.93 } })
    const runs = measured.runs.map((run, index) => ({ ...run, done: { updates: shares[index] } }))
    return decide({ ...measured, runs })
  }
  assert.deepEqual(decideWith(1, 1, 1, 0.933, 0.933, 0.933), ['inconclusive', 'attention'])
  assert.deepEqual(decideWith(1, 0.98, 0.97, 0.95, 0.92, 0.94), ['improvement', 'good'])
})

test('runs that Valgrind spoiled count against nobody, and give no verdict', () => {
  const measured = measuredCost({ count: 6, phases: {}, spoiledBy: 'the member fell behind' })
  assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
  assert.equal(judge(measured).evidence.failures.candidate.failed, 0)
})

test('a copy that fails beside the counted member takes the tick away', () => {
  const measured = measuredCost({}, {}, { among: 'copies' })
  Object.assign(measured.runs.at(-1), LAZY, { isCounted: true })
  assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
  const { runs, failed } = judge(measured).evidence.failures.candidate
  assert.deepEqual([runs, failed], [3, 1])
})

test('a phase that only the base can perform gives no verdict', () => {
  const measured = measuredCost()
  for (const run of measured.runs) if (run.side === 'candidate') delete run.phases.turnover
  assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
})

test('counted runs exclude plain ones from a measure that both have', () => {
  const measured = measuredCost()
  const plain = costRuns('candidate', { isCounted: false, factors: { 'join.sentBytes': 2 } })
  assert.deepEqual(listed(judge({ ...measured, runs: [...measured.runs, ...plain] })), [])
})

test('in a file of 0.7.0, allocations that only some runs have are missing evidence', () => {
  for (const lacks of [(run) => run.side === 'base', (run) => run.name !== 'candidate-1']) {
    const measured = measuredCost()
    for (const run of measured.runs.filter(lacks)) delete run.phases.join.allocations
    const missing = judge(measured).evidence.required.filter(({ isPresent }) => !isPresent)
    assert.deepEqual(
      missing.map(({ name }) => name),
      ['allocations (join)'],
    )
    assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
  }
})

test('a phase that neither side measured is not equal', () => {
  const unvalued = measuredCost()
  for (const run of unvalued.runs) run.phases.turnover = {}
  const unperformed = measuredCost({}, {}, { required: ['cost.sync.instructions'] })
  for (const measured of [unvalued, unperformed])
    assert.deepEqual(decide(measured), ['inconclusive', 'attention'])
})

test("an improvement at rest stands, without a check mark, if the base's resting cost hides a phase", () => {
  const without = (side, factors, phasesOf) => {
    const measured = measuredCost({ factors })
    const runs = measured.runs.map((run) =>
      run.side === side ? { ...run, phases: phasesOf(run.phases) } : run,
    )
    return decide({ ...measured, runs })
  }
  const hidden = (phases) => ({ ...phases, turnover: {} })
  const notPerformed = ({ turnover, ...phases }) => phases
  const cheaperAtRest = { 'idle.instructions': 0.05 }
  assert.deepEqual(without('base', cheaperAtRest, hidden), ['improvement', 'attention'])
  assert.equal(without('candidate', cheaperAtRest, hidden)[0], 'inconclusive')
  assert.equal(without('base', cheaperAtRest, notPerformed)[0], 'inconclusive')
  assert.equal(without('base', { 'join.instructions': 0.5 }, hidden)[0], 'inconclusive')
})

test('a saving among copies is no improvement if its members have become quieter', () => {
  const judged = (base, candidate, factor = 0.5) => {
    const factors = { 'turnover.instructions': factor }
    const sides = [{ factors, activity: { turnover: candidate } }, { activity: { turnover: base } }]
    const { verdict, evidence } = judge(measuredCost(...sides, { among: 'copies' }))
    return [verdict, ...evidence.findings.map(({ code }) => code)]
  }
  const [reporting, silent] = [5, 0].map((probes) => ({ packets: 20, probes }))
  assert.deepEqual(judged(reporting, { packets: 8, probes: 0 }), ['inconclusive', 'less-work'])
  assert.deepEqual(judged(silent, { packets: 8, probes: 0 }), ['inconclusive', 'cost-undecided'])
  assert.deepEqual(judged(reporting, { packets: 8, probes: 5 }), ['improvement'])
  assert.deepEqual(judged(silent, { packets: 19, probes: 0 }), ['improvement'])
  assert.deepEqual(judged(silent, { packets: 8, probes: 0 }, 2), ['regression'])
})
