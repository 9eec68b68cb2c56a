import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TransferLog } from '../../../../harness/cluster/packets/transfer-log.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const [SYN, ACK, FIN, PUSH] = [2, 16, 17, 24]

/** Segments are [sentNs, arrivesNs, sequence, length, flags]. Returns [sentNs, arrivesNs, bytes]. */
function writesIn(segments) {
  const log = new TransferLog()
  for (const [sentNs, arrivesNs, sequence, length, flags] of segments) {
    const ends = { from: '10.0.0.1:40000', to: '10.0.0.2:9000' }
    const bytes = ipPacket({ protocol: 'tcp', ...ends, payload: new Uint8Array(length) })
    bytes.writeUInt32BE(sequence, 24)
    bytes[33] = flags
    log.add({ sentNs, arrivesNs, bytes })
  }
  return log.writes.map(({ sentNs, arrivesNs, bytes }) => [sentNs, arrivesNs, bytes])
}

test('the segments of one write are one message, and a bare ACK is not a message', () => {
  const segments = [
    [1, 2, 2 ** 32 - 1000, 1400, ACK],
    [3, 4, 400, 100, PUSH],
    [5, 6, 500, 0, ACK],
    [7, 8, 500, 30, PUSH],
  ]
  assert.deepEqual(writesIn(segments), [
    [1, 4, 1500],
    [7, 8, 30],
  ])
})

test('a header and its body are one message at the start of a connection, or if the header is a length', () => {
  const segments = [
    [0, 0, 0, 0, SYN],
    [1, 2, 1, 16, PUSH],
    [3, 4, 17, 100, PUSH],
    [1e9, 1e9, 117, 4, PUSH],
    [1e9 + 1, 1e9 + 1, 121, 30, PUSH],
    [1e9 + 2, 1e9 + 2, 151, 50, PUSH],
  ]
  assert.deepEqual(writesIn(segments), [
    [3, 4, 116],
    [1e9 + 1, 1e9 + 1, 34],
    [1e9 + 2, 1e9 + 2, 50],
  ])
})

test('the only message of a connection is complete with a prompt close', () => {
  const closedAt = (ns) =>
    writesIn([
      [0, 0, 0, 0, SYN],
      [1, 2, 1, 16, PUSH],
      [ns, ns + 1, 17, 0, FIN],
    ])
  assert.deepEqual([closedAt(9000), closedAt(1.5e6)], [[[9000, 9001, 16]], [[1, 2, 16]]])
})

test('a lost write, and those behind it, arrive with the retransmission', () => {
  const segments = [
    [1, null, 0, 30, PUSH],
    [2, 3, 30, 20, PUSH],
    [200, null, 0, 30, PUSH],
    [600, 601, 0, 30, PUSH],
    [700, 701, 30, 20, PUSH],
  ]
  assert.deepEqual(writesIn(segments), [
    [1, 601, 30],
    [2, 601, 20],
  ])
})
