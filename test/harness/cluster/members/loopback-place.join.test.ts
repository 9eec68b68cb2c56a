import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loopbackPlace } from '../../../../harness/cluster/members/loopback-place.ts'
import { claimPort } from '../../../../harness/machine/port-claims.ts'

/** Below the ephemeral ports, and used by no other test. */
const PORT = 7391

test('a member that joins a started cluster gets its fixed port, until the cluster ends', async () => {
  const resources = new AsyncDisposableStack()
  const program = { name: 'mine', ports: () => PORT }
  const place = await loopbackPlace({ program }, undefined, resources)
  {
    await using _cluster = resources.move()
    assert.deepEqual(await place.take(1), [`127.0.0.1:${PORT}`])
    assert.equal(await claimPort(PORT), undefined)
  }
  using claim = await claimPort(PORT)
  assert.notEqual(claim, undefined)
})
