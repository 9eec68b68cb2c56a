import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { JsonMetricsSerializer } from '@opentelemetry/otlp-transformer'
import { resourceMetrics } from '../../../../agent/telemetry/otlp/from-json.ts'
import { withoutDefaults } from '../../../support/without-defaults.ts'

test('the stored metrics of a real run survive conversion to SDK types and back', () => {
  for (const line of readFileSync('traces/reference-crash/metrics.jsonl', 'utf8')
    .trim()
    .split('\n')) {
    const stored = JSON.parse(line)
    const bytes = JsonMetricsSerializer.serializeRequest(resourceMetrics(stored.resourceMetrics[0]))
    assert.deepEqual(withoutDefaults(new TextDecoder().decode(bytes)), withoutDefaults(line))
  }
})
