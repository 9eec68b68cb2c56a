/**
 * The peers of `compare --cost`, around one real member. They have no timers: they act only on a command or on the member's
 * own packets, so it gets the same work however slowly it runs.
 *
 * A member may ack a ping before it has handled the broadcasts on it, so changes and pings are kept apart. `deliver` gossips
 * a few datagrams of changes. When the member has handled them all, `drain` pings it until its acks carry nothing more.
 * Whatever must follow a change, such as the death after a suspicion, waits for the next stage.
 */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { isActive } from '../../../agent/protocol/member.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { supersedes } from '../../../agent/protocol/precedence.ts'
import type { ScriptCounts } from '../../../analysis/records/peers.ts'
import type { Outstanding } from '../../cluster/members/peers.ts'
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
import type { Script, ScriptInput, ScriptOptions } from './peer-script.ts'

/** Once as news and once as a repeat. Real gossip repeats more often, which would only make the run longer. */
const TRANSMITS = 2
/** They fit into any socket's buffer and into memberlist's handler queue, and delay no ack for long. */
const DELIVERY_DATAGRAMS = 6

export class PacedScript implements Script {
  readonly counts: ScriptCounts = { pings: 0, acks: 0, pingsAnswered: 0, syncs: 0, refutations: 0 }
  readonly nextMs: number = Number.POSITIVE_INFINITY
  isDraining = false
  readonly #isPeer: ScriptOptions['isPeer']
  readonly #dialect: Dialect
  readonly #table = new MemberTable()
  /** The changes of the next stage, and of the one after it. */
  #changes: Broadcast[] = []
  #followUps: Broadcast[] = []
  /** The datagrams of the stage that is being delivered. */
  #datagrams: Broadcast[][] = []
  /** The member list for a joiner whose state sync is only one datagram. It goes on pings. */
  #introductions: Broadcast[][] = []
  /** For each delivered update, by its subject: what the member will gossip once it has handled it. */
  readonly #unechoed = new Map<Address, MemberUpdate>()
  #protocol: ProtocolConfig
  #member: Address | undefined
  #effects: Effect[] = []
  #turn = 0
  #sequence = 0
  /** The sequence number of the ping or request whose ack continues the draining or the relaying. */
  #awaited = 0
  #relays = 0
  #steps = 0
  #ignoresNextProbe = false
  /** The peer that has ignored a probe, until it is suspected. */
  #silent: Address | undefined

  constructor({ peers, isPeer, protocol, dialect }: ScriptOptions) {
    this.#isPeer = isPeer
    this.#protocol = protocol
    this.#dialect = dialect
    for (const member of peers) {
      this.#table.set({ member, status: 'alive', incarnation: 1 }, 0)
      this.#table.start(member)
    }
  }

  get backlog(): number {
    const datagrams = this.#datagrams.length + this.#introductions.length
    return this.#changes.length + this.#followUps.length + datagrams
  }

  get outstanding(): Outstanding {
    return {
      datagrams: this.#datagrams.length,
      unechoed: this.#unechoed.size,
      relays: this.#relays,
      isProbeDue: this.#ignoresNextProbe,
      steps: this.#steps,
    }
  }

  /** A peer that has gone still answers, because the member may probe it before it has heard of that. */
  statusOf(peer: Address): MemberUpdate | undefined {
    return peer === this.#silent ? undefined : this.#table.get(peer)
  }

  state(): MemberUpdate[] {
    return this.#table.list(Number.POSITIVE_INFINITY)
  }

