/**
 * Models the link from one member to another, and decides each packet's fate: whether it arrives, and when. The caller
 * supplies the time and the random numbers. A packet gets the same random numbers regardless of the current and earlier
 * conditions.
 */
import type { LinkConditions, Protocol } from './conditions.ts'

export type PacketConditions = LinkConditions & {
  /** True if the packet is delayed because of its protocol or size. It must then not delay the packets behind it. */
  readonly isSingledOut?: boolean
}

type ConditionsFor = (protocol: Protocol | undefined, sizeBytes: number) => PacketConditions

export type Fate =
  | { readonly arrives: false; readonly because: 'cut' | 'lost' | 'queue full' | 'on hold' }
  | {
      readonly arrives: true
      readonly atMs: number
      readonly copies: 1 | 2
      /** Later packets may overtake this one. */
      readonly isHeldBack: boolean
      /** Present if the packet's payload is to be damaged. */
      readonly damageSeed?: number
    }

/** The queue length of a rate-limited link. A packet that would wait longer is dropped. */
export const QUEUE_MS_MAX = 1000
const HELD_BACK_MS = 10
/** Consecutive packets arrive at least this far apart, so that sorting by time preserves their order. */
export const APART_MS = 0.00001

/** The arrival time of a held packet is unknown when it is sent. */
export const ON_HOLD: Fate = { arrives: false, because: 'on hold' }
const CUT: Fate = { arrives: false, because: 'cut' }
const LOST: Fate = { arrives: false, because: 'lost' }
const QUEUE_FULL: Fate = { arrives: false, because: 'queue full' }

/** The fate of a packet sent at `nowMs`, without queueing behind other packets. */
export function unqueuedFate(
  conditions: LinkConditions,
  random: () => number,
  nowMs: number,
): Fate {
  // Every packet draws four numbers, so that the n-th packet gets the same ones under any conditions.
  const lossDraw = random()
  const delayDraw = random()
  const copyDraw = random()
  const orderDraw = random()
  if (conditions.cut) return CUT
  if (lossDraw < conditions.loss) return LOST
  const spreadMs = conditions.jitterMs * (2 * delayDraw - 1)
  const isHeldBack = orderDraw < conditions.reordering
  const delayMs = Math.max(0, conditions.delayMs + spreadMs) + (isHeldBack ? HELD_BACK_MS : 0)
  const copies = copyDraw < conditions.duplicates ? 2 : 1
  const fate = { arrives: true, atMs: nowMs + delayMs, copies, isHeldBack } as const
  // Loss takes the lowest values of its draw, and damage takes its share of the others from the top.
  const isDamaged = 1 - lossDraw <= conditions.damage * (1 - conditions.loss)
  return isDamaged ? { ...fate, damageSeed: Math.floor(copyDraw * 2 ** 32) } : fate
}

export class Link {
  readonly #conditions: ConditionsFor
  readonly #randomAt: (nowMs: number) => () => number
  /** When the last rate-limited packet finishes transmitting. */
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #lastArrivalMs = Number.NEGATIVE_INFINITY

  /** `randomAt` returns this link's own random source, uniform in [0, 1), for a packet sent at the given time. */
  constructor(conditions: ConditionsFor, randomAt: (nowMs: number) => () => number) {
    this.#conditions = conditions
    this.#randomAt = randomAt
  }

  /** Whether all its packets have arrived, in which case it is equivalent to a new link. */
  isIdle(nowMs: number): boolean {
    return this.#busyUntilMs <= nowMs && this.#lastArrivalMs < nowMs
  }

  /** The fate of the next packet, which is sent at `nowMs`. */
  fate(sizeBytes: number, nowMs: number, protocol?: Protocol): Fate {
    const conditions = this.#conditions(protocol, sizeBytes)
    const unqueued = unqueuedFate(conditions, this.#randomAt(nowMs), nowMs)
    if (!unqueued.arrives) return unqueued
    const queueingMs = this.#departureMs(sizeBytes, nowMs, conditions.bytesPerSecond) - nowMs
    if (queueingMs > QUEUE_MS_MAX) return QUEUE_FULL
    if (unqueued.isHeldBack || conditions.isSingledOut) {
      return { ...unqueued, atMs: unqueued.atMs + queueingMs, isHeldBack: true }
    }
    const atMs = Math.max(unqueued.atMs + queueingMs, this.#lastArrivalMs + APART_MS)
    this.#lastArrivalMs = atMs
    return { ...unqueued, atMs }
  }

  #departureMs(sizeBytes: number, nowMs: number, bytesPerSecond: number): number {
    if (bytesPerSecond === Number.POSITIVE_INFINITY) return nowMs
    const departureMs = Math.max(nowMs, this.#busyUntilMs) + (sizeBytes / bytesPerSecond) * 1000
    if (departureMs - nowMs <= QUEUE_MS_MAX) this.#busyUntilMs = departureMs
    return departureMs
  }
}
