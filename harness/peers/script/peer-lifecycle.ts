/**
 * What the cluster gossips when a peer joins, leaves, falls silent or publishes an update.
 *
 * Members choose their targets uniformly, so the cluster probes a silent peer once per interval, at random times. The first
 * failed probe makes it suspect, later ones confirm that, and the suspicion timeout declares it dead.
 */
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import type { Gossip } from './gossip.ts'
import type { PeerChange } from './messages.ts'
import type { ScriptState } from './script-state.ts'

/** The contact that a change makes with the real members, apart from gossip. */
export type Contacts = {
  joined(peer: Address): void
  /** A peer's probe of `target` has failed, so it asks others to relay one. */
  probeFailed(prober: Address, target: Address): void
}

/** One absence of a peer. Its timers do nothing once the peer is back. */
type Outage = {
  suspectedAtMs: number
  reporters: number
  /** For a departure, the size of the broadcasts that are still to come while the cluster takes the peer for alive or suspect. */
  unspreadBytes?: Partial<Record<MemberUpdate['status'], number>>
}

/** Serf's `BroadcastTimeout`: a peer leaves after this time, even if its announcement is still queued. */
const ANNOUNCE_MS_MAX = 5000
const ANNOUNCE_POLL_MS = 100

export class PeerLifecycle {
  readonly #state: ScriptState
  readonly #gossip: Gossip
  readonly #contacts: Contacts
  readonly #outages = new Map<Address, Outage>()
  /** The peers that have a timer for their next heartbeat. */
  readonly #beating = new Set<Address>()

  constructor(state: ScriptState, gossip: Gossip, contacts: Contacts) {
    this.#state = state
    this.#gossip = gossip
    this.#contacts = contacts
  }

  /** Whether a peer or member has fallen silent, or has begun to leave. */
  isAway(member: Address): boolean {
    return this.#outages.has(member)
  }

  /** A real member whose process had ended is back. */
  endOutage(member: Address): void {
    this.#outages.delete(member)
  }

  /** Adds a peer that has been running for long, and that the cluster already knows. */
  addRunning(member: Address): void {
    const { table, dialect, random } = this.#state
    table.set({ member, status: 'alive', incarnation: 1 }, 0)
    table.start(member)
    if (dialect.heartbeatMs !== undefined) this.#scheduleHeartbeat(member, random())
  }

  apply(change: PeerChange, peer: Address): void {
    const { table } = this.#state
    if (change === 'join' || change === 'resume') {
      const unspread = this.#outages.get(peer)?.unspreadBytes
      if (unspread)
        this.#gossip.discountDeparture(peer, unspread[table.get(peer)?.status ?? 'left'] ?? 0)
      this.#outages.delete(peer)
      table.start(peer)
      // A peer that has slept through a heartbeat sends it at once.
      this.#scheduleHeartbeat(peer, change === 'join' ? 1 : 0)
      if (change === 'join') this.#join(peer)
      else if (table.get(peer)?.status !== 'alive') this.#gossip.spread(this.#nextAlive(peer))
      return
    }
    const outage = { suspectedAtMs: 0, reporters: 0 }
    this.#outages.set(peer, outage)
    if (change !== 'pause') this.#gossip.dropMemberList(peer)
    if (change === 'leave') this.#leave(peer, outage)
    else {
      if (change === 'crash') this.#countCrash(peer, outage)
      table.stop(peer)
      this.#probeSilent(peer, outage)
    }
  }

  publish(payload: string): void {
    const peer = this.#state.randomPeer()
    if (peer === undefined) return
    const broadcast = this.#state.dialect.publish?.(peer, payload)
    const update = { ...this.#nextAlive(peer), ...(payload && { metadata: payload }) }
    if (broadcast === undefined) this.#gossip.spread(update)
    else this.#gossip.broadcast(broadcast)
    this.#gossip.count('update', this.#gossip.sizeOf(broadcast ?? update))
  }

  #nextAlive(member: Address): MemberUpdate {
    const incarnation = (this.#state.table.get(member)?.incarnation ?? 0) + 1
    return { member, status: 'alive', incarnation }
  }

  #join(peer: Address): void {
    const gossip = this.#gossip
    const alive = this.#nextAlive(peer)
    gossip.spread(alive)
    const announcement = this.#state.dialect.announce?.('join', peer)
    gossip.broadcast(announcement)
    const listBytes = gossip.addMemberList(peer)
    gossip.count('join', gossip.sizeOf(alive) + gossip.sizeOf(announcement) + listBytes)
    this.#contacts.joined(peer)
  }

