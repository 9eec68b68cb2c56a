import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseComparison } from '../../../analysis/records/comparison.ts'
import { sampleView } from '../../support/sample-comparison.ts'

test('a comparison that calls the baseline RTT the floor is read with its values', () => {
  const { comparison } = sampleView({ change: 0.1 })
  const [metric] = comparison.metrics
  const old = {
    ...comparison,
    options: { ...comparison.options, primary: ['floor.p50'], normalizeBy: 'floor' },
    metrics: [{ ...metric, metric: 'floor.p50', unit: 'floors' }],
  }
  const parsed = parseComparison(JSON.stringify(old))
  assert.ok(parsed.ok)
  const { options, metrics } = parsed.comparison
  assert.deepEqual([options.primary, options.normalizeBy], [['bareRtt.p50'], 'bare-rtt'])
  assert.deepEqual(metrics, [{ ...metric, metric: 'bareRtt.p50', unit: 'bare-rtts' }])
  const unknown = { ...old, options: { ...old.options, normalizeBy: 'ceiling' } }
  assert.equal(parseComparison(JSON.stringify(unknown)).ok, false)
})
