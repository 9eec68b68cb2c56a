import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { METRICS } from '../../../analysis/metrics/catalogue.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { blockDifferences } from '../../../harness/bisect/judge-blocks.ts'
import { sampleRun } from '../../support/sample-run.ts'

const metric = METRICS.find(({ id }) => id === 'rtt.p50')
assert.ok(metric !== undefined)

function run(p50: number | null): RunRecord {
  const { record } = sampleRun({ agents: 2, durationS: 2 })
  return { ...record, rtt: { ...record.rtt, p50 } }
}

const block = { block: 1, first: 'base', problems: [] } as const

describe('the differences that a bisection judges', () => {
  test('are the log ratios of the commit to GOOD, from complete blocks only', () => {
    const blocks = [
      { ...block, base: run(1e-3), candidate: run(2e-3) },
      { ...block, base: run(1e-3), candidate: undefined },
      { ...block, base: run(4e-3), candidate: run(1e-3) },
    ]
    const differences = blockDifferences(blocks, metric)
    assert.deepEqual(
      differences.map((each) => Math.round(Math.exp(each) * 1000) / 1000),
      [2, 0.25],
    )
  })

  test('omit a block in which one run had no sample', () => {
    const whole = { ...block, base: run(1e-3), candidate: run(2e-3) }
    const lacking = { ...block, base: run(1e-3), candidate: run(null) }
    assert.equal(blockDifferences([whole, lacking, whole], metric).length, 2)
  })

  test('are refused for a metric that was not measured, with advice on how to measure it', () => {
    const blocks = [{ ...block, base: run(null), candidate: run(1) }]
    assert.throws(() => blockDifferences(blocks, metric), {
      message: /^rtt\.p50 was not measured in /,
      suggestion: /longer --duration/,
    })
  })

  test('are refused for a value of zero', () => {
    const blocks = [{ ...block, base: run(0), candidate: run(1) }]
    assert.throws(() => blockDifferences(blocks, metric), /rtt\.p50 was 0 in/)
  })
})
