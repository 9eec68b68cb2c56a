/** A cost measurement in each place that shows one: the report, `--all`, CSV, JUnit, `bisect` and `history`. */

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCostStep } from '../../../../analysis/bisect/cost-step.ts'
import { planLooks } from '../../../../analysis/bisect/decide.ts'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { comparisonCsv } from '../../../../analysis/compare/report/comparison-csv.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { comparisonJunit } from '../../../../analysis/compare/report/comparison-junit.ts'
import { withCostSection } from '../../../../analysis/compare/sections/cost-section.ts'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'
import { costHistoryRuns, usualCostMetrics } from '../../../../analysis/history/cost-history.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { bisectFlagsFrom } from '../../../../harness/compare/cost-options.ts'
import { compareOptions } from '../../../../harness/compare/perform-compare.ts'
import { LAZY, measuredCost } from '../../../support/cost-runs.ts'
import { factsIn, rowsIn } from '../../../support/in-document.ts'

const EXACT = { noise: { all: 0 } }
const RECOUNT = {
  name: 'github.com/hashicorp/memberlist.(*Memberlist).recount<&>',
  phase: 'turnover',
  base: 0,
  candidate: 550_000,
  file: 'state.go',
  line: 1290,
}
const doubled = measuredCost({ ...EXACT, factors: { 'turnover.instructions': 2.1 } }, EXACT, {
  functions: [RECOUNT],
  growth: { phase: 'turnover', measure: 'instructions', members: 100, change: 0.11 },
})

function comparisonOf(measured) {
  const { cost, verdict } = judgeCost(measured, { margin: 0.05 })
  const options = { margin: 0.05, primary: [], normalizeBy: 'none', design: 'interleaved', seed: 1 }
  return {
    base: 'a',
    candidate: 'b',
    options,
    verdict,
    cost,
    commits: ['aaaa', 'bbbb'],
    metrics: [],
    warnings: [],
  }
}

test('the report gives the change, its function, its growth and the command that finds it', () => {
  const document = storedComparisonDocument(comparisonOf(doubled))
  assert.equal(document.verdict.tone, 'bad')
  assert.match(document.verdict.text, /2\.1 times .* 1,000 members/)
  assert.deepEqual(rowsIn(document, 'Cost of one member')[2], [
    'turnover',
    'peer',
    '500 k → 1.05 M  +110 %',
    '~',
    '–',
    '~',
  ])
  assert.deepEqual(factsIn(document), {
    Where: 'memberlist.(*Memberlist).recount<&> (state.go:1290): 0 → 550 k per replaced peer',
    Growth: '+11.0 % at 100 members, +110 % at 1,000',
    Find: 'swimbench bisect aaaa bbbb --cost',
  })
})

test('the command that finds the commit repeats the flags that shaped the measurement', () => {
  const input = { cost: true, nodes: '6', start: './member --token hunter2hunter2', blocks: '3' }
  const bisectFlags = bisectFlagsFrom(compareOptions, input)
  assert.equal(
    factsIn(storedComparisonDocument({ ...comparisonOf(doubled), bisectFlags })).Find,
    "swimbench bisect aaaa bbbb --cost --nodes 6 --start './member --token ***'",
  )
})

test('a stored comparison keeps its cost', () => {
  const comparison = comparisonOf(doubled)
  assert.deepEqual(parseComparison(JSON.stringify(comparison)).comparison.cost, comparison.cost)
})

test('CSV has a row for each value, and JUnit a failure for each regression', () => {
  const comparison = comparisonOf(doubled)
  const [header, ...rows] = comparisonCsv(comparison)
    .trim()
    .split('\n')
    .map((line) => line.split(','))
  const row = rows.find(([id]) => id === 'cost.turnover.instructions')
  assert.deepEqual([rows.length, row[header.indexOf('verdict')]], [11, 'regression'])
  const xml = comparisonJunit(comparison)
  const failed = [...xml.matchAll(/name="([^"]+)"[^>]*><failure/g)].map(([, name]) => name)
  assert.deepEqual(failed, ['verdict', 'cost.turnover.instructions'])
  assert.ok(!xml.includes('<&>'))
})

