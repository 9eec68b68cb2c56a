/**
 * One life of a member that exists only here: the protocol that real agents run, fed with messages and with time by
 * whoever simulates. What it says of itself are events of the agent contract, as if it had written them.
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
import type { Exit } from '../../../machine/command.ts'
import type { HeardEvent } from '../../members/member-rows.ts'
import type { TrafficTable } from './traffic-table.ts'

export type MemberOptions = {
  readonly address: string
  /** Its life among all lives in this cluster, which sets it apart from the one before. */
  readonly number: number
  readonly seeds: readonly string[]
  /** Whom it knows from the start; undefined where it has to join. */
  readonly roster: Roster | undefined
  readonly protocol: ProtocolConfig
  readonly random: () => number
  /** Of all members. */
  readonly traffic: TrafficTable
  /** Carries out what it does; `sizeBytes`: of a datagram. */
  readonly carryOut: (from: SimulatedMember, deed: Deed, sizeBytes: number, nowMs: number) => void
  /** When another one answers its ping, if neither has anything to say and nothing can come between. */
  readonly foresee: (
    prober: SimulatedMember,
    target: string,
    nowMs: number,
    untilMs: number,
  ) => number | undefined
  /** How many it may know. */
  readonly membersMax: number
  /** It reports after so many probe cycles. */
  readonly cyclesPerReport: number
}

type ProtocolEvent = Extract<Effect, { readonly kind: 'report' }>['event']

/** Whoever simulates carries this out. */
export type Deed = Exclude<Effect, { readonly kind: 'report' }>

/** A ping without news, or an ack. */
export const PLAIN_BYTES = messageSizeBytes({ kind: 'ping', sequence: 0, updates: [] }, '')
const NO_TELEMETRY = { spansStarted: 0, spansExported: 0, spansDropped: 0, eventsDropped: 0 }

export class SimulatedMember {
  readonly address: string
  readonly number: number
  /** Whether it knows the others from the start. */
  readonly hasRoster: boolean
  /** Whether somebody may see it otherwise than alive, as it was at first. */
  isDisputed: boolean
  isRunning = true
  /** Whether it keeps the cluster from being calm: see there. */
  isRestless = false
  /** What has reached it since it was paused, in order; undefined while it is not. */
  held: Input[] | undefined
  /** What a record knows of the process behind a member. There is none. */
  readonly process: {
    readonly name: string
    readonly addresses: readonly string[]
    readonly pid: number
    condition: 'running' | 'paused' | 'stopped' | 'killed'
    exit: Exit | undefined
    readonly problemCount: number
    readonly problems: string[]
    describeEnd(): string
  }
  readonly #swim: Swim
  readonly #lines: ContractLines
  readonly #traffic: TrafficTable
  readonly #say: (event: HeardEvent) => void
  readonly #carryOut: MemberOptions['carryOut']
  readonly #cyclesPerReport: number
  #cycles = 0
  /** The last piece of news that changed nothing when it came again. Most of them come a dozen times in a row. */
  #oldNews: MemberUpdate | undefined
  #isQuiet = false

  constructor(options: MemberOptions, say: (event: HeardEvent) => void) {
    const { address, seeds, roster, protocol, random } = options
    this.address = address
    this.number = options.number
    this.#traffic = options.traffic
    this.hasRoster = roster !== undefined
    this.isDisputed = !this.hasRoster
    this.#say = say
    this.#carryOut = options.carryOut
    this.#cyclesPerReport = options.cyclesPerReport
    this.#lines = new ContractLines(address)
    this.process = {
      name: address,
      addresses: [address],
      pid: 0,
      condition: 'running',
      exit: undefined,
      problemCount: 0,
      problems: [],
      describeEnd: () => 'simulated',
    }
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

  /** Whether it runs, and has nothing to tell. */
  get isQuiet(): boolean {
    return this.#isQuiet && this.held === undefined && this.isRunning
  }

  /** When it has to be woken; Infinity when it waits for others only. */
  get deadlineMs(): number {
    return this.#swim.deadlineMs()
  }

  /** Has it do something about that. */
  feed(input: Input, nowMs: number): void {
    for (const effect of this.#swim.handle(input, nowMs)) {
      if (effect.kind === 'report') {
        this.#tell(effect.event, nowMs)
        continue
      }
      if (effect.kind !== 'send') {
        this.#carryOut(this, effect, 0, nowMs)
        continue
      }
      const { message, sendId } = effect
      const sizeBytes = messageSizeBytes(message, this.address)
      this.#traffic.sent(this.number, message.kind, sizeBytes)
      this.#carryOut(this, effect, sizeBytes, nowMs)
      if (sendId !== undefined) this.feed({ kind: 'sent', sendId, atMs: nowMs }, nowMs)
    }
    this.#isQuiet = this.#swim.isQuiet
  }

  /** Whether a ping from that member without news makes no difference to this one, and its answer is plain. */
  takesPlainly(from: SimulatedMember): boolean {
    return this.isQuiet && this.#knows(from)
  }

  /** Whether that news from that member changes nothing here. */
  hasHeard(updates: readonly MemberUpdate[], from: SimulatedMember): boolean {
    if (this.held !== undefined || !this.#knows(from)) return false
    for (const update of updates) if (!this.#isOld(update)) return false
    return true
  }

  /** Its process is over. */
  end(condition: 'killed' | 'stopped', atNs: number): void {
    this.isRunning = false
    this.process.condition = condition
    const signal = condition === 'killed' ? ('SIGKILL' as const) : undefined
    this.process.exit = { code: signal ? undefined : 0, signal, atNs }
  }

  /** Its first word. */
  introduce(nowMs: number): void {
    const common = { agent: this.address, timeNs: Math.round(nowMs * 1e6), pid: 0 }
    this.#say({
      event: 'ready',
      ...common,
      contract: CONTRACT_VERSION,
      implementation: implementation(),
      transport: 'simulated',
    })
  }

  report(nowMs: number): void {
    const swim = this.#swim
    const totals = {
      ...swim.totals(),
      counters: { ...swim.counters },
      messages: this.#traffic.of(this.number),
    }
    this.#say(this.#lines.stats(nowMs, totals, { telemetry: NO_TELEMETRY }))
  }

  #knows(other: SimulatedMember): boolean {
    return (this.hasRoster && !other.isDisputed) || this.#swim.knows(other.address)
  }

  #isOld(update: MemberUpdate): boolean {
    if (update === this.#oldNews) return true
    if (!this.#swim.isOld(update)) return false
    this.#oldNews = update
    return true
  }

  #tell(event: ProtocolEvent, nowMs: number): void {
    if (event.kind === 'probe-cycle') {
      this.#say(this.#lines.probe(event))
      if (++this.#cycles % this.#cyclesPerReport === 0) this.report(nowMs)
      return
    }
    if (event.kind === 'member') this.#oldNews = undefined
    const line = this.#lines.take(event)
    if (line !== undefined && line.event !== 'members') this.#say(line)
  }
}
