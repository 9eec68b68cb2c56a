/** Writes synthetic memberlist traffic. Member `n` is named `node-n`. */
import type { Timed } from './captures.ts'
import { ipPacket } from './ip-packet.ts'

type Value = number | string | boolean | Uint8Array
const PORT = 7946
const START_S = 1_800_000_000

const hostOf = (member: number): Uint8Array => Uint8Array.of(10, member >> 16, member >> 8, member)
export const addressOf = (member: number, port = PORT): string =>
  `${hostOf(member).join('.')}:${port}`

function packed(value: Value): number[] {
  if (typeof value === 'boolean') return [value ? 0xc3 : 0xc2]
  if (typeof value === 'number') return [0xce, value >> 24, value >> 16, value >> 8, value]
  const bytes = Buffer.from(value)
  const { length } = bytes
  return [...(length < 32 ? [0xa0 | length] : [0xda, length >> 8, length]), ...bytes]
}

export function message(type: number, ...maps: Readonly<Record<string, Value>>[]): Buffer {
  const bodies = maps.map((map) => [
    0x80 | Object.keys(map).length,
    ...Object.entries(map).flat().flatMap(packed),
  ])
  return Buffer.from([type, ...bodies.flat()])
}

export const ping = (from: number, to: number, SeqNo: number): Buffer =>
  message(0, {
    Node: `node-${to}`,
    SeqNo,
    SourceAddr: hostOf(from),
    SourceNode: `node-${from}`,
    SourcePort: PORT,
  })
export const pingRequest = (target: number, SeqNo: number): Buffer =>
  message(1, { Port: PORT, SeqNo, Target: hostOf(target) })
/** With a payload as long as Serf's coordinates. */
export const ack = (SeqNo: number): Buffer => message(2, { Payload: new Uint8Array(131), SeqNo })
export const alive = (member: number, Incarnation: number): Buffer =>
  message(4, { Addr: hostOf(member), Incarnation, Node: `node-${member}`, Port: PORT })
export const failure = (
  state: 'suspect' | 'dead',
  member: number,
  by: number,
  Incarnation: number,
): Buffer =>
  message(state === 'suspect' ? 3 : 5, { From: `node-${by}`, Incarnation, Node: `node-${member}` })
export const join = (member: number, fields: Readonly<Record<string, Value>> = {}): Buffer =>
  message(
    6,
    { Join: true, Nodes: 1 },
    { Addr: hostOf(member), Incarnation: 1, Name: `node-${member}`, Port: PORT, ...fields },
  )
export const labelled = (label: string, bytes: Buffer): Buffer =>
  Buffer.from([244, label.length, ...Buffer.from(label), ...bytes])

export function udp(atS: number, from: number, to: number, payload: Buffer): Timed {
  return {
    atS: START_S + atS,
    bytes: ipPacket({ protocol: 'udp', from: addressOf(from), to: addressOf(to), payload }),
  }
}

export function probe(atS: number, from: number, to: number, sequence: number): Timed[] {
  return [udp(atS, from, to, ping(from, to, sequence)), udp(atS + 0.0003, to, from, ack(sequence))]
}

/** A connection that the server closes after its reply. The request comes in two segments, out of order. */
export function tcp(
  atS: number,
  from: number,
  to: number,
  request: Buffer,
  reply: Buffer = Buffer.alloc(0),
): Timed[] {
  const [client, server] = [addressOf(from, 40_000), addressOf(to)]
  const segments = [
    [client, server, 0x02, 0, Buffer.alloc(0)],
    [client, server, 0x18, 4, request.subarray(3)],
    [client, server, 0x18, 1, request.subarray(0, 3)],
    [server, client, 0x19, 1, reply],
  ] as const
  return segments.map(([from, to, flags, sequence, payload], index) => {
    const bytes = ipPacket({ protocol: 'tcp', from, to, payload })
    bytes.writeUInt32BE(sequence, 24)
    bytes.writeUInt8(flags, 33)
    return { atS: START_S + atS + index / 1000, bytes }
  })
}
