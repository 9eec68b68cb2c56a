/**
 * A member of a SWIM cluster as a pure state machine: inputs and the time go in, effects come out (Das,
 * Gupta, Motivala: "SWIM", DSN 2002; Dadgar, Phillips, Currey: "Lifeguard", DSN 2018). It does no I/O and
 * reads no clock.
 *
 * It keeps its own timers and exposes only the next due time: the caller feeds `wake` at `deadlineMs()`. An agent
 * therefore needs a single system timer, and an event loop can use that time as its timeout.
 */
import { Answering } from './answering.ts'
import { Core, type SwimOptions } from './core.ts'
import type { Counters } from './counters.ts'
import type { Deadline } from './deadline.ts'
import type { Arrival } from './event.ts'
import { Gossiping } from './gossiping.ts'
import type { Effect, Input } from './input.ts'
import type { Limit } from './limits.ts'
import { Membership } from './membership.ts'
import type { Address, MemberUpdate, Message, Status } from './message.ts'
import { Messenger } from './messenger.ts'
import { assertMetadata } from './metadata.ts'
import { Probing } from './probing.ts'
import { Relaying } from './relaying.ts'
import { expandState } from './roster.ts'
import { StateSync } from './state-sync.ts'
import { StatusQueries } from './status-queries.ts'
import { TcpPings } from './tcp-pings.ts'
import { UpdateFilter } from './update-filter.ts'
import { Witnessing } from './witnessing.ts'

/** A snapshot of an agent's counters and gauges. Member counts include the agent itself. */
export type SwimTotals = {
  readonly members: Readonly<Record<Status, number>>
  readonly incarnation: number
  readonly localHealth: number
  readonly probesInFlight: number
  /** Membership updates waiting to be piggybacked. */
  readonly newsQueued: number
}

type DatagramInput = Input & { readonly kind: 'datagram' }
type Phase = 'new' | 'running' | 'leaving' | 'stopped'

export class Swim {
  readonly #core: Core
  readonly #membership: Membership
  readonly #messenger: Messenger
  readonly #queries: StatusQueries
  readonly #updateFilter: UpdateFilter
  readonly #probing: Probing
  readonly #relaying: Relaying
  readonly #stateSync: StateSync
  readonly #gossiping: Gossiping
  readonly #answering: Answering
  readonly #tcpPings: TcpPings
  readonly #witnessing: Witnessing
  #phase: Phase = 'new'