  /** A peer that has an announcement transmits it in full before it leaves. */
  #leave(member: Address, outage: Outage): void {
    const gossip = this.#gossip
    const announcement = this.#state.dialect.announce?.('leave', member)
    gossip.broadcast(announcement)
    const leftBytes = this.#sizeAbout(member, { status: 'left' })
    gossip.count('departure', gossip.sizeOf(announcement) + leftBytes)
    outage.unspreadBytes = { alive: leftBytes }
    const deadlineMs = this.#state.nowMs + ANNOUNCE_MS_MAX
    const leaveOnceAnnounced = ({ incarnation }: MemberUpdate): void => {
      if (announcement && gossip.isQueued(announcement.key) && this.#state.nowMs < deadlineMs) {
        this.#during(member, outage, ANNOUNCE_POLL_MS, leaveOnceAnnounced)
        return
      }
      this.#state.table.stop(member)
      gossip.spread({ member, status: 'left', incarnation })
    }
    this.#during(member, outage, 0, leaveOnceAnnounced)
  }

  /**
   * A crash is gossiped as a suspicion, its confirmations and a death. Each confirmation replaces the suspicion before it in
   * the queue, after a time that is exponentially distributed. `sentShare` is the mean part of a suspicion's transmissions
   * that come before that.
   */
  #countCrash(peer: Address, outage: Outage): void {
    if (!this.#state.table.isRunning(peer)) return
    const intervals = (1000 * this.#gossip.transmitS) / this.#state.protocol.probeIntervalMs
    const sentShare = (1 - Math.exp(-intervals)) / intervals
    const suspicions = 1 + this.#confirmationsMax() * sentShare
    const sizeOf = (status: 'suspect' | 'dead'): number =>
      this.#sizeAbout(peer, { status, by: peer })
    const allBytes = suspicions * sizeOf('suspect') + sizeOf('dead')
    outage.unspreadBytes = { alive: allBytes, suspect: sizeOf('dead') }
    this.#gossip.count('departure', allBytes)
  }

  #sizeAbout(member: Address, news: Pick<MemberUpdate, 'status' | 'by'>): number {
    const incarnation = this.#state.table.get(member)?.incarnation ?? 1
    return this.#gossip.sizeOf({ member, incarnation, ...news })
  }

  #probeSilent(target: Address, outage: Outage): void {
    const { probeIntervalMs } = this.#state.protocol
    this.#during(target, outage, -Math.log(1 - this.#state.random()) * probeIntervalMs, () => {
      this.#probeSilent(target, outage)
      const prober = this.#state.randomPeer()
      if (prober === undefined) return
      this.#contacts.probeFailed(prober, target)
      this.#during(target, outage, probeIntervalMs, (known) => this.#suspect(known, prober, outage))
    })
  }

  #suspect({ member, incarnation }: MemberUpdate, by: Address, outage: Outage): void {
    const { protocol, table, nowMs } = this.#state
    const confirmations = outage.reporters++
    if (confirmations > this.#confirmationsMax()) return
    if (confirmations === 0) outage.suspectedAtMs = nowMs
    this.#gossip.spread({ member, status: 'suspect', incarnation, by })
    const timeoutMs = suspicionTimeoutMs(protocol, table.activeCount, confirmations)
    this.#during(member, outage, outage.suspectedAtMs + timeoutMs - nowMs, () =>
      this.#gossip.spread({ member, status: 'dead', incarnation, by }),
    )
  }

  /** Members pass on only the confirmations that shorten the timeout. */
  #confirmationsMax(): number {
    const { confirmationCount, suspicionStretch } = this.#state.protocol
    return suspicionStretch > 1 ? confirmationCount : 0
  }

  /** The first heartbeat comes after this part of the period. They end when the peer falls silent or begins to leave. */
  #scheduleHeartbeat(peer: Address, part: number): void {
    const { dialect } = this.#state
    if (dialect.heartbeatMs === undefined || this.#beating.has(peer)) return
    this.#beating.add(peer)
    this.#state.after(part * dialect.heartbeatMs, () => {
      this.#beating.delete(peer)
      if (this.#outages.has(peer)) return
      const listens = (member: Address): boolean => dialect.hasRegistered?.(member) ?? true
      this.#gossip.broadcast(dialect.heartbeat?.(peer), listens)
      this.#scheduleHeartbeat(peer, 1)
    })
  }

  /** Acts after a delay, unless the member has returned or is known to be gone by then. */
  #during(
    member: Address,
    outage: Outage,
    delayMs: number,
    action: (known: MemberUpdate) => void,
  ): void {
    const { table } = this.#state
    this.#state.after(delayMs, () => {
      const known = table.get(member)
      if (known && this.#outages.get(member) === outage && table.isActive(member)) action(known)
    })
  }
}
