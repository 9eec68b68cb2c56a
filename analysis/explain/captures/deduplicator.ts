/**
 * Merges the copies of a packet: before and after routing, bridging, tunnelling or NAT, and in the captures of both
 * ends. Each packet is held back until no more copies are expected.
 */
import { hasAt, hashBytes, mix } from '../../readers/packets/bytes.ts'
import type { Packet, Sighting } from '../../readers/packets/packet.ts'
import { Queue } from '../../readers/packets/queue.ts'

type PendingPacket = {
  packet: Packet
  inside: Sighting['inside']
  readonly sentNs: number
  arrivesNs: number
  readonly capture: number
  readonly frame: number
  readonly key: number
  /** The previous packet in the same slot. */
  older: PendingPacket | undefined
}

/** Longer than a one-way trip between two capture points. */
const HOLD_NS = 500e6
/** Shorter than a gossip interval or a TCP retransmission timeout, after which the same bytes are really sent again. */
const SAME_CAPTURE_NS = 20e6
const HELD_MAX = 20_000
/** A chained hash table: a Map is slow when every entry is deleted soon. */
const SLOTS = 4096
/** Candidates are compared in full, so hashing both ends of the payload is enough. */
const EDGE_BYTES = 24
const CANDIDATES_MAX = 32

/** Hashes the fields that routers and NAT leave unchanged into a non-negative 30-bit integer. */
export function fingerprint(packet: Packet, edgeBytes = Infinity): number {
  const { payload, ipId, sequence, acknowledged, flags } = packet
  const headEnd = Math.min(edgeBytes, payload.length)
  const tail = hashBytes(payload, Math.max(headEnd, payload.length - edgeBytes), payload.length)
  const hash = mix(mix(mix(hashBytes(payload, 0, headEnd), tail), ipId), flags)
  return mix(mix(hash, sequence), acknowledged) >>> 2
}

/** Whether an IP ID or random TCP sequence number distinguishes the packet from others with the same payload. */
export function hasIdentifier({ ipId, sequence, acknowledged }: Packet): boolean {
  return ipId !== 0 || sequence > 0xffff || acknowledged > 0xffff
}

export class Deduplicator {
  readonly #emit: (packet: Packet, sighting: Sighting) => void
  readonly #queue = new Queue<PendingPacket>()
  readonly #newestBySlot = new Array<PendingPacket | undefined>(SLOTS)

  constructor(emit: (packet: Packet, sighting: Sighting) => void) {
    this.#emit = emit
  }

  /** Takes packets roughly in time order. Returns false for a copy. */
  add(packet: Packet, atNs: number, capture: number, frame: number): boolean {
    this.advance(atNs)
    const key = fingerprint(packet, EDGE_BYTES)
    const older = this.#newestBySlot[key % SLOTS]
    let candidate = older
    for (let tried = 0; candidate !== undefined && tried < CANDIDATES_MAX; tried++) {
      if (candidate.key === key && isCopy(candidate, packet, atNs, capture)) {
        merge(candidate, packet, atNs)
        return false
      }
      candidate = candidate.older
    }
    const pending: PendingPacket = {
      packet,
      inside: undefined,
      sentNs: atNs,
      arrivesNs: atNs,
      capture,
      frame,
      key,
      older,
    }
    this.#newestBySlot[key % SLOTS] = pending
    this.#queue.insert(pending, isEarlier)
    return true
  }

  /** Emits the packets that have waited long enough. Returns the time up to which all have been emitted. */
  advance(nowNs: number): number {
    for (let pending = this.#queue.first; pending !== undefined; pending = this.#queue.first) {
      if (nowNs - pending.sentNs <= HOLD_NS && this.#queue.length < HELD_MAX) break
      this.#queue.dropFirst()
      if (this.#newestBySlot[pending.key % SLOTS] === pending)
        this.#newestBySlot[pending.key % SLOTS] = undefined
      pending.older = undefined
      const { packet, sentNs, arrivesNs, capture, frame, inside } = pending
      this.#emit(packet, { sentNs, arrivesNs, capture, frame, inside })
    }
    return nowNs - HOLD_NS
  }
}

function isEarlier(one: PendingPacket, other: PendingPacket): boolean {
  return one.sentNs < other.sentNs
}

function isCopy(pending: PendingPacket, packet: Packet, atNs: number, capture: number): boolean {
  const first = pending.packet
  // Gossip sends one payload to several peers, so only an identifier shows that an address was translated.
  const isSameFlow = first.from === packet.from && first.to === packet.to
  if (!isSameFlow && !hasIdentifier(packet)) return false
  const windowNs = capture !== pending.capture || packet.ipId !== 0 ? HOLD_NS : SAME_CAPTURE_NS
  return (
    Math.abs(atNs - pending.sentNs) <= windowNs &&
    first.ipId === packet.ipId &&
    first.sequence === packet.sequence &&
    first.icmp === packet.icmp &&
    first.length === packet.length &&
    hasAt(first.payload, 0, packet.payload)
  )
}

/**
 * Merges a copy into the pending packet. With NAT, the public addresses are the source address after translation and
 * the destination address before translation.
 */
function merge(pending: PendingPacket, copy: Packet, atNs: number): void {
  const { packet } = pending
  pending.arrivesNs = Math.max(pending.arrivesNs, atNs)
  if (packet.from === copy.from && packet.to === copy.to) return
  // An ICMP error travels against the direction of the packet that it quotes.
  const [before, after] = copy.icmp === undefined ? [packet, copy] : [copy, packet]
  pending.inside = { from: pending.inside?.from ?? before.from, to: after.to }
  pending.packet = { ...packet, from: after.from, to: before.to }
}
