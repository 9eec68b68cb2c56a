/**
 * What the agents thought of each other. Their lines come in any order, so changes wait until there are many of
 * them. Then the older half is judged, in the order of time, and forgotten except for a table; in a short run
 * all of that happens once, at its end.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { Accusations } from '../../../analysis/figures/detection/accusations.ts'
import { Detections } from '../../../analysis/figures/detection/detections.ts'
import type { Outage } from '../../../analysis/figures/detection/outages.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { ViewChange } from '../../../analysis/records/view-change.ts'
import type { RunOptions } from '../run-options.ts'
import { ViewTable } from './view-table.ts'

type MemberEvent = Extract<AgentEvent, { event: 'member' }>

/** What changes of mind are judged by. */
export type Truth = {
  /** Since when members were down, as far as it is known, in seconds of the measured part. */
  readonly outages: () => readonly Outage[]
  /** All of the cluster. */
  readonly agents: () => readonly string[]
  /** See `oldNewsS`. */
  readonly oldNewsS: number
}

/** How long news of an old incarnation may still be on its way: a suspicion that nobody confirms, and a few periods. */
export function oldNewsS({
  protocol,
  nodes,
  program,
}: Pick<RunOptions, 'protocol' | 'nodes' | 'program'>): number {
  const timeoutMs =
    program?.suspicionTimeoutMs?.(protocol, nodes) ?? suspicionTimeoutMs(protocol, nodes, 0)
  return (timeoutMs + 3 * protocol.probeIntervalMs) / 1000
}

const WAITING_MAX = 2 ** 16
const STRANGERS_MAX = 10_000

export class ViewLog {
  readonly table = new ViewTable()
  readonly #truth: Truth
  readonly #accusations: Accusations
  readonly #detections = new Detections()
  #waiting: MemberEvent[] = []
  #waitingMax = WAITING_MAX
  #beganAtNs: number | undefined
  readonly #states = new Set<MemberEvent['state']>()
  readonly #unknown = new Set<string>()

  constructor(truth: Truth) {
    this.#truth = truth
    this.#accusations = new Accusations(truth.oldNewsS)
  }

  /** Whether any agent tells what it thinks of others. */
  get isTold(): boolean {
    return this.#states.size > 0
  }

  /** Members were declared dead, yet not one suspicion was reported. */
  get omitsSuspicions(): boolean {
    return this.#states.has('dead') && !this.#states.has('suspect')
  }

  /**
   * Members that agents believed in although the run had not started them: somebody else's, or nobody's at all. How
   * they really are is not known, so what is thought of them is neither right nor wrong.
   */
  get strangers(): readonly string[] {
    const agents = new Set(this.#truth.agents())
    return [...this.#unknown].filter((member) => !agents.has(member))
  }

  take(event: MemberEvent): void {
    this.#states.add(event.state)
    this.#waiting.push(event)
    if (this.#waiting.length >= this.#waitingMax) this.#makeRoom()
  }

  /** The measured part begins. */
  begin(atNs: number): void {
    this.#beganAtNs = atNs
  }

  /** Judges what is left, up to the end of the measured part. */
  conclude(
    endedAtNs: number,
  ): Pick<RunRecord, 'accusations' | 'falsePositives' | 'detection' | 'interruptions'> {
    const due = this.#waiting.filter(({ timeNs }) => timeNs <= endedAtNs).sort(byTime)
    this.#waiting = []
    const endS = this.#secondsAt(endedAtNs)
    this.#judge(due, endS)
    const outages = this.#truth.outages()
    return {
      ...this.#accusations.conclude(outages),
      ...this.#detections.conclude(outages, this.#truth.agents(), endS),
    }
  }

  #makeRoom(): void {
    this.#waiting.sort(byTime)
    // What was thought before the measured part matters only as far as it still was when that began.
    if (this.#beganAtNs === undefined) this.#waiting = newestOfEachPair(this.#waiting)
    else this.#judge(this.#waiting.splice(0, this.#waiting.length / 2))
    this.#waitingMax = Math.max(WAITING_MAX, 2 * this.#waiting.length)
  }

  #judge(events: readonly MemberEvent[], endS?: number): void {
    const changes = events.map((event): ViewChange => {
      const { agent, peer, state, incarnation = null, why = null, by = null } = event
      const atS = this.#secondsAt(event.timeNs)
      return { atS, agent, member: peer, status: state, incarnation, why, by }
    })
    const outages = this.#truth.outages()
    const agents = this.#truth.agents()
    const ours = new Set(agents)
    const ofOurs = changes.filter(({ member }) => ours.has(member))
    if (ofOurs.length < changes.length) this.#meet(changes, ours)
    this.#accusations.take(ofOurs, outages, endS)
    this.#detections.take(ofOurs, outages, agents)
    this.table.take(changes)
  }

  #meet(changes: readonly ViewChange[], ours: ReadonlySet<string>): void {
    for (const { member } of changes) {
      if (this.#unknown.size < STRANGERS_MAX && !ours.has(member)) this.#unknown.add(member)
    }
  }

  #secondsAt(atNs: number): number {
    return (atNs - (this.#beganAtNs ?? atNs)) / 1e9
  }
}

function byTime(a: MemberEvent, b: MemberEvent): number {
  return a.timeNs - b.timeNs
}

function newestOfEachPair(events: readonly MemberEvent[]): MemberEvent[] {
  return [...new Map(events.map((event) => [`${event.agent} ${event.peer}`, event])).values()]
}
