import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withoutRefutedGrowth } from '../../../../analysis/compare/judgement/refuted-growth.ts'
import { sampleExplanation } from '../../../support/sample-explanation.ts'

test('growth in short runs stands unless both the soaks and the trials show none', () => {
  const stands = ({
    soak = 'equivalent',
    trials = sampleExplanation({}),
    grown = [],
    primary = [],
  }) => {
    const changes = ['growth.memory', ...grown].map((name) => ({ name, verdict: 'regression' }))
    const cost = { phases: soak ? [{ name: 'idle', leakedBytes: { verdict: soak } }] : [] }
    const judged = withoutRefutedGrowth(
      { changes, metrics: [], options: { primary } },
      cost,
      trials,
    )
    return judged.changes.length === changes.length
  }
  assert.equal(stands({}), false)
  for (const doubt of [
    { soak: 'inconclusive' },
    { soak: null },
    { trials: null },
    { trials: { base: [], candidate: [] } },
    { grown: ['memory.growth'] },
    { primary: ['growth.memory'] },
  ])
    assert.equal(stands(doubt), true, JSON.stringify(doubt))
})
