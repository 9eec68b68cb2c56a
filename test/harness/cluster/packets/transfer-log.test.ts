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

/** A step is [ms after the call began, whether the server writes, payload]. Returns the last call's messages as [ms, bytes]. */
function lastCallOf(stepsOf, opening = []) {
  const log = new TransferLog()
  const calls = [[[0, false, '']], opening, ...Array.from({ length: 20 }, (_, at) => stepsOf(at))]
  const sequences = [0, 0]
  for (const [call, steps] of calls.entries())
    for (const [ms, isServer, text] of steps) {
      const ends = ['10.0.0.1:40000', '10.0.0.2:9000']
      const [from, to] = isServer ? ends.reverse() : ends
      const bytes = ipPacket({ protocol: 'tcp', from, to, payload: Buffer.from(text, 'latin1') })
      bytes.writeUInt32BE(sequences[Number(isServer)], 24)
      sequences[Number(isServer)] += text.length
      bytes[33] = text === '' ? SYN : PUSH
      const sentNs = 1e6 * (1000 * call + ms)
      log.add({ sentNs, arrivesNs: sentNs, bytes })
    }
  const messages = log.writes.map(({ sentNs, bytes }) => [sentNs / 1e6 - 21_000, bytes])
  return messages.filter(([ms]) => ms >= 0)
}

const record = (bytes) => `\x17\x03\x03\0${String.fromCharCode(bytes + 17)}`.padEnd(bytes + 22, 'x')
const OFFERS_HTTP2 = [[0, false, '\x16\x03\x01\0\x20\x01\x02h2']]
const BODY = '{"type":"state","from":40001}'

// biome-ignore format: one case per line
const CALLS = [
  ['a length of one byte', [[0, false, BODY], [1, true, '\x1d'], [31, true, BODY]], [[0, 29], [31, 30]]],
  ['the length of a netstring', [[0, false, BODY], [1, true, '29:'], [31, true, `${BODY},`]], [[0, 29], [31, 33]]],
  ['an encrypted length', [[0, false, record(40)], [1, true, record(4)], [31, true, record(40)]], [[0, 62], [31, 88]]],
  ['a late message of the server’s own', [[0, false, record(40)], [1, true, record(20)], [600, true, record(90)]], [[0, 62], [1, 42], [600, 112]]],
  ['early headers and a body of a control frame’s size', [[0, false, record(60)], [1, true, record(11)], [31, true, record(13)]], [[0, 82], [31, 68]], OFFERS_HTTP2],
  ['an empty gRPC call', [[0, false, record(43)], [30, true, record(26)]], [[0, 65], [30, 48]], OFFERS_HTTP2],
  ['PINGs around an empty call', [[0, false, record(43)], [1, true, record(30)], [2, false, record(17)], [30, true, record(50)], [31, false, record(30)], [60, true, record(17)]], [[0, 65], [30, 72]], OFFERS_HTTP2],
]

for (const [name, steps, expected, opening] of CALLS)
  test(`the messages are found beside ${name}`, () =>
    assert.deepEqual(
      lastCallOf(() => steps, opening),
      expected,
    ))

test('a delimiter that is sometimes written by itself belongs to its message', () => {
  const stepsOf = (at) => [
    ...(at % 3 === 1
      ? [
          [0, false, BODY],
          [5, false, '\n'],
        ]
      : [[0, false, `${BODY}\n`]]),
    [6, true, 'ack from 9000\n'],
  ]
  assert.deepEqual(lastCallOf(stepsOf), [
    [5, 30],
    [6, 14],
  ])
})
