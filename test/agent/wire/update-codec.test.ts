import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Reader } from '../../../agent/wire/reader.ts'
import { readUpdate, updateSizeBytes, writeUpdate } from '../../../agent/wire/update-codec.ts'
import { Writer } from '../../../agent/wire/writer.ts'

const SELF = '127.0.0.1:9000'
/** Alive, about its sender. */
const HEAD = 0x00

function read(...incarnation: readonly number[]): ReturnType<typeof readUpdate> {
  return readUpdate(new Reader(Uint8Array.of(HEAD, ...incarnation), 0), SELF)
}

test('any incarnation survives encoding and decoding, and small ones take one byte', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.nat({ max: 300 }), fc.maxSafeNat()), (incarnation) => {
      const update = { member: SELF, status: 'alive', incarnation } as const
      const bytes = new Uint8Array(updateSizeBytes(update, SELF))
      const writer = new Writer(bytes, 0)
      writeUpdate(writer, update, SELF)
      assert.equal(writer.offset, bytes.length)
      assert.ok(incarnation > 127 || bytes.length === 2)
      assert.deepEqual(readUpdate(new Reader(bytes, 0), SELF), update)
    }),
  )
})

test('an incarnation that is too large, overlong or truncated is rejected', () => {
  assert.equal(read(0x7f)?.incarnation, 127)
  assert.equal(read(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f), undefined, 'beyond 2⁵³−1')
  assert.equal(read(0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01), undefined, 'nine bytes')
  assert.equal(read(0x81, 0x00), undefined, 'one byte more than it needs')
  assert.equal(read(0x81), undefined, 'cut')
})