  constructor(options: SwimOptions) {
    assertMetadata(options.metadata ?? '')
    this.#core = new Core(options)
    this.#membership = new Membership(this.#core, options.metadata, options.roster)
    const messenger = new Messenger(this.#core, this.#membership)
    const queries = new StatusQueries(this.#core, this.#membership, messenger)
    this.#messenger = messenger
    this.#queries = queries
    this.#updateFilter = new UpdateFilter(this.#core, this.#membership, queries)
    this.#tcpPings = new TcpPings(this.#core, this.#updateFilter)
    this.#witnessing = new Witnessing(this.#core, this.#membership, this.#tcpPings)
    this.#probing = new Probing(this.#core, this.#membership, messenger, queries, this.#tcpPings)
    this.#relaying = new Relaying(this.#core, this.#membership, messenger)
    this.#stateSync = new StateSync(this.#core, this.#membership, this.#updateFilter)
    this.#gossiping = new Gossiping(this.#core, this.#membership, messenger, queries)
    this.#answering = new Answering(this.#core, messenger)
  }

  get counters(): Readonly<Counters> {
    return this.#core.counters
  }

  /** Items refused by each resource limit. */
  get refused(): Readonly<Record<Limit, number>> {
    return this.#core.refusals.counts
  }

  /** When the next `wake` is due, on the clock of `nowMs`; Infinity when nothing is. */
  deadlineMs(): number {
    return this.#core.timers.nextMs()
  }

  totals(): SwimTotals {
    const { counts } = this.#membership.list
    return {
      members: { ...counts, alive: counts.alive + 1 },
      incarnation: this.#membership.own.incarnation,
      localHealth: this.#core.health.score,
      probesInFlight: this.#probing.inFlight,
      newsQueued: this.#core.broadcasts.size,
    }
  }

  /** This agent's member list, starting with itself. */
  members(): readonly MemberUpdate[] {
    return expandState(this.#membership.state())
  }

  /**
   * True if any ping without trace context would get an ack with no updates. The caller may then send that ack first
   * and feed the ping afterwards, with `isAnswered`.
   */
  get answersPlainly(): boolean {
    const isUp = this.#phase === 'running' || this.#phase === 'leaving'
    return isUp && this.#core.broadcasts.size === 0 && this.#membership.hasNothingToRefute
  }

  /**
   * True if the agent has nothing to send and awaits no reply. A ping without updates from a member it `knows` then
   * changes no state.
   */
  get isQuiet(): boolean {
    const isBusy = this.#phase !== 'running' || this.#core.broadcasts.size > 0
    return !isBusy && this.#probing.isIdle && this.#relaying.isIdle
  }

  /** Whether this agent considers the member alive and has received a message from it. */
  knows(address: Address): boolean {
    const member = this.#membership.list.get(address)
    return member?.status === 'alive' && member.isVerified
  }

  /** Whether receiving this update would change nothing. */
  isOld(update: MemberUpdate): boolean {
    return this.#updateFilter.isOld(update)
  }

  /** Whether the update only repeats what this agent has recorded. Unlike `isOld`, this also holds for a state sync. */
  isRepeated(update: MemberUpdate): boolean {
    return this.#updateFilter.isRepeated(update, this.#membership.list.get(update.member))
  }

  /** Advances the protocol by one input. Performs no I/O: the caller carries out the effects in order. */
  handle(input: Input, nowMs: number): readonly Effect[] {
    if (this.#phase === 'stopped') return []
    this.#dispatch(input, nowMs)
    this.#gossiping.arm(nowMs)
    const limits = this.#core.refusals.takeNew()
    // Most inputs have neither limits nor updates, and even an empty loop allocates its iterator.
    if (limits.length > 0) {
      for (const limit of limits) this.#core.report({ kind: 'limit-reached', atMs: nowMs, limit })
    }
    const effects = this.#core.takeEffects()
    if (effects.some(isStop)) this.#stop()
    return effects
  }

  #stop(): void {
    this.#phase = 'stopped'
    this.#core.timers.clear()
  }

  #dispatch(input: Input, nowMs: number): void {
    switch (input.kind) {
      case 'start':
        this.#phase = 'running'
        this.#stateSync.start(nowMs)
        this.#probing.start(nowMs)
        return
      case 'wake':
        this.#wake(nowMs)
        return
      case 'datagram':
        this.#receive(input, nowMs)
        return
      case 'sent':
        if (this.#probing.sent(input.sendId, input.atMs)) return
        if (this.#relaying.sent(input.sendId, input.atMs)) return
        this.#answering.sent(input.sendId, input.atMs)
        return
      case 'exchange-request':
        this.#stateSync.requested(input.stream, input.from, input, nowMs)
        return
      case 'exchange-answer':
        this.#stateSync.answered(input.from, input, nowMs)
        return
      case 'exchange-failure':
        this.#stateSync.failed(input.from)
        return
      case 'tcp-ping-step':
        this.#tcpPings.progressed(input.id, input.step, nowMs)
        return
      case 'tcp-ping-answer':
        this.#tcpPings.answered(input.id, input.from, input.members, nowMs)
        return
      case 'leave':
        if (this.#phase === 'leaving') return
        this.#phase = 'leaving'
        this.#probing.stop(nowMs)
        this.#gossiping.leave(nowMs)
        return
      case 'set-metadata':
        assertMetadata(input.metadata)
        this.#membership.own.setMetadata(input.metadata)
        return
    }
  }

  #wake(nowMs: number): void {
    for (;;) {
      const deadline = this.#core.timers.takeDue(nowMs)
      if (deadline === undefined) return
      this.#onTimer(deadline, nowMs)
    }
  }

  #onTimer(deadline: Deadline, nowMs: number): void {
    switch (deadline.kind) {
      case 'probe-cycle':
        this.#probing.cycleDue(nowMs)
        return
      case 'probe-timeout':
        this.#probing.timedOut(deadline.sequence, nowMs)
        return
      case 'probe-deadline':
        this.#probing.deadlineReached(deadline.sequence, nowMs)
        return
      case 'tcp-ping-deadline':
        this.#tcpPings.end(deadline.id)
        return
      case 'relay-timeout':
        this.#relaying.timedOut(deadline.sequence, nowMs)
        return
      case 'relay-deadline':
        this.#relaying.deadlineReached(deadline.sequence, nowMs)
        return
      case 'suspicion':
        this.#witnessing.onSuspicionTimer(deadline.member, deadline.incarnation, nowMs)
        return
      case 'reap':
        this.#membership.reap(deadline.member, deadline.incarnation, nowMs)
        return
      case 'newcomers':
        this.#updateFilter.formBatch(nowMs)
        return
      case 'newcomer-silent':
        this.#updateFilter.newcomerTimedOut(deadline.newcomer, nowMs)
        return
      case 'gossip':
        this.#gossiping.tick(nowMs)
        return
      case 'anti-entropy':
        this.#stateSync.antiEntropyDue(nowMs)
        return
      case 'join-attempt':
        this.#stateSync.attemptJoin(nowMs)
        return
      case 'leave-end':
        this.#core.effect({ kind: 'stop', why: 'left' })
        return
    }
  }

  #receive({ from, message, arrival, isAnswered }: DatagramInput, nowMs: number): void {
    const isFirstMessage = this.#membership.markVerified(from)
    if (message.updates.length > 0) {
      for (const update of message.updates)
        this.#updateFilter.receive(update, 'gossip', from, nowMs)
    }
    switch (message.kind) {
      case 'ping':
        this.#updateFilter.pingedBy(from, nowMs)
        if (isAnswered !== true) this.#answering.pinged(from, message, arrival, nowMs)
        return
      case 'ack':
      case 'nack':
        if (this.#routeReply(from, message, arrival, nowMs)) {
          const wasUnknownOrGone = this.#updateFilter.answered(from, message.updates, nowMs)
          if (wasUnknownOrGone) this.#stateSync.catchUp(from, nowMs)
          if (isFirstMessage) this.#gossiping.followUp(from)
        } else this.#core.counters.acksStray++
        return
      case 'ping-req': {
        const { sequence, target, context } = message
        if (target !== this.#core.self) {
          this.#relaying.asked(from, sequence, target, context, nowMs)
        } else this.#messenger.introduce(from, { kind: 'ack', sequence })
        return
      }
      case 'gossip':
        return
    }
  }

  /** Passes an ack or nack to the component that awaits it. Returns false if it matches no request from this agent. */
  #routeReply(
    from: Address,
    { kind, sequence }: Message & { readonly kind: 'ack' | 'nack' },
    arrival: Arrival | undefined,
    nowMs: number,
  ): boolean {
    const isAnswer =
      kind === 'nack'
        ? this.#probing.nacked(from, sequence, nowMs)
        : this.#probing.acked(from, sequence, arrival, nowMs) ||
          this.#relaying.acked(from, sequence, nowMs) ||
          this.#queries.answered(from, sequence)
    return isAnswer || this.#witnessing.answered(from, kind, sequence, nowMs)
  }
}

function isStop({ kind }: Effect): boolean {
  return kind === 'stop'
}
