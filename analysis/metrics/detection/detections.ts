/**
 * Computes when peers detected that a member had crashed, was paused or was cut off. The survivors are the agents that
 * were running at the time of the crash, except those that went down before declaring the member dead. Durations count
 * from the crash. Changes reported after the member's restart are attributed to its return and not to the crash.
 *
 * Changes may arrive in several batches. Unless a crash of the member is still being evaluated, only each agent's
 * newest change about that member is kept.
 */
import type { Detection, Interruption, MemberStatus, RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { isUp, type Outage } from './outages.ts'

/** The outages that are not announced, so that peers have to detect them. */
const TO_DETECT: ReadonlySet<Outage['kind']> = new Set(['crash', 'pause', 'cut'])

/**
 * After this many changes about a member, the result for its crash is finalized without waiting for all peers to see it
 * rejoin.
 */
const CHANGES_MAX = 10_000

export class Detections {
  /** The changes about each member, in time order. */
  readonly #changesByMember = new Map<string, ViewChange[]>()
  /** Finalized results, keyed by member and crash time. */
  readonly #concluded = new Map<string, Detection>()

  /** Processes further changes in time order, given all outages up to then. `agents` lists the whole cluster. */
  take(
    changes: readonly ViewChange[],
    outages: readonly Outage[],
    agents: readonly string[],
  ): void {
    const untilS = changes.at(-1)?.atS ?? 0
    for (const [member, newChanges] of Map.groupBy(changes, (change) => change.member)) {
      const memberChanges = [...(this.#changesByMember.get(member) ?? []), ...newChanges]
      const openCrashes = crashesOf(outages, member).filter((crash) => {
        if (crash.fromS >= untilS || this.#concluded.has(keyOf(crash))) return false
        const detection = detectionOf(crash, outages, memberChanges, agents, untilS)
        const isOver = crash.toS < untilS && detection.rejoinedAtS !== null
        if (isOver || memberChanges.length > CHANGES_MAX)
          this.#concluded.set(keyOf(crash), detection)
        return !this.#concluded.has(keyOf(crash))
      })
      this.#changesByMember.set(
        member,
        openCrashes.length > 0 ? memberChanges : newestOfEach(memberChanges),
      )
    }
  }

  /** Returns one entry for each crash, pause and cut. `endS` is the end of the recording. */
  conclude(
    outages: readonly Outage[],
    agents: readonly string[],
    endS: number,
  ): Pick<RunRecord, 'detection' | 'interruptions'> {
    const detection: Detection[] = []
    const interruptions: Interruption[] = []
    for (const outage of crashesOf(outages)) {
      const memberChanges = this.#changesByMember.get(outage.member) ?? []
      const concluded = this.#concluded.get(keyOf(outage))
      const result = concluded ?? detectionOf(outage, outages, memberChanges, agents, endS)
      // If all members went down at once, none was left to detect it.
      if (result.survivors === 0) continue
      if (outage.kind === 'pause' || outage.kind === 'cut') {
        interruptions.push({ kind: outage.kind, ...result })
      } else detection.push(result)
    }
    return { detection, interruptions }
  }
}

function crashesOf(outages: readonly Outage[], member?: string): Outage[] {
  return outages.filter(
    ({ kind, member: one }) => TO_DETECT.has(kind) && (member === undefined || one === member),
  )
}

function keyOf({ member, fromS }: Outage): string {
  return `${member} ${fromS}`
}

function newestOfEach(changes: readonly ViewChange[]): ViewChange[] {
  return [...new Map(changes.map((change) => [change.agent, change])).values()]
}

function detectionOf(
  crash: Outage,
  outages: readonly Outage[],
  changes: readonly ViewChange[],
  agents: readonly string[],
  endS: number,
): Detection {
  const byAgent = Map.groupBy(changes, (change) => change.agent)
  const observers = agents.filter(
    (agent) =>
      agent !== crash.member &&
      (crash.unseenBy?.has(agent) ?? true) &&
      isUp(outages, agent, crash.fromS),
  )
  const observations = observers.flatMap((agent) => {
    const agentChanges = withoutEarlierDeaths(byAgent.get(agent) ?? [], crash)
    // An agent that still considers the member dead from an earlier failure has nothing to detect.
    if (statusAt(agentChanges, crash.fromS) === 'dead') return []
    if (hasNeverListed(agent, agentChanges, crash, outages)) return []
    return [{ agent, agentChanges, ...detectionTimesOf(crash, agentChanges) }]
  })
  const survivors = observations.filter(
    ({ agent, deadS }) =>
      deadS !== undefined || staysUp(outages, agent, crash.fromS, Math.min(crash.toS, endS)),
  )
  const deaths = survivors.flatMap(({ deadS }) => deadS ?? [])
  const suspicions = survivors.flatMap(({ suspectS }) => suspectS ?? [])
  const restarted = Number.isFinite(crash.toS)
  const stayers = observations.filter(({ agent }) =>
    staysUp(outages, agent, crash.fromS, crash.toS),
  )
  return {
    member: crash.member,
    goneAtS: crash.fromS,
    firstSuspectS: minOrNull(suspicions),
    firstDeadS: minOrNull(deaths),
    allDeadS: deaths.length === survivors.length && deaths.length > 0 ? Math.max(...deaths) : null,
    survivors: survivors.length,
    detectedBy: deaths.length,
    backAtS: restarted ? crash.toS : null,
    rejoinedAtS: restarted ? rejoinedAt(crash, stayers, changes) : null,
  }
}

/** An agent that reports no joins shows only by another death that it had taken the restarted member back. */
function withoutEarlierDeaths(
  changes: readonly ViewChange[],
  crash: Outage,
): readonly ViewChange[] {
  if (changes.some(({ status }) => status === 'alive')) return changes
  const later = changes.filter(({ atS }) => atS > crash.fromS)
  return later.some(({ status, atS }) => status === 'dead' && atS <= crash.toS) ? later : changes
}

/** Whether an agent that started or restarted during the run has not learned of the crashed member since. */
function hasNeverListed(
  agent: string,
  agentChanges: readonly ViewChange[],
  crash: Outage,
  outages: readonly Outage[],
): boolean {
  const absence = outages.findLast(
    ({ member, kind, toS }) =>
      member === agent && (kind === 'crash' || kind === 'leave') && toS <= crash.fromS,
  )
  return (
    absence !== undefined && !agentChanges.some(({ atS }) => absence.toS <= atS && atS <= crash.toS)
  )
}

/**
 * The time from the crash until a survivor first suspected the member, and until it first declared the member dead. A
 * time is zero if the survivor already saw the member in that state at the crash.
 */
function detectionTimesOf(crash: Outage, agentChanges: readonly ViewChange[]) {
  const before = statusAt(agentChanges, crash.fromS)
  const duringOutage = agentChanges.filter(
    (change) => crash.fromS < change.atS && change.atS <= crash.toS,
  )
  const first = (status: MemberStatus) => {
    if (before === status) return 0
    const change = duringOutage.find((candidate) => candidate.status === status)
    return change === undefined ? undefined : change.atS - crash.fromS
  }
  return { suspectS: first('suspect'), deadS: first('dead') }
}

/** When, for the first time since the restart, all of `observers` saw the member alive at once. */
function rejoinedAt(
  crash: Outage,
  observers: readonly { readonly agent: string; readonly agentChanges: readonly ViewChange[] }[],
  changes: readonly ViewChange[],
): number | null {
  const waiting = new Set<string>()
  for (const { agent, agentChanges } of observers) {
    if (statusAt(agentChanges, crash.toS) !== 'alive') waiting.add(agent)
  }
  if (waiting.size === 0) return observers.length === 0 ? null : crash.toS
  const observerNames = new Set(observers.map(({ agent }) => agent))
  for (const change of changes) {
    if (change.atS <= crash.toS || !observerNames.has(change.agent)) continue
    if (change.status === 'alive') waiting.delete(change.agent)
    else waiting.add(change.agent)
    if (waiting.size === 0) return change.atS
  }
  return null
}

/** `agentChanges` must be in time order. Returns undefined if the agent did not know the member yet. */
function statusAt(agentChanges: readonly ViewChange[], atS: number): MemberStatus | undefined {
  return agentChanges.findLast((change) => change.atS <= atS)?.status
}

function staysUp(outages: readonly Outage[], agent: string, fromS: number, toS: number): boolean {
  return !outages.some(
    (o) => o.member === agent && o.unseenBy === undefined && o.fromS < toS && fromS < o.toS,
  )
}

function minOrNull(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.min(...values)
}
