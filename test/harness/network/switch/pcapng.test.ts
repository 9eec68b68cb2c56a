import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  interfaceBlock,
  PACKET_OVERHEAD_BYTES,
  sectionBlock,
  statisticsBlock,
  writePacket,
} from '../../../../harness/network/switch/pcapng.ts'

/** The blocks of a file by type and body, as any reader walks through them. */
function blocksOf(file: Buffer): { readonly type: number; readonly body: Buffer }[] {
  const blocks = []
  for (let at = 0; at < file.length;) {
    const length = file.readUInt32LE(at + 4)
    assert.equal(length % 4, 0)
    assert.equal(file.readUInt32LE(at + length - 4), length, 'the length stands at both ends')
    blocks.push({ type: file.readUInt32LE(at), body: file.subarray(at + 8, at + length - 4) })
    at += length
  }
  return blocks
}

test('a file has a section, an interface per member, packets, and counts of omitted packets', () => {
  const blocks = blocksOf(
    Buffer.concat([
      sectionBlock('swimbench', 5n),
      interfaceBlock('10.77.0.1'),
      statisticsBlock(0, 5, 7),
    ]),
  )
  assert.deepEqual(
    blocks.map(({ type }) => type),
    [0x0a0d0d0a, 1, 5],
  )
  assert.ok(blocks[1]?.body.includes('10.77.0.1'))
  assert.equal(blocks[2]?.body.readBigUInt64LE(16), 7n)
})

test('a packet is stored whole, with its time to the nanosecond and its comment', async () => {
  const anyPacket = fc.record({
    bytes: fc.uint8Array({ minLength: 1, maxLength: 1500 }),
    sentS: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
    sentNs: fc.integer({ min: 0, max: 999_999_999 }),
    comment: fc.stringMatching(/^[ -~]{0,80}$/),
    start: fc.nat({ max: 9 }),
  })
  await fc.assert(
    fc.property(anyPacket, ({ bytes, sentS, sentNs, comment, start }) => {
      const memory = Buffer.concat([Buffer.alloc(start, 1), bytes])
      // The buffer's previous content must not leak into the padding.
      const target = Buffer.alloc(2000, 0xff)
      const packet = { bytes: memory, start, sizeBytes: bytes.length, sentS, sentNs }
      const end = writePacket(target, 8, 3, packet, 70_000, comment)
      assert.ok(end - 8 <= bytes.length + comment.length + PACKET_OVERHEAD_BYTES)
      const [block] = blocksOf(target.subarray(8, end))
      assert.equal(block?.type, 6)
      const { body } = block
      assert.equal(body.readUInt32LE(0), 3)
      const time = (BigInt(body.readUInt32LE(4)) << 32n) + BigInt(body.readUInt32LE(8))
      assert.equal(time, BigInt(sentS) * 1_000_000_000n + BigInt(sentNs))
      assert.equal(body.readUInt32LE(12), bytes.length)
      assert.deepEqual(body.subarray(20, 20 + bytes.length), Buffer.from(bytes))
      const options = body.subarray(20 + Math.ceil(bytes.length / 4) * 4)
      assert.equal(options.readUInt32LE(4), 70_000)
      assert.equal(options.toString('latin1', 12, 12 + options.readUInt16LE(10)), comment)
      assert.equal(options.readUInt32LE(options.length - 4), 0, 'the end of the options')
    }),
  )
})
