/**
 * Aggregates member events into a run's measurements as they arrive, without keeping the events. Every probe cycle
 * that was sent counts as acked, timed out or in flight.
 */

import type { AgentEvent, ErrorEvent } from '../../../agent/contract.ts'
import { type Rhythm, withBatch } from '../../../analysis/metrics/detection/rhythm.ts'
import type { ProbeCounts, RunRecord } from '../../../analysis/records/run-record.ts'
import type { ReceivedProbes } from '../../cluster/members/member-rows.ts'
import { ConductLog } from '../../cluster/processes/conduct-log.ts'
import { AccuserLog, type CpuWaitOf } from './accuser-log.ts'
import { AgentLife, increaseOf, type MeasuredProcess } from './agent-life.ts'
import { CounterLog } from './counter-log.ts'
import { CycleLog } from './cycle-log.ts'
import { ErrorLog, type LogSource } from './error-log.ts'
import { ThreadLog } from './thread-log.ts'
import { TimelineLog } from './timeline-log.ts'
import { type Truth, ViewLog } from './view-log.ts'

export const UNKNOWN_COUNTS: ProbeCounts = {
  intended: null,
  skipped: null,
  sent: null,
  acked: null,
  ackedIndirect: null,
  timedOut: null,
  inFlight: null,
  late: null,
}

/** Bounds memory for implementations whose error codes contain variable data. */
const ERROR_CODES_MAX = 100
/** These errors are about swimbench's own instruments. */
const INSTRUMENT_CODES = ['adapter', 'telemetry', 'transport-fallback']

