import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fieldJson, parseField } from '../../../analysis/records/field.ts'
import { detections, sampleField } from '../../support/sample-field.ts'

test('runs without an entry are refused instead of dropped', () => {
  const field = sampleField({ a: detections(5), b: detections(6) })
  assert.deepEqual(parseField(fieldJson(field)), { ok: true, value: field })
  assert.equal(parseField(fieldJson({ ...field, entries: field.entries.slice(1) })).ok, false)
})
