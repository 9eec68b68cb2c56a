import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { PacketReader, type SeenPacket } from '../../../harness/network/packet-reader.ts'
import {
  interfaceBlock,
  sectionBlock,
  UNKEPT_PACKET,
  writePacket,
} from '../../../harness/network/switch/pcapng.ts'

const EPOCH_NS = 1_765_972_187_123_456_789n
const SENT_NS = 86_400_000_000_007n
const HELD_NS = 70_000

/** A packet's block, sent `SENT_NS` after the epoch. */
function packetBlock(text: string, comment: string): Buffer {
  const bytes = Buffer.from(text)
  const atNs = EPOCH_NS + SENT_NS
  const sentS = Number(atNs / 1_000_000_000n)
  const sentNs = Number(atNs % 1_000_000_000n)
  const target = Buffer.alloc(2000)
  const packet = { bytes, start: 0, sizeBytes: bytes.length, sentS, sentNs }
  return target.subarray(0, writePacket(target, 0, 0, packet, HELD_NS, comment))
}

describe('the packets of a virtual network', () => {
  const unkept = packetBlock('unkept', '')
  unkept.writeUInt32LE(UNKEPT_PACKET)
  const before = Buffer.concat([
    sectionBlock('swimbench', EPOCH_NS),
    interfaceBlock('10.77.0.1'),
    packetBlock('first', 'delayed by 1.500 ms'),
  ])
  const after = packetBlock('lost', 'lost')
  const stream = Buffer.concat([before, unkept, after])

  test('are read with their times, however the stream is chunked', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(stream.length)), (cuts) => {
        const reader = new PacketReader()
        const seen: (Omit<SeenPacket, 'bytes'> & { text: string })[] = []
        const places = [0, ...cuts.sort((a, b) => a - b), stream.length]
        const kept = places.map((place, index) =>
          reader.take(stream.subarray(places[index - 1] ?? 0, place), {
            packet: ({ bytes, ...times }) => void seen.push({ text: bytes.toString(), ...times }),
          }),
        )
        const sentNs = Number(SENT_NS)
        assert.deepEqual(seen, [
          { text: 'first', sentNs, arrivesNs: sentNs + 1_500_000 },
          { text: 'unkept', sentNs, arrivesNs: sentNs + HELD_NS },
          { text: 'lost', sentNs, arrivesNs: null },
        ])
        assert.deepEqual(Buffer.concat(kept), Buffer.concat([before, after]))
      }),
    )
  })

  test('are distinguished from other capture files', () => {
    assert.throws(() => new PacketReader().take(Buffer.alloc(100)), /virtual network/)
  })
})