  handle(input: ScriptInput): Effect[] {
    this.#effects = []
    switch (input.kind) {
      case 'message':
        this.#receive(input)
        break
      case 'state':
        this.counts.syncs++
        for (const update of input.updates) this.#merge(update)
        break
      case 'change':
        if (this.#isPeer(input.peer)) this.#change(input.change, input.peer)
        break
      case 'publish':
        this.#publish(input.payload)
        break
      case 'sync':
        this.#sync()
        break
      case 'configure':
        this.#protocol = input.protocol
        break
      case 'drain':
        if (input.isOn && !this.isDraining) this.#continueDraining()
        this.isDraining = input.isOn
        break
      case 'deliver':
        this.#deliver()
        break
      case 'suspect':
        this.#suspect(input.members)
        break
      case 'relay':
        this.#relays = input.count
        this.#continueRelaying()
        break
      case 'ignore-probe':
        this.#ignoresNextProbe = true
        break
      case 'give-up':
        this.#giveUp()
        break
    }
    return this.#effects
  }

  #receive({ from, to, message }: Envelope): void {
    const isJoin = this.#member === undefined
    for (const update of message.broadcasts.filter(isMemberUpdate)) this.#merge(update)
    if (message.kind === 'announce' || message.kind === 'feed') this.counts.syncs++
    if (message.kind === 'announce') {
      this.#send(to, { kind: 'feed' }, [], from)
      if (isJoin) this.#introducePeers()
    } else if (message.kind === 'ping') {
      this.#answerPing(to, message.sequence)
    } else if (message.kind === 'ping-req') {
      const kind = message.target === this.#silent ? 'nack' : 'ack'
      this.#send(to, { kind, sequence: message.sequence })
    } else if (message.kind === 'ack') {
      this.counts.acks++
      if (message.sequence === this.#awaited) this.#continueAfter(message.broadcasts)
    }
  }

  #answerPing(peer: Address, sequence: number): void {
    if (this.#ignoresNextProbe) this.#silent = peer
    this.#ignoresNextProbe = false
    if (peer === this.#silent) return
    this.counts.pingsAnswered++
    this.#send(peer, { kind: 'ack', sequence })
    // At rest, a member is probed as often as it probes. The peer that it has probed does that, because foca finds a
    // sender by a linear search of its shuffled list: any other peer would have a different place in each run.
    if (!this.isDraining && this.#relays === 0)
      this.#ping(this.#table.isRunning(peer) ? peer : this.#nextPeer())
  }

  #continueAfter(piggybacked: readonly Broadcast[]): void {
    if (this.#relays > 0) {
      this.#relays--
      this.#steps++
      this.#continueRelaying()
      return
    }
    this.isDraining &&= piggybacked.length > 0 || this.#introductions.length > 0
    if (!this.isDraining) return
    this.#steps++
    this.#continueDraining()
  }

  #continueDraining(): void {
    this.#awaited = this.#ping(this.#nextPeer(), this.#introductions.shift())
  }

  #continueRelaying(): void {
    if (this.#relays === 0) return
    this.#awaited = ++this.#sequence
    const request = { kind: 'ping-req', sequence: this.#awaited, target: this.#nextPeer() } as const
    this.#send(this.#nextPeer(), request)
  }

  #introducePeers(): void {
    const peers = this.state().filter(({ member }) => this.#isPeer(member))
    this.#introductions = this.#packed(peers, 'ping')
    this.isDraining = true
    this.#continueDraining()
  }

  /** Begins the next stage if the last one has been delivered in full. */
  #deliver(): void {
    if (this.#datagrams.length === 0) {
      const changes = this.#changes
      this.#changes = this.#followUps
      this.#followUps = []
      const datagrams = this.#packed(changes, 'gossip')
      this.#datagrams = Array.from({ length: TRANSMITS }, () => datagrams).flat()
      for (const update of changes.filter(isMemberUpdate)) this.#expectEcho(update)
    }
    for (const broadcasts of this.#datagrams.splice(0, DELIVERY_DATAGRAMS))
      this.#send(this.#nextPeer(), { kind: 'gossip' }, broadcasts)
  }

  /** The echo of a suspicion of the member itself is its refutation. */
  #expectEcho(update: MemberUpdate): void {
    const { member, incarnation } = update
    const refutation = { member, status: 'alive', incarnation: incarnation + 1 } as const
    this.#unechoed.set(member, member === this.#member ? refutation : update)
  }

  #giveUp(): void {
    this.#unechoed.clear()
    this.#relays = 0
    this.#ignoresNextProbe = false
    this.#silent = undefined
  }

