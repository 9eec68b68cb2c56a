import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refutedGrowth } from '../../../../analysis/compare/judgement/refuted-growth.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { sampleExplanation } from '../../../support/sample-explanation.ts'
import { times } from '../../../support/thresholds.ts'

const growing = (bytesPerS: number) => ({
  label: '',
  runs: times(8, (block) => ({ block, values: { 'growth.memory': bytesPerS } })),
})

test('growth in short runs stands unless both the soaks and the trials show none', () => {
  const verdictWith = ({ soak = 'equivalent', trials = sampleExplanation({}), primary = [] }) => {
    const cost = { phases: soak ? [{ name: 'idle', leakedBytes: { verdict: soak } }] : [] }
    const options = { margin: 0.05, primary, design: 'interleaved', seed: 1 }
    const levelledOff = refutedGrowth(cost, trials)
    return compareSides(growing(0), growing(1e7), options, { levelledOff }).metrics[0].verdict
  }
  assert.equal(verdictWith({}), 'inconclusive')
  for (const doubt of [
    { soak: 'inconclusive' },
    { soak: null },
    { trials: null },
    { trials: { ...sampleExplanation({}), base: [], candidate: [] } },
    { trials: sampleExplanation({ memoryAt: (atS) => 4e6 + 1e6 * atS }) },
    { primary: ['growth.memory'] },
  ])
    assert.equal(verdictWith(doubt), 'regression', JSON.stringify(doubt))
})
