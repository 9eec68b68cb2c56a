import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { PacketFileParser } from '../../../analysis/explain/captures/packet-file.ts'
import { LastPackets } from '../../../harness/watch/last-packets.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const CAPTURE = new URL('../../fixtures/flapping/tcpdump-any.pcap.gz', import.meta.url)

function timesIn(bytes: Uint8Array): number[] {
  const times: number[] = []
  const parser = new PacketFileParser(({ atS }) => times.push(atS))
  parser.push(bytes)
  assert.equal(parser.end().damage, undefined)
  return times
}

test('a long capture keeps its last packets, in valid pcap files', async () => {
  await using folder = await temporaryFolder()
  const all = gunzipSync(await readFile(CAPTURE))
  const limit = Math.ceil(all.length / 5)
  {
    await using packets = new LastPackets(folder.path, limit)
    for (let at = 0; at < all.length; at += 999) await packets.write(all.subarray(at, at + 999))
  }
  const files = await Promise.all(
    ['packets-before.pcap', 'packets.pcap'].map((name) => readFile(join(folder.path, name))),
  )
  for (const { length } of files) assert.ok(length <= limit + 2000, `${length}`)
  const kept = files.flatMap(timesIn)
  assert.ok(kept.length > 20, `${kept.length}`)
  assert.deepEqual(kept, timesIn(all).slice(-kept.length))
})
