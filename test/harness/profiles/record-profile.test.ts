import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startCommand } from '../../../harness/machine/command.ts'
import { backendFor } from '../../../harness/profiles/record-profile.ts'

test('Node is profiled through its inspector, and any other process with perf', async () => {
  await using other = await startCommand('sleep', ['60'])
  assert.equal(await backendFor({ pid: process.pid }), 'inspector')
  assert.equal(await backendFor({ pid: other.pid }), 'perf')
  assert.equal(await backendFor({}), 'inspector')
})
