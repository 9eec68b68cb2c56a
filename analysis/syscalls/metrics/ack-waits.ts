/**
 * Finds the calls in which a member waits between receiving a ping and sending its ack. Such a wait is part of the
 * prober's RTT, but it has no active time, and the member's rest between probes dwarfs it among all waits.
 *
 * Each thread remembers its latest waits. When an ack leaves, those since its ping are charged to it.
 */
import { natureOf } from '../../records/call-kinds.ts'
import type { AckWaitReport } from '../../records/syscall-report.ts'
import { DurationHistogram } from './duration-histogram.ts'

/** A tracer alone can hold a call for less than this. */
export const DELAY_NS_MIN = 200e3
/** A wait delays an ack if it is at least this share of the time to answer. */
export const DELAY_SHARE_MIN = 0.25
/** A busy machine holds up a call now and then. A habit of the member shows in this share of its acks. */
const ACKS_SHARE_MIN = 0.05
const ACKS_MIN = 3
/** More waits than this between two datagrams of unknown format are the turns of an idle loop. */
const INFERRED_WAITS_MAX = 3
const WAITS_KEPT = 16
const PEERS_MAX = 4096

type Wait = { readonly name: string; readonly startNs: number; readonly endNs: number }

/** When a thread received a datagram, or began to send one. */
export type Moment = { readonly waits: RecentWaits; readonly atNs: number }

export class RecentWaits {
  readonly #waits: Wait[] = []

  add(wait: Wait): void {
    if (this.#waits.push(wait) > WAITS_KEPT) this.#waits.shift()
  }

  /** The time that the thread waited between two datagrams, by call. See `AckWaits.add` for `isCertain`. */
  between(fromNs: number, toNs: number, isCertain: boolean): Map<string, number> {
    const totals = new Map<string, number>()
    const waits = this.#waits.filter(
      ({ startNs, endNs }) => startNs < toNs && (isCertain ? endNs : startNs) >= fromNs,
    )
    if (!isCertain && waits.length > INFERRED_WAITS_MAX) return totals
    for (const { name, startNs, endNs } of waits) {
      totals.set(name, (totals.get(name) ?? 0) + Math.min(endNs, toNs) - Math.max(startNs, fromNs))
    }
    return totals
  }
}

export class AckWaits {
  readonly #byCall = new Map<string, DurationHistogram>()
  #acks = 0

  /** `isCertain`: the two are known to belong together. Otherwise a wait that began before the ping may be a timer's. */
  add(ping: Moment, ack: Moment, isCertain = true): void {
    this.#acks += 1
    const responseNs = ack.atNs - ping.atNs
    if (!(responseNs >= DELAY_NS_MIN)) return
    const leastNs = Math.max(DELAY_NS_MIN, DELAY_SHARE_MIN * responseNs)
    const delaysOn = ({ waits }: Moment) =>
      [...waits.between(ping.atNs, ack.atNs, isCertain)].filter(([, ns]) => ns >= leastNs)
    // If one thread waits before it hands the ping to another, the second only waits for the first.
    const beforeHandover =
      ping.waits === ack.waits ? [] : delaysOn(ping).filter(([name]) => !awaitsInput(name))
    for (const [name, ns] of beforeHandover.length > 0 ? beforeHandover : delaysOn(ack)) {
      const durations = this.#byCall.get(name) ?? new DurationHistogram()
      this.#byCall.set(name, durations)
      durations.record(ns)
    }
  }

  report(): AckWaitReport {
    const acks = this.#acks
    const acksMin = Math.max(Math.min(ACKS_MIN, acks), ACKS_SHARE_MIN * acks)
    const calls = [...this.#byCall]
      .filter(([, { count }]) => count >= acksMin)
      .sort(([, one], [, other]) => other.totalNs - one.totalNs)
      .map(([name, durations]) => {
        const { count, p50S, totalS } = durations.timing()
        return { name, acks: count, waitS: p50S ?? totalS / count }
      })
    return { acks, isInferred: false, calls }
  }
}

/**
 * The same for an unknown format. A datagram is taken for a reply if it follows one from its peer more closely than that
 * one followed our previous datagram to the peer. An ack and the next ping are the other way round.
 */
export class InferredAckWaits {
  readonly #waits = new AckWaits()
  readonly #peers = new Map<string, { readonly sentNs: number; request?: Moment }>()
  #firstNs: number | undefined

  received(peer: string, request: Moment): void {
    this.#firstNs ??= request.atNs
    const sentNs = this.#peers.get(peer)?.sentNs ?? this.#firstNs
    if (this.#hasRoomFor(peer)) this.#peers.set(peer, { sentNs, request })
  }

  sent(peer: string, reply: Moment): void {
    this.#firstNs ??= reply.atNs
    const { sentNs = 0, request } = this.#peers.get(peer) ?? {}
    if (request && reply.atNs - request.atNs < request.atNs - sentNs)
      this.#waits.add(request, reply, false)
    if (this.#hasRoomFor(peer)) this.#peers.set(peer, { sentNs: reply.atNs })
  }

  /**
   * Unrelated datagrams can pair up, with the member at rest between them. So a wait must precede most replies.
   * A wait for input must also fit into `rttS`, in which the member's peers answer.
   */
  report(rttS: number | null): AckWaitReport {
    const { acks, calls } = this.#waits.report()
    const regular = calls.filter((call) => call.acks >= Math.max(ACKS_MIN, acks / 2))
    const plausible = regular.filter(
      ({ name, waitS }) => !awaitsInput(name) || waitS <= (rttS ?? 0),
    )
    return { acks, isInferred: true, calls: plausible }
  }

  #hasRoomFor(peer: string): boolean {
    return this.#peers.size < PEERS_MAX || this.#peers.has(peer)
  }
}

/** Whether this is how a thread rests until a datagram, a timer or another thread has work for it. */
function awaitsInput(name: string): boolean {
  const { isPoll, kind } = natureOf(name)
  return isPoll || kind === 'receive' || name.startsWith('futex') || name === 'io_uring_enter'
}
