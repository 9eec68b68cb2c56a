import assert from 'node:assert/strict'
import { createCipheriv } from 'node:crypto'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { readMemberlistDatagram } from '../../../../analysis/readers/memberlist/datagram.ts'
import { compound, DATAGRAMS, datagram } from '../../../support/memberlist-datagrams.ts'

const read = readMemberlistDatagram
const PING = {
  kind: 'ping',
  sequence: 1,
  name: 'fakenode',
  source: { name: 'realserf', address: '127.0.0.1:17946' },
} as const
const names = Object.keys(DATAGRAMS) as (keyof typeof DATAGRAMS)[]
const some = fc.constantFrom(...names).map(datagram)

describe('a memberlist datagram', () => {
  test('is parsed for every message type', () => {
    assert.deepEqual(read(datagram('ping')), { messages: [PING] })
    assert.deepEqual(read(datagram('ack')), { messages: [{ kind: 'ack', sequence: 556 }] })
    assert.deepEqual(read(datagram('nack')), { messages: [{ kind: 'nack', sequence: 555 }] })
    const suspicion = { kind: 'suspect', name: 'fakenode', incarnation: 1, by: 'realserf' }
    assert.deepEqual(read(datagram('suspect')), { messages: [suspicion] })
    const alive = { kind: 'alive', name: 'realserf', incarnation: 2, address: '127.0.0.1:17946' }
    assert.deepEqual(read(datagram('alive')), { messages: [alive] })
    assert.deepEqual(read(datagram('user')), { messages: [{ kind: 'user' }] })
    assert.deepEqual(read(datagram('compressed')), { messages: [{ kind: 'ack', sequence: 99 }] })
  })

  test('yields its messages in order, and only the complete ones if it was truncated', () => {
    const both = compound([datagram('ping'), compound([datagram('user'), datagram('nack')])])
    const nack = { kind: 'nack', sequence: 555 } as const
    assert.deepEqual(read(both).messages, [PING, { kind: 'user' }, nack])
    assert.deepEqual(read(both.subarray(0, 100)), { messages: [PING], problem: 'cut off' })
  })

  test('is parsed after its label is removed', () => {
    const label = Buffer.from('blue')
    const labelled = Buffer.concat([Uint8Array.of(244, label.length), label, datagram('nack')])
    assert.equal(read(labelled).messages[0]?.kind, 'nack')
  })

  test('is decrypted with its key, and reported as encrypted without it', () => {
    for (const version of [0, 1]) {
      const label = Buffer.from('green')
      const nonce = Buffer.alloc(12, 5)
      const cipher = createCipheriv('aes-128-gcm', Buffer.alloc(16, 7), nonce).setAAD(label)
      const fill =
        version === 0 ? Buffer.alloc(16 - (datagram('ack').length % 16)) : Buffer.alloc(0)
      const text = Buffer.concat([datagram('ack'), fill.fill(fill.length)])
      const sealed = [cipher.update(text), cipher.final(), cipher.getAuthTag()]
      const bytes = Buffer.concat([
        Uint8Array.of(244, label.length, ...label, version),
        nonce,
        ...sealed,
      ])
      assert.equal(read(bytes).problem, 'unreadable, or encrypted')
      const opened = read(bytes, (given, authenticated) => {
        assert.deepEqual([...authenticated], [...label])
        assert.deepEqual([...given], [...Buffer.concat([nonce, ...sealed])])
        return text
      })
      assert.deepEqual(opened, { messages: [{ kind: 'ack', sequence: 556 }] })
      assert.equal(read(bytes, () => undefined).problem, 'unreadable, or encrypted')
    }
  })

  test('is reported with a reason if it is damaged or of an unknown type', () => {
    const damaged = datagram('alive')
    damaged[20] = 0
    assert.deepEqual(read(damaged), { messages: [], problem: 'wrong checksum' })
    assert.deepEqual(read(Uint8Array.of()), { messages: [], problem: 'empty' })
    assert.deepEqual(read(Uint8Array.of(99, 1)), { messages: [], problem: 'type 99' })
    assert.deepEqual(read(Uint8Array.of(2, 0x80)), { messages: [], problem: 'unreadable' })
    assert.equal(read(datagram('compressed').subarray(0, -2)).problem, 'wrongly compressed')
  })

  test('never throws for any input', async () => {
    await fc.assert(
      fc.property(some, fc.nat(80), fc.integer({ min: 0, max: 255 }), (bytes, at, value) => {
        const changed = Uint8Array.from(bytes)
        changed[at % changed.length] = value
        for (const each of [changed, bytes.subarray(0, at)]) {
          const { messages, problem } = read(each)
          assert.ok(messages.length > 0 || problem !== undefined)
        }
      }),
    )
    await fc.assert(fc.property(fc.uint8Array(), (bytes) => void read(bytes)))
  })

  test('cannot exhaust the parser with deeply nested compound messages or lists', () => {
    const depth = 16_000
    const nested = Buffer.alloc(4 * depth)
    for (let level = 0; level < depth; level++) {
      nested.writeUInt32BE(0x07010000 + 4 * (depth - level - 1), 4 * level)
    }
    assert.equal(read(nested).problem, 'empty')
    const lists = Buffer.concat([Uint8Array.of(2, 0x81, 0xa1, 0x41), Buffer.alloc(60_000, 0x91)])
    assert.equal(read(lists).problem, 'unreadable')
  })
})
