/**
 * The behaviour of all scripted peers, as a state machine without a clock, I/O or randomness of its own.
 *
 * The peers never talk to each other. What they send rests on a symmetry: members choose their targets uniformly, so
 * each receives as much as one member sends. For each real member, the script therefore runs the timers and the broadcast
 * queue of one ordinary member, aims all of its output at the real one, and signs each message as a random peer. A change
 * is thus heard as often as a member retransmits it, and gossip saturates at the rate at which a real cluster's does.
 *
 * The same symmetry gives the fate of a silent peer: the cluster probes it once per interval, at random times. The first
 * failed probe makes it suspect, later ones confirm that, and the suspicion timeout declares it dead.
 */
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { Address, MemberUpdate } from '../../../../agent/protocol/message.ts'
import { supersedes } from '../../../../agent/protocol/precedence.ts'
import type { Random } from '../../../../agent/protocol/random-choice.ts'
import { nackDelayMs } from '../../../../agent/protocol/relaying.ts'
import { suspicionTimeoutMs } from '../../../../agent/protocol/suspicion-timeout.ts'
import { Timers } from '../../../../agent/protocol/timers.ts'
import { quietSOf } from '../../../../analysis/metrics/capacity/backlog.ts'
import type { ScriptCounts } from '../../../../analysis/records/peers.ts'
import type { Outlook, Outstanding, PacedInput } from '../../members/peers.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import { JoinerLists } from './joiner-lists.ts'
import { MemberTable } from './member-table.ts'
import {
  type Broadcast,
  type Dialect,
  type Effect,
  type Envelope,
  isMemberUpdate,
  type PeerChange,
  type PeerSignal,
} from './messages.ts'

export type ScriptOptions = {
  /** The peers that are running from the start. */
  readonly peers: readonly Address[]
  /** Tells the addresses of peers from those of real members. */
  readonly isPeer: (address: Address) => boolean
  readonly protocol: ProtocolConfig
  readonly dialect: Dialect
  readonly random: Random
}

export type ScriptInput =
  | { readonly kind: 'tick' }
  | ({ readonly kind: 'message' } & Envelope)
  /** The member list that a real member sent in a state sync. */
  | { readonly kind: 'state'; readonly updates: readonly MemberUpdate[] }
  /** `crash` also applies to a real member whose process has ended. */
  | { readonly kind: 'change'; readonly change: PeerChange; readonly peer: Address }
  | { readonly kind: 'publish'; readonly payload: string }
  /** Starts a state sync with each real member. */
  | { readonly kind: 'sync' }
  | { readonly kind: 'configure'; readonly protocol: ProtocolConfig }
  /** Starts or stops emptying the real members' broadcast queues; see `#drain`. */
  | { readonly kind: 'drain'; readonly isOn: boolean }
  | PacedInput

/** What the peers' process needs from a script. */
export type Script = Pick<
  PeerScript,
  'counts' | 'nextMs' | 'isDraining' | 'backlog' | 'statusOf' | 'state' | 'handle'
> &
  Partial<Pick<PeerScript, 'outlook'>> & { readonly outstanding?: Outstanding }

type RealMember = {
  readonly address: Address
  readonly queue: BroadcastQueue
  readonly joiners: JoinerLists
  isDraining: boolean
  /** The peers that have yet to ping it while it drains. */
  strangers: Address[]
  /** The peers and other members that it has yet to be told of; see `#introduce`. */
  unintroduced: Address[]
  /** The latest ping that carried the last of those, and how many. */
  introduction?: { readonly sequence: number; readonly count: number }
}

/** One absence of a peer. Its timers do nothing once the peer is back. */
type Outage = { suspectedAtMs: number; reporters: number }

/** The pings in flight while a queue is drained. */
const DRAIN_WINDOW = 4
/** If a joiner needs longer to gossip its member list, a run does not wait for it; see `JoinerLists`. */
const MEMBER_LIST_S_MAX = 60

