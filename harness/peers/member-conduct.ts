/**
 * Judges one real member among scripted peers: does it answer their pings, and does it list the right peers?
 *
 * All deadlines run on the member's own clock, which advances only by the time that the member had to itself. The
 * caller leaves out pauses, waits for a CPU and stalls of our own processes, so none of them is blamed on the member.
 */
import { formatDurationShort, plural } from '../../analysis/formatting/format.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { Exchanges } from './process/control.ts'

/** What happened since the previous step. */
export type Step = Pick<Exchanges, 'pings' | 'acks' | 'departures'> & {
  /** The time that the member had to itself. */
  readonly ownMs: number
  /** The chance that injected faults lose or hold up a packet, or its answer. */
  readonly lossChance: number
  /** Whether it lists a peer that has gone. */
  listsGone(peer: string): boolean
  /** The running peers that it should have heard of, and does not list. */
  readonly unlisted: readonly string[]
  /** Whether it has listed and then removed this peer, which was never stopped or paused. */
  hasDropped(peer: string): boolean
}

export type Limits = {
  /** For an ack. */
  readonly answerMs: number
  /** For acting on an update. */
  readonly updateMs: number
  /** A member may take the report of a death for a suspicion of its own, and wait this much longer. */
  readonly suspicionMs: number
  /** Paced peers send no further ping until one is answered. */
  readonly isPaced: boolean
}

type Sent = { readonly sinceMs: number; readonly lossChance: number }

/** Below this chance, the network cannot have lost all of some packets. */
const CHANCE_MAX = 1e-6
/** A member may overlook a few pings, such as those of a peer that it takes for dead. */
const IGNORED_MAX = { count: 3, share: 0.05 }
/** A ping counts as ignored once a later one has been answered, and this many limits have passed. */
const IGNORED_AFTER_LIMITS = 3
/** A member that is still removing other peers is only behind, but not for longer than this. */
const BEHIND_MS_MAX = 60_000

export class MemberConduct {
  readonly #member: string
  #clockMs = 0
  /** The pings without an ack, by sequence, the oldest first. */
  readonly #open = new Map<number, Sent & { readonly atMs: number }>()
  #lastAnsweredAtMs = Number.NEGATIVE_INFINITY
  #pings = 0
  #ignored = 0
  #longestSilenceMs = 0
  /** The peers that it lists although it was told that they have gone, with the last such message. */
  readonly #stale = new Map<string, Sent & { readonly status: 'dead' | 'left' }>()
  #removedAtMs = 0
  /** Since when each running peer has been missing from its list. */
  #unlisted = new Map<string, number>()
  #hasLostPackets = false
  /** The most peers that were overdue at once. */
  readonly #wrong = { stale: 0, unlisted: 0 }

  constructor(member: string) {
    this.#member = member
  }

  take(step: Step, limits: Limits): void {
    this.#judgePings(step, limits)
    this.#judgeList(step, limits)
  }

