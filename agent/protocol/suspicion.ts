/** The state of one suspicion: its reporters, their evidence, and the timer by which the suspect must refute it. */
import type { Deadline } from './deadline.ts'
import type { SuspicionEvent, SuspicionReport, SuspicionStageEvent } from './event.ts'
import type { Address } from './message.ts'
import type { Timer } from './timers.ts'

/**
 * The state of the suspect's port according to a TCP ping. `closed` also needs a relay's nack, because a firewall on one
 * link can reject everything.
 */
export type PortState = 'open' | 'closed'

/** The progress of the witness check that follows a suspicion's timeout. See `witnessing.ts`. */
export type WitnessCheck = {
  readonly startedMs: number
  rounds: number
  /** Nacks from witnesses since the last ack. */
  nacks: number
  /** The sum of the waits between rounds. Unlike the clock, it stands still while this agent is paused. */
  waitedMs: number
  /** The time of the last nack, or of the start if there has been none. */
  lastNackMs: number
}

export class Suspicion {
  readonly startedMs: number
  readonly reports: SuspicionReport[]
  /** Ends the suspicion: the member is then declared dead. */
  timer: Timer<Deadline> | undefined
  /** This agent's first failed probe cycle; undefined while it has only the reports of others. */
  cycle: number | undefined
  port: PortState | undefined
  /** When the pause grace begins, if one is granted. */
  graceFromMs: number | undefined
  check: WitnessCheck | undefined

  constructor(first: SuspicionReport) {
    this.startedMs = first.atMs
    this.reports = [first]
  }

  /** The member that first reported the suspicion. */
  get reporter(): Address {
    return (this.reports[0] as SuspicionReport).by
  }

  /** The number of reporters other than the first. */
  get confirmations(): number {
    return this.reports.length - 1
  }

  hasReporter(reporter: Address | undefined): boolean {
    return this.reports.some(({ by }) => by === reporter)
  }

  /** Adds a report from a member that has not reported this suspicion before. */
  confirm(report: SuspicionReport): void {
    this.reports.push(report)
  }

  stages(
    member: Address,
    outcome: SuspicionEvent['outcome'],
    nowMs: number,
  ): SuspicionStageEvent[] {
    const { cycle, graceFromMs, check } = this
    const common = { kind: 'suspicion-stage', member, cycle, outcome } as const
    const stages: SuspicionStageEvent[] = []
    const endedMs = check?.startedMs ?? nowMs
    if (graceFromMs !== undefined && graceFromMs < endedMs) {
      stages.push({ ...common, stage: 'pause-grace', startedMs: graceFromMs, endedMs })
    }
    if (check !== undefined) {
      const { startedMs, nacks } = check
      stages.push({ ...common, stage: 'witness-check', startedMs, endedMs: nowMs, nacks })
    }
    return stages
  }

  ended(
    member: Address,
    incarnation: number,
    outcome: SuspicionEvent['outcome'],
    nowMs: number,
  ): SuspicionEvent {
    return {
      kind: 'suspicion',
      member,
      incarnation,
      startedMs: this.startedMs,
      endedMs: nowMs,
      outcome,
      accusers: this.reports,
    }
  }
}