  #sync(): void {
    const [from, to] = [this.#nextPeer(), this.#member]
    if (to === undefined) return
    if (this.#dialect.syncsByDatagram) this.#send(from, { kind: 'announce' })
    else this.#effects.push({ kind: 'sync', from, to, isJoin: false })
  }

  /** Takes an update from the member. A running peer refutes a suspicion. */
  #merge(update: MemberUpdate): void {
    const { member, status, incarnation } = update
    const expected = this.#unechoed.get(member)
    if (expected !== undefined && isEcho(update, expected)) {
      this.#unechoed.delete(member)
      this.#steps++
    }
    const known = this.#table.get(member)
    if (known !== undefined && !supersedes(update, known)) return
    if (!this.#isPeer(member)) {
      this.#member = member
      this.#table.set(update, 0)
    } else if (status !== 'alive' && this.#table.isRunning(member)) {
      if (member === this.#silent) this.#silent = undefined
      this.counts.refutations++
      this.#changes.push(this.#recorded({ member, status: 'alive', incarnation: incarnation + 1 }))
    }
  }

  #change(change: PeerChange, member: Address): void {
    const incarnation = this.#table.get(member)?.incarnation ?? 0
    if (change === 'join') {
      this.#table.start(member)
      const alive = this.#recorded({ member, status: 'alive', incarnation: incarnation + 1 })
      this.#inOrder(alive, this.#dialect.announce?.('join', member))
    } else if (change === 'leave') {
      this.#table.stop(member)
      // Serf takes a leave for a failure unless it has handled the intent first.
      const left = this.#recorded({ member, status: 'left', incarnation })
      this.#inOrder(this.#dialect.announce?.('leave', member), left)
    } else if (change === 'crash') {
      this.#table.stop(member)
      const by = this.#nextPeer()
      const dead = this.#recorded({ member, status: 'dead', incarnation, by })
      this.#inOrder({ ...dead, status: 'suspect' }, dead)
    }
  }

  /**
   * A second peer confirms the suspicion of a peer, which then refutes it. The member must refute its own. The confirmations
   * come last: memberlist can lose a broadcast after it has replaced the only one in its queue.
   */
  #suspect(members: readonly Address[]): void {
    const suspicionOf = (member: Address): MemberUpdate => {
      const incarnation = this.#table.get(member)?.incarnation ?? 0
      return { member, status: 'suspect', incarnation, by: this.#nextPeer() }
    }
    for (const member of members) this.#changes.push(suspicionOf(member))
    for (const member of members.filter(this.#isPeer)) {
      const confirmation = suspicionOf(member)
      const incarnation = confirmation.incarnation + 1
      this.#inOrder(confirmation, this.#recorded({ member, status: 'alive', incarnation }))
    }
  }

  /** Heartbeats have no timer here either, so one goes with each update. */
  #publish(payload: string): void {
    const member = this.#nextPeer()
    const heartbeat = this.#dialect.heartbeat?.(member)
    const incarnation = (this.#table.get(member)?.incarnation ?? 0) + 1
    const update =
      this.#dialect.publish?.(member, payload) ??
      this.#recorded({ member, status: 'alive', incarnation, metadata: payload })
    this.#changes.push(...(heartbeat ? [heartbeat] : []), update)
  }

  #recorded(update: MemberUpdate): MemberUpdate {
    this.#table.set(update, 0)
    return update
  }

  #inOrder(...broadcasts: readonly (Broadcast | undefined)[]): void {
    const [first, second] = broadcasts.filter((one) => one !== undefined)
    if (first !== undefined) this.#changes.push(first)
    if (second !== undefined) this.#followUps.push(second)
  }

  /** A broadcast that fits into no datagram gets one to itself. */
  #packed(broadcasts: readonly Broadcast[], kind: PeerSignal['kind']): Broadcast[][] {
    const datagrams: Broadcast[][] = []
    let leftBytes = 0
    for (const broadcast of broadcasts) {
      const sizeBytes = this.#dialect.sizeOf(broadcast)
      if (datagrams.length === 0 || sizeBytes > leftBytes) {
        datagrams.push([])
        leftBytes = this.#dialect.roomBytes(kind, this.#protocol)
      }
      datagrams.at(-1)?.push(broadcast)
      leftBytes -= sizeBytes
    }
    return datagrams
  }

  /** Returns the ping's sequence number. */
  #ping(from: Address, broadcasts: readonly Broadcast[] = []): number {
    this.counts.pings++
    this.#send(from, { kind: 'ping', sequence: ++this.#sequence }, broadcasts)
    return this.#sequence
  }

  #send(
    from: Address,
    bare: PeerSignal,
    broadcasts: readonly Broadcast[] = [],
    to = this.#member,
  ): void {
    if (to !== undefined)
      this.#effects.push({ kind: 'send', from, to, message: { ...bare, broadcasts } })
  }

  /** The running peers take turns. */
  #nextPeer(): Address {
    const { running } = this.#table
    return running[this.#turn++ % running.length] ?? ''
  }
}

/** Not every format tells a leave from a death. */
function isEcho(heard: MemberUpdate, expected: MemberUpdate): boolean {
  const isSameState = isActive(expected) ? heard.status === expected.status : !isActive(heard)
  return isSameState && heard.incarnation >= expected.incarnation
}
