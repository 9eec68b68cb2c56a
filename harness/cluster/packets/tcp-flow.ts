/** One direction of a TCP connection: which segments are new, when their data can be read, and how long they were held back. */
import type { Packet, Transit } from '../../../analysis/readers/packets/packet.ts'

type Delivery = { arrivesNs: number | null }

/** Nagle's algorithm holds a small segment until the previous one has been acknowledged. */
export type Hold = {
  /** When the previous segment was sent. The held data was written after that, and most often at once. */
  readonly sinceNs: number
  /** The time for which the recipient delayed its acknowledgement. Any other time of the hold was spent in the network. */
  readonly delayedAckNs: number
}

const LOST_MAX = 16
/** Linux delays an acknowledgement by at least 40 ms, and otherwise sends it at once. */
const HOLD_NS_MIN = 20e6
/** The kernel sends a held segment while it handles the acknowledgement. */
const RELEASE_NS_MAX = 500_000

export class TcpFlow {
  /** The sequence number after the last byte sent. */
  #next: number
  #last: Transit | undefined
  /** The empty segment that acknowledged `#last`. */
  #acknowledgement: Transit | undefined
  /** Segments that were dropped and have not been retransmitted yet. */
  #lost: { readonly sequence: number; readonly message: Delivery }[] = []

  constructor(sequence: number) {
    this.#next = sequence
  }

  /** A sequence number far from the expected one means a new connection between the same ports. */
  has({ sequence }: Packet): boolean {
    return Math.abs((sequence - this.#next) | 0) < 2 ** 20
  }

  isRetransmission({ sequence, length }: Packet): boolean {
    return ((sequence + length - this.#next) | 0) <= 0
  }

  /** Takes an empty segment of the other direction. */
  acknowledge({ acknowledged }: Packet, transit: Transit): void {
    if (acknowledged === this.#next && transit.arrivesNs !== null) this.#acknowledgement ??= transit
  }

  /** Takes a new segment, and returns its hold if it had one. */
  advance({ sequence, length }: Packet, transit: Transit): Hold | undefined {
    const [last, ack] = [this.#last, this.#acknowledgement]
    this.#next = (sequence + length) >>> 0
    this.#last = transit
    this.#acknowledgement = undefined
    if (last === undefined || last.arrivesNs === null || !ack?.arrivesNs) return undefined
    const isReleased = transit.sentNs - ack.arrivesNs <= RELEASE_NS_MAX
    if (!isReleased || ack.arrivesNs - last.sentNs < HOLD_NS_MIN) return undefined
    const delayNs = ack.sentNs - last.arrivesNs
    return { sinceNs: last.sentNs, delayedAckNs: delayNs < HOLD_NS_MIN ? 0 : delayNs }
  }

  /** Sets the arrival of the message that a new segment belongs to. */
  deliver(message: Delivery, { sequence }: Packet, arrivesNs: number | null): void {
    // TCP delivers in order, so the receiver cannot read this data until the lost segments are retransmitted.
    const awaited = arrivesNs === null ? sequence : this.#lost[0]?.sequence
    if (awaited !== undefined)
      this.#lost = [...this.#lost.slice(-LOST_MAX), { sequence: awaited, message }]
    message.arrivesNs = awaited === undefined ? arrivesNs : null
  }

  /** A message counts as delivered when its last missing segment arrives. */
  retransmit({ sequence, length }: Packet, arrivesNs: number | null): void {
    if (arrivesNs === null) return
    const repaired = this.#lost.filter((one) => (one.sequence - sequence) >>> 0 < length)
    this.#lost = this.#lost.filter((one) => !repaired.includes(one))
    for (const { message } of repaired) {
      if (this.#lost.every((one) => one.message !== message)) message.arrivesNs = arrivesNs
    }
  }
}
