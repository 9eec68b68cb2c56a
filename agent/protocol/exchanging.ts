/**
 * Exchanges of whole member lists over a stream. That is how an agent joins: it asks the seeds, with growing
 * pauses, until a deadline. Later it exchanges with a random member now and then ("anti-entropy"), which
 * repairs what gossip has lost.
 */

import { sample } from './chance.ts'
import type { Core } from './core.ts'
import type { Hearsay } from './hearsay.ts'
import { LIMITS } from './limits.ts'
import { isLost } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import type { Told } from './roster.ts'

const BACKOFF_GROWTH_MAX = 16
/** Up to this share is added to a pause at random. */
const JITTER = 0.25

export class Exchanging {
  readonly #core: Core
  readonly #membership: Membership
  readonly #hearsay: Hearsay
  /** Who has not answered yet. Over a stream, anybody can say that they are somebody else. */
  readonly #asked = new Set<Address>()
  #startedMs = 0
  #attempts = 0
  #caughtUpMs = Number.NEGATIVE_INFINITY

  constructor(core: Core, membership: Membership, hearsay: Hearsay) {
    this.#core = core
    this.#membership = membership
    this.#hearsay = hearsay
  }

  start(nowMs: number): void {
    this.#startedMs = nowMs
    if (this.#membership.own.joined) {
      this.#joined(undefined, nowMs)
      return
    }
    this.#membership.own.announce()
    if (this.#core.seeds.length === 0) this.#joined(undefined, nowMs)
    else this.attemptJoin(nowMs)
  }

  /** Asks every seed at once; the first answer lets this agent in. */
  attemptJoin(nowMs: number): void {
    if (this.#membership.own.joined) return
    const { config, timers, random, seeds } = this.#core
    if (config.joinTimeoutMs <= nowMs - this.#startedMs) {
      this.#core.effect({ kind: 'stop', why: 'join-failed' })
      return
    }
    for (const seed of seeds) this.#open(seed)
    const growth = Math.min(2 ** this.#attempts, BACKOFF_GROWTH_MAX)
    this.#attempts++
    const backoffMs = config.joinBackoffMs * growth * (1 + JITTER * random())
    const giveUpMs = this.#startedMs + config.joinTimeoutMs
    timers.schedule(Math.min(nowMs + backoffMs, giveUpMs), { kind: 'join-attempt' })
  }

  antiEntropyDue(nowMs: number): void {
    const [peer] = this.#membership.list.choose(
      1,
      ({ status, hasSpoken }) => status === 'alive' && hasSpoken,
    )
    if (peer !== undefined) this.#open(peer.address)
    const lost = this.#lost()
    if (lost !== undefined) this.#open(lost)
    this.#scheduleAntiEntropy(nowMs, 1)
  }

  /**
   * A member has answered that this agent had not known, or had taken for dead: it has missed news, and that is
   * sent only a bounded number of times. So it exchanges lists with them, at most once per probe interval.
   * Without this, a small cluster without anti-entropy may never agree.
   */
  catchUp(from: Address, nowMs: number): void {
    const isSoon = nowMs - this.#caughtUpMs < this.#core.config.probeIntervalMs
    if (isSoon || !this.#membership.own.joined) return
    this.#caughtUpMs = nowMs
    this.#open(from)
  }

  requested(stream: number, from: Address, told: Told, nowMs: number): void {
    const [first, second] = told.members
    // A state sync begins with its sender. This is a TCP ping (see `tcp-pings.ts`).
    if (first?.member === this.#core.self && first.member !== from && second === undefined) {
      this.#hearsay.hear(first, 'exchange', from, nowMs)
      this.#core.effect({ kind: 'exchange-reply', stream, members: [this.#membership.own.update] })
      return
    }
    this.#core.counters.exchangesCompleted++
    // The list as it was before: whoever joins again must hear what we knew of its last life (see
    // `Membership`), and not what it has just told us.
    const state = this.#membership.state()
    this.#merge(from, told, nowMs)
    this.#core.effect({ kind: 'exchange-reply', stream, ...state })
  }

  answered(from: Address, told: Told, nowMs: number): void {
    this.#core.counters.exchangesCompleted++
    const isJoining = !this.#membership.own.joined
    this.#merge(from, told, nowMs, isJoining)
    if (this.#asked.delete(from)) this.#hearsay.answered(from, told.members, nowMs)
    if (isJoining) this.#joined(from, nowMs)
  }

  failed(peer: Address): void {
    this.#asked.delete(peer)
    this.#core.counters.exchangesFailed++
  }

  #merge(from: Address, told: Told, nowMs: number, isJoining = false): void {
    const { list } = this.#membership
    const members = list.toHear(told)
    const membersMax = isJoining ? this.#core.membersMax : list.size + LIMITS.exchange
    const tooMany = members.length - membersMax
    if (0 < tooMany) this.#core.refusals.count('exchange', tooMany)
    for (const update of members.slice(0, membersMax)) {
      this.#hearsay.hear(update, isJoining ? 'join' : 'exchange', from, nowMs)
    }
  }

  /**
   * A member that is taken for dead, or one that was forgotten. Gossip only reaches living members: when a
   * network was split, the two halves of the cluster would never find each other again without this.
   */
  #lost(): Address | undefined {
    const { list } = this.#membership
    const dead = list.chooseGone(isLost)
    const seeds = this.#core.seeds.filter((seed) => list.get(seed) === undefined)
    const [forgotten] = sample([...new Set([...seeds, ...list.former])], 1, this.#core.random)
    const either = [dead?.address, forgotten].filter((address) => address !== undefined)
    return sample(either, 1, this.#core.random)[0]
  }

  /** Who has never spoken is told of this agent only: somebody else may listen there. */
  #open(peer: Address): void {
    const { list, own } = this.#membership
    this.#asked.add(peer)
    const isKnown = list.get(peer)?.hasSpoken === true
    const told = isKnown ? this.#membership.state() : { members: [own.update] }
    this.#core.effect({ kind: 'exchange', to: peer, ...told })
  }

  #joined(seed: Address | undefined, nowMs: number): void {
    this.#membership.own.joined = true
    this.#core.report({
      kind: 'joined',
      atMs: nowMs,
      attempts: this.#attempts,
      ...(seed !== undefined && { seed }),
    })
    // The first time after a random part of the interval, so that agents started together do not exchange together.
    this.#scheduleAntiEntropy(nowMs, this.#core.random())
  }

  #scheduleAntiEntropy(nowMs: number, share: number): void {
    const { config, timers } = this.#core
    if (config.antiEntropyMs === 0) return
    timers.schedule(nowMs + share * config.antiEntropyMs, { kind: 'anti-entropy' })
  }
}
