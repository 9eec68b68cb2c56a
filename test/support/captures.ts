/** Builds, rewraps and reads packet captures. */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { PacketFileParser } from '../../analysis/explain/captures/packet-file.ts'
import type { SourceCoverage } from '../../analysis/explain/model/coverage.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import { readCaptures } from '../../harness/explain/read-captures.ts'
import { inPieces } from './in-pieces.ts'
import { ipPacket } from './ip-packet.ts'

/** An IP packet and its time. */
export type Timed = { readonly atS: number; readonly bytes: Buffer }

const RAW_IP = 101
const ETHERNET_HEADER = Buffer.from(`${'02'.repeat(12)}0800`, 'hex')

export function captureFixture(name: string): Buffer {
  return gunzipSync(readFileSync(new URL(`../fixtures/packets/${name}.pcap.gz`, import.meta.url)))
}

export function packetsOf(file: Buffer): Timed[] {
  const packets: Timed[] = []
  new PacketFileParser(({ atS, bytes }) => packets.push({ atS, bytes: Buffer.from(bytes) })).push(
    file,
  )
  return packets
}

function words(...values: number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer)
}

export function pcap(
  packets: readonly Timed[],
  { linkType = RAW_IP, snapLength = 65_535 } = {},
): Buffer {
  const records = packets.flatMap(({ atS, bytes }) => {
    const kept = bytes.subarray(0, snapLength)
    const atUs = Math.round(atS * 1e6)
    return [words(atUs / 1e6, atUs % 1e6, kept.length, bytes.length), kept]
  })
  return Buffer.concat([words(0xa1b2c3d4, 0x40002, 0, 0, snapLength, linkType), ...records])
}

/** With timestamps relative to `if_tsoffset`. */
export function pcapng(packets: readonly Timed[], offsetS = 1_000_000): Buffer {
  const block = (type: number, ...parts: Buffer[]): Buffer => {
    const body = Buffer.concat(parts)
    const padding = Buffer.alloc(-body.length & 3)
    const size = 12 + body.length + padding.length
    return Buffer.concat([words(type, size), body, padding, words(size)])
  }
  return Buffer.concat([
    block(0x0a0d0d0a, words(0x1a2b3c4d, 1, -1, -1)),
    block(1, words(RAW_IP, 0, 0x8000e, offsetS, 0, 0)),
    ...packets.map(({ atS, bytes }) => {
      const atUs = Math.round((atS - offsetS) * 1e6)
      return block(6, words(0, atUs / 2 ** 32, atUs, bytes.length, bytes.length), bytes)
    }),
  ])
}

function overUdp(port: number, header: string): (inner: Buffer) => Buffer {
  return (inner) => {
    const payload = Buffer.concat([Buffer.from(header, 'hex'), ETHERNET_HEADER, inner])
    return ipPacket({ protocol: 'udp', from: '192.0.2.1:40000', to: `192.0.2.2:${port}`, payload })
  }
}

/** `headers`: an IP header whose length is filled in, and what follows it. */
function overIp(headers: string): (inner: Buffer) => Buffer {
  return (inner) => {
    const outer = Buffer.concat([Buffer.from(headers, 'hex'), inner])
    if (headers.startsWith('6')) outer.writeUInt16BE(outer.length - 40, 4)
    else outer.writeUInt16BE(outer.length, 2)
    return outer
  }
}

export const TUNNELS = {
  vxlan: overUdp(4789, '0800000000000100'),
  vxlanOnOtherPort: overUdp(6784, '0800000000000100'),
  geneveWithOption: overUdp(6081, '02006558000001000102800100000000'),
  ipip: overIp('450000000000000040040000c0000201c0000202'),
  greWithKey: overIp('4500000000000000402f0000c0000201c00002022000080000000001'),
  ipv6WithOptions: overIp(`6000000000003c40${'fd'.repeat(32)}0400010400000000`),
} as const

/** Splits an IPv4 packet into fragments, last first. `size` is a multiple of 8. */
export function fragments(packet: Buffer, size: number): Buffer[] {
  const parts: Buffer[] = []
  for (let at = 20; at < packet.length; at += size) {
    const part = Buffer.concat([packet.subarray(0, 20), packet.subarray(at, at + size)])
    part.writeUInt16BE(part.length, 2)
    part.writeUInt16BE(((at - 20) / 8) | (at + size < packet.length ? 0x2000 : 0), 6)
    parts.unshift(part)
  }
  return parts
}

export type Observed = { readonly observations: Observation[]; readonly coverage: SourceCoverage }

export async function observed(
  files: readonly Buffer[],
  keys: readonly Buffer[] = [],
  chunkBytes = 65_536,
): Promise<Observed> {
  const observations: Observation[] = []
  const captures = files.map((file, index) => ({
    name: `${index}.pcap`,
    open: () => Array.from(inPieces(file, chunkBytes), (piece) => Buffer.from(piece)),
  }))
  const [coverage] = await readCaptures(captures, {
    keys,
    observe: (one) => void observations.push(one),
  })
  return { observations, coverage: coverage as SourceCoverage }
}