test('the failures, flaws and gaps of the section deny --all its tick', () => {
  const five = { verdict: 'equivalent', sections: [], metrics: [] }
  const timed = { isCounted: false, noise: { all: 0.3 } }
  const withoutValgrind = measuredCost(timed, timed, { uncountedBecause: 'it is not installed' })
  const [spoiled] = measuredCost({}, { phases: {}, spoiledBy: 'x' }).runs
  const failing = (side) => {
    const { runs, ...rest } = measuredCost()
    return { ...rest, runs: [...runs, { ...runs[0], ...LAZY, side }] }
  }
  const noise = { 'idle.instructions': 0.1 }
  const lazy = { count: 6, ...LAZY }
  for (const [stage, ...expected] of [
    [doubled, 'regression', 99, 'bad'],
    [measuredCost(), 'equivalent', 0, 'good'],
    ['--cost needs Linux, and this is macOS', 'unmeasured', 1, 'attention'],
    ['the comparison was interrupted', 'unmeasured', 1, 'attention'],
    [withoutValgrind, 'unmeasured', 0, 'good'],
    [
      { ...withoutValgrind, runs: [spoiled, ...withoutValgrind.runs] },
      'inconclusive',
      0,
      'attention',
    ],
    [failing('base'), 'inconclusive', 0, 'attention'],
    [failing('candidate'), 'inconclusive', 1, 'attention'],
    [
      measuredCost({ noise, factors: { 'join.instructions': 0.5 } }, { noise }),
      'inconclusive',
      0,
      'attention',
    ],
    [
      measuredCost({}, {}, { required: ['cost.sync.instructions'] }),
      'inconclusive',
      1,
      'attention',
    ],
    [measuredCost(lazy, lazy), 'inconclusive', 1, 'attention'],
    [
      measuredCost(lazy, { count: 6, isCounted: false }, { uncountedBecause: 'x' }),
      'regression',
      99,
      'bad',
    ],
  ]) {
    const flagged = typeof stage === 'string' ? stage : { ...stage, flags: [] }
    const { values, ...ofCost } = withCostSection(five, flagged, 0.05)
    const { comparison: judged, ruling } = decideComparison(values, [
      { required: [{ name: 'the others', isPresent: true }] },
      ofCost,
    ])
    const { exitCodes, mark } = ruling
    const [{ verdict, summary }] = judged.sections
    assert.deepEqual([verdict, exitCodes.regression, mark], expected, summary)
  }
  const [{ regressions }] = withCostSection(five, { ...doubled, flags: [] }, 0.05).values.sections
  assert.deepEqual(regressions[0].bisect, ['--cost', '--metric', 'cost.turnover.instructions'])
})

test("a certain change within the gate's margin is given with its size", () => {
  const dearer = measuredCost({ ...EXACT, factors: { 'idle.instructions': 1.1 } }, EXACT)
  const stage = { ...dearer, flags: [] }
  const [{ verdict, summary }] = withCostSection({ verdict: 'equivalent' }, stage, 0.05).values
    .sections
  assert.deepEqual([verdict, Number.parseFloat(summary.match(/[\d.]+/)[0])], ['equivalent', 10])
})

test('a commit of a bisection is bad if it is closer to BAD than to GOOD', () => {
  const [look] = planLooks(50, [3, 6, 12])
  const target = { phase: 'retained', measure: 'liveBytes' }
  const verdicts = [1, 0.96, 0.84, 0.8].map((factor) => {
    const { runs } = measuredCost({ factors: { 'retained.liveBytes': factor } })
    return judgeCostStep(runs, target, look, { steps: [{ change: -0.2 }], margin: 0.05 }).verdict
  })
  assert.deepEqual(verdicts, ['good', 'good', 'bad', 'bad'])
})

test("a history has each run under its side's commit", () => {
  const sideOf = (sha) => ({ label: sha, subject: 'memberlist', commit: { sha, dirty: false } })
  const stored = { ...doubled, base: sideOf('a'), candidate: sideOf('b'), conditions: {} }
  const runs = costHistoryRuns(stored, 'id')
  const values = runs.map(
    ({ commit, values }) => `${commit.sha} ${values['cost.turnover.instructions']}`,
  )
  assert.deepEqual([...new Set(values)], ['a 500000', 'b 1050000'])
  assert.deepEqual(
    usualCostMetrics(runs).map(({ id }) => id),
    [
      'cost.join.instructions',
      'cost.idle.instructions',
      'cost.turnover.instructions',
      'cost.retained.liveBytes',
    ],
  )
})
