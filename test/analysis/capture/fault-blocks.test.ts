import assert from 'node:assert/strict'
import { test } from 'node:test'
import { faultsTitle } from '../../../analysis/capture/fault-blocks.ts'

test('a steady capture is titled with network faults only if it had some', () => {
  const titleWith = (faults) => faultsTitle({ scenario: { name: 'steady' }, faults })
  assert.deepEqual([[], [{ kind: 'loss' }]].map(titleWith), ['', ' with network faults'])
})
