import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  MESSAGE_BYTES_MAX_BARE,
  type MemberUpdate,
  type Message,
} from '../../../agent/protocol/message.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage, HEADER_BYTES } from '../../../agent/wire/codec.ts'
import { originOf, seal } from '../../../agent/wire/seal.ts'
import { updateSizeBytes } from '../../../agent/wire/update-codec.ts'
import { address, member, message } from '../../support/arbitrary-messages.ts'

const KEY = clusterKeys('test', 'secret').datagrams
const SELF = '127.0.0.1:9000'

function encoded(one: Message, self = SELF): Uint8Array {
  const buffer = new Uint8Array(65_507)
  return buffer.slice(0, encodeMessage(one, KEY, buffer, self))
}

describe('a message', () => {
  test('survives encoding and decoding', async () => {
    await fc.assert(
      fc.property(message, address, (one, self) => {
        const decoded = decodeMessage(encoded(one, self), self, KEY)
        assert.deepEqual(decoded, { ok: true, value: one })
      }),
    )
  })

  test('is fifteen bytes when it is a plain ping', () => {
    assert.equal(encoded({ kind: 'ping', sequence: 1, updates: [] }).length, 15)
  })

  test('is twenty-five bytes longer with a context', () => {
    const context = { traceId: 'ab'.repeat(16), spanId: 'cd'.repeat(8), sampled: true }
    assert.equal(encoded({ kind: 'ping', sequence: 1, context, updates: [] }).length, 40)
  })

  test('is never larger than the protocol counts on', async () => {
    await fc.assert(
      fc.property(message, (one) => {
        const news = one.updates.reduce((sum, update) => sum + updateSizeBytes(update, SELF), 0)
        return encoded(one).length <= MESSAGE_BYTES_MAX_BARE + news
      }),
    )
  })

  test('has a pinned encoding, so that versions interoperate', () => {
    const updates: MemberUpdate[] = [
      { member: SELF, status: 'alive', incarnation: 2, metadata: 'm' },
      { member: '10.0.0.2:9001', status: 'suspect', incarnation: 0, by: '[::1]:9000' },
    ]
    const bytes = encoded({ kind: 'ack', sequence: 0x01020304, updates })
    assert.equal(
      Buffer.from(bytes).toString('hex'),
      'f502' +
        'ca25407319edf46d' +
        '0101020304' +
        '08020001' +
        '6d' +
        '950a0000022329' +
        '00' +
        '000000000000000000000000000000012328',
    )
  })

  test('about its sender takes the address that it came from', () => {
    const bytes = encoded({
      kind: 'gossip',
      updates: [{ member: SELF, status: 'alive', incarnation: 1 }],
    })
    assert.ok(bytes.length < HEADER_BYTES + 8)
    const decoded = decodeMessage(bytes, SELF, KEY)
    assert.ok(decoded.ok)
    assert.equal(decoded.value.updates[0]?.member, SELF)
  })

  test('is accepted only from the address that sent it', async () => {
    await fc.assert(
      fc.property(message, address, address, (one, self, other) => {
        fc.pre(self !== other)
        const decoded = decodeMessage(encoded(one, self), other, KEY)
        assert.equal(decoded.ok ? 'ok' : decoded.problem.kind, 'wrong-key')
      }),
    )
  })
})

describe('invalid datagrams', () => {
  test('never throw, whatever they are', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        assert.equal(typeof decodeMessage(bytes, SELF, KEY).ok, 'boolean')
      }),
      { numRuns: 2000 },
    )
  })

  test('are detected when one byte is changed or the end is missing', async () => {
    await fc.assert(
      fc.property(message, fc.nat(), fc.integer({ min: 1, max: 255 }), (one, at, by) => {
        const bytes = encoded(one)
        const changed = bytes.slice()
        const index = at % bytes.length
        changed[index] = (changed[index] ?? 0) ^ by
        assert.equal(decodeMessage(changed, SELF, KEY).ok, false)
        assert.equal(decodeMessage(bytes.subarray(0, index), SELF, KEY).ok, false)
      }),
      { numRuns: 1000 },
    )
  })

  test('with a valid tag never throw or read past the end', async () => {
    await fc.assert(
      fc.property(message, fc.uint8Array({ maxLength: 60 }), fc.nat(), (one, tail, cut) => {
        // A forged message: the body of a true one, cut and continued with junk, sealed anew.
        const body = [...encoded(one).subarray(HEADER_BYTES), ...tail]
        const bytes = sealed([
          ...encoded(one).subarray(10, HEADER_BYTES),
          ...body.slice(0, cut % 80),
        ])
        const decoded = decodeMessage(bytes, SELF, KEY)
        if (!decoded.ok) assert.ok(decoded.problem.offsetBytes <= bytes.length)
      }),
      { numRuns: 2000 },
    )
  })

  test('of another cluster, or of one with another key, are refused', () => {
    const bytes = encoded({ kind: 'ping', sequence: 1, updates: [] })
    for (const { datagrams, streams } of [
      clusterKeys('other', 'secret'),
      clusterKeys('test', 'other'),
      clusterKeys('test'),
      { datagrams: clusterKeys('test', 'secret').streams, streams: KEY },
    ]) {
      assert.notEqual(datagrams, streams)
      const decoded = decodeMessage(bytes, SELF, datagrams)
      assert.deepEqual(decoded, { ok: false, problem: { kind: 'wrong-key', offsetBytes: 2 } })
    }
  })

  const cases: readonly (readonly [string, Uint8Array, string])[] = [
    ['too short', Uint8Array.of(0xf5, 2), 'too-short'],
    [
      'of another version',
      Uint8Array.of(0xf5, 3, ...new Array<number>(13).fill(0)),
      'wrong-version',
    ],
    ['of an unknown kind', sealed([0x0f, 0, 0, 0, 0]), 'unknown-kind'],
    ['of a kind to come', sealed([0x40, 0, 0, 0, 0]), 'unknown-kind'],
    ['cut in the context', sealed([0x10, 0, 0, 0, 0, 1, 2]), 'truncated'],
    ['with a target of no form', sealed([0x03, 0, 0, 0, 0, 9]), 'bad-address'],
    ['with a member of no form', sealed([0, 0, 0, 0, 0, 0x30, 0, 0, 0, 0]), 'bad-update'],
  ]
  for (const [what, bytes, kind] of cases) {
    test(`are classified correctly for ${what}`, () => {
      const decoded = decodeMessage(bytes, SELF, KEY)
      assert.equal(decoded.ok ? 'ok' : decoded.problem.kind, kind)
    })
  }
})

/** What `updateSizeBytes` promises the protocol. */
test('the size of an update is what it takes on the wire', async () => {
  await fc.assert(
    fc.property(member, address, (update, self) => {
      const without = encoded({ kind: 'gossip', updates: [update] }, self).length
      const withIt = encoded({ kind: 'gossip', updates: [update, update] }, self).length
      assert.equal(withIt - without, updateSizeBytes(update, self))
    }),
  )
})

/** A datagram with this content after a valid tag. */
function sealed(content: readonly number[]): Uint8Array {
  const bytes = Uint8Array.of(0xf5, 2, ...new Array<number>(8).fill(0), ...content)
  seal(bytes, bytes.length, originOf(SELF, KEY), KEY)
  return bytes
}
