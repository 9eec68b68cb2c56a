/**
 * A simulated member process, from its start to its exit; a restart creates a new instance. It runs the real protocol
 * code, with messages and time supplied by the simulated cluster, and emits the same contract events as a real agent.
 */
import { CONTRACT_VERSION } from '../../../../agent/contract.ts'
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { Effect, Input } from '../../../../agent/protocol/input.ts'
import type { MemberUpdate } from '../../../../agent/protocol/message.ts'
import type { Roster } from '../../../../agent/protocol/roster.ts'
import { Swim } from '../../../../agent/protocol/swim.ts'
import { ContractLines } from '../../../../agent/runtime/contract-lines.ts'
import { implementation } from '../../../../agent/runtime/implementation.ts'
import { messageSizeBytes } from '../../../../agent/wire/message-size.ts'
import { updateSizeBytes } from '../../../../agent/wire/update-codec.ts'
import type { ReceivedEvent } from '../../members/member-rows.ts'
import { SimulatedProcess } from '../simulated-process.ts'
import type { TrafficTable } from './traffic-table.ts'

export type MemberOptions = {
  readonly address: string
  /** The index of this process within the cluster. A restarted member gets a new index. */
  readonly number: number
  readonly startedAtNs: number
  readonly seeds: readonly string[]
  /** The members that it knows from the start. Undefined if it has to join. */
  readonly roster: Roster | undefined
  readonly protocol: ProtocolConfig
  readonly random: () => number
  /** Shared by all members. */
  readonly traffic: TrafficTable
  /** Applies one of its effects. `sizeBytes` is the size of the datagram, if it sends one. */
  readonly applyEffect: (
    from: SimulatedMember,
    effect: ExternalEffect,
    sizeBytes: number,
    nowMs: number,
  ) => void
  /**
   * Returns the arrival time of the ack to this member's ping, if neither side has updates to piggyback and nothing can
   * interfere. Otherwise returns undefined, and the ping is simulated in full.
   */
  readonly foresee: (
    prober: SimulatedMember,
    target: string,
    nowMs: number,
    untilMs: number,
  ) => number | undefined
  /** The limit on its member list. */
  readonly membersMax: number
  /** The number of probe cycles between its reports. */
  readonly cyclesPerReport: number
}

type ProtocolEvent = Extract<Effect, { readonly kind: 'report' }>['event']

/** An effect that the simulated cluster must apply. */
export type ExternalEffect = Exclude<Effect, { readonly kind: 'report' }>

/** The size of a ping or an ack without membership updates. */
export const PLAIN_BYTES = messageSizeBytes({ kind: 'ping', sequence: 0, updates: [] }, '')
const NO_TELEMETRY = { spansStarted: 0, spansExported: 0, spansDropped: 0, eventsDropped: 0 }

export class SimulatedMember {
  readonly address: string
  readonly number: number
  /** Whether it knows the others from the start. */
  readonly hasRoster: boolean
  /** Whether any peer's view of this member may differ from the initial view, in which this member is alive. */
  isDisputed: boolean
  isRunning = true
  /** Whether it has updates to gossip, has not joined yet, or is paused. Members run ahead only while none is busy. */
  isBusy = false
  /** The inputs that arrived since it was paused, in order. Undefined while it is not paused. */
  held: Input[] | undefined
  readonly process: SimulatedProcess
  readonly #swim: Swim
  readonly #lines: ContractLines
  readonly #options: MemberOptions
  readonly #emit: (event: ReceivedEvent) => void
  #cycles = 0
  /** Caches the last update that was found to be redundant. Most updates arrive a dozen times in a row. */
  #lastRedundant: MemberUpdate | undefined
  #isQuiet = false

