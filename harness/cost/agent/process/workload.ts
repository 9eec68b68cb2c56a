/**
 * The work of each phase, and the checks that the member did it. The amounts depend only on the number of peers. The
 * seed chooses who sends, changes or goes.
 */
import { isActive } from '../../../../agent/protocol/member.ts'
import type { MemberUpdate } from '../../../../agent/protocol/message.ts'
import type { CostPhaseName } from '../../../../analysis/records/cost.ts'
import { WorkUndone } from '../../measured-phase.ts'
import type { Setup } from './job.ts'
import type { Peers } from './peers.ts'
import type { VirtualMember } from './virtual-member.ts'

/** Yields the share of the phase that is done, after each round. */
type Rounds = Generator<number, void>

/** The rounds in which peers arrive or go. */
const CHANGE_ROUNDS = 10
const IDLE_CYCLES = 100
const EXCHANGES = 4
const UPDATE_ROUNDS = 10
/** In each round, beside the member's own. */
const STEADY_UPDATES = 2
const BURST_UPDATES = 30
const SUSPECTED_PEERS = 40
const RELAYS = 20
const REFUTATIONS = 12
const SOAK_REPLACED = 10
const METADATA_BYTES = 16
/** The peers that stay in `retained`. */
const REMAINING_PEERS = 4
/** How often the member hears each change. */
const REPEATS = 3
/** This many updates fit into the smallest datagram that the settings allow. */
const DATAGRAM_UPDATES = 16
/** A member that still gossips after this many rounds is charged for it in the next phase too. */
const SETTLE_ROUNDS_MAX = 1000
/** The part of the expected probes below which the member counts as not probing. */
const PROBES_SHARE_MIN = 0.9

export class Workload {
  readonly #peers: Peers
  readonly #member: VirtualMember
  readonly #setup: Setup
  /** In a round, the member has at least one chance to gossip. */
  readonly #roundMs: number
  #published = 0

  constructor(peers: Peers, member: VirtualMember, setup: Setup) {
    this.#peers = peers
    this.#member = member
    this.#setup = setup
    this.#roundMs = Math.max(setup.protocol.probeIntervalMs, setup.protocol.gossipIntervalMs)
  }

