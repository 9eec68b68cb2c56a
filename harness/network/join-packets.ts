/**
 * Merges the packet streams of several virtual switches into one causal order: no packet is emitted before the packet
 * that caused it. The machines' clocks are too inexact to sort by time alone. However, a switch always reports the
 * arrival of a tunnelled packet before any reply to that packet. So everything that the switch reports after an arrival
 * is held back until the tunnelled packet itself has been emitted.
 */
import type { Crossing } from './switch/pcapng.ts'

/** A captured packet. All switches' times have been converted to one clock. */
export type SentPacket = {
  readonly sentNs: number
  /** Null when it never arrives. */
  readonly arrivesNs: number | null
  /** The packet's tunnel sequence number at the sending switch; undefined if the packet is not tunnelled. */
  readonly crossing?: number | undefined
}

/** A tunnelled packet that no other switch has reported after this long was lost between the machines. */
const LOST_AFTER_NS = 500e6
/** The minimum assumed offset between two clocks, even if their stated error bounds are smaller. */
const CLOCK_OFFSET_NS_MIN = 5e6
/** A switch this far behind the others is not waited for, because packets must be emitted within a second. */
const SILENT_AFTER_NS = 700e6

type Source<Packet> = {
  /** The switch's queued reports. Those before index `head` have been processed. */
  readonly queue: (Packet | Crossing)[]
  head: number
  /** The switch's watermark: everything that it has yet to report happened after this time. */
  untilNs: number
  /** The error bound of its clock. */
  boundNs: number
  /** The sequence numbers of this switch's tunnelled packets that are still in `queue`. */
  readonly crossing: Set<number>
  /** The arrival times of this switch's tunnelled packets that have not been emitted yet, by sequence number. */
  readonly arrivals: Map<number, number>
}

export class JoinedPackets<Packet extends SentPacket> {
  readonly #sources: readonly Source<Packet>[]
  readonly #emit: (packet: Packet, switchIndex: number) => void
  /** The earliest and the latest watermark from any switch. */
  #earliestWatermarkNs = Number.POSITIVE_INFINITY
  #latestWatermarkNs = Number.NEGATIVE_INFINITY

  constructor(switchCount: number, emit: (packet: Packet, switchIndex: number) => void) {
    this.#sources = Array.from({ length: switchCount }, () => ({
      queue: [],
      head: 0,
      untilNs: Number.NEGATIVE_INFINITY,
      boundNs: 0,
      crossing: new Set<number>(),
      arrivals: new Map<number, number>(),
    }))
    this.#emit = emit
  }

  sent(switchIndex: number, packet: Packet): void {
    const source = this.#source(switchIndex)
    source.queue.push(packet)
    if (packet.crossing !== undefined) source.crossing.add(packet.crossing)
  }

  /** Records that a tunnelled packet has arrived at the switch `switchIndex`. */
  crossed(switchIndex: number, crossing: Crossing): void {
    this.#source(switchIndex).queue.push(crossing)
    this.#source(crossing.from).arrivals.set(crossing.number, crossing.arrivesNs)
  }

  /**
   * Records that a switch has reported everything up to `untilNs`, which is Infinity at the end of its stream.
   * `boundNs` is the error bound of its times.
   */
  watermark(switchIndex: number, untilNs: number, boundNs = 0): void {
    const source = this.#source(switchIndex)
    source.untilNs = untilNs
    source.boundNs = Math.max(source.boundNs, boundNs)
    this.#earliestWatermarkNs = Math.min(this.#earliestWatermarkNs, untilNs)
    if (untilNs < Number.POSITIVE_INFINITY)
      this.#latestWatermarkNs = Math.max(this.#latestWatermarkNs, untilNs)
  }

  /** Emits every packet that is ready. Read all pending input first, or a switch may wrongly count as silent. */
  emitDue(): void {
    while (this.#emitNext());
  }

  /** Emits the earliest packet, unless an earlier packet may still be reported. */
  #emitNext(): boolean {
    let [earliestSwitch, earliestSentNs, idleWatermarkNs, untilNs] = [
      -1,
      Infinity,
      Infinity,
      Infinity,
    ]
    for (const [switchIndex, source] of this.#sources.entries()) {
      const next = this.#nextOf(source)
      if (next !== undefined && !('from' in next) && next.sentNs < earliestSentNs) {
        ;[earliestSwitch, earliestSentNs] = [switchIndex, next.sentNs]
      }
      if (this.#isSilent(source)) continue
      untilNs = Math.min(untilNs, source.untilNs)
      if (next === undefined) idleWatermarkNs = Math.min(idleWatermarkNs, source.untilNs)
    }
    const source = this.#sources[earliestSwitch]
    const packet = source?.queue[source.head] as Packet | undefined
    if (source === undefined || packet === undefined) return false
    if (idleWatermarkNs < earliestSentNs) return false
    const { crossing } = packet
    const arrivesNs = crossing === undefined ? packet.arrivesNs : source.arrivals.get(crossing)
    if (arrivesNs === undefined && untilNs < earliestSentNs + LOST_AFTER_NS) return false
    this.#dequeue(source)
    if (crossing !== undefined) {
      source.crossing.delete(crossing)
      source.arrivals.delete(crossing)
    }
    this.#emit(
      { ...packet, arrivesNs: arrivesNs ?? this.#unconfirmedArrival(packet) },
      earliestSwitch,
    )
    return true
  }

  /**
   * Returns a switch's next packet. If the switch is blocked by the arrival of a tunnelled packet that has not been
   * emitted yet, returns that arrival instead.
   */
  #nextOf(source: Source<Packet>): Packet | Crossing | undefined {
    for (;;) {
      const next = source.queue[source.head]
      if (next === undefined || !('from' in next)) return next
      const from = this.#source(next.from)
      if (from.crossing.has(next.number)) return next
      const offsetNs = Math.max(CLOCK_OFFSET_NS_MIN, from.boundNs + source.boundNs)
      const isPending = from.arrivals.has(next.number) && from.untilNs < next.atNs + offsetNs
      if (isPending && !this.#isSilent(from)) return next
      this.#dequeue(source)
      if (!isPending) from.arrivals.delete(next.number)
    }
  }

  /**
   * The arrival time of a tunnelled packet whose arrival no switch has reported. Normally null, for a lost packet. If a
   * switch is silent, its report may just be missing, so the sender's predicted arrival time is used.
   */
  #unconfirmedArrival({ arrivesNs }: Packet): number | null {
    return this.#sources.some((source) => this.#isSilent(source)) ? arrivesNs : null
  }

  #isSilent({ untilNs }: Source<Packet>): boolean {
    return Math.max(untilNs, this.#earliestWatermarkNs) < this.#latestWatermarkNs - SILENT_AFTER_NS
  }

  #dequeue(source: Source<Packet>): void {
    // Compact only once half is consumed, because shifting a long array on every call would be slow.
    if (++source.head * 2 <= source.queue.length) return
    source.queue.splice(0, source.head)
    source.head = 0
  }

  #source(switchIndex: number): Source<Packet> {
    const source = this.#sources[switchIndex]
    if (source === undefined) throw new Error(`unknown virtual switch ${switchIndex}`)
    return source
  }
}