export class Measurement {
  /** In start order. */
  readonly lives: AgentLife[] = []
  /** Non-fatal errors from the whole run: the first message of each code. */
  readonly agentErrors = new Map<string, string>()
  readonly cycles = new CycleLog()
  readonly counters: CounterLog = new CounterLog(this)
  readonly threads: ThreadLog = new ThreadLog(() =>
    this.cycles.figures.slowestEntries.map(({ cycle }) => ({
      members: [cycle.agent, cycle.target],
      sentNs: this.nanosecondAt(cycle.sentAtS),
    })),
  )
  readonly views: ViewLog
  readonly timeline: TimelineLog = new TimelineLog(this)
  readonly accusers: AccuserLog
  /** When each host sent packets. Undefined if packets were not observed. */
  sendRhythms: ReadonlyMap<string, Rhythm> | undefined
  beganAtNs: number | undefined
  endedAtNs: number | undefined
  isFrozen = false
  readonly #errors = new ErrorLog()
  /** Includes what happened before and after the measurement window. */
  readonly conduct: ConductLog = new ConductLog(this.#errors)
  readonly #livesOf = new Map<string, AgentLife[]>()

  /** `cpuWaitOf` is omitted when the members' processes are not monitored. */
  constructor({ cpuWaitOf, ...truth }: Truth & { readonly cpuWaitOf?: CpuWaitOf }) {
    this.accusers = new AccuserLog(cpuWaitOf)
    this.views = new ViewLog(truth)
  }

  take(process: MeasuredProcess, event: AgentEvent): void {
    this.accusers.take(process, event)
    switch (event.event) {
      case 'probes':
        this.#takeProbes(this.#lifeOf(event.agent, process), event)
        return
      case 'stats':
      case 'summary':
        this.#lifeOf(event.agent, process).takeTotals(event)
        return
      case 'ready':
        this.#lifeOf(event.agent, process).ready = event
        return
      case 'identity':
        if (this.timeline.isDetailed) this.#lifeOf(event.agent, process).renewals.push(event)
        return
      case 'member':
        this.views.take(event)
        return
      case 'answers':
        this.cycles.segmentJoin.takeAnswers(event, (sentNs) => this.isMeasured(sentNs))
        return
      case 'stalls':
        this.threads.takeStalls(process.pid, event)
        return
      case 'counters':
        this.#lifeOf(event.agent, process).takeGauges(event.gauges)
        this.counters.take(this.#lifeOf(event.agent, process), event)
        return
      case 'error':
        if (!this.conduct.takeError(event)) this.#takeError(event)
        return
    }
  }

  /** Takes a line that is not an event. Errors during the shutdown depend on the order in which members stop. */
  takeLog(members: readonly string[], text: string, source: LogSource): void {
    if (!this.isFrozen) this.#errors.take(members, text, source)
  }

  loggedErrors(): Pick<RunRecord, 'errors' | 'errorsCut'> {
    const errorsCut = this.processes.reduce(
      (sum, one) => sum + (one.logLinesCut ?? 0),
      this.#errors.cut,
    )
    return { errors: this.#errors.recorded(), ...(errorsCut > 0 && { errorsCut }) }
  }

  /** Starts the measurement window. Call it right after all members have sent their counters. */
  begin(atNs: number): void {
    this.beganAtNs = atNs
    this.views.begin(atNs)
    for (const life of this.lives) life.begin()
  }

  /** Ends the window: cycles that are scheduled later do not count. */
  end(atNs: number): void {
    this.endedAtNs = atNs
  }

  /** Call it when the final counters have arrived. Cycles that finish later were in flight at the end. */
  freeze(): void {
    this.isFrozen = true
    for (const life of this.lives) life.isFrozen = true
  }

  /** Whether a time lies within the window. */
  isMeasured(atNs: number): boolean {
    const { beganAtNs, endedAtNs = Number.POSITIVE_INFINITY } = this
    return beganAtNs !== undefined && beganAtNs <= atNs && atNs < endedAtNs
  }

  /** Whether every cycle sent by the end is accounted for. */
  get isSettled(): boolean {
    if (!this.#areCyclesSelfReported) return true
    return this.lives.every((life) => life.unreported === 0 || life.process.exit !== undefined)
  }

  /** Cycles that were sent and are neither reported nor in flight. */
  get unaccounted(): number {
    return this.lives.reduce((sum, life) => sum + life.unaccounted, 0)
  }

  /** The length of the window. */
  get durationS(): number {
    return this.endedAtNs === undefined ? 0 : this.secondsAt(this.endedAtNs)
  }

  /** Seconds since the start of the window. */
  secondsAt(atNs: number): number {
    return (atNs - (this.beganAtNs ?? atNs)) / 1e9
  }

  /** The inverse of `secondsAt`, exact for runs of up to 26 days. */
  nanosecondAt(atS: number): number {
    return Math.round(atS * 1e9) + (this.beganAtNs ?? 0)
  }

  /** Which kinds of data the members report. Metrics from the other kinds are unknown, not zero. */
  get reportedData(): Readonly<Record<'members' | 'cycles' | 'lag' | 'totals', boolean>> {
    const totals = this.lives.some(({ newest }) => newest !== undefined)
    const cycles = this.cycles.source !== undefined || totals
    return {
      members: this.views.states.size > 0,
      cycles,
      lag: cycles && this.#areCyclesSelfReported,
      totals,
    }
  }

  get processes(): MeasuredProcess[] {
    return [...new Set(this.lives.map(({ process }) => process))]
  }

  /** The number of members that have sent an event. */
  get agents(): number {
    return this.#livesOf.size
  }

  livesOf(agent: string): readonly AgentLife[] {
    return this.#livesOf.get(agent) ?? []
  }

  countsOf(agent: string): ProbeCounts {
    const { cycles, totals } = this.reportedData
    if (!cycles) return UNKNOWN_COUNTS
    const lives = this.livesOf(agent)
    const outcomes = this.cycles.outcomesOf(agent)
    if (this.cycles.isAnsweredOnly) return { ...UNKNOWN_COUNTS, acked: outcomes.acked }
    const hasCounters = totals && this.#areCyclesSelfReported
    const inFlight = lives.reduce(
      (sum, life) => sum + (hasCounters ? life.unreported : 0),
      outcomes.inFlight,
    )
    const sent = outcomes.acked + outcomes.ackedIndirect + outcomes.timedOut + inFlight
    const counts = { ...outcomes, inFlight, sent }
    if (!hasCounters) return { ...counts, skipped: null, intended: null, late: null }
    const skipped = increaseOf(lives, 'probesSkipped')
    return { ...counts, skipped, intended: sent + skipped, late: increaseOf(lives, 'acksLate') }
  }

  /** Only a member's own events match its counters, and show when a ping was due. */
  get #areCyclesSelfReported(): boolean {
    return (this.cycles.source ?? 'events') === 'events'
  }

  #takeProbes(life: AgentLife, event: ReceivedProbes): void {
    if (event.source === undefined) for (const row of event.rows) life.takeRow(row[3])
    life.reportRhythm = withBatch(life.reportRhythm, [event.timeNs])
    if (event.source !== 'inferred')
      life.probeRhythm = withBatch(
        life.probeRhythm,
        event.rows.map((row) => row[3]),
      )
    this.cycles.take(event, this)
  }

  #takeError({ agent, code, message, fatal }: ErrorEvent): void {
    if (!INSTRUMENT_CODES.includes(code)) this.takeLog([agent], message, 'event')
    const { agentErrors } = this
    if (fatal || agentErrors.has(code) || agentErrors.size >= ERROR_CODES_MAX) return
    agentErrors.set(code, message)
  }

  #lifeOf(agent: string, process: MeasuredProcess): AgentLife {
    const agentLives = this.#livesOf.get(agent) ?? []
    const current = agentLives.at(-1)
    if (current?.process === process) return current
    const life = new AgentLife(agent, process)
    this.#livesOf.set(agent, [...agentLives, life])
    this.lives.push(life)
    this.threads.place(agent, process.pid)
    return life
  }
}
