/**
 * One direction between two members: what becomes of each packet, and when it arrives. It has no clock and no
 * chance of its own. Whatever the conditions are, and were for the packets before, a packet has the same luck.
 */
import type { LinkConditions, Protocol } from './conditions.ts'

export type PacketConditions = LinkConditions & {
  /** The packet is delayed for its protocol or size, and must not hold up the packets behind it. */
  readonly isSingledOut?: boolean
}

type ConditionsFor = (protocol: Protocol | undefined, sizeBytes: number) => PacketConditions

export type Fate =
  | { readonly arrives: false; readonly because: 'cut' | 'lost' | 'queue full' | 'on hold' }
  | {
      readonly arrives: true
      readonly atMs: number
      readonly copies: 1 | 2
      /** Others may pass it. */
      readonly isHeldBack: boolean
    }

/** As much as a link with a limited rate has room for: what would leave later is lost. */
export const QUEUE_MS_MAX = 1000
const HELD_BACK_MS = 10
/** Packets arrive this far apart, so that nobody has to keep the order of those with the same time. */
export const APART_MS = 0.00001

/** The arrival time of a held packet is unknown when it is sent. */
export const ON_HOLD: Fate = { arrives: false, because: 'on hold' }
const CUT: Fate = { arrives: false, because: 'cut' }
const LOST: Fate = { arrives: false, because: 'lost' }
const QUEUE_FULL: Fate = { arrives: false, because: 'queue full' }

/** The fate of a packet that is sent at `nowMs` and waits for no other. */
export function fateAlone(conditions: LinkConditions, chance: () => number, nowMs: number): Fate {
  // Always as many numbers for a packet: this is what makes the luck of the n-th the same.
  const lossLuck = chance()
  const delayLuck = chance()
  const copyLuck = chance()
  const orderLuck = chance()
  if (conditions.cut) return CUT
  if (lossLuck < conditions.loss) return LOST
  const spreadMs = conditions.jitterMs * (2 * delayLuck - 1)
  const isHeldBack = orderLuck < conditions.reordering
  const delayMs = Math.max(0, conditions.delayMs + spreadMs) + (isHeldBack ? HELD_BACK_MS : 0)
  const copies = copyLuck < conditions.duplicates ? 2 : 1
  return { arrives: true, atMs: nowMs + delayMs, copies, isHeldBack }
}

export class Link {
  readonly #conditions: ConditionsFor
  readonly #chanceAt: (nowMs: number) => () => number
  /** When the last packet with a limited rate has left. */
  #freeMs = Number.NEGATIVE_INFINITY
  #lastArrivalMs = Number.NEGATIVE_INFINITY

  /** `chanceAt`: the chance of a packet that is sent then, uniform in [0, 1). It belongs to this link alone. */
  constructor(conditions: ConditionsFor, chanceAt: (nowMs: number) => () => number) {
    this.#conditions = conditions
    this.#chanceAt = chanceAt
  }

  /** Whether whatever it has carried has arrived: then it is as if it were new. */
  isIdle(nowMs: number): boolean {
    return this.#freeMs <= nowMs && this.#lastArrivalMs < nowMs
  }

  /** The fate of the next packet, which is sent at `nowMs`. */
  fate(sizeBytes: number, nowMs: number, protocol?: Protocol): Fate {
    const conditions = this.#conditions(protocol, sizeBytes)
    const alone = fateAlone(conditions, this.#chanceAt(nowMs), nowMs)
    if (!alone.arrives) return alone
    const waitsMs = this.#leavesMs(sizeBytes, nowMs, conditions.bytesPerSecond) - nowMs
    if (waitsMs > QUEUE_MS_MAX) return QUEUE_FULL
    if (alone.isHeldBack || conditions.isSingledOut) {
      return { ...alone, atMs: alone.atMs + waitsMs, isHeldBack: true }
    }
    const atMs = Math.max(alone.atMs + waitsMs, this.#lastArrivalMs + APART_MS)
    this.#lastArrivalMs = atMs
    return { ...alone, atMs }
  }

  #leavesMs(sizeBytes: number, nowMs: number, bytesPerSecond: number): number {
    if (bytesPerSecond === Number.POSITIVE_INFINITY) return nowMs
    const leavesMs = Math.max(nowMs, this.#freeMs) + (sizeBytes / bytesPerSecond) * 1000
    if (leavesMs - nowMs <= QUEUE_MS_MAX) this.#freeMs = leavesMs
    return leavesMs
  }
}
