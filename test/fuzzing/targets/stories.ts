/** Fuzz targets for the inputs of `explain`: member logs and packet captures. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import {
  explain,
  findingsOf,
  isPacketFile,
  LogsByHost,
  mergeLogs,
  PacketFileParser,
} from '../../../analysis/index.ts'
import { inPieces } from '../../support/in-pieces.ts'
import { fileText, target, withLines } from '../target.ts'

const FOLDER = 'test/fixtures/flapping'
const PIECE_BYTES = 61
/** Only the first few packets of a capture are used, because mutating later ones reaches no new code. */
const HEAD_BYTES = 3000

export const memberLog = target({
  samples: [`${FOLDER}/serf-4.log`, 'test/fixtures/swarm/node3.log'].flatMap((path) =>
    withLines(fileText(path)),
  ),
  read: (input) => {
    const parser = new LogsByHost()
    for (const piece of inPieces(input, PIECE_BYTES)) parser.push(piece)
    const logs = parser.end()
    const { changes } = mergeLogs(logs.map(({ host, log }) => ({ name: log.name ?? host, log })))
    return { logs, findings: findingsOf(explain({ label: '', changes, doubts: [] })) }
  },
  holds: ({ logs }) => {
    for (const { log } of logs) {
      const { changes, told, untimed } = log
      assert.ok(untimed <= told)
      for (const [index, { atS }] of changes.entries()) {
        assert.ok(Number.isFinite(atS) && atS >= (changes[index - 1]?.atS ?? atS))
      }
    }
  },
})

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
