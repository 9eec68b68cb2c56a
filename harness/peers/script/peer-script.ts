/**
 * The behaviour of all scripted peers, as a state machine without a clock, I/O or randomness of its own.
 *
 * The peers never talk to each other. What they send rests on a symmetry: members choose their targets uniformly, so
 * each receives as much as one member sends. For each real member, the script therefore runs the timers and the broadcast
 * queue of one ordinary member, aims all of its output at the real one, and signs each message as a random peer. A change
 * is thus heard as often as a member retransmits it, and gossip saturates at the rate at which a real cluster's does.
 *
 * This file has the exchanges with the real members. `gossip.ts` has the queues, and `peer-lifecycle.ts` what a change adds to them.
 */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { supersedes } from '../../../agent/protocol/precedence.ts'
import type { Random } from '../../../agent/protocol/random-choice.ts'
import { nackDelayMs } from '../../../agent/protocol/relaying.ts'
import type { ScriptCounts } from '../../../analysis/records/peers.ts'
import type { GossipForecast, Outstanding, PacedInput } from '../../cluster/members/peers.ts'
import { Gossip } from './gossip.ts'
import {
  type Broadcast,
  type Dialect,
  type Effect,
  type Envelope,
  isMemberUpdate,
  type PeerChange,
  type PeerSignal,
} from './messages.ts'
import { PeerLifecycle } from './peer-lifecycle.ts'
import { ScriptState } from './script-state.ts'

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
  Partial<Pick<PeerScript, 'forecast'>> & { readonly outstanding?: Outstanding }

type RealMember = {
  readonly address: Address
  isDraining: boolean
  /** The peers that have yet to ping it while it drains. */
  unheardPeers: Address[]
  /** The peers and other members that it has yet to be told of; see `#introduce`. */
  unintroduced: Address[]
  /** The latest ping that carried the last of those, and how many. */
  introduction?: { readonly sequence: number; readonly count: number }
}

/** The pings in flight while a queue is drained. */
const DRAIN_WINDOW = 4

export class PeerScript {
  readonly counts: ScriptCounts = { pings: 0, acks: 0, pingsAnswered: 0, syncs: 0, refutations: 0 }
  readonly #isPeer: ScriptOptions['isPeer']
  readonly #state: ScriptState
  readonly #gossip: Gossip
  readonly #lifecycle: PeerLifecycle
  readonly #members = new Map<Address, RealMember>()
  #effects: Effect[] = []
  #sequence = 0

