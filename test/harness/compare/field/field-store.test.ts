import assert from 'node:assert/strict'
import { test } from 'node:test'
import { publishable, resumeField } from '../../../../harness/compare/field/field-store.ts'
import { detections, sampleField } from '../../../support/sample-field.ts'

const stored = sampleField({ a: detections(5), b: detections(6) })

test('resuming keeps all runs when implementations are added or left out', () => {
  const resumed = resumeField(
    { ...stored, unavailable: [{ name: 'c', reason: 'missing' }] },
    sampleField({ a: [], c: [] }),
  )
  assert.deepEqual(
    resumed.entries.map(({ name }) => name),
    ['a', 'b', 'c'],
  )
  assert.deepEqual([resumed.runs, resumed.unavailable], [stored.runs, []])
})

test('resuming refuses another machine, design, version, adapter or setting', () => {
  const entryChanges = [
    { version: '2.0' },
    { fingerprint: 'abc' },
    { defaults: { settings: { suspicionMs: 1 }, predictedS: null } },
  ]
  const changes = [
    { machine: { ...stored.machine, cores: 4 } },
    { design: { ...stored.design, nodes: 9 } },
    ...entryChanges.map((change) => ({
      entries: stored.entries.map((entry) => ({ ...entry, ...change })),
    })),
  ]
  for (const change of changes)
    assert.throws(() => resumeField(stored, { ...stored, ...change }), { exitCode: 2 })
})

test('stored messages contain no folders or URLs', () => {
  assert.equal(
    publishable('/usr/local/bin/go: push/pull https://proxy.example/x failed\nlog'),
    'go: push/pull (URL) failed',
  )
})
