import assert from 'node:assert/strict'
import { test } from 'node:test'
import { steadyMark } from '../../../harness/compare/scope-marks.ts'

test('only runs without faults, updates or peers are marked as steady', () => {
  const steady = { config: { scenario: 'steady', nodes: 8 }, faults: [], durationS: 3 }
  assert.deepEqual(steadyMark([steady, { ...steady, durationS: 10 }]), {
    steadyMembers: 8,
    steadyDurationS: 10,
  })
  for (const other of [
    { faults: [{}] },
    { updates: {} },
    { peers: {} },
    { config: { scenario: 'crash' } },
  ])
    assert.deepEqual(steadyMark([steady, { ...steady, ...other }]), {})
})
