/** The fast path from a plain ping to its ack agrees with the codec, and declines every other datagram. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Message } from '../../../agent/protocol/message.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage, HEADER_BYTES } from '../../../agent/wire/codec.ts'
import { writePlainAck } from '../../../agent/wire/plain-ack.ts'
import { originOf } from '../../../agent/wire/seal.ts'
import { SipHash } from '../../../agent/wire/siphash.ts'
import { address, message } from '../../support/arbitrary-messages.ts'

const SELF = '127.0.0.1:9000'
const PEER = '127.0.0.1:9001'
const u32 = fc.integer({ min: 0, max: 0xffff_ffff })

const key = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((bytes) => new SipHash(bytes))
const KEY = clusterKeys('test').datagrams

function encoded(what: Message, by: SipHash, sender = PEER): Uint8Array {
  const buffer = new Uint8Array(65_536)
  return buffer.slice(0, encodeMessage(what, by, buffer, sender))
}

/** The ack that was written; undefined when none was. */
function answer(bytes: Uint8Array, by: SipHash, sender = PEER): Uint8Array | undefined {
  const into = new Uint8Array(1400).fill(0xa5)
  const { host, port } = originOf(sender, by)
  const isWritten = writePlainAck(bytes, host, port, by, into, originOf(SELF, by))
  assert.ok(into.subarray(isWritten ? HEADER_BYTES : 0).every((byte) => byte === 0xa5))
  return isWritten ? into.slice(0, HEADER_BYTES) : undefined
}

describe('a plain ack', () => {
  test('to every plain ping of the cluster is the ack that the codec would have made', async () => {
    await fc.assert(
      fc.property(key, u32, (by, sequence) => {
        const ping = encoded({ kind: 'ping', sequence, updates: [] }, by)
        const before = ping.slice()
        const ack = encoded({ kind: 'ack', sequence, updates: [] }, by, SELF)
        assert.deepEqual(answer(ping, by), ack)
        assert.deepEqual(ping, before)
      }),
      { numRuns: 2000 },
    )
  })

  test('is not written for another kind of message, or a ping with trace context or updates', async () => {
    await fc.assert(
      fc.property(message, (what) => {
        const isPlain =
          what.kind === 'ping' && what.context === undefined && what.updates.length === 0
        assert.equal(answer(encoded(what, KEY), KEY) !== undefined, isPlain)
      }),
      { numRuns: 1000 },
    )
  })

  test('is not written for a ping that has a flipped bit, or is truncated or extended', async () => {
    await fc.assert(
      fc.property(u32, (sequence) => {
        const ping = encoded({ kind: 'ping', sequence, updates: [] }, KEY)
        for (let bit = 0; bit < HEADER_BYTES * 8; bit++) {
          const damaged = ping.slice()
          damaged[bit >> 3] = (damaged[bit >> 3] ?? 0) ^ (1 << (bit & 7))
          assert.equal(answer(damaged, KEY), undefined, `bit ${bit}`)
        }
        for (let length = 0; length < HEADER_BYTES; length++) {
          assert.equal(answer(ping.subarray(0, length), KEY), undefined)
        }
        assert.equal(answer(Uint8Array.of(...ping, 0), KEY), undefined)
      }),
    )
  })

  test('is not written for a ping with another key, or one replayed from another address', async () => {
    await fc.assert(
      fc.property(key, u32, address, (other, sequence, thief) => {
        fc.pre(thief !== PEER)
        const ping = { kind: 'ping', sequence, updates: [] } as const
        assert.equal(answer(encoded(ping, other), KEY), undefined)
        assert.equal(answer(encoded(ping, KEY), KEY, thief), undefined)
      }),
    )
  })

  test('is written for arbitrary bytes exactly when the codec reads them as a plain ping', async () => {
    const plain = u32.map((sequence) => encoded({ kind: 'ping', sequence, updates: [] }, KEY))
    const bytes = fc.oneof(
      plain,
      fc.uint8Array({ minLength: HEADER_BYTES, maxLength: HEADER_BYTES }),
      fc.uint8Array({ maxLength: 60 }),
    )
    await fc.assert(
      fc.property(bytes, (junk) => {
        const decoded = decodeMessage(junk, PEER, KEY)
        const isPing = decoded.ok && decoded.value.kind === 'ping' && junk.length === HEADER_BYTES
        assert.equal(answer(junk, KEY) !== undefined, isPing)
      }),
      { numRuns: 2000 },
    )
  })
})
