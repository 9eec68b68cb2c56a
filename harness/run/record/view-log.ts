/**
 * Derives detection times and false positives from membership state changes. Events arrive out of order, so they are
 * buffered. When the buffer is full, its older half is processed in time order; a short run is processed once, at its
 * end.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { Accusations } from '../../../analysis/metrics/detection/accusations.ts'
import { Detections } from '../../../analysis/metrics/detection/detections.ts'
import type { Outage } from '../../../analysis/metrics/detection/outages.ts'
import type { Relapses } from '../../../analysis/metrics/detection/relapses.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'
import type { RunOptions } from '../run-options.ts'
import { ViewTable } from './view-table.ts'

/** The ground truth that state changes are checked against. */
export type Truth = {
  /** The known outages, in seconds since the start of the measurement. */
  readonly outages: () => readonly Outage[]
  /** Every member's address. */
  readonly agents: () => readonly string[]
  /** See `oldNewsS`. */
  readonly oldNewsS: number
}

/** How long an update about an old incarnation can circulate: the longest suspicion, plus three probe intervals. */
export function oldNewsS({
  protocol,
  nodes,
  program,
}: Pick<RunOptions, 'protocol' | 'nodes' | 'program'>): number {
  const timeoutMs =
    program.suspicionTimeoutMs?.(protocol, nodes) ?? suspicionTimeoutMs(protocol, nodes, 0)
  return (timeoutMs + 3 * protocol.probeIntervalMs) / 1000
}

const BUFFER_MAX = 2 ** 16
const UNKNOWN_MAX = 10_000

export class ViewLog {
  readonly table = new ViewTable()
  readonly #groundTruth: Truth
  readonly #accusations: Accusations
  readonly #detections = new Detections()
  #buffer: MemberLine[] = []
  #bufferMax = BUFFER_MAX
  #beganAtNs: number | undefined
  /** The states that any member has reported, also outside the measurement window. */
  readonly states = new Set<MemberLine['state']>()
  readonly #unknownAddresses = new Set<string>()

  constructor(groundTruth: Truth) {
    this.#groundTruth = groundTruth
    this.#accusations = new Accusations(groundTruth.oldNewsS)
  }

  /** Members were declared dead, yet not one suspicion was reported. */
  get omitsSuspicions(): boolean {
    return this.states.has('dead') && !this.states.has('suspect')
  }

  /**
   * Addresses that members listed although the run did not start them. Their true state is unknown, so they count
   * neither as detections nor as false positives.
   */
  get unknownMembers(): readonly string[] {
    const agents = new Set(this.#groundTruth.agents())
    return [...this.#unknownAddresses].filter((member) => !agents.has(member))
  }

  /** Complete only after `conclude`. */
  get relapses(): Relapses['found'] {
    return this.#accusations.relapses.found
  }

  take(event: MemberLine): void {
    this.states.add(event.state)
    this.#buffer.push(event)
    if (this.#buffer.length >= this.#bufferMax) this.#drain()
  }

  /** Starts the measurement window. */
  begin(atNs: number): void {
    this.#beganAtNs = atNs
  }

  /** Processes the buffered changes up to the end of the window. */
  conclude(
    endedAtNs: number,
  ): Pick<RunRecord, 'accusations' | 'falsePositives' | 'detection' | 'interruptions'> {
    const inWindow = this.#buffer.filter(({ timeNs }) => timeNs <= endedAtNs).sort(byTime)
    this.#buffer = []
    const endS = this.#secondsAt(endedAtNs)
    this.#process(inWindow, endS)
    const outages = this.#groundTruth.outages()
    return {
      ...this.#accusations.conclude(outages),
      ...this.#detections.conclude(outages, this.#groundTruth.agents(), endS),
    }
  }

  #drain(): void {
    this.#buffer.sort(byTime)
    // Before the window, only each pair's latest state matters.
    if (this.#beganAtNs === undefined) this.#buffer = newestOfEachPair(this.#buffer)
    else this.#process(this.#buffer.splice(0, this.#buffer.length / 2))
    this.#bufferMax = Math.max(BUFFER_MAX, 2 * this.#buffer.length)
  }

  #process(events: readonly MemberLine[], endS?: number): void {
    const changes = events.map((event): ViewChange => {
      const { agent, peer, state, incarnation = null, why = null, by = null } = event
      const atS = this.#secondsAt(event.timeNs)
      return { atS, agent, member: peer, status: state, incarnation, why, by }
    })
    const outages = this.#groundTruth.outages()
    const agents = this.#groundTruth.agents()
    const startedMembers = new Set(agents)
    const memberChanges = changes.filter(({ member }) => {
      if (startedMembers.has(member)) return true
      if (this.#unknownAddresses.size < UNKNOWN_MAX) this.#unknownAddresses.add(member)
      return false
    })
    this.#accusations.take(memberChanges, outages, endS)
    this.#detections.take(memberChanges, outages, agents)
    this.table.take(changes)
  }

  #secondsAt(atNs: number): number {
    return (atNs - (this.#beganAtNs ?? atNs)) / 1e9
  }
}

function byTime(a: MemberLine, b: MemberLine): number {
  return a.timeNs - b.timeNs
}

function newestOfEachPair(events: readonly MemberLine[]): MemberLine[] {
  return [...new Map(events.map((event) => [`${event.agent} ${event.peer}`, event])).values()]
}
