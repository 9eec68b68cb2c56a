/** Captured datagrams are decoded without the cluster key, and other traffic is not mistaken for them. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Message } from '../../../agent/protocol/message.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../../agent/wire/codec.ts'
import { describeDatagram } from '../../../agent/wire/describe-datagram.ts'
import { message } from '../../support/arbitrary-messages.ts'

const SELF = '127.0.0.1:9000'
const KEY = clusterKeys('test', 'a key that nobody has kept').datagrams

function datagram(one: Message): Uint8Array {
  const buffer = new Uint8Array(65_507)
  return buffer.slice(0, encodeMessage(one, KEY, buffer, SELF))
}

describe('a captured datagram', () => {
  test('is decoded for every kind of message', async () => {
    await fc.assert(
      fc.property(message, (one) => {
        const read = describeDatagram(datagram(one))
        assert.equal(read?.kind, one.kind)
        assert.equal(read?.sequence, 'sequence' in one ? one.sequence : undefined)
        assert.equal(read?.updates.length, one.updates.length)
      }),
    )
  })

  test('is described in text', () => {
    const updates = [{ member: '10.0.0.1:1', status: 'suspect', incarnation: 0, by: SELF }] as const
    const target = '10.0.0.2:9001'
    const textOf = (one: Message) => describeDatagram(datagram(one))?.text
    assert.equal(textOf({ kind: 'ping', sequence: 42, updates: [] }), 'ping #42')
    assert.equal(
      textOf({ kind: 'ping-req', sequence: 7, target, updates }),
      'ping-req #7 for 10.0.0.2:9001, 1 update',
    )
    assert.equal(textOf({ kind: 'gossip', updates }), 'gossip, 1 update')
  })

  test('that is truncated is decoded as far as possible', () => {
    const member = { status: 'alive', incarnation: 1, metadata: 'm'.repeat(20) } as const
    const updates = [1, 2, 3].map((port) => ({ ...member, member: `10.0.0.1:${port}` }))
    const bytes = datagram({ kind: 'ack', sequence: 5, updates })
    assert.equal(
      describeDatagram(bytes.subarray(0, 64), bytes.length)?.text,
      'ack #5, at least 1 update',
    )
  })

  test('of another protocol yields undefined, and never throws', async () => {
    const others = ['GET / HTTP/1.1\r\n\r\n', '\u0001'.repeat(40), 'ping 1 from somebody else']
    for (const text of others) assert.equal(describeDatagram(Buffer.from(text)), undefined)
    const bytes = fc.uint8Array({ maxLength: 100 })
    await fc.assert(
      fc.property(bytes, bytes, (one, rest) => {
        assert.equal(describeDatagram(one.length > 0 ? one.with(0, 0x7f) : one), undefined)
        describeDatagram(Uint8Array.of(0xf5, 2, ...rest))
      }),
      { numRuns: 5000 },
    )
  })
})
