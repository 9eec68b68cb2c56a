/** The fuzz target for the packet captures that `explain` reads. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { isPacketFile, PacketFileParser } from '../../../analysis/explain/captures/packet-file.ts'
import { inPieces } from '../../support/in-pieces.ts'
import { target } from '../target.ts'

const FOLDER = 'test/fixtures/flapping'
const PIECE_BYTES = 61
/** Only the first few packets of a capture are used, because mutating later ones reaches no new code. */
const HEAD_BYTES = 3000

export const packetFile = target({
  samples: ['packets.pcapng.gz', 'tcpdump-any.pcap.gz', 'tcpdump-lo.pcap.gz'].map((name) =>
    gunzipSync(readFileSync(`${FOLDER}/${name}`)).subarray(0, HEAD_BYTES),
  ),
  read: (input) => {
    isPacketFile(input)
    return packetsIn(input, input.length || 1)
  },
  holds: (whole, input) => {
    assert.equal(whole.sizes.length, whole.end.packets)
    assert.deepEqual(packetsIn(input, PIECE_BYTES), whole, 'it reads otherwise in pieces')
  },
})

function packetsIn(input: Buffer, pieceBytes: number) {
  const sizes: number[] = []
  const parser = new PacketFileParser(({ bytes }) => sizes.push(bytes.length))
  for (const piece of inPieces(input, pieceBytes)) parser.push(piece)
  return { sizes, end: parser.end() }
}
