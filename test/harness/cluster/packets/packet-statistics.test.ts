import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PacketStatistics } from '../../../../harness/cluster/packets/packet-statistics.ts'

test('piggybacked gossip does not count in the size of an ack', () => {
  const statistics = new PacketStatistics()
  const send = (sizeBytes: number, kinds: string[], applicationMessages = 0): void => {
    const decoded = { messages: kinds.map((kind) => ({ kind })), applicationMessages }
    statistics.addDatagram({
      from: 'a',
      to: 'b',
      sizeBytes,
      decoded,
      seen: { arrivesNs: 1 },
    } as never)
  }
  send(18, ['ack'])
  send(18, ['ack'])
  send(100, ['ack', 'update'])
  send(90, ['ack'], 1)
  send(160, ['update', 'update'])
  assert.deepEqual(statistics.sentByContent('a'), {
    ack: { count: 2, bytes: 36 },
    'ack with gossip': { count: 2, bytes: 190 },
    gossip: { count: 1, bytes: 160 },
  })
  assert.deepEqual(statistics.trafficOf('a').totals().sent.ack, { count: 4, bytes: 226 })
})