export class PeerScript {
  readonly counts: ScriptCounts = { pings: 0, acks: 0, pingsAnswered: 0, syncs: 0, refutations: 0 }
  readonly #isPeer: ScriptOptions['isPeer']
  readonly #dialect: Dialect
  readonly #random: Random
  readonly #table = new MemberTable()
  readonly #members = new Map<Address, RealMember>()
  readonly #outages = new Map<Address, Outage>()
  /** The peers that have a timer for their next heartbeat. */
  readonly #beating = new Set<Address>()
  readonly #timers = new Timers<() => void>()
  #protocol: ProtocolConfig
  #effects: Effect[] = []
  #nowMs = 0
  #sequence = 0
  /** All transmissions that were ever queued for a member, including those that a newer broadcast has replaced. */
  #offeredBytes = 0

  constructor({ peers, isPeer, protocol, dialect, random }: ScriptOptions) {
    this.#isPeer = isPeer
    this.#protocol = protocol
    this.#dialect = dialect
    this.#random = random
    for (const member of peers) {
      this.#table.set({ member, status: 'alive', incarnation: 1 }, 0)
      this.#table.start(member)
      if (dialect.heartbeatMs !== undefined) this.#scheduleHeartbeat(member, random())
    }
  }

  /** When the next `tick` is due. */
  get nextMs(): number {
    return this.#timers.nextMs()
  }

  get isDraining(): boolean {
    return this.#activeMembers().some(({ isDraining }) => isDraining)
  }

  /** The most broadcasts that gossip has not yet had room to tell one real member. */
  get backlog(): number {
    return Math.max(0, ...this.#activeMembers().map(({ queue }) => queue.unsent))
  }

  get outlook(): Outlook {
    const bytesPerS = this.#bytesPerS()
    // With no more joiners than this, their datagrams are so far apart that gossip counts as at rest.
    const unnoticed =
      this.#roomBytes('gossip') /
      (this.#share() * bytesPerS * quietSOf(this.#protocol.probeIntervalMs))
    const ahead = this.#activeMembers().map(({ queue, joiners }) => {
      const newsBytes = queue.dueBytes(this.#transmitsMax())
      const earlyBytes = joiners.bytesUntilAtMost(unnoticed, true)
      return {
        queued: newsBytes + joiners.excessBytes,
        rest: newsBytes + Math.max(joiners.owedBytes, joiners.bytesUntilAtMost(unnoticed, false)),
        joiners: earlyBytes > 0 ? newsBytes + earlyBytes : 0,
      }
    })
    const longestS = (key: keyof (typeof ahead)[number]): number =>
      Math.max(0, ...ahead.map((bytes) => bytes[key])) / bytesPerS
    const syncIntervalMs = this.#dialect.syncIntervalMs(this.#protocol, this.#table.activeCount)
    const hasSyncs = !this.#dialect.syncsByDatagram && Number.isFinite(syncIntervalMs)
    return {
      queuedS: longestS('queued'),
      restS: longestS('rest'),
      joinersS: longestS('joiners'),
      offeredS: this.#offeredBytes / bytesPerS,
      // It starts one in each interval, and is chosen for another.
      syncsPerS: hasSyncs && syncIntervalMs > 0 ? 2000 / syncIntervalMs : 0,
    }
  }

  /** Undefined if the peer is silent. */
  statusOf(peer: Address): MemberUpdate | undefined {
    return this.#table.isRunning(peer) ? this.#table.get(peer) : undefined
  }

  /** The member list for a state sync. */
  state(): MemberUpdate[] {
    const retentionMs = this.#dialect.retentionMs(this.#protocol, this.#table.activeCount)
    return this.#table.list(this.#nowMs - retentionMs)
  }

  handle(input: ScriptInput, nowMs: number): Effect[] {
    this.#effects = []
    // Timers run at the time at which they were due, so that late ticks do not lower any rate.
    while (this.nextMs <= nowMs) {
      this.#nowMs = this.nextMs
      this.#timers.takeDue(nowMs)?.()
    }
    this.#nowMs = nowMs
    switch (input.kind) {
      case 'message':
        this.#receive(input)
        break
      case 'state':
        this.counts.syncs++
        for (const update of input.updates) this.#merge(update)
        break
      case 'change':
        this.#change(input.change, input.peer)
        break
      case 'publish':
        this.#publish(input.payload)
        break
      case 'sync':
        for (const member of this.#activeMembers()) this.#sync(this.#randomPeer(), member, false)
        break
      case 'configure':
        this.#protocol = input.protocol
        break
      case 'drain':
        for (const member of this.#activeMembers()) this.#drain(member, input.isOn)
        break
    }
    return this.#effects
  }

  #receive({ from, to, message }: Envelope): void {
    if (!this.#table.isRunning(to)) return
    const isJoin = !this.#table.isActive(from)
    for (const update of message.broadcasts.filter(isMemberUpdate)) this.#merge(update)
    const member = this.#members.get(from)
    if (message.kind === 'ping') {
      this.counts.pingsAnswered++
      this.#send(to, from, { kind: 'ack', sequence: message.sequence })
    } else if (message.kind === 'ping-req') {
      this.#relay(to, from, message.sequence, message.target)
    } else if (message.kind === 'ack' && member !== undefined) {
      this.counts.acks++
      member.isDraining &&= member.strangers.length > 0 || this.#isBusy(member, message.broadcasts)
      if (member.isDraining) this.#ping(member)
      else if (message.sequence === member.introduction?.sequence) this.#introduceNext(member)
    } else if (message.kind === 'announce') {
      this.counts.syncs++
      this.#send(to, from, { kind: 'feed' }, this.#sample('feed'))
      if (member !== undefined && isJoin) {
        const others = this.#activeMembers().filter((other) => other !== member)
        member.unintroduced = [...others.map(({ address }) => address), ...this.#table.running]
        this.#introduce(member)
      }
    } else if (message.kind === 'feed') this.counts.syncs++
  }

  /**
   * A feed is one datagram, so a real joiner needs minutes to learn a large cluster. The peers tell it the rest at once, in
   * pings. Each waits for the ack of the one before, so that no socket overflows, and the periodic ping repeats a lost one.
   */
  #introduce(member: RealMember): void {
    const { address, unintroduced } = member
    const updates = this.#fitting(this.#roomBytes('ping'), unintroduced.length, (index) =>
      unintroduced.at(-1 - index),
    )
    member.introduction = { sequence: ++this.#sequence, count: Math.max(1, updates.length) }
    this.counts.pings++
    this.#send(this.#randomPeer(), address, { kind: 'ping', sequence: this.#sequence }, updates)
  }

  #introduceNext(member: RealMember): void {
    member.unintroduced.splice(-(member.introduction?.count ?? 1))
    delete member.introduction
    if (member.unintroduced.length > 0) this.#introduce(member)
  }

  /** As many different running peers as fit into a datagram, from a random place in the list. */
  #sample(kind: PeerSignal['kind']): MemberUpdate[] {
    const { running } = this.#table
    const first = Math.floor(this.#random() * running.length)
    return this.#fitting(
      this.#roomBytes(kind),
      running.length,
      (index) => running[(first + index) % running.length],
    )
  }

  /** The updates about up to `count` peers or members, for as long as there is room. */
  #fitting(
    roomBytes: number,
    count: number,
    peerAt: (index: number) => Address | undefined,
  ): MemberUpdate[] {
    const updates: MemberUpdate[] = []
    let leftBytes = roomBytes
    while (updates.length < count) {
      const update = this.#table.get(peerAt(updates.length) ?? '')
      if (update === undefined) break
      leftBytes -= this.#dialect.sizeOf(update)
      if (leftBytes < 0) break
      updates.push(update)
    }
    return updates
  }

