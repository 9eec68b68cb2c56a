/**
 * Repeats one member's captured pings at their targets, as load for a profile. To the members, it looks like a network
 * that duplicates packets. It omits the prober and its timers, so no verdict may rest on it.
 */
import type { TimeWindow } from '../../../cluster/packets/probe-log.ts'
import { onlyOnce } from '../../../machine/wait.ts'
import type { Exchange, Message } from './exchange-log.ts'
import type { PingSender } from './ping-sender.ts'
import { ReplayedPing, type ReplayedRoundTrip } from './replayed-ping.ts'

/** Node's timers fire at most once in a millisecond. */
const RATE_MAX = 1000
/** A target answers copies for at most this share of its time, so that real probes do not queue behind them. */
const OCCUPANCY_MAX = 0.25
const ANSWERED_SHARE_MIN = 0.8

export class PingReplay implements AsyncDisposable {
  /** The member whose pings are repeated. It may get their acks, which it does not expect. */
  readonly prober: string
  readonly stop = onlyOnce(async () => {
    clearTimeout(this.#timer)
    await this.#sender[Symbol.asyncDispose]()
  })
  readonly #sender: PingSender
  readonly #all: readonly ReplayedPing[]
  #inUse: readonly ReplayedPing[]
  #timer: NodeJS.Timeout | undefined
  #sentCount = 0

  constructor(pings: readonly Exchange[], sender: PingSender) {
    this.prober = pings[0]?.request.sender ?? ''
    this.#sender = sender
    this.#all = pings.map((ping) => new ReplayedPing(ping))
    this.#inUse = this.#all
  }

  get sentCount(): number {
    return this.#sentCount
  }

  get targetCount(): number {
    return this.#inUse.length
  }

  /** Sends this many pings a second in all, or as many as the targets can easily answer. */
  setRate(wantedPerS: number): void {
    this.pause()
    const slowestS = Math.max(...this.#inUse.map(typicalRttS))
    const perS = Math.min(wantedPerS, RATE_MAX, (OCCUPANCY_MAX * this.targetCount) / slowestS)
    this.#timer = setInterval(() => this.#sendNext(), 1000 / perS)
  }

  pause(): void {
    clearTimeout(this.#timer)
  }

  /** Gives up the pings whose copies are ignored, as by a program that guards against replays. */
  dropUnanswered(): void {
    this.#inUse = this.#inUse.filter(({ answeredShare }) => answeredShare >= ANSWERED_SHARE_MIN)
  }

  /** From now on, only the first of these members that is a target gets copies. Returns it. */
  narrowTo<Member extends { readonly address: string }>(members: readonly Member[]): Member[] {
    const pingsOf = ({ address }: Member): ReplayedPing[] =>
      this.#inUse.filter(({ original }) => original.request.recipient === address)
    const kept = members.filter((member) => pingsOf(member).length > 0).slice(0, 1)
    this.#inUse = kept.flatMap(pingsOf)
    return kept
  }

  /** Returns whether the replay caused this packet. */
  take(message: Message): boolean {
    return this.#all.some((ping) => ping.take(message))
  }

  /** The round trips that began in the window, in order. Packets are seen up to 200 ms late. */
  roundTrips({ fromNs, toNs }: TimeWindow): ReplayedRoundTrip[] {
    return this.#inUse
      .flatMap(({ roundTrips }) => roundTrips)
      .filter(({ sentNs }) => sentNs >= fromNs && sentNs <= toNs)
      .sort((a, b) => a.sentNs - b.sentNs)
  }

  countAnswered({ fromNs, toNs }: TimeWindow): number {
    const repliesNs = this.#inUse.flatMap((ping) => ping.repliesNs)
    return repliesNs.filter((atNs) => atNs >= fromNs && atNs <= toNs).length
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  #sendNext(): void {
    const ping = this.#inUse[this.#sentCount++ % this.#inUse.length]
    if (ping === undefined) return
    ping.noteSent()
    this.#sender.send(ping.original)
  }
}

/** The median of the copies so far, or else the original's time. */
function typicalRttS({ roundTrips, original }: ReplayedPing): number {
  const timesNs = roundTrips.map(({ sentNs, replyNs }) => replyNs - sentNs).sort((a, b) => a - b)
  return (timesNs[timesNs.length >> 1] ?? original.reply.sentNs - original.request.sentNs) / 1e9
}
