import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stopTimeoutMs } from '../../../../harness/cluster/processes/stop-timeout.ts'
import { UserError } from '../../../../harness/machine/errors.ts'

test('a member has thirty seconds to exit, or the time that its user gives it', () => {
  assert.deepEqual(
    ['', '1s', '1m30s'].map((text) => stopTimeoutMs(text)),
    [30_000, 1000, 90_000],
  )
  for (const text of ['30', 'soon', '0', '2h']) assert.throws(() => stopTimeoutMs(text), UserError)
})
