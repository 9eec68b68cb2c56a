import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideComparison } from '../../../analysis/compare/judgement/decide-comparison.ts'
import { withDecision } from '../../../analysis/compare/report/comparison-verdict.ts'
import { costRows } from '../../../harness/compare/cost-rows.ts'
import { measuredCost } from '../../support/cost-runs.ts'

const build = { revision: { checkout: 'member', subject: '' } }
const SETUP = { builds: { base: build, candidate: build }, members: 1000 }
const SIDES = { base: { label: 'a' }, candidate: { label: 'b' }, seed: 1, warnings: [] }

test('if no changed function ran, neither equal nor lower costs get a ✓, and a regression stands', () => {
  const judged = (factor, ran) => {
    const changed = [{ name: 'f', file: 'a.go', line: 1, ran }]
    const measurement = measuredCost(
      { factors: { 'join.instructions': factor } },
      {},
      { ...SIDES, changed },
    )
    const { values, stages } = costRows(measurement, SETUP, { id: 'id', margin: 0.05 }).rows
    const { verdict, decision, flaws = [] } = withDecision(decideComparison(values, stages))
    return [verdict, decision.mark, ...flaws.map(({ kind }) => kind)]
  }
  assert.deepEqual(
    [judged(0.5, true), judged(0.5, false), judged(1, false), judged(2, false)],
    [
      ['improvement', 'good'],
      ['inconclusive', 'attention', 'cost-unreached'],
      ['inconclusive', 'attention', 'cost-unreached'],
      ['regression', 'bad'],
    ],
  )
})