  constructor(options: MemberOptions, emit: (event: ReceivedEvent) => void) {
    const { address, seeds, roster, protocol, random } = options
    this.address = address
    this.number = options.number
    this.#options = options
    this.hasRoster = roster !== undefined
    this.isDisputed = !this.hasRoster
    this.#emit = emit
    this.#lines = new ContractLines(address)
    this.process = new SimulatedProcess(address, options.startedAtNs)
    this.#swim = new Swim({
      self: address,
      seeds,
      config: protocol,
      random,
      updateSizeBytes: (update) => updateSizeBytes(update, address),
      ...(roster !== undefined && { roster }),
      membersMax: options.membersMax,
      foresee: (target, nowMs, untilMs) => options.foresee(this, target, nowMs, untilMs),
    })
  }

  /** Whether it is running, is not paused, and has no updates to gossip. */
  get isQuiet(): boolean {
    return this.#isQuiet && this.held === undefined && this.isRunning
  }

  /** Its next timer, or Infinity if it is only waiting for messages. */
  get deadlineMs(): number {
    return this.#swim.deadlineMs()
  }

  /** Passes an input to the protocol, and applies the resulting effects. */
  feed(input: Input, nowMs: number): void {
    for (const effect of this.#swim.handle(input, nowMs)) {
      if (effect.kind === 'report') {
        this.#emitProtocolEvent(effect.event, nowMs)
        continue
      }
      if (effect.kind !== 'send') {
        this.#options.applyEffect(this, effect, 0, nowMs)
        continue
      }
      const { message, sendId } = effect
      const sizeBytes = messageSizeBytes(message, this.address)
      this.#options.traffic.sent(this.number, message.kind, sizeBytes)
      this.#options.applyEffect(this, effect, sizeBytes, nowMs)
      if (sendId !== undefined) this.feed({ kind: 'sent', sendId, atMs: nowMs }, nowMs)
    }
    this.#isQuiet = this.#swim.isQuiet
  }

  /** Whether a ping without updates from `from` would leave this member unchanged, and get an ack without updates. */
  isUnaffectedByPing(from: SimulatedMember): boolean {
    return this.isQuiet && this.#knows(from)
  }

  /** Whether these updates from `from` would leave this member's state unchanged. */
  alreadyKnows(updates: readonly MemberUpdate[], from: SimulatedMember): boolean {
    if (this.held !== undefined || !this.#knows(from)) return false
    for (const update of updates) if (!this.#isOld(update)) return false
    return true
  }

  /** Marks its process as ended. */
  end(condition: 'killed' | 'stopped', atNs: number): void {
    this.isRunning = false
    this.process.end(condition, atNs)
  }

  /** Emits `ready`, which is its first event. */
  emitReady(nowMs: number): void {
    const common = { agent: this.address, timeNs: Math.round(nowMs * 1e6), pid: 0 }
    this.#emit({
      event: 'ready',
      ...common,
      contract: CONTRACT_VERSION,
      implementation: implementation(),
      transport: 'simulated',
      updates: 'latest',
      exercise: true,
    })
  }

  report(nowMs: number): void {
    const swim = this.#swim
    const totals = {
      ...swim.totals(),
      counters: { ...swim.counters },
      messages: this.#options.traffic.of(this.number),
    }
    this.#emit(this.#lines.stats(nowMs, totals, { telemetry: NO_TELEMETRY }))
  }

  #knows(other: SimulatedMember): boolean {
    return (this.hasRoster && !other.isDisputed) || this.#swim.knows(other.address)
  }

  #isOld(update: MemberUpdate): boolean {
    if (update === this.#lastRedundant) return true
    if (!this.#swim.isOld(update)) return false
    this.#lastRedundant = update
    return true
  }

  #emitProtocolEvent(event: ProtocolEvent, nowMs: number): void {
    if (event.kind === 'probe-cycle') {
      this.#emit(this.#lines.probe(event))
      if (++this.#cycles % this.#options.cyclesPerReport === 0) this.report(nowMs)
      return
    }
    if (event.kind === 'member') this.#lastRedundant = undefined
    const line = this.#lines.take(event)
    if (line !== undefined && line.event !== 'members') this.#emit(line)
    const update = event.kind === 'member' ? this.#lines.update(event) : undefined
    if (update !== undefined) this.#emit(update)
  }
}
