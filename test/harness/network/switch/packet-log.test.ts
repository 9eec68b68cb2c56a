import assert from 'node:assert/strict'
import { platform } from 'node:os'
import { test } from 'node:test'

/** A descriptor that is never read. */
const NOWHERE = -1

test('with a slow reader, arrival records are still buffered, and omitted ones are counted', {
  skip: platform() !== 'linux',
}, async () => {
  const { PacketLog } = await import('../../../../harness/network/switch/packet-log.ts')
  const { SwitchClock } = await import('../../../../harness/network/switch/switch-clock.ts')
  const listensAt = { address: '127.0.0.1', port: 9000 }
  const log = new PacketLog(NOWHERE, new SwitchClock(), 1e9, { isWatched: true, listensAt })
  const packet = { bytes: Buffer.alloc(1000), start: 0, sizeBytes: 1000, sentS: 0, sentNs: 0 }
  const own = log.addInterface('10.77.0.1')
  for (let count = 0; count < 5000; count++) log.add(own, packet, '', 0, 0)
  assert.ok(log.takeLosses().unrecorded > 0)
  for (let number = 0; number < 10_000; number++) log.addCrossed({ from: 1, number }, 0, 0)
  assert.equal(log.takeLosses().unrecorded, 0)
  for (let number = 0; number < 100_000; number++) log.addCrossed({ from: 1, number }, 0, 0)
  assert.ok(log.takeLosses().unrecorded > 0)
})
