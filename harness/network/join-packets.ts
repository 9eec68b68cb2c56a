/**
 * Puts together what several wires tell of packets, so that it reads as if one had seen them all: nothing is told
 * before what led to it. Their clocks are not exact enough for that. But a wire tells of a packet that has come from
 * another one before it tells of any answer: what it says next has to wait for that packet.
 */
import type { Crossing } from './wire/pcapng.ts'

/** Times are of one clock. */
export type SentPacket = {
  readonly sentNs: number
  /** Null when it never arrives. */
  readonly arrivesNs: number | null
  /** Its number among those of its wire that go to others; undefined when it goes to none. */
  readonly crossing?: number | undefined
}

/** What no other wire has seen after this time was lost between them. */
const ON_ITS_WAY_NS = 500e6
/** How far clocks may be apart, even where they are said to be closer. */
const APART_NS = 5e6
/** Who is so far behind the others is not waited for: packets are to be told within a second. */
const PATIENCE_NS = 700e6

type Teller<Packet> = {
  /** From `first` on; what is before it has been dealt with. */
  readonly waiting: (Packet | Crossing)[]
  first: number
  /** All that it has still to tell happened later. */
  untilNs: number
  /** How far its clock may be off. */
  boundNs: number
  /** The numbers of packets for other wires that wait here. */
  readonly crossing: Set<number>
  /** When packets of this wire that have not been told yet arrived on others. */
  readonly arrivals: Map<number, number>
}

export class JoinedPackets<Packet extends SentPacket> {
  readonly #tellers: readonly Teller<Packet>[]
  readonly #tell: (packet: Packet, wire: number) => void
  /** Until when the first word of any wire was, and the latest so far. */
  #beganNs = Number.POSITIVE_INFINITY
  #newestNs = Number.NEGATIVE_INFINITY

  constructor(wires: number, tell: (packet: Packet, wire: number) => void) {
    this.#tellers = Array.from({ length: wires }, () => ({
      waiting: [],
      first: 0,
      untilNs: Number.NEGATIVE_INFINITY,
      boundNs: 0,
      crossing: new Set<number>(),
      arrivals: new Map<number, number>(),
    }))
    this.#tell = tell
  }

  sent(wire: number, packet: Packet): void {
    const teller = this.#teller(wire)
    teller.waiting.push(packet)
    if (packet.crossing !== undefined) teller.crossing.add(packet.crossing)
  }

  crossed(wire: number, crossing: Crossing): void {
    this.#teller(wire).waiting.push(crossing)
    this.#teller(crossing.from).arrivals.set(crossing.number, crossing.arrivesNs)
  }

  /**
   * This wire has told everything up to then; Infinity when it will tell nothing more. Its times are off by no more than
   * `boundNs`.
   */
  told(wire: number, untilNs: number, boundNs = 0): void {
    const teller = this.#teller(wire)
    teller.untilNs = untilNs
    teller.boundNs = Math.max(teller.boundNs, boundNs)
    this.#beganNs = Math.min(this.#beganNs, untilNs)
    if (untilNs < Number.POSITIVE_INFINITY) this.#newestNs = Math.max(this.#newestNs, untilNs)
  }

  /** Tells what can be told by now. Call it when all wires have been heard, so that none counts as silent wrongly. */
  tellDue(): void {
    while (this.#tellNext());
  }

  /** Tells the earliest packet, if nothing that is still to come can be earlier. */
  #tellNext(): boolean {
    let [first, firstNs, quietNs, untilNs] = [-1, Infinity, Infinity, Infinity]
    for (const [wire, teller] of this.#tellers.entries()) {
      const next = this.#nextOf(teller)
      if (next !== undefined && !('from' in next) && next.sentNs < firstNs) {
        ;[first, firstNs] = [wire, next.sentNs]
      }
      if (this.#isSilent(teller)) continue
      untilNs = Math.min(untilNs, teller.untilNs)
      if (next === undefined) quietNs = Math.min(quietNs, teller.untilNs)
    }
    const teller = this.#tellers[first]
    const packet = teller?.waiting[teller.first] as Packet | undefined
    if (teller === undefined || packet === undefined) return false
    if (quietNs < firstNs) return false
    const { crossing } = packet
    const arrivesNs = crossing === undefined ? packet.arrivesNs : teller.arrivals.get(crossing)
    if (arrivesNs === undefined && untilNs < firstNs + ON_ITS_WAY_NS) return false
    this.#take(teller)
    if (crossing !== undefined) {
      teller.crossing.delete(crossing)
      teller.arrivals.delete(crossing)
    }
    this.#tell({ ...packet, arrivesNs: arrivesNs ?? this.#arrivalUnheard(packet) }, first)
    return true
  }

  /** The first that it has to say, once it has not to wait for packets from other wires any more. */
  #nextOf(teller: Teller<Packet>): Packet | Crossing | undefined {
    for (;;) {
      const next = teller.waiting[teller.first]
      if (next === undefined || !('from' in next)) return next
      const from = this.#teller(next.from)
      if (from.crossing.has(next.number)) return next
      const apartNs = Math.max(APART_NS, from.boundNs + teller.boundNs)
      const isToCome = from.arrivals.has(next.number) && from.untilNs < next.atNs + apartNs
      if (isToCome && !this.#isSilent(from)) return next
      this.#take(teller)
      if (!isToCome) from.arrivals.delete(next.number)
    }
  }

  /** Lost, unless it may have gone to a wire that is silent: then what its sender's wire expected counts. */
  #arrivalUnheard({ arrivesNs }: Packet): number | null {
    return this.#tellers.some((teller) => this.#isSilent(teller)) ? arrivesNs : null
  }

  #isSilent({ untilNs }: Teller<Packet>): boolean {
    return Math.max(untilNs, this.#beganNs) < this.#newestNs - PATIENCE_NS
  }

  #take(teller: Teller<Packet>): void {
    // To move all that are left each time would take long where they are many.
    if (++teller.first * 2 <= teller.waiting.length) return
    teller.waiting.splice(0, teller.first)
    teller.first = 0
  }

  #teller(wire: number): Teller<Packet> {
    const teller = this.#tellers[wire]
    if (teller === undefined) throw new Error(`unknown virtual switch ${wire}`)
    return teller
  }
}
