/**
 * Sends membership updates in dedicated gossip messages, without waiting for a probe: on every gossip tick while
 * updates are queued, and during a graceful leave.
 *
 * Each update is transmitted only a few times, so no transmission should be wasted. Targets are chosen round robin,
 * because random choice would reach some members twice and others never. A dead member receives only the update
 * about itself, so that it can refute the update if it is alive.
 */
import type { Core } from './core.ts'
import type { Deadline } from './deadline.ts'
import { LIMITS } from './limits.ts'
import { isVerifiedDead, type Member } from './member.ts'
import type { Membership } from './membership.ts'
import type { Address } from './message.ts'
import type { Messenger } from './messenger.ts'
import type { StatusQueries } from './status-queries.ts'
import type { Timer } from './timers.ts'

const TICK: Deadline = { kind: 'gossip' }
/** The interval at which a leaving agent repeats its announcement when dedicated gossip is disabled. */
const LEAVE_INTERVAL_MS = 100
/**
 * While this agent has verified fewer members than this, it spends half of its fanout on introducing itself to
 * unverified ones. They can then gossip to it, and the messages that they send verify them in turn.
 */
const VERIFIED_MIN = 8

/**
 * About this many members of the whole cluster query each dead member per tick. If all of ten thousand did, a member
 * that was wrongly declared dead would be flooded with queries.
 */
const QUERIES_PER_DEAD_MEMBER = 8

export class Gossiping {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  readonly #queries: StatusQueries
  #timer: Timer<Deadline> | undefined
  /** When the last tick was. */
  #lastTickMs = Number.NEGATIVE_INFINITY
  #leaving = false

  constructor(core: Core, membership: Membership, messenger: Messenger, queries: StatusQueries) {
    this.#core = core
    this.#membership = membership
    this.#messenger = messenger
    this.#queries = queries
  }

  /**
   * Schedules the next tick if updates are queued and none is scheduled. The tick is immediate if the last one was over
   * an interval ago. If every hop waited an interval, an update would reach 100 members half a second later.
   */
  arm(nowMs: number): void {
    if (this.#core.broadcasts.size === 0 || this.#timer?.live) return
    const intervalMs = this.#intervalMs()
    if (intervalMs === 0 || this.#membership.list.activeCount === 1) return
    const dueMs = Math.max(nowMs, this.#lastTickMs + intervalMs)
    this.#timer = this.#core.timers.schedule(dueMs, TICK)
  }

  tick(nowMs: number): void {
    this.#lastTickMs = nowMs
    const { broadcasts, config } = this.#core
    const { list } = this.#membership
    if (this.#shouldQueryDead()) this.#queries.askGone(nowMs, isVerifiedDead)
    const hasFewVerifiedPeers =
      list.gossipTargetCount < Math.min(VERIFIED_MIN, list.activeCount - 1)
    const fanout = hasFewVerifiedPeers ? Math.ceil(config.gossipFanout / 2) : config.gossipFanout
    const targets = list.nextGossipTargets(fanout)
    if (hasFewVerifiedPeers) this.#introduce(config.gossipFanout - targets.length)
    for (const target of targets) {
      if (broadcasts.size === 0) return
      this.#messenger.gossip(target)
    }
  }

  /** Sends the updates that were withheld from a ping because its target was unverified, now that it has replied. */
  followUp(peer: Address): void {
    if (0 < this.#core.broadcasts.size) this.#messenger.send(peer, { kind: 'gossip' })
  }

  /** Announces a graceful leave now, and on every tick until `leaveMs` has passed. */
  leave(nowMs: number): void {
    this.#leaving = true
    this.#membership.own.leave()
    this.tick(nowMs)
    this.#core.timers.schedule(nowMs + this.#core.config.leaveMs, { kind: 'leave-end' })
  }

  #shouldQueryDead(): boolean {
    const { counts, activeCount } = this.#membership.list
    const probability = (QUERIES_PER_DEAD_MEMBER * counts.dead) / activeCount
    return 0 < probability && (1 <= probability || this.#core.random() < probability)
  }

  #introduce(count: number): void {
    const needsIntroduction = (member: Member): boolean =>
      !member.isVerified && member.unverifiedSends < LIMITS.unheard
    for (const unverified of this.#membership.list.choose(count, needsIntroduction)) {
      unverified.unverifiedSends++
      this.#messenger.introduce(unverified.address, { kind: 'gossip' })
    }
  }

  #intervalMs(): number {
    const { gossipIntervalMs } = this.#core.config
    return gossipIntervalMs === 0 && this.#leaving ? LEAVE_INTERVAL_MS : gossipIntervalMs
  }
}
