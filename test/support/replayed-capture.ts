/** Replays recordings of real clusters through the RTT inference. test/fixtures/traffic/README.md describes their format. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { max, median } from 'simple-statistics'
import { CycleInference } from '../../harness/cluster/packets/cycle-inference.ts'
import type { SeenPacket } from '../../harness/network/packet-reader.ts'

export type Recording = {
  readonly name: string
  readonly path: string
  readonly members: readonly string[]
  readonly fromS: number
  readonly toS: number
  readonly answered: number
  readonly p50Us: number
  readonly p95Us: number
  readonly maxUs: number
}

/** A run waits this long for packets before each report. */
const LAG_NS = 2e8
const [FILE_HEADER, PACKET_HEADER, ETHERNET_HEADER] = [24, 16, 14]
const NANOSECOND_MAGIC = 0xa1b23c4d

export function recordingsIn(folder: string): Recording[] {
  const lines = readFileSync(join(folder, 'truth.tsv'), 'utf8').trim().split('\n')
  const [columns = [], ...rows] = lines.map((line) => line.split('\t'))
  return rows.map((row) => {
    const text = (column: string): string => row[columns.indexOf(column)] ?? ''
    return {
      name: text('capture'),
      path: join(folder, `${text('capture')}.pcap.gz`),
      members: text('members').split(','),
      fromS: Number(text('fromS')),
      toS: Number(text('toS')),
      answered: Number(text('answered')),
      p50Us: Number(text('p50Us')),
      p95Us: Number(text('p95Us')),
      maxUs: Number(text('maxUs')),
    }
  })
}

/** Makes the calls that `LiveObserver` makes in a run. `rttsUs` is sorted, and empty if the run would have no RTT. */
export function replay({ path, members, fromS, toS }: Recording): {
  inference: CycleInference
  rttsUs: number[]
  timeouts: number
} {
  const zeroS = Math.floor(fromS) - 1000
  const [fromNs, toNs] = [(fromS - zeroS) * 1e9, (toS - zeroS) * 1e9]
  const memberAt = (host: string): string | undefined => members.find((one) => one === host)
  const packets = packetsIn(path, zeroS).filter(({ sentNs }) => sentNs < toNs + LAG_NS)
  const firstWarm = packets.find(({ sentNs }) => sentNs > fromNs + LAG_NS)
  const inference = new CycleInference()
  const cycles = packets.flatMap((packet) => {
    if (packet === firstWarm) {
      inference.restartCoverage(fromNs)
      inference.analyze(fromNs, memberAt)
    }
    return inference.add(packet) ? inference.analyze(packet.sentNs, memberAt) : []
  })
  const measured = [...cycles, ...inference.analyze(toNs, memberAt)].filter(
    ({ transit }) => transit.sentNs >= fromNs && transit.sentNs < toNs,
  )
  const rttsUs = measured.flatMap(({ transit, answer }) =>
    answer?.by === 'target' ? (answer.atNs - transit.sentNs) / 1000 : [],
  )
  return {
    inference,
    rttsUs: inference.coverage < 0.5 ? [] : rttsUs.sort((a, b) => a - b),
    timeouts: measured.filter(({ answer }) => answer === undefined).length,
  }
}

export function packetsIn(path: string, zeroS: number): SeenPacket[] {
  const file = gunzipSync(readFileSync(path))
  const tickNs = file.readUInt32LE(0) === NANOSECOND_MAGIC ? 1 : 1000
  const packets: SeenPacket[] = []
  for (let at = FILE_HEADER; at + PACKET_HEADER <= file.length;) {
    const sentNs = (file.readUInt32LE(at) - zeroS) * 1e9 + file.readUInt32LE(at + 4) * tickNs
    const end = at + PACKET_HEADER + file.readUInt32LE(at + 8)
    const frame = file.subarray(at + PACKET_HEADER, end)
    const isDropped = frame.readUIntBE(0, 6) === 0
    packets.push({
      sentNs,
      arrivesNs: isDropped ? null : sentNs,
      bytes: frame.subarray(ETHERNET_HEADER),
    })
    at = end
  }
  return packets
}

/** Asserts that a run would have the true RTT without a warning, or no RTT if nothing was answered. */
export function assertTrueRtt(recording: Recording): void {
  const { inference, rttsUs } = replay(recording)
  const { answered, p50Us, p95Us, maxUs } = recording
  if (answered === 0) {
    assert.deepEqual(rttsUs, [])
    return
  }
  assert.ok(inference.coverage >= 0.95, inference.withheld)
  assertWithin(0.15, rttsUs.length, answered)
  assertWithin(0.1, median(rttsUs), p50Us)
  // With fewer samples, the p95 is the maximum.
  if (answered >= 20) assertWithin(0.15, rttsUs[Math.ceil(0.95 * rttsUs.length) - 1] ?? 0, p95Us)
  assert.ok(max(rttsUs) <= 1.1 * maxUs, `a false maximum of ${max(rttsUs)} µs`)
}

export function assertWithin(share: number, actual: number, expected: number): void {
  assert.ok(Math.abs(actual / expected - 1) <= share, `${actual} instead of ${expected}`)
}
