import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openCost } from '../../../harness/cost/cost-setup.ts'
import { mockContext } from '../../support/mock-executor.ts'

test('only the two sides are read from the measurement that --all passes', async () => {
  const unknown = { name: 'no-such-subject', commit: null, checkout: '', subject: '' }
  const measured = { base: unknown, candidate: unknown, deadline: undefined }
  // The subject is refused when it is built, which is after the sides have been looked at.
  const opening = openCost(measured, { ...mockContext(), size: {}, seed: 1 }, 'traces')
  await assert.rejects(opening, { name: /UserError|UsageError/, message: /no-such-subject/ })
})