  warnings(): Finding[] {
    const { stale, unlisted } = this.#wrong
    const isIgnoring = this.#ignored > Math.max(IGNORED_MAX.count, IGNORED_MAX.share * this.#pings)
    const silence = formatDurationShort(Math.floor(this.#longestSilenceMs / 1000))
    const errors = [
      stale > 0 && `still listed ${plural(stale, 'peer')} that had left or been declared dead`,
      unlisted > 0 && `did not list ${plural(unlisted, 'running peer')}`,
    ].filter(Boolean)
    return [
      ...when(
        this.#longestSilenceMs > 0 || isIgnoring,
        'probes-unanswered',
        this.#longestSilenceMs > 0
          ? `the member ${this.#member} left a ping unanswered for at least ${silence}`
          : `the member ${this.#member} never answered ${this.#ignored} of ${plural(this.#pings, 'ping')}`,
        'Real peers would suspect it. Look for a lock that is held for long, a blocking call or an endless loop.',
      ),
      ...when(
        errors.length > 0,
        'wrong-member-list',
        `the member ${this.#member} ${errors.join(', and ')}`,
        'Check that it applies and reports every join, leave and death.',
      ),
    ]
  }

  #judgePings({ pings, acks, ownMs, lossChance }: Step, { answerMs, isPaced }: Limits): void {
    // A ping and its ack may lie anywhere within their steps, so only the steps between them count.
    for (const { sequence, atMs } of pings)
      this.#open.set(sequence, { atMs, sinceMs: this.#clockMs + ownMs, lossChance })
    this.#pings += pings.length
    for (const { sequence } of acks) {
      const ping = this.#open.get(sequence)
      if (ping === undefined) continue
      this.#open.delete(sequence)
      this.#lastAnsweredAtMs = Math.max(this.#lastAnsweredAtMs, ping.atMs)
      // TCP delivers a lost packet late.
      if (ping.lossChance === 0) this.#noteWait(ping, answerMs)
    }
    this.#clockMs += ownMs

    const unanswered: Sent[] = []
    for (const [sequence, ping] of this.#open) {
      if (ping.atMs > this.#lastAnsweredAtMs) unanswered.push(ping)
      else if (this.#clockMs - ping.sinceMs > IGNORED_AFTER_LIMITS * answerMs) {
        this.#open.delete(sequence)
        if (ping.lossChance === 0) this.#ignored++
      }
    }
    const overdue = unanswered.filter(({ sinceMs }) => this.#clockMs - sinceMs > answerMs)
    const allLostChance = overdue.reduce((chance, ping) => chance * ping.lossChance, 1)
    const [oldest] = overdue
    if (oldest && (isPaced || overdue.length > 1) && allLostChance < CHANCE_MAX)
      this.#noteWait(oldest, answerMs)
  }

  #noteWait({ sinceMs }: Sent, limitMs: number): void {
    const waitMs = this.#clockMs - sinceMs
    if (waitMs > limitMs) this.#longestSilenceMs = Math.max(this.#longestSilenceMs, waitMs)
  }

  #judgeList(
    { departures, lossChance, listsGone, unlisted, hasDropped }: Step,
    limits: Limits,
  ): void {
    const nowMs = this.#clockMs
    for (const { peer, status } of departures) {
      const allLostChance = lossChance * (this.#stale.get(peer)?.lossChance ?? 1)
      this.#stale.set(peer, { status, sinceMs: nowMs, lossChance: allLostChance })
    }
    for (const peer of this.#stale.keys()) {
      if (listsGone(peer)) continue
      this.#stale.delete(peer)
      this.#removedAtMs = nowMs
    }
    const isBehind = nowMs - this.#removedAtMs <= limits.updateMs
    const stale = [...this.#stale.values()].filter(({ status, sinceMs, lossChance: chance }) => {
      const limitMs =
        (isBehind ? BEHIND_MS_MAX : limits.updateMs) + (status === 'dead' ? limits.suspicionMs : 0)
      return chance < CHANCE_MAX && nowMs - sinceMs > limitMs
    })
    this.#wrong.stale = Math.max(this.#wrong.stale, stale.length)

    // A join that the network has lost is repaired only by a state sync.
    const judged = lossChance === 0 ? unlisted : []
    this.#unlisted = new Map(judged.map((peer) => [peer, this.#unlisted.get(peer) ?? nowMs]))
    // A join may wait behind others. A peer that is wrongly removed refutes that at once, unless the message is lost.
    this.#hasLostPackets ||= lossChance > 0
    const limitMsOf = (peer: string): number =>
      hasDropped(peer) && !this.#hasLostPackets ? limits.updateMs : BEHIND_MS_MAX
    const overdue = [...this.#unlisted].filter(([peer, since]) => nowMs - since > limitMsOf(peer))
    this.#wrong.unlisted = Math.max(this.#wrong.unlisted, overdue.length)
  }
}
