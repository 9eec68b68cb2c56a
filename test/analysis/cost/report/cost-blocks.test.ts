import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCost } from '../../../../analysis/cost/judgement/judge-cost.ts'
import { costBlocks, costDetails } from '../../../../analysis/cost/report/cost-blocks.ts'
import { measuredCost } from '../../../support/cost-runs.ts'
import { partIn, rowsIn, saidIn } from '../../../support/in-document.ts'

test('a measure that is zero in every phase is named instead of listed', () => {
  const { cost } = judgeCost(measuredCost(), { margin: 0.05 })
  const zero = { ...cost.phases[0].instructions, base: 0, candidate: 0, verdict: 'equivalent' }
  const leak = { ...zero, candidate: 2, verdict: 'regression' }
  const phases = cost.phases.map((phase, index) => ({
    ...phase,
    threads: zero,
    descriptors: index === 0 ? leak : zero,
  }))
  const all = partIn({ blocks: costDetails({ ...cost, phases }) }, 'cost')
  const countOf = (name: string) => rowsIn(all, 'All costs').filter((row) => row[1] === name).length
  assert.deepEqual([countOf('threads'), countOf('descriptors')], [0, phases.length])
  assert.match(saidIn(all), /^Zero on both sides in every phase: threads\.$/)
})

test('the function of a leak is named without a second figure for the leak', () => {
  const { cost } = judgeCost(measuredCost(), { margin: 0.05 })
  const whereOf = (measure: string) => {
    const [join, ...others] = cost.phases
    const worse = {
      ...join.instructions,
      base: 10,
      candidate: 90,
      change: 8,
      verdict: 'regression',
    }
    const functions = [{ name: 'keep', phase: join.name, base: 0, candidate: 125, unit: 'bytes' }]
    const phases = [{ ...join, [measure]: worse }, ...others]
    return costBlocks({ ...cost, phases, functions }, {})[0].facts[0][1]
  }
  assert.equal(whereOf('leakedBytes'), 'keep')
  assert.match(whereOf('allocatedBytes'), /125 B/)
})

test('a cache that fills in several soaks is one size', () => {
  const { cost } = judgeCost(measuredCost(), { margin: 0.05 })
  const phases = cost.phases.slice(0, 3).map((phase, index) => ({
    ...phase,
    leakedBytes: { ...phase.instructions, size: [100, 300, 200][index] * 1024, soakedWork: 500 },
  }))
  const { facts } = costBlocks({ ...cost, phases }, {})[0]
  assert.deepEqual(
    facts.map(([label, text]) => [label, Number.parseInt(text, 10)]),
    [['Size', 300]],
  )
})

test('more instructions are named as a price only if they exceed the spread of the runs', () => {
  const { cost } = judgeCost(measuredCost(), { margin: 0.05 })
  const labelsFor = (low: number) => {
    const [join] = cost.phases
    const priced = { change: 0.06, interval: [low, 0.13], pricedChange: -0.2 }
    const phases = [{ ...join, instructions: { ...join.instructions, ...priced } }]
    return costBlocks({ ...cost, phases }, {})[0]?.facts.map(([label]) => label)
  }
  assert.deepEqual([labelsFor(0.03), labelsFor(-0.01)], [['In return'], undefined])
})
