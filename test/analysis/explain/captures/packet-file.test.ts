import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import {
  isPacketFile,
  PacketFileParser,
} from '../../../../analysis/explain/captures/packet-file.ts'
import { inPieces } from '../../../support/in-pieces.ts'

const FOLDER = new URL('../../../fixtures/flapping/', import.meta.url)
const fixture = (name: string) => gunzipSync(readFileSync(new URL(name, FOLDER)))

function read(file: Uint8Array, pieceBytes = file.length) {
  const packets: { readonly atS: number; readonly text: string }[] = []
  const parser = new PacketFileParser(({ atS, bytes }) => {
    packets.push({ atS, text: Buffer.from(bytes).toString('hex') })
  })
  for (const piece of inPieces(Buffer.from(file), pieceBytes)) parser.push(piece)
  return { seen: packets, ...parser.end() }
}

/** Compared as text, because printing a diff of thousands of values takes minutes. */
const textOf = ({ seen }: ReturnType<typeof read>) =>
  seen.map(({ atS, text }) => `${atS} ${text}`).join('\n')

describe('a packet capture', () => {
  for (const name of ['packets.pcapng.gz', 'tcpdump-any.pcap.gz', 'tcpdump-lo.pcap.gz']) {
    test(`${name} yields its IP packets for any chunk size`, () => {
      const whole = read(fixture(name))
      assert.ok(whole.seen.length > 50)
      assert.deepEqual([whole.others, whole.damage], [0, undefined])
      for (const { text, atS } of whole.seen) {
        assert.equal(text[0], '4')
        assert.equal(new Date(atS * 1000).getUTCFullYear(), 2026)
      }
      assert.ok(textOf(read(fixture(name), 97)) === textOf(whole))
    })
  }

  test('yields the same packets whether it was taken on all interfaces or on one', () => {
    const [all, one] = ['any', 'lo'].map((where) =>
      textOf(read(fixture(`tcpdump-${where}.pcap.gz`))),
    )
    assert.ok(all === one)
  })

  test('yields the complete packets if it is truncated', () => {
    const file = fixture('tcpdump-lo.pcap.gz')
    const { seen, damage } = read(file.subarray(0, -5))
    assert.equal(seen.length, read(file).seen.length - 1)
    assert.match(damage ?? '', /middle of a packet/)
  })

  test('is also read in the opposite byte order', () => {
    const header = Buffer.alloc(24 + 16 + 20)
    header.writeUInt32BE(0xa1b2c3d4)
    header.writeUInt32BE(101, 20)
    header.writeUInt32BE(1_700_000_000, 24)
    header.writeUInt32BE(250_000, 28)
    header.writeUInt32BE(20, 32)
    header[40] = 0x45
    assert.ok(isPacketFile(header))
    assert.deepEqual(
      read(header).seen.map(({ atS }) => atS),
      [1_700_000_000.25],
    )
  })

  test('is recognized by its signature', () => {
    for (const text of ['', 'ab', '2026-12-17T16:24:39Z [INFO]', '{"a":1}']) {
      assert.equal(isPacketFile(Buffer.from(text)), false)
    }
  })
})