  /** The units of work in a phase. */
  workOf(phase: CostPhaseName): number {
    return {
      join: this.#setup.members,
      idle: IDLE_CYCLES,
      sync: EXCHANGES,
      updates: UPDATE_ROUNDS * (STEADY_UPDATES + 1) + BURST_UPDATES,
      suspicion: this.#suspectedPeers + REFUTATIONS,
      turnover: Math.floor(this.#setup.members / 2),
      retained: 1,
    }[phase]
  }

  /** Throws `WorkUndone`. Every phase can directly follow `join`. */
  *perform(phase: CostPhaseName): Rounds {
    yield* this[phase]()
    const { size } = this.#peers.unanswered
    if (size > 0)
      throw new WorkUndone('did not answer every ping', `${size} had no ack in the ${phase} phase`)
  }

  /** One round of a soak. Returns its units of work. */
  repeat(phase: CostPhaseName): number {
    if (phase === 'updates') {
      this.#peers.feed('set-metadata', this.#nextMetadata())
      this.#publish(STEADY_UPDATES)
      return STEADY_UPDATES + 1
    }
    if (phase === 'turnover') {
      this.#arrive(SOAK_REPLACED)
      this.#crash(SOAK_REPLACED / 2)
      this.#leave(SOAK_REPLACED / 2)
      return SOAK_REPLACED
    }
    this.#round()
    return 1
  }

  /** Lets the time pass for which the member remembers peers that have gone. */
  forget(): void {
    this.#settle()
    this.#peers.advance(this.#setup.protocol.reapMs + this.#roundMs)
  }

  /** Half of the peers are in the seed's list, and the others arrive through gossip. */
  *join(): Rounds {
    const { members } = this.#setup
    const founders = this.#peers.create(Math.ceil(members / 2))
    this.#peers.feed('start', this.#peers.anyone())
    this.#round()
    this.#greet(founders)
    for (const [index, count] of portions(members - founders.length).entries()) {
      this.#arrive(count)
      yield (index + 1) / CHANGE_ROUNDS
    }
    this.#settle()
    this.#checkMembers()
  }

  *idle(): Rounds {
    const probesBefore = this.#peers.heard.probes
    for (let cycle = 1; cycle <= IDLE_CYCLES; cycle++) {
      this.#peers.ping()
      this.#peers.advance(this.#setup.protocol.probeIntervalMs)
      yield cycle / IDLE_CYCLES
    }
    const probes = this.#peers.heard.probes - probesBefore
    if (probes < PROBES_SHARE_MIN * IDLE_CYCLES)
      throw new WorkUndone(
        'did not probe its peers',
        `${probes} probes in ${IDLE_CYCLES} intervals`,
      )
  }

  *sync(): Rounds {
    const { heard, running } = this.#peers
    for (let exchange = 1; exchange <= EXCHANGES; exchange++) {
      const before = heard.syncedMembers
      this.#peers.sync()
      const listed = heard.syncedMembers - before
      if (listed < running.size) {
        const detail = `its answer listed ${listed} of ${running.size} peers`
        throw new WorkUndone('did not answer a state sync in full', detail)
      }
      yield exchange / EXCHANGES
    }
  }

  *updates(): Rounds {
    for (let round = 1; round <= UPDATE_ROUNDS; round++) {
      const metadata = this.#nextMetadata()
      this.#peers.feed('set-metadata', metadata)
      this.#publish(STEADY_UPDATES)
      if (!this.#peers.heardMetadata.has(metadata))
        throw new WorkUndone('did not send every update', `no peer heard its update ${round}`)
      yield (round * (STEADY_UPDATES + 1)) / this.workOf('updates')
    }
    this.#publish(BURST_UPDATES)
    this.#settle()
  }

  /** Peers suspect each other and refute that, ask the member to relay probes, and suspect the member itself. */
  *suspicion(): Rounds {
    const { running } = this.#peers
    const suspected = [...running.values()].slice(0, this.#suspectedPeers)
    for (const by of [...running.keys()].slice(-2))
      this.#spread(suspected.map((peer) => ({ ...peer, status: 'suspect', by })))
    const refutations = suspected.map((peer) => ({ ...peer, incarnation: peer.incarnation + 1 }))
    for (const peer of refutations) running.set(peer.member, peer)
    this.#spread(refutations)
    this.#settle()
    yield 1 / 2
    for (let count = 0; count < RELAYS; count++) this.#peers.requestRelay()
    for (let count = 0; count < REFUTATIONS; count++) {
      const [self] = this.#member.members()
      if (self === undefined) break
      const { member, incarnation } = self
      this.#spread([{ member, incarnation, status: 'suspect', by: this.#peers.anyone() }])
      if (this.#member.members()[0]?.incarnation === incarnation)
        throw new WorkUndone('did not refute a suspicion', `it kept incarnation ${incarnation}`)
      this.#settle()
    }
    this.#checkMembers()
  }

  *turnover(): Rounds {
    for (const [index, count] of portions(this.workOf('turnover')).entries()) {
      const crashes = Math.floor(count / 2)
      this.#crash(crashes)
      this.#leave(count - crashes)
      this.#arrive(count)
      yield (index + 1) / CHANGE_ROUNDS
    }
    this.#settle()
    this.#checkMembers()
  }

  *retained(): Rounds {
    const leaving = Math.max(0, this.#peers.running.size - REMAINING_PEERS)
    for (const [index, count] of portions(leaving).entries()) {
      this.#leave(count)
      this.#round()
      yield (index + 1) / CHANGE_ROUNDS
    }
    this.forget()
    this.#checkMembers()
  }

  get #suspectedPeers(): number {
    return Math.min(SUSPECTED_PEERS, Math.round(this.#setup.members / 2))
  }

  #round(): void {
    this.#peers.ping()
    this.#peers.advance(this.#roundMs)
  }

  /** Waits until the member has passed on all that it has heard. */
  #settle(): void {
    for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
      const before = this.#peers.heard.updates
      this.#peers.advance(this.#roundMs)
      if (this.#peers.heard.updates === before) return
    }
  }

  #arrive(count: number): void {
    const reporter = this.#peers.anyone()
    const newcomers = this.#peers.create(count)
    this.#spread(newcomers, reporter)
    this.#round()
    this.#greet(newcomers)
  }

  /** The agent gossips only to members from which it has had a message. */
  #greet(newcomers: readonly MemberUpdate[]): void {
    for (const { member } of newcomers) this.#peers.gossip(member, [])
  }

  #leave(count: number): void {
    this.#spread(this.#stop(count).map((peer) => ({ ...peer, status: 'left' })))
  }

  /**
   * The deaths follow the suspicions at once. In a real suspicion timeout, the member's own probes would hit a number
   * of silent peers that depends on the seed.
   */
  #crash(count: number): void {
    const crashed = this.#stop(count)
    const by = this.#peers.anyone()
    this.#spread(crashed.map((peer) => ({ ...peer, status: 'suspect', by })))
    this.#spread(crashed.map((peer) => ({ ...peer, status: 'dead', by })))
  }

