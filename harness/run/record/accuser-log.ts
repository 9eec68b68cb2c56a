/**
 * Records a reporter's health when it suspects a peer, at most once a second. The reporter's latest statistics may be
 * seconds old by then, so its next statistics are used as well.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import type { AccuserState } from '../../../analysis/records/accuser-state.ts'
import type { CpuWait } from '../../machine/cpu-waits.ts'
import type { Totals } from './agent-life.ts'

export type CpuWaitOf = (pid: number) => CpuWait | undefined

type HealthReading = {
  readonly atNs: number
  readonly localHealth: number
  /** Total garbage collection time of the process; undefined if its runtime has none. */
  readonly garbageNs: number | undefined
}
type SuspicionNote = {
  readonly agent: string
  readonly atNs: number
  readonly cpu: CpuWait | undefined
  readonly before: HealthReading | undefined
  after: HealthReading | undefined
}

const NOTES_MAX = 10_000
/** The limit per agent. Only an agent that has stopped sending statistics reaches this limit. */
const NEW_NOTES_MAX = 100
const INTERVAL_NS_MIN = 1e9

export class AccuserLog {
  readonly #cpuWaitOf: CpuWaitOf
  /** The most recent notes. */
  readonly #notes: SuspicionNote[] = []
  readonly #lastReport = new Map<string, HealthReading>()
  /** Each agent's notes since its last statistics. */
  readonly #newNotes = new Map<string, SuspicionNote[]>()

  constructor(cpuWaitOf: CpuWaitOf = () => undefined) {
    this.#cpuWaitOf = cpuWaitOf
  }

  take({ pid }: { readonly pid: number }, event: AgentEvent): void {
    if (event.event === 'member') {
      const { agent, state, by = agent, timeNs } = event
      if (state === 'suspect' && by === agent) this.#noteSuspicion(agent, timeNs, pid)
    } else if (event.event === 'stats' || event.event === 'summary') {
      this.#takeStatistics(event)
    } else if (event.event === 'ready') {
      // A new process starts its counters from zero.
      this.#lastReport.delete(event.agent)
      this.#newNotes.delete(event.agent)
    }
  }

  /** The notes within the measurement window. */
  states(measurement: {
    isMeasured(atNs: number): boolean
    secondsAt(atNs: number): number
  }): AccuserState[] {
    return this.#notes
      .filter(({ atNs }) => measurement.isMeasured(atNs))
      .map(({ agent, atNs, cpu = null, before, after }) => ({
        agent,
        atS: measurement.secondsAt(atNs),
        cpu,
        localHealth:
          before || after ? Math.max(before?.localHealth ?? 0, after?.localHealth ?? 0) : null,
        garbage: garbageBetween(before, after),
      }))
  }

  #noteSuspicion(agent: string, atNs: number, pid: number): void {
    const pendingNotes = this.#newNotes.get(agent) ?? []
    const last = pendingNotes.at(-1)
    if (last !== undefined && atNs - last.atNs < INTERVAL_NS_MIN) return
    const before = this.#lastReport.get(agent)
    const note = { agent, atNs, cpu: this.#cpuWaitOf(pid), before, after: undefined }
    if (this.#notes.length >= NOTES_MAX) this.#notes.splice(0, NOTES_MAX / 2)
    this.#notes.push(note)
    this.#newNotes.set(agent, [...pendingNotes.slice(1 - NEW_NOTES_MAX), note])
  }

  #takeStatistics({ agent, timeNs, localHealth, runtime }: Totals): void {
    const report = { atNs: timeNs, localHealth, garbageNs: runtime?.gc.protocol.totalNs }
    this.#lastReport.set(agent, report)
    for (const note of this.#newNotes.get(agent) ?? []) note.after = report
    this.#newNotes.delete(agent)
  }
}

function garbageBetween(
  before: HealthReading | undefined,
  after: HealthReading | undefined,
): AccuserState['garbage'] {
  if (before?.garbageNs === undefined || after?.garbageNs === undefined) return null
  const tookS = (after.garbageNs - before.garbageNs) / 1e9
  return { tookS, withinS: (after.atNs - before.atNs) / 1e9 }
}
