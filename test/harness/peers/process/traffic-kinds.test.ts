import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TrafficKinds } from '../../../../harness/peers/process/traffic-kinds.ts'

test('a datagram is divided among its probe, its membership updates and its application', () => {
  const kinds = new TrafficKinds({ sizeOf: () => 100 })
  const count = (kind, broadcasts, bytes) =>
    kinds.count({ from: 'me', message: { kind, broadcasts } }, bytes)
  const [dead, intent, event] = [
    { member: 'a', status: 'dead' },
    { isMembership: true },
    { key: '' },
  ]
  count('ack', [], 50)
  // Compression has halved these broadcasts.
  count('ack', [dead, intent, event], 50 + 150)
  count('gossip', [dead, { member: 'a', status: 'alive', metadata: 'update' }], 40)
  count('feed', [dead], 7)
  assert.deepEqual(kinds.bytes, { probes: 100, gossip: 120, stateSyncs: 7, application: 70 })
})
