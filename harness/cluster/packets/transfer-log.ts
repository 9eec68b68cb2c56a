/**
 * Reduces IP packets to the messages between hosts: datagrams, and writes to TCP connections. An excerpt of each payload
 * is kept in memory, until the log is trimmed.
 */
import type { Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { IpReader } from '../../../analysis/readers/packets/ip-reader.ts'
import { type Packet, TCP_FLAGS } from '../../../analysis/readers/packets/packet.ts'
import { RecentMap } from '../../../analysis/readers/packets/recent-map.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import { Connection, type Exchange, setUpExchanges } from './connection-set-up.ts'
import { type LoggedTransfer, portsNamedIn } from './unknown-senders.ts'

type MutableTransfer = { -readonly [Field in keyof LoggedTransfer]: LoggedTransfer[Field] }

/** One direction of a TCP connection. */
type Flow = {
  /** The sequence number after the last byte sent. */
  next: number
  /** The write whose last segment has not been sent yet. */
  open: MutableTransfer | undefined
  messageCount: number
  /** The last write, if the next one may continue its message. */
  unfinished: MutableTransfer | undefined
  /** Segments that were dropped and have not been retransmitted yet. */
  lost: { readonly sequence: number; readonly write: MutableTransfer }[]
}

const FLOWS_MAX = 65_536
const LOST_MAX = 16
const PUSH = 8
/**
 * Programs often write a message's header and body separately. Writes within this time are one message if they are the
 * first on their connection, or begin with what may be a length. The message counts as sent with its last write.
 */
const [CONTINUATION_NS, LENGTH_PREFIX_BYTES] = [20e6, 4]
/** A later close may follow other work. If the recipient does not wait for it, that time would be missing from the RTT. */
const CLOSE_NS = 120_000
/** A message's type and sequence number are near one of its ends. */
const [HEAD_BYTES, TAIL_BYTES] = [512, 256]

export class TransferLog {
  readonly #ip = new IpReader()
  readonly #flows = new RecentMap<string, Flow>(FLOWS_MAX)
  /** The connections whose opening was seen, under the key of each direction. */
  readonly #connections = new RecentMap<string, Connection>(FLOWS_MAX)
  readonly #exchanges = new WeakMap<Transfer, Exchange>()
  #transfers: Record<Packet['protocol'], MutableTransfer[]> = { udp: [], tcp: [] }

  get count(): number {
    return this.#transfers.udp.length + this.#transfers.tcp.length
  }

  /** The busier transport. The other one is used for joins and state syncs. */
  get transport(): Packet['protocol'] {
    return this.#transfers.udp.length >= this.#transfers.tcp.length ? 'udp' : 'tcp'
  }

  get datagrams(): readonly LoggedTransfer[] {
    return this.#transfers.udp
  }

  /** Without those that set up a connection. */
  get writes(): readonly LoggedTransfer[] {
    const transfers = this.#transfers.tcp
    const exchanges = transfers.map((one) => this.#exchanges.get(one))
    const setUps = setUpExchanges(new Set(exchanges.filter((one) => one !== undefined)))
    return transfers.filter((_, at) => !exchanges[at] || !setUps.has(exchanges[at]))
  }

  /** `decoded` takes the place of the payload. */
  add({ bytes, sentNs, arrivesNs, ends }: SeenPacket, decoded?: string): void {
    const packet = this.#ip.read(bytes, sentNs / 1e9)
    if (typeof packet === 'string' || packet.icmp !== undefined) return
    const { from, to } = ends ?? { from: hostOf(packet.from), to: hostOf(packet.to) }
    const content = decoded ?? excerptOf(packet.payload)
    const transfer: MutableTransfer = { from, to, sentNs, arrivesNs, bytes: packet.length, content }
    if (from === UNKNOWN_MEMBER) transfer.numbers = portsNamedIn(packet.payload)
    if (from === UNKNOWN_MEMBER || to === UNKNOWN_MEMBER)
      transfer.connection = [packet.from, packet.to].sort().join(' ')
    if (packet.protocol === 'udp') this.#transfers.udp.push(transfer)
    else if (packet.length > 0) this.#addSegment(packet, transfer)
    else if ((packet.flags & (TCP_FLAGS.syn | TCP_FLAGS.ack)) === TCP_FLAGS.syn) this.#open(packet)
    else if (packet.flags & TCP_FLAGS.fin) this.#close(packet, transfer)
  }

  /** Keeps no more than the last `countMax` of each transport, and none sent before `sinceNs`. */
  trim(sinceNs: number, countMax: number): void {
    const recent = (transfers: Transfer[]): Transfer[] =>
      transfers.slice(-countMax).filter(({ sentNs }) => sentNs >= sinceNs)
    const tcp = recent(this.#transfers.tcp)
    const kept = new Set(tcp)
    // Flows and connections outlive the log, and still refer to their writes.
    for (const write of this.#transfers.tcp) if (!kept.has(write)) write.content = undefined
    this.#transfers = { udp: recent(this.#transfers.udp), tcp }
  }

  #open({ from, to }: Packet): void {
    const connection = new Connection(from)
    this.#connections.set(`${from} ${to}`, connection)
    this.#connections.set(`${to} ${from}`, connection)
  }

  /** If a connection carries only one message, as dskit's do, its recipient reads up to the close, which completes the message. */
  #close({ from, to }: Packet, { sentNs, arrivesNs }: Transfer): void {
    const flow = this.#flows.get(`${from} ${to}`)
    const write = flow?.unfinished
    if (flow?.messageCount !== 1 || write === undefined || this.#flows.get(`${to} ${from}`)) return
    flow.unfinished = undefined
    if (write.arrivesNs === null || arrivesNs === null || sentNs - write.sentNs > CLOSE_NS) return
    // A recipient that has already written back did not wait for the close.
    const { tcp } = this.#transfers
    const isAnswered = tcp
      .slice(tcp.lastIndexOf(write))
      .some((one) => one.from === write.to && one.to === write.from)
    if (!isAnswered) Object.assign(write, { sentNs, arrivesNs })
  }

  #addSegment({ from, to, sequence, length, flags }: Packet, segment: MutableTransfer): void {
    const key = `${from} ${to}`
    const existingFlow = this.#flows.get(key)
    // A sequence number far from the expected one means a new connection between the same ports.
    const isSameConnection =
      existingFlow !== undefined && Math.abs((sequence - existingFlow.next) | 0) < 2 ** 20
    const flow = isSameConnection
      ? existingFlow
      : this.#flows.set(key, {
          next: sequence,
          open: undefined,
          unfinished: undefined,
          messageCount: 0,
          lost: [],
        })
    if (((sequence + length - flow.next) | 0) <= 0) {
      retransmit(flow, sequence, length, segment.arrivesNs)
      return
    }
    flow.next = (sequence + length) >>> 0
    const reverse = this.#flows.get(`${to} ${from}`)
    if (reverse !== undefined) reverse.unfinished = undefined
    const isContinuation =
      flow.unfinished !== undefined && segment.sentNs - flow.unfinished.sentNs <= CONTINUATION_NS
    const write = flow.open ?? (isContinuation ? flow.unfinished : undefined) ?? segment
    if (write !== segment && flow.open === undefined) write.sentNs = segment.sentNs
    if (write === segment) flow.messageCount += 1
    if (write === segment) {
      write.connection = from < to ? key : `${to} ${from}`
      write.isFromServer = this.#connections.get(key)?.isServer(from)
      this.#transfers.tcp.push(write)
      const exchange = this.#connections.get(key)?.add(from, write)
      if (exchange !== undefined) this.#exchanges.set(write, exchange)
    } else {
      write.bytes += length
      write.content = excerptOf(Buffer.from(`${write.content ?? ''}${segment.content}`, 'latin1'))
    }
    const isOpening = flow.messageCount === 1 && this.#connections.get(key) !== undefined
    flow.unfinished = isOpening || write.bytes <= LENGTH_PREFIX_BYTES ? write : undefined
    if (segment.arrivesNs === null) flow.lost = [...flow.lost.slice(-LOST_MAX), { sequence, write }]
    // TCP delivers in order, so the receiver cannot read this data until the lost segments are retransmitted.
    else if (flow.lost.length > 0)
      flow.lost = [...flow.lost.slice(-LOST_MAX), { sequence: flow.lost[0]?.sequence ?? 0, write }]
    write.arrivesNs = flow.lost.length > 0 ? null : segment.arrivesNs
    flow.open = flags & PUSH ? undefined : write
  }
}

function excerptOf(payload: Uint8Array): string {
  const tail = payload.subarray(Math.max(HEAD_BYTES, payload.length - TAIL_BYTES))
  return Buffer.concat([payload.subarray(0, HEAD_BYTES), tail]).toString('latin1')
}

/** Records a retransmission. A write counts as delivered when its last missing segment arrives. */
function retransmit(flow: Flow, sequence: number, length: number, arrivesNs: number | null): void {
  if (arrivesNs === null) return
  const repaired = flow.lost.filter((one) => (one.sequence - sequence) >>> 0 < length)
  flow.lost = flow.lost.filter((one) => !repaired.includes(one))
  for (const { write } of repaired) {
    if (flow.lost.every((one) => one.write !== write)) write.arrivesNs = arrivesNs
  }
}