  constructor({ peers, isPeer, protocol, dialect, random }: ScriptOptions) {
    this.#isPeer = isPeer
    this.#state = new ScriptState(dialect, protocol, random)
    this.#gossip = new Gossip(this.#state)
    this.#lifecycle = new PeerLifecycle(this.#state, this.#gossip, {
      joined: (peer) => this.#contactAfterJoin(peer),
      probeFailed: (prober, target) => this.#requestRelays(prober, target),
    })
    for (const peer of peers) this.#lifecycle.addRunning(peer)
  }

  /** When the next `tick` is due. */
  get nextMs(): number {
    return this.#state.timers.nextMs()
  }

  get isDraining(): boolean {
    return this.#activeMembers().some(({ isDraining }) => isDraining)
  }

  /** The most broadcasts that gossip has not yet had room to tell one real member. */
  get backlog(): number {
    return this.#gossip.unsent
  }

  get forecast(): GossipForecast {
    const syncIntervalMs = this.#state.dialect.syncIntervalMs(
      this.#state.protocol,
      this.#state.table.activeCount,
    )
    const hasSyncs = !this.#state.dialect.syncsByDatagram && Number.isFinite(syncIntervalMs)
    return {
      ...this.#gossip.forecast,
      // It starts one in each interval, and is chosen for another.
      syncsPerS: hasSyncs && syncIntervalMs > 0 ? 2000 / syncIntervalMs : 0,
    }
  }

  /** Undefined if the peer is silent. */
  statusOf(peer: Address): MemberUpdate | undefined {
    return this.#state.table.isRunning(peer) ? this.#state.table.get(peer) : undefined
  }

  /** The member list for a state sync. */
  state(): MemberUpdate[] {
    return this.#state.table.list(this.#state.retainedSinceMs)
  }

  handle(input: ScriptInput, nowMs: number): Effect[] {
    this.#effects = []
    // Timers run at the time at which they were due, so that late ticks do not lower any rate.
    while (this.nextMs <= nowMs) {
      this.#state.nowMs = this.nextMs
      this.#state.timers.takeDue(nowMs)?.()
    }
    this.#state.nowMs = nowMs
    switch (input.kind) {
      case 'message':
        this.#receive(input)
        break
      case 'state':
        this.counts.syncs++
        for (const update of input.updates) this.#merge(update)
        break
      case 'change':
        this.#lifecycle.apply(input.change, input.peer)
        break
      case 'publish':
        this.#lifecycle.publish(input.payload)
        break
      case 'sync':
        for (const member of this.#activeMembers())
          this.#sync(this.#state.randomPeer(), member, false)
        break
      case 'configure':
        this.#state.protocol = input.protocol
        break
      case 'drain':
        for (const member of this.#activeMembers()) this.#drain(member, input.isOn)
        break
    }
    return this.#effects
  }

  #receive({ from, to, message }: Envelope): void {
    if (!this.#state.table.isRunning(to)) return
    const isJoin = !this.#state.table.isActive(from)
    for (const update of message.broadcasts.filter(isMemberUpdate)) this.#merge(update)
    const member = this.#members.get(from)
    if (message.kind === 'ping') {
      this.counts.pingsAnswered++
      this.#send(to, from, { kind: 'ack', sequence: message.sequence })
    } else if (message.kind === 'ping-req') {
      this.#relay(to, from, message.sequence, message.target)
    } else if (message.kind === 'ack' && member !== undefined) {
      this.counts.acks++
      member.isDraining &&=
        member.unheardPeers.length > 0 || this.#isBusy(member, message.broadcasts)
      if (member.isDraining) this.#ping(member)
      else if (message.sequence === member.introduction?.sequence) this.#introduceNext(member)
    } else if (message.kind === 'announce') {
      this.counts.syncs++
      this.#send(to, from, { kind: 'feed' }, this.#sample('feed'))
      if (member !== undefined && isJoin) {
        const others = this.#activeMembers().filter((other) => other !== member)
        member.unintroduced = [
          ...others.map(({ address }) => address),
          ...this.#state.table.running,
        ]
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
    const updates = this.#state.fitting(
      this.#state.roomBytes('ping'),
      unintroduced.length,
      (index) => unintroduced.at(-1 - index),
    )
    member.introduction = { sequence: ++this.#sequence, count: Math.max(1, updates.length) }
    this.counts.pings++
    this.#send(
      this.#state.randomPeer(),
      address,
      { kind: 'ping', sequence: this.#sequence },
      updates,
    )
  }

  #introduceNext(member: RealMember): void {
    member.unintroduced.splice(-(member.introduction?.count ?? 1))
    delete member.introduction
    if (member.unintroduced.length > 0) this.#introduce(member)
  }

  /** As many different running peers as fit into a datagram, from a random place in the list. */
  #sample(kind: PeerSignal['kind']): MemberUpdate[] {
    const { running } = this.#state.table
    const first = Math.floor(this.#state.random() * running.length)
    return this.#state.fitting(
      this.#state.roomBytes(kind),
      running.length,
      (index) => running[(first + index) % running.length],
    )
  }

  #relay(relay: Address, requester: Address, sequence: number, target: Address): void {
    const status = this.#lifecycle.isAway(target) ? undefined : this.#state.table.get(target)
    if (status === undefined) {
      const nack = (): void => this.#send(relay, requester, { kind: 'nack', sequence })
      if (this.#state.protocol.nack) this.#state.after(nackDelayMs(this.#state.protocol), nack)
      return
    }
    // A request to probe the relay itself asks for its status.
    this.#send(relay, requester, { kind: 'ack', sequence }, target === relay ? [status] : undefined)
  }

  /** Takes an update from a real member. */
  #merge(update: MemberUpdate): void {
    const { member, status } = update
    const known = this.#state.table.get(member)
    if (known === undefined) {
      if (this.#isPeer(member) || status !== 'alive') return
      this.#admit(member)
    } else if (!supersedes(update, known)) return
    if (!this.#state.table.isRunning(member)) {
      if (status === 'alive' && !this.#isPeer(member)) this.#lifecycle.endOutage(member)
      this.#gossip.spread(update)
    } else if (status !== 'alive') {
      this.counts.refutations++
      this.#gossip.spread({
        ...known,
        member,
        status: 'alive',
        incarnation: update.incarnation + 1,
      })
    }
  }

  /** Starts the timers that send a new real member its share of the cluster's traffic. */
  #admit(address: Address): void {
    const member = { address, isDraining: false, unheardPeers: [], unintroduced: [] }
    this.#gossip.admit(address)
    this.#members.set(address, member)
    this.#repeat(
      member,
      () => this.#state.protocol.probeIntervalMs,
      () => (member.unintroduced.length > 0 ? this.#introduce(member) : this.#ping(member)),
    )
    this.#repeat(
      member,
      () => this.#state.protocol.gossipIntervalMs / this.#state.protocol.gossipFanout,
      () => this.#sendGossip(member),
    )
    this.#repeat(
      member,
      () => this.#state.dialect.syncIntervalMs(this.#state.protocol, this.#state.table.activeCount),
      () => this.#sync(this.#state.randomPeer(), member, false),
    )
  }

  /** An interval of 0 turns the action off until the settings change. */
  #repeat(member: RealMember, intervalMs: () => number, action: () => void): void {
    const isOn = (): boolean => intervalMs() > 0 && Number.isFinite(intervalMs())
    const schedule = (part: number): void =>
      this.#state.after(
        part * (isOn() ? intervalMs() : this.#state.protocol.probeIntervalMs),
        () => {
          // Other real members send their own share, and silent peers send nothing.
          const isPeersTurn = this.#state.chance(this.#state.table.running.length)
          if (isOn() && isPeersTurn && this.#state.table.isActive(member.address)) action()
          schedule(1)
        },
      )
    schedule(this.#state.random())
  }

  #ping({ address, unheardPeers }: RealMember): void {
    this.counts.pings++
    this.#send(unheardPeers.pop() ?? this.#state.randomPeer(), address, {
      kind: 'ping',
      sequence: ++this.#sequence,
    })
  }

  #sync(from: Address | undefined, { address: to }: RealMember, isJoin: boolean): void {
    if (this.#state.dialect.syncsByDatagram) this.#send(from, to, { kind: 'announce' }, [])
    else if (from !== undefined) this.#effects.push({ kind: 'sync', from, to, isJoin })
  }

  #sendGossip(member: RealMember): void {
    const broadcasts = this.#gossip.take(member.address, 'gossip')
    if (broadcasts.length === 0) return
    this.#send(this.#state.randomPeer(), member.address, { kind: 'gossip' }, broadcasts)
  }

  /**
   * A member that gossips every member it has learnt needs minutes for that in a large cluster, and is not at rest until
   * then. Its acks carry broadcasts too, so it is pinged without a pause until one comes back empty. A member at
   * rest has also heard from everyone, which our agent remembers, so each peer sends at least one of these pings. Where peers
   * have heartbeats, it hears from them anyway.
   */
  #drain(member: RealMember, isOn: boolean): void {
    member.isDraining = isOn
    member.unheardPeers =
      isOn && this.#state.dialect.heartbeatMs === undefined ? [...this.#state.table.running] : []
    for (let count = 0; isOn && count < DRAIN_WINDOW; count++) this.#ping(member)
  }

  /** Whether a member or its queue has more to gossip than at rest. Heartbeats never end, so only membership counts then. */
  #isBusy({ address }: RealMember, piggybacked: readonly Broadcast[]): boolean {
    if (this.#state.dialect.heartbeatMs !== undefined) return piggybacked.some(isMemberUpdate)
    return piggybacked.length > 0 || !this.#gossip.isIdle(address)
  }

  #contactAfterJoin(peer: Address): void {
    const { dialect } = this.#state
    for (const member of this.#activeMembers()) {
      if (dialect.learntState && this.#state.chance(this.#gossip.transmitsMax))
        this.#send(peer, member.address, { kind: 'gossip' }, [dialect.learntState()])
      // A peer joins through one random member.
      if (this.#state.chance(1)) this.#sync(peer, member, true)
    }
  }

  #requestRelays(prober: Address, target: Address): void {
    for (const { address } of this.#activeMembers()) {
      if (this.#state.chance(this.#state.protocol.relayCount))
        this.#send(prober, address, { kind: 'ping-req', sequence: ++this.#sequence, target })
    }
  }

  /** Without `broadcasts`, the message carries as many queued ones as fit. */
  #send(
    from: Address | undefined,
    to: Address,
    bare: PeerSignal,
    broadcasts?: readonly Broadcast[],
  ): void {
    if (from === undefined || !this.#state.table.isRunning(from)) return
    const message = { ...bare, broadcasts: broadcasts ?? this.#gossip.take(to, bare.kind) }
    this.#effects.push({ kind: 'send', from, to, message })
  }

  #activeMembers(): RealMember[] {
    return [...this.#members.values()].filter(({ address }) => this.#state.table.isActive(address))
  }
}
