import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TrafficTable } from '../../../../../harness/cluster/simulation/agent/traffic-table.ts'

test('datagrams are counted by member, direction and kind', () => {
  const traffic = new TrafficTable(15)
  traffic.sent(500, 'gossip', 100)
  traffic.sent(500, 'gossip', 50)
  traffic.received(3, 'gossip', 100)
  traffic.received(3, 'ping', 40)
  traffic.answered(3, 700)
  const nothing = { malformed: {}, sendErrors: {} }
  const plain = { count: 1, bytes: 15 }
  assert.deepEqual(traffic.of(500), {
    sent: { gossip: { count: 2, bytes: 150 } },
    received: {},
    ...nothing,
  })
  assert.deepEqual(traffic.of(3), {
    sent: { ping: plain },
    received: { ping: { count: 1, bytes: 40 }, ack: plain, gossip: { count: 1, bytes: 100 } },
    ...nothing,
  })
  assert.deepEqual(traffic.of(700), { sent: { ack: plain }, received: { ping: plain }, ...nothing })
  assert.deepEqual(traffic.of(9999), { sent: {}, received: {}, ...nothing })
})
