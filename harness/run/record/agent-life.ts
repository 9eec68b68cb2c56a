/**
 * One agent in one process: its counters at both ends of the measurement window, and its probe cycles that have no
 * reported outcome yet.
 */

import type { AgentEvent, IdentityEvent } from '../../../agent/contract.ts'
import { NO_RHYTHM, type Rhythm } from '../../../analysis/metrics/detection/rhythm.ts'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'

const GAUGES_MAX = 32

export type Totals = Extract<AgentEvent, { event: 'stats' | 'summary' }>
type Ready = Extract<AgentEvent, { event: 'ready' }>

/** The process facts that a record needs. */
export type MeasuredProcess = Pick<
  LaunchedProcess,
  'name' | 'addresses' | 'pid' | 'condition' | 'exit' | 'problemCount' | 'problems' | 'describeEnd'
> &
  Partial<Pick<LaunchedProcess, 'unexpectedExit' | 'crashOnStop' | 'crashes' | 'logLinesCut'>> &
  Partial<Pick<LaunchedProcess, 'unmatchedDeadPattern' | 'timedLines' | 'adapterFailure'>>

export class AgentLife {
  readonly agent: string
  readonly process: MeasuredProcess
  /**
   * The timing of this agent's probes, including the warm-up. Inferred cycles are excluded, because gaps in inference
   * would look like gaps in probing.
   */
  probeRhythm: Rhythm = NO_RHYTHM
  /** The timing of the agent's `probes` events, each of which may be a batch. */
  reportRhythm: Rhythm = NO_RHYTHM
  ready: Ready | undefined
  /** Identities taken after `ready`; kept only for a timeline. */
  readonly renewals: IdentityEvent[] = []
  /** Counters at the start of the window; undefined for a process that started later. */
  base: Totals | undefined
  /** The latest counters within the window. */
  last: Totals | undefined
  /** The latest counters, including those after the window. */
  newest: Totals | undefined
  /** Within the window. */
  localHealthMax = 0
  /** The latest value of each gauge. Undefined until the agent reports one. */
  gauges: Map<string, number> | undefined
  /** How often it has reported its gauges, even if it had none at that moment. */
  gaugeReports = 0
  #reportedCycles = 0
  /** Cycles that `last` counts as sent and that have no reported outcome. */
  unreported = 0
  /** Set when the window ends: later counters are ignored. */
  isFrozen = false

  constructor(agent: string, process: MeasuredProcess) {
    this.agent = agent
    this.process = process
  }

  /** Cycles that are neither reported nor in flight. This should always be zero. */
  get unaccounted(): number {
    if (this.process.exit !== undefined) return 0
    return Math.max(0, this.unreported - (this.newest?.probesInFlight ?? 0))
  }

  takeTotals(totals: Totals): void {
    this.newest = totals
    if (this.isFrozen) return
    this.last = totals
    this.unreported = Math.max(0, totals.counters.probesSent - this.#reportedCycles)
    this.localHealthMax = Math.max(this.localHealthMax, totals.localHealth)
  }

  takeGauges(gauges: Readonly<Record<string, number>> | undefined): void {
    if (gauges === undefined) return
    this.gaugeReports += 1
    for (const [name, value] of Object.entries(gauges)) {
      this.gauges ??= new Map()
      if (this.gauges.size < GAUGES_MAX || this.gauges.has(name)) this.gauges.set(name, value)
    }
  }

  takeRow(sentNs: number): void {
    this.#reportedCycles += 1
    if (this.last !== undefined && sentNs <= this.last.timeNs && this.unreported > 0) {
      this.unreported -= 1
    }
  }

  /** Starts the measurement window. */
  begin(): void {
    this.base = this.last
    this.localHealthMax = this.last?.localHealth ?? 0
  }

  /** The time between the first and last counters of the window. */
  get measuredS(): number {
    const fromNs = this.base?.timeNs ?? this.ready?.timeNs
    if (fromNs === undefined || this.last === undefined) return 0
    return Math.max(0, (this.last.timeNs - fromNs) / 1e9)
  }
}

/** Datagram errors within the window, by reason. */
export function datagramErrorsOf(
  lives: readonly AgentLife[],
  errorKind: 'malformed' | 'sendErrors',
): Record<string, number> {
  const total: Record<string, number> = {}
  for (const { base, last } of lives) {
    for (const [reason, count] of Object.entries(last?.messages[errorKind] ?? {})) {
      const increase = count - (base?.messages[errorKind][reason] ?? 0)
      if (increase > 0) total[reason] = (total[reason] ?? 0) + increase
    }
  }
  return total
}

/** How much a counter grew during the measurement, summed over the lives. */
export function increaseOf(lives: readonly AgentLife[], name: keyof Totals['counters']): number {
  return lives.reduce((sum, { base, last }) => {
    return sum + (last?.counters[name] ?? 0) - (base?.counters[name] ?? 0)
  }, 0)
}