  #relay(relay: Address, requester: Address, sequence: number, target: Address): void {
    const status = this.#outages.has(target) ? undefined : this.#table.get(target)
    if (status === undefined) {
      const nack = (): void => this.#send(relay, requester, { kind: 'nack', sequence })
      if (this.#protocol.nack) this.#after(nackDelayMs(this.#protocol), nack)
      return
    }
    // A request to probe the relay itself asks for its status.
    this.#send(relay, requester, { kind: 'ack', sequence }, target === relay ? [status] : undefined)
  }

  /** Takes an update from a real member. */
  #merge(update: MemberUpdate): void {
    const { member, status } = update
    const known = this.#table.get(member)
    if (known === undefined) {
      if (this.#isPeer(member) || status !== 'alive') return
      this.#admit(member)
    } else if (!supersedes(update, known)) return
    if (!this.#table.isRunning(member)) {
      if (status === 'alive' && !this.#isPeer(member)) this.#outages.delete(member)
      this.#spread(update)
    } else if (status !== 'alive') {
      this.counts.refutations++
      this.#spread({ ...known, member, status: 'alive', incarnation: update.incarnation + 1 })
    }
  }

  /** Starts the timers that send a new real member its share of the cluster's traffic. */
  #admit(address: Address): void {
    const member = {
      address,
      queue: new BroadcastQueue(),
      joiners: new JoinerLists(),
      isDraining: false,
      strangers: [],
      unintroduced: [],
    }
    this.#members.set(address, member)
    this.#repeat(
      member,
      () => this.#protocol.probeIntervalMs,
      () => (member.unintroduced.length > 0 ? this.#introduce(member) : this.#ping(member)),
    )
    this.#repeat(
      member,
      () => this.#protocol.gossipIntervalMs / this.#protocol.gossipFanout,
      () => this.#gossip(member),
    )
    this.#repeat(
      member,
      () => this.#dialect.syncIntervalMs(this.#protocol, this.#table.activeCount),
      () => this.#sync(this.#randomPeer(), member, false),
    )
  }

  /** An interval of 0 turns the action off until the settings change. */
  #repeat(member: RealMember, intervalMs: () => number, action: () => void): void {
    const isOn = (): boolean => intervalMs() > 0 && Number.isFinite(intervalMs())
    const schedule = (part: number): void =>
      this.#after(part * (isOn() ? intervalMs() : this.#protocol.probeIntervalMs), () => {
        // Other real members send their own share, and silent peers send nothing.
        const isPeersTurn = this.#chance(this.#table.running.length)
        if (isOn() && isPeersTurn && this.#table.isActive(member.address)) action()
        schedule(1)
      })
    schedule(this.#random())
  }

  #ping({ address, strangers }: RealMember): void {
    this.counts.pings++
    this.#send(strangers.pop() ?? this.#randomPeer(), address, {
      kind: 'ping',
      sequence: ++this.#sequence,
    })
  }

  #sync(from: Address | undefined, { address: to }: RealMember, isJoin: boolean): void {
    if (this.#dialect.syncsByDatagram) this.#send(from, to, { kind: 'announce' }, [])
    else if (from !== undefined) this.#effects.push({ kind: 'sync', from, to, isJoin })
  }

  #gossip(member: RealMember): void {
    const broadcasts = this.#takeQueued(member.address, 'gossip')
    if (broadcasts.length === 0) return
    this.#send(this.#randomPeer(), member.address, { kind: 'gossip' }, broadcasts)
  }

  /**
   * A joiner's queue holds the whole cluster, so its datagrams are full. Once enough of its updates are due for one, they
   * fill the room that the other broadcasts leave.
   */
  #takeStale(joiners: JoinerLists, spareBytes: number): MemberUpdate[] {
    if (joiners.owedBytes < this.#roomBytes('gossip')) return []
    const updates = this.#fitting(spareBytes, Number.POSITIVE_INFINITY, () => this.#randomPeer())
    for (const update of updates) joiners.owedBytes -= this.#dialect.sizeOf(update)
    return updates
  }

  /** The size of an update about a long-known peer. */
  #staleBytes(): number {
    const typical = this.#table.get(this.#table.running[0] ?? '')
    return typical === undefined ? 0 : this.#dialect.sizeOf(typical)
  }

  /**
   * A member that gossips every member it has learnt needs minutes for that in a large cluster, and is not at rest until
   * then. Its acks carry broadcasts too, so it is pinged without a pause until one comes back empty. A member at
   * rest has also heard from everyone, which our agent remembers, so each peer sends at least one of these pings. Where peers
   * have heartbeats, it hears from them anyway.
   */
  #drain(member: RealMember, isOn: boolean): void {
    member.isDraining = isOn
    member.strangers =
      isOn && this.#dialect.heartbeatMs === undefined ? [...this.#table.running] : []
    for (let count = 0; isOn && count < DRAIN_WINDOW; count++) this.#ping(member)
  }

  /** Whether a member or its queue has more to gossip than at rest. Heartbeats never end, so only membership counts then. */
  #isBusy({ queue }: RealMember, piggybacked: readonly Broadcast[]): boolean {
    if (this.#dialect.heartbeatMs !== undefined) return piggybacked.some(isMemberUpdate)
    return piggybacked.length > 0 || queue.length > 0
  }

  /** The first heartbeat comes after this part of the period. They end when the peer falls silent or begins to leave. */
  #scheduleHeartbeat(peer: Address, part: number): void {
    const { heartbeatMs } = this.#dialect
    if (heartbeatMs === undefined || this.#beating.has(peer)) return
    this.#beating.add(peer)
    this.#after(part * heartbeatMs, () => {
      this.#beating.delete(peer)
      if (this.#outages.has(peer)) return
      const listeners = this.#activeMembers().filter(
        ({ address }) => this.#dialect.hasRegistered?.(address) ?? true,
      )
      this.#broadcast(this.#dialect.heartbeat?.(peer), listeners)
      this.#scheduleHeartbeat(peer, 1)
    })
  }

  #change(change: PeerChange, peer: Address): void {
    if (change === 'join' || change === 'resume') {
      this.#outages.delete(peer)
      this.#table.start(peer)
      // A peer that has slept through a heartbeat sends it at once.
      this.#scheduleHeartbeat(peer, change === 'join' ? 1 : 0)
      if (change === 'join' || this.#table.get(peer)?.status !== 'alive') this.#spreadAlive(peer)
      if (change === 'join') this.#join(peer)
      return
    }
    const outage = { suspectedAtMs: 0, reporters: 0 }
    this.#outages.set(peer, outage)
    if (change !== 'pause') for (const { joiners } of this.#members.values()) joiners.delete(peer)
    if (change === 'leave') this.#leave(peer, outage)
    else {
      this.#table.stop(peer)
      this.#probeSilent(peer, outage)
    }
  }

  #join(peer: Address): void {
    this.#broadcast(this.#dialect.announce?.('join', peer))
    const listBytes = this.#dialect.gossipsLearntMembers
      ? this.#table.activeCount * this.#transmitsMax() * this.#staleBytes()
      : 0
    const isEarly = listBytes > MEMBER_LIST_S_MAX * this.#bytesPerS()
    this.#offeredBytes += this.#share() * listBytes
    for (const member of this.#activeMembers()) {
      // A joiner has its member list to send in place of the news that the others have queued so far.
      const newsBytes = member.queue.dueBytes(this.#transmitsMax())
      member.joiners.add(peer, listBytes - newsBytes, this.#share(), isEarly)
      if (this.#dialect.learntState && this.#chance(this.#transmitsMax())) {
        this.#send(peer, member.address, { kind: 'gossip' }, [this.#dialect.learntState()])
      }
      // It joins through one random member.
      if (this.#chance(1)) this.#sync(peer, member, true)
    }
  }

  /** A peer that has an announcement transmits it in full before it leaves. */
  #leave(peer: Address, outage: Outage): void {
    const announcement = this.#dialect.announce?.('leave', peer)
    const { gossipIntervalMs, gossipFanout } = this.#protocol
    const rounds = announcement === undefined ? 0 : this.#transmitsMax() / Math.max(1, gossipFanout)
    this.#broadcast(announcement)
    this.#during(peer, outage, rounds * gossipIntervalMs, ({ incarnation }) => {
      this.#table.stop(peer)
      this.#spread({ member: peer, status: 'left', incarnation })
    })
  }

  #probeSilent(target: Address, outage: Outage): void {
    const { probeIntervalMs, relayCount } = this.#protocol
    this.#during(target, outage, -Math.log(1 - this.#random()) * probeIntervalMs, () => {
      this.#probeSilent(target, outage)
      const prober = this.#randomPeer()
      if (prober === undefined) return
      for (const { address } of this.#activeMembers()) {
        if (!this.#chance(relayCount)) continue
        this.#send(prober, address, { kind: 'ping-req', sequence: ++this.#sequence, target })
      }
      this.#during(target, outage, probeIntervalMs, (known) => this.#suspect(known, prober, outage))
    })
  }

  #suspect({ member, incarnation }: MemberUpdate, by: Address, outage: Outage): void {
    const { confirmationCount, suspicionStretch } = this.#protocol
    const confirmations = outage.reporters++
    // Members pass on only the confirmations that shorten the timeout.
    if (confirmations > (suspicionStretch > 1 ? confirmationCount : 0)) return
    if (confirmations === 0) outage.suspectedAtMs = this.#nowMs
    this.#spread({ member, status: 'suspect', incarnation, by })
    const timeoutMs = suspicionTimeoutMs(this.#protocol, this.#table.activeCount, confirmations)
    this.#during(member, outage, outage.suspectedAtMs + timeoutMs - this.#nowMs, () =>
      this.#spread({ member, status: 'dead', incarnation, by }),
    )
  }

  /** Acts after a delay, unless the member has returned or is known to be gone by then. */
  #during(
    member: Address,
    outage: Outage,
    delayMs: number,
    action: (known: MemberUpdate) => void,
  ): void {
    this.#after(delayMs, () => {
      const known = this.#table.get(member)
      if (known && this.#outages.get(member) === outage && this.#table.isActive(member))
        action(known)
    })
  }

  #publish(payload: string): void {
    const peer = this.#randomPeer()
    if (peer === undefined) return
    if (this.#dialect.publish === undefined) this.#spreadAlive(peer, payload)
    else this.#broadcast(this.#dialect.publish(peer, payload))
  }

  #spreadAlive(member: Address, metadata?: string): void {
    const incarnation = (this.#table.get(member)?.incarnation ?? 0) + 1
    this.#spread({ member, status: 'alive', incarnation, ...(metadata && { metadata }) })
  }

  #spread(update: MemberUpdate): void {
    this.#table.set(update, this.#nowMs)
    this.#broadcast(update)
  }

  #broadcast(broadcast: Broadcast | undefined, members = this.#activeMembers()): void {
    if (broadcast === undefined) return
    // One that fits into no datagram would block the queue, so it gets a datagram to itself.
    const roomBytes = this.#roomBytes('gossip')
    const sizeBytes = Math.min(roomBytes, this.#dialect.sizeOf(broadcast))
    this.#offeredBytes += sizeBytes * this.#transmitsMax()
    for (const { queue } of members) queue.add(broadcast, sizeBytes)
  }

  /** Without `broadcasts`, the message carries as many queued ones as fit. */
  #send(
    from: Address | undefined,
    to: Address,
    bare: PeerSignal,
    broadcasts?: readonly Broadcast[],
  ): void {
    if (from === undefined || !this.#table.isRunning(from)) return
    const message = { ...bare, broadcasts: broadcasts ?? this.#takeQueued(to, bare.kind) }
    this.#effects.push({ kind: 'send', from, to, message })
  }

  #takeQueued(to: Address, kind: PeerSignal['kind']): Broadcast[] {
    const [member, roomBytes] = [this.#members.get(to), this.#roomBytes(kind)]
    if (member === undefined) return []
    const queued = member.queue.take(roomBytes, this.#transmitsMax())
    const spareBytes = queued.reduce((left, one) => left - this.#dialect.sizeOf(one), roomBytes)
    member.joiners.pass(Math.max(0, spareBytes), this.#share())
    return [...queued, ...this.#takeStale(member.joiners, spareBytes)]
  }

  #roomBytes(kind: PeerSignal['kind']): number {
    return this.#dialect.roomBytes(kind, this.#protocol)
  }

  /** What a member's datagrams have room for. */
  #bytesPerS(): number {
    const { gossipIntervalMs, gossipFanout, probeIntervalMs } = this.#protocol
    const inGossip =
      gossipIntervalMs > 0 ? (gossipFanout * this.#roomBytes('gossip')) / gossipIntervalMs : 0
    return 1000 * (inGossip + (this.#roomBytes('ping') + this.#roomBytes('ack')) / probeIntervalMs)
  }

  /** The part of a peer's datagrams that goes to one given member. */
  #share(): number {
    return 1 / Math.max(1, this.#table.activeCount - 1)
  }

  #transmitsMax(): number {
    const members = this.#table.activeCount
    return (
      this.#dialect.transmitsMax?.(this.#protocol, members) ??
      Math.ceil(this.#protocol.retransmitFactor * Math.ceil(Math.log10(members + 1)))
    )
  }

  /** Draws whether a given member is among `count` that another one chooses at random. */
  #chance(count: number): boolean {
    return this.#random() * (this.#table.activeCount - 1) < count
  }

  #randomPeer(): Address | undefined {
    return this.#table.randomPeer(this.#random)
  }

  #activeMembers(): RealMember[] {
    return [...this.#members.values()].filter(({ address }) => this.#table.isActive(address))
  }

  #after(delayMs: number, action: () => void): void {
    this.#timers.schedule(this.#nowMs + Math.max(0, delayMs), action)
  }
}
