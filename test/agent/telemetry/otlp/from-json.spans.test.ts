import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { JsonTraceSerializer } from '@opentelemetry/otlp-transformer'
import { readableSpans } from '../../../../agent/telemetry/otlp/from-json.ts'
import { withoutDefaults } from '../../../support/without-defaults.ts'

test('the stored spans of a real run survive conversion to SDK types and back', () => {
  for (const line of readFileSync('traces/reference-crash/spans.jsonl', 'utf8')
    .trim()
    .split('\n')) {
    const stored = JSON.parse(line)
    const bytes = JsonTraceSerializer.serializeRequest(readableSpans(stored.resourceSpans[0]))
    assert.deepEqual(withoutDefaults(new TextDecoder().decode(bytes)), withoutDefaults(line))
  }
})
