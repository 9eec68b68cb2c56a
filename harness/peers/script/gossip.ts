/**
 * The gossip that the peers have queued for each real member, and the time that it takes.
 *
 * A member sends a fixed number of datagrams a second, and repeats each broadcast a fixed number of times. Every change
 * therefore takes up a time of gossip that is known when the change happens, whatever the pace.
 *
 * A datagram is filled as in memberlist and foca: first with membership updates, and then with the application's broadcasts.
 * The remaining room stands for the joiners, each of which gossips every member that it has learnt. A real joiner needs
 * minutes for that, and spreads it over the whole cluster. Here a member gets its share as soon as there is room. That is
 * what it receives in a long rollout, and it lets a short one end with its cost complete.
 */
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import type { GossipTimes } from '../../../analysis/metrics/capacity/pace.ts'
import type { GossipForecast } from '../../cluster/members/peers.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import { type Broadcast, isMemberUpdate, type PeerSignal } from './messages.ts'
import type { ScriptState } from './script-state.ts'

type Queues = {
  readonly membership: BroadcastQueue
  readonly application: BroadcastQueue
  /** The bytes of each joiner's member list that are still due to this member. */
  readonly lists: Map<Address, number>
}

export class Gossip {
  readonly #state: ScriptState
  readonly #queues = new Map<Address, Queues>()
  /** All transmissions that were ever queued for a member, including those that a newer broadcast has replaced. */
  #offeredBytes = 0
  /** The changes of each kind so far, and the time of gossip that they take. */
  readonly #changes = {
    departure: { count: 0, totalS: 0 },
    join: { count: 0, totalS: 0 },
    update: { count: 0, totalS: 0 },
  }

  constructor(state: ScriptState) {
    this.#state = state
  }

  /** How often a member sends each broadcast. */
  get transmitsMax(): number {
    const { dialect, protocol, table, retainedSinceMs } = this.#state
    const departed = dialect.countsDeparted ? table.countDeparted(retainedSinceMs) : 0
    const members = table.activeCount + departed
    return (
      dialect.transmitsMax?.(protocol, members) ??
      Math.ceil(protocol.retransmitFactor * Math.ceil(Math.log10(members + 1)))
    )
  }

  /** How long a member needs for all transmissions of one broadcast, if its datagrams have room. */
  get transmitS(): number {
    return this.transmitsMax / this.#perS(() => 1)
  }

  /** The most broadcasts that gossip has not yet had room to tell one real member. */
  get unsent(): number {
    return this.#most(({ membership, application }) => membership.unsent + application.unsent)
  }

  get forecast(): Omit<GossipForecast, 'syncsPerS'> {
    const bytesPerS = this.#bytesPerS()
    const meanS = (kind: keyof GossipTimes): number =>
      Math.max(0, this.#changes[kind].totalS) / Math.max(1, this.#changes[kind].count)
    return {
      queuedS: this.#most((queues) => this.#dueBytes(queues) + listBytesOf(queues)) / bytesPerS,
      offeredS: this.#offeredBytes / bytesPerS,
      gossipS: { departure: meanS('departure'), join: meanS('join'), update: meanS('update') },
      joinerBusyS: Math.max(this.transmitS, this.#listBytes() / bytesPerS),
      gossipsLearntMembers: this.#state.dialect.gossipsLearntMembers,
    }
  }

  admit(member: Address): void {
    const [membership, application] = [new BroadcastQueue(), new BroadcastQueue()]
    this.#queues.set(member, { membership, application, lists: new Map() })
  }

  isIdle(member: Address): boolean {
    const queues = this.#queues.get(member)
    return queues === undefined || queues.membership.length + queues.application.length === 0
  }

  /** Whether an application's broadcast has transmissions left. */
  isQueued(key: string): boolean {
    return this.#active().some(({ application }) => application.has(key))
  }

  /** Enters an update in the member table, and broadcasts it. */
  spread(update: MemberUpdate): void {
    this.#state.table.set(update, this.#state.nowMs)
    this.broadcast(update)
  }

  broadcast(broadcast: Broadcast | undefined, isFor?: (member: Address) => boolean): void {
    if (broadcast === undefined) return
    const sizeBytes = this.sizeOf(broadcast)
    this.#offeredBytes += sizeBytes * this.transmitsMax
    for (const { membership, application } of this.#active(isFor))
      (isMemberUpdate(broadcast) ? membership : application).add(broadcast, sizeBytes)
  }

  /** A broadcast that fits into no datagram would never be sent, so it counts as filling one. */
  sizeOf(broadcast: Broadcast | undefined): number {
    if (broadcast === undefined) return 0
    return Math.min(this.#state.roomBytes('gossip'), this.#state.dialect.sizeOf(broadcast))
  }

  /** Counts a change whose broadcasts, now and later, have `sizeBytes` in all. */
  count(kind: keyof GossipTimes, sizeBytes: number): void {
    this.#changes[kind].count++
    this.#changes[kind].totalS += (sizeBytes * this.transmitsMax) / this.#bytesPerS()
  }

  /**
   * A peer that returns at its own address ends the gossip about its departure. That spares the queued transmissions, and
   * the broadcasts of `unspreadBytes` that were yet to come.
   */
  discountDeparture(peer: Address, unspreadBytes: number): void {
    const { transmitsMax } = this
    const queuedBytes = this.#most(({ membership }) => membership.dueBytes(transmitsMax, peer))
    const sparedBytes = queuedBytes + unspreadBytes * transmitsMax
    this.#changes.departure.totalS -= sparedBytes / this.#bytesPerS()
  }

  /** Queues each member's share of a joiner's member list. Returns the size of a broadcast that would take as much room. */
  addMemberList(joiner: Address): number {
    const listBytes = this.#listBytes()
    const share = 1 / Math.max(1, this.#state.table.activeCount - 1)
    this.#offeredBytes += share * listBytes
    for (const queues of this.#active()) {
      // A joiner has its member list to send in place of the broadcasts that the others have queued so far.
      const extraBytes = listBytes - this.#dueBytes(queues)
      if (extraBytes > 0) queues.lists.set(joiner, share * extraBytes)
    }
    return (share * listBytes) / this.transmitsMax
  }

  /** A joiner that has gone sends no more of its member list. */
  dropMemberList(joiner: Address): void {
    for (const { lists } of this.#queues.values()) lists.delete(joiner)
  }

  /** The broadcasts for the next datagram to a member. */
  take(member: Address, kind: PeerSignal['kind']): Broadcast[] {
    const queues = this.#queues.get(member)
    if (queues === undefined) return []
    const { transmitsMax } = this
    const first = queues.membership.take(this.#state.roomBytes(kind), transmitsMax)
    const second = queues.application.take(first.spareBytes, transmitsMax)
    return [
      ...first.broadcasts,
      ...second.broadcasts,
      ...this.#takeLists(queues, second.spareBytes),
    ]
  }

  /** A joiner's datagrams are full, so its updates wait until enough are due for one. */
  #takeLists(queues: Queues, spareBytes: number): MemberUpdate[] {
    const state = this.#state
    if (listBytesOf(queues) < state.roomBytes('gossip')) return []
    const updates = state.fitting(spareBytes, Infinity, () => state.randomPeer())
    let sentBytes = updates.reduce((sum, update) => sum + state.dialect.sizeOf(update), 0)
    for (const [joiner, dueBytes] of queues.lists) {
      if (dueBytes > sentBytes) {
        queues.lists.set(joiner, dueBytes - sentBytes)
        break
      }
      queues.lists.delete(joiner)
      sentBytes -= dueBytes
    }
    return updates
  }

  /** All transmissions of the member list that one joiner gossips. */
  #listBytes(): number {
    const { dialect, table } = this.#state
    if (!dialect.gossipsLearntMembers) return 0
    const typical = table.get(table.running[table.running.length >>> 1] ?? '')
    return table.activeCount * this.transmitsMax * this.sizeOf(typical)
  }

  #dueBytes({ membership, application }: Queues): number {
    return membership.dueBytes(this.transmitsMax) + application.dueBytes(this.transmitsMax)
  }

  /** What a member's datagrams have room for. */
  #bytesPerS(): number {
    return this.#perS((kind) => this.#state.roomBytes(kind))
  }

  /** The sum of a value over the datagrams that a member sends in a second. */
  #perS(valueFor: (kind: PeerSignal['kind']) => number): number {
    const { gossipIntervalMs, gossipFanout, probeIntervalMs } = this.#state.protocol
    const inGossip =
      gossipIntervalMs > 0 ? (gossipFanout * valueFor('gossip')) / gossipIntervalMs : 0
    return 1000 * (inGossip + (valueFor('ping') + valueFor('ack')) / probeIntervalMs)
  }

  #most(valueFor: (queues: Queues) => number): number {
    return Math.max(0, ...this.#active().map(valueFor))
  }

  #active(isWanted?: (member: Address) => boolean): Queues[] {
    return [...this.#queues]
      .filter(([member]) => this.#state.table.isActive(member) && (isWanted?.(member) ?? true))
      .map(([, queues]) => queues)
  }
}

function listBytesOf({ lists }: Queues): number {
  let bytes = 0
  for (const dueBytes of lists.values()) bytes += dueBytes
  return bytes
}
