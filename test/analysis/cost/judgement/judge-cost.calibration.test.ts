import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'
import { measuredCost } from '../../../support/cost-runs.ts'

const judge = (measured) => judgeCost(measured, { margin: 0.05 })

test('noise alone is no change, however large it is', () => {
  for (let seed = 1; seed <= 150; seed++) {
    const side = { seed, noise: { all: [0.005, 0.02, 0.1][seed % 3] } }
    assert.match(judge(measuredCost(side, side)).verdict, /equivalent|inconclusive/, `seed ${seed}`)
  }
})
