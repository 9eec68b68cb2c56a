import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shouldAbandon } from '../../../../harness/compare/blocks/stopping.ts'

test('a measurement waits for blame whichever side seems to be at fault', () => {
  const abandons = (...failed: number[]) => {
    const [base, candidate] = failed.map((failed) => ({ runs: 20, failed, exited: 0 }))
    return shouldAbandon({ blocks: [], failures: { base, candidate } } as never, 2)
  }
  assert.deepEqual([abandons(2, 1), abandons(1, 2), abandons(2, 2)], [false, false, true])
})
