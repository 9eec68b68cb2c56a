/**
 * State sync (push/pull): two members exchange their full member lists over a stream. An agent joins by syncing with
 * its seeds, retrying with exponential backoff until a deadline. Afterwards it periodically syncs with a random member
 * (anti-entropy), which repairs updates that gossip has lost.
 */

import type { Core } from './core.ts'
import { LIMITS } from './limits.ts'
import { isVerifiedDead } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import { sample } from './random-choice.ts'
import type { SyncedState } from './roster.ts'
import type { UpdateFilter } from './update-filter.ts'

const BACKOFF_GROWTH_MAX = 16
/** The largest random fraction added to a backoff. */
const JITTER = 0.25

export class StateSync {
  readonly #core: Core
  readonly #membership: Membership
  readonly #updateFilter: UpdateFilter
  /** Peers whose reply is outstanding. Only they are trusted about themselves, as a stream can claim any sender. */
  readonly #awaitingReply = new Set<Address>()
  #startedMs = 0
  #attempts = 0
  #lastCatchUpMs = Number.NEGATIVE_INFINITY

  constructor(core: Core, membership: Membership, updateFilter: UpdateFilter) {
    this.#core = core
    this.#membership = membership
    this.#updateFilter = updateFilter
  }

  start(nowMs: number): void {
    this.#startedMs = nowMs
    const { own } = this.#membership
    if (!own.joined) own.announce()
    if (own.joined || this.#core.seeds.length === 0) this.#completeJoin(undefined, nowMs)
    else this.attemptJoin(nowMs)
  }

  /** Contacts every seed at once. The first reply completes the join. */
  attemptJoin(nowMs: number): void {
    if (this.#membership.own.joined) return
    const { config, timers, random, seeds } = this.#core
    if (config.joinTimeoutMs <= nowMs - this.#startedMs) {
      this.#core.effect({ kind: 'stop', why: 'join-failed' })
      return
    }
    for (const seed of seeds) this.#startSync(seed)
    const growth = Math.min(2 ** this.#attempts, BACKOFF_GROWTH_MAX)
    this.#attempts++
    const backoffMs = config.joinBackoffMs * growth * (1 + JITTER * random())
    const giveUpMs = this.#startedMs + config.joinTimeoutMs
    timers.schedule(Math.min(nowMs + backoffMs, giveUpMs), { kind: 'join-attempt' })
  }

  antiEntropyDue(nowMs: number): void {
    const [peer] = this.#membership.list.choose(
      1,
      ({ status, isVerified }) => status === 'alive' && isVerified,
    )
    if (peer !== undefined) this.#startSync(peer.address)
    const reconnectTarget = this.#reconnectTarget()
    if (reconnectTarget !== undefined) this.#startSync(reconnectTarget)
    this.#scheduleAntiEntropy(nowMs, 1)
  }

  /**
   * Syncs with a member that has responded although this agent did not know it or considered it dead. The agent has
   * evidently missed updates, and gossip retransmits them only a limited number of times. Without this, a small cluster
   * with anti-entropy disabled might never converge. Runs at most once per probe interval.
   */
  catchUp(from: Address, nowMs: number): void {
    const isTooSoon = nowMs - this.#lastCatchUpMs < this.#core.config.probeIntervalMs
    if (isTooSoon || !this.#membership.own.joined) return
    this.#lastCatchUpMs = nowMs
    this.#startSync(from)
  }

  requested(stream: number, from: Address, synced: SyncedState, nowMs: number): void {
    const [first, second] = synced.members
    // A real state sync lists its sender first. A single entry about the receiver is a TCP ping (see `tcp-pings.ts`).
    if (first?.member === this.#core.self && first.member !== from && second === undefined) {
      this.#updateFilter.receive(first, 'exchange', from, nowMs)
      this.#core.effect({ kind: 'exchange-reply', stream, members: [this.#membership.own.update] })
      return
    }
    this.#core.counters.exchangesCompleted++
    // Reply with the list from before the merge. A restarted member needs to see the entry for its previous process
    // (see `OwnStatus`), not the entry that it has just sent.
    const state = this.#membership.state()
    this.#merge(from, synced, nowMs)
    this.#core.effect({ kind: 'exchange-reply', stream, ...state })
  }

  answered(from: Address, synced: SyncedState, nowMs: number): void {
    this.#core.counters.exchangesCompleted++
    const isJoining = !this.#membership.own.joined
    this.#merge(from, synced, nowMs, isJoining)
    if (this.#awaitingReply.delete(from)) this.#updateFilter.answered(from, synced.members, nowMs)
    if (isJoining) this.#completeJoin(from, nowMs)
  }

  failed(peer: Address): void {
    this.#awaitingReply.delete(peer)
    this.#core.counters.exchangesFailed++
  }

  #merge(from: Address, synced: SyncedState, nowMs: number, isJoining = false): void {
    const { list } = this.#membership
    const members = list.updatesFrom(synced)
    const membersMax = isJoining ? this.#core.membersMax : list.size + LIMITS.exchange
    const excessCount = members.length - membersMax
    if (0 < excessCount) this.#core.refusals.count('exchange', excessCount)
    for (const update of members.slice(0, membersMax)) {
      this.#updateFilter.receive(update, isJoining ? 'join' : 'exchange', from, nowMs)
    }
  }

  /**
   * Picks a member that is considered dead or was reaped, or a seed that is not in the list. Gossip reaches only live
   * members, so without syncing with these, the two sides of a partition would never reconnect.
   */
  #reconnectTarget(): Address | undefined {
    const { list } = this.#membership
    const dead = list.chooseGone(isVerifiedDead)
    const seeds = this.#core.seeds.filter((seed) => list.get(seed) === undefined)
    const [reaped] = sample([...new Set([...seeds, ...list.former])], 1, this.#core.random)
    const candidates = [dead?.address, reaped].filter((address) => address !== undefined)
    return sample(candidates, 1, this.#core.random)[0]
  }

  /** Starts a sync. An unverified peer gets only this agent's own entry, because its address may be forged. */
  #startSync(peer: Address): void {
    const { list, own } = this.#membership
    this.#awaitingReply.add(peer)
    const isVerified = list.get(peer)?.isVerified === true
    const synced = isVerified ? this.#membership.state() : { members: [own.update] }
    this.#core.effect({ kind: 'exchange', to: peer, ...synced })
  }

  #completeJoin(seed: Address | undefined, nowMs: number): void {
    this.#membership.own.joined = true
    this.#core.report({
      kind: 'joined',
      atMs: nowMs,
      attempts: this.#attempts,
      ...(seed !== undefined && { seed }),
    })
    // The first sync comes after a random part of the interval, so that agents started together do not sync together.
    this.#scheduleAntiEntropy(nowMs, this.#core.random())
  }

  #scheduleAntiEntropy(nowMs: number, intervalFraction: number): void {
    const { config, timers } = this.#core
    if (config.antiEntropyMs === 0) return
    timers.schedule(nowMs + intervalFraction * config.antiEntropyMs, { kind: 'anti-entropy' })
  }
}