  #stop(count: number): MemberUpdate[] {
    const { running } = this.#peers
    return Array.from({ length: count }, () => {
      // A newcomer's departure would replace its arrival in the member's queue, and so save work by chance.
      const member = this.#peers.anyone(1 / 2)
      const incarnation = running.get(member)?.incarnation ?? 0
      running.delete(member)
      return { member, status: 'alive', incarnation }
    })
  }

  /** Peers take turns, so that no update replaces another by chance. */
  #publish(count: number): void {
    const { running } = this.#peers
    const addresses = [...running.keys()]
    const updates = Array.from({ length: count }, (): MemberUpdate => {
      const member = addresses[this.#published % addresses.length] ?? ''
      const incarnation = (running.get(member)?.incarnation ?? 0) + 1
      const metadata = this.#nextMetadata()
      const update: MemberUpdate = { member, status: 'alive', incarnation, metadata }
      running.set(member, update)
      return update
    })
    this.#spread(updates)
    this.#round()
    const known = new Map(this.#member.members().map((peer) => [peer.member, peer.metadata]))
    const missed = updates.filter(
      ({ member }) => known.get(member) !== running.get(member)?.metadata,
    )
    if (missed.length > 0)
      throw new WorkUndone('missed updates', `it lacked ${missed.length} of the latest ${count}`)
  }

  #nextMetadata(): string {
    return String(++this.#published).padStart(METADATA_BYTES, '0')
  }

  #spread(updates: readonly MemberUpdate[], from = this.#peers.anyone()): void {
    for (let repeat = 0; repeat < REPEATS; repeat++) {
      for (let start = 0; start < updates.length; start += DATAGRAM_UPDATES)
        this.#peers.gossip(from, updates.slice(start, start + DATAGRAM_UPDATES))
    }
  }

  #checkMembers(): void {
    const { running } = this.#peers
    // The member lists itself first.
    const listed = this.#member.members().slice(1).filter(isActive)
    const known = listed.filter(({ member }) => running.has(member)).length
    if (known < running.size)
      throw new WorkUndone('did not learn every peer', `it listed ${known} of ${running.size}`)
    if (known < listed.length) {
      const detail = `it still listed ${listed.length - known} peers that had gone`
      throw new WorkUndone('missed departures', detail)
    }
  }
}

/** Divides a number as evenly as possible among the rounds. */
function portions(total: number): number[] {
  const upTo = (round: number): number => Math.floor((total * round) / CHANGE_ROUNDS)
  return Array.from({ length: CHANGE_ROUNDS }, (_, round) => upTo(round + 1) - upTo(round))
}
