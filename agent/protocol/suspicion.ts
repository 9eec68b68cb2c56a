/** A suspicion that this agent holds: who accused the member, on what evidence, and until when it may refute. */
import type { Deadline } from './deadline.ts'
import type { Accusation, SuspicionEvent, SuspicionStageEvent } from './event.ts'
import type { Address } from './message.ts'
import type { Timer } from './timers.ts'

/** What a TCP ping found. `closed` also needs a relay's nack, because a firewall on one link can reject everything. */
export type PortState = 'open' | 'closed'

/** See `witnessing.ts`. */
export type WitnessCheck = {
  readonly startedMs: number
  rounds: number
  /** Since the last ack. */
  nacks: number
  /** The sum of the waits between rounds. Unlike the clock, it stands still while this agent is paused. */
  waitedMs: number
  /** The last nack, or else the start. */
  heardMs: number
}

export class Suspicion {
  readonly startedMs: number
  readonly #accusations: Accusation[]
  /** Ends the suspicion: the member is then declared dead. */
  timer: Timer<Deadline> | undefined
  /** This agent's first failed probe cycle; undefined while it has only the reports of others. */
  cycle: number | undefined
  port: PortState | undefined
  /** When the pause grace begins, if one is granted. */
  graceFromMs: number | undefined
  check: WitnessCheck | undefined

  constructor(first: Accusation) {
    this.startedMs = first.atMs
    this.#accusations = [first]
  }

  /** The member that accused first. */
  get accuser(): Address {
    return (this.#accusations[0] as Accusation).by
  }

  /** How many members have accused besides the first. */
  get confirmations(): number {
    return this.#accusations.length - 1
  }

  isOf(accuser: Address | undefined): boolean {
    return this.#accusations.some(({ by }) => by === accuser)
  }

  /** Adds the accusation of somebody who has not accused before. */
  confirm(accusation: Accusation): void {
    this.#accusations.push(accusation)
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
      accusers: this.#accusations,
    }
  }
}
