/**
 * How the others learned that a member had crashed, was paused, or was cut off. Survivors are the agents that were up when the member
 * crashed; one that goes down before it has declared the member dead is no longer counted. Durations count
 * from the crash. What agents say after the member's restart is about its return, and not about the crash.
 *
 * Changes may come in several parts. Of those that no crash needs, only the newest are kept.
 */
import type { Detection, Interruption, MemberStatus, RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { isUp, type Outage } from './outages.ts'

/** What others have to find out by themselves. */
const TO_DETECT: ReadonlySet<Outage['kind']> = new Set(['crash', 'pause', 'cut'])

/** Whoever has not seen a member return after so many changes of mind is not waited for. */
const CHANGES_MAX = 10_000

export class Detections {
  /** What was said of each member, in the order of time. */
  readonly #about = new Map<string, ViewChange[]>()
  /** By the member and the moment of the crash. */
  readonly #concluded = new Map<string, Detection>()

  /** More changes, in the order of their times, with all outages until then. `agents` are all of the cluster. */
  take(
    changes: readonly ViewChange[],
    outages: readonly Outage[],
    agents: readonly string[],
  ): void {
    const untilS = changes.at(-1)?.atS ?? 0
    for (const [member, more] of Map.groupBy(changes, (change) => change.member)) {
      const about = [...(this.#about.get(member) ?? []), ...more]
      const open = crashesOf(outages, member).filter((crash) => {
        if (crash.fromS >= untilS || this.#concluded.has(keyOf(crash))) return false
        const detection = detectionOf(crash, outages, about, agents, untilS)
        const isOver = crash.toS < untilS && detection.rejoinedAtS !== null
        if (isOver || about.length > CHANGES_MAX) this.#concluded.set(keyOf(crash), detection)
        return !this.#concluded.has(keyOf(crash))
      })
      this.#about.set(member, open.length > 0 ? about : newestOfEach(about))
    }
  }

  /** One for each crash, pause and cut; `endS` is the end of what was recorded. */
  conclude(
    outages: readonly Outage[],
    agents: readonly string[],
    endS: number,
  ): Pick<RunRecord, 'detection' | 'interruptions'> {
    const detection: Detection[] = []
    const interruptions: Interruption[] = []
    for (const outage of crashesOf(outages)) {
      const about = this.#about.get(outage.member) ?? []
      const known = this.#concluded.get(keyOf(outage))
      const found = known ?? detectionOf(outage, outages, about, agents, endS)
      // Where all went at once, nobody was left to notice.
      if (found.survivors === 0) continue
      if (outage.kind === 'pause' || outage.kind === 'cut') {
        interruptions.push({ kind: outage.kind, ...found })
      } else detection.push(found)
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

export function detectionOf(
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
  const learned = observers.flatMap((agent) => {
    const own = byAgent.get(agent) ?? []
    // Whoever still held an earlier death for true has nothing to detect.
    if (statusAt(own, crash.fromS) === 'dead') return []
    if (hasNeverListed(agent, own, crash, outages)) return []
    return [{ agent, own, ...verdictOf(crash, own) }]
  })
  const survivors = learned.filter(
    ({ agent, deadS }) =>
      deadS !== undefined || staysUp(outages, agent, crash.fromS, Math.min(crash.toS, endS)),
  )
  const verdicts = survivors.flatMap(({ deadS }) => (deadS === undefined ? [] : [deadS]))
  const suspicions = survivors.flatMap(({ suspectS }) => (suspectS === undefined ? [] : [suspectS]))
  const restarted = Number.isFinite(crash.toS)
  return {
    member: crash.member,
    goneAtS: crash.fromS,
    firstSuspectS: least(suspicions),
    firstDeadS: least(verdicts),
    allDeadS:
      verdicts.length === survivors.length && verdicts.length > 0 ? Math.max(...verdicts) : null,
    survivors: survivors.length,
    detectedBy: verdicts.length,
    backAtS: restarted ? crash.toS : null,
    rejoinedAtS: restarted
      ? rejoinedAt(
          crash,
          learned.filter(({ agent }) => staysUp(outages, agent, crash.fromS, crash.toS)),
          changes,
        )
      : null,
  }
}

/** Whether an agent that started or restarted during the run has not heard of the crashed member since. */
function hasNeverListed(
  agent: string,
  own: readonly ViewChange[],
  crash: Outage,
  outages: readonly Outage[],
): boolean {
  const absence = outages.findLast(
    ({ member, kind, toS }) =>
      member === agent && (kind === 'crash' || kind === 'leave') && toS <= crash.fromS,
  )
  return absence !== undefined && !own.some(({ atS }) => absence.toS <= atS && atS <= crash.toS)
}

type Verdict = {
  readonly suspectS: number | undefined
  readonly deadS: number | undefined
}

/**
 * When a survivor first suspected the member and first declared it dead; zero if it did so already at the
 * crash.
 */
function verdictOf(crash: Outage, own: readonly ViewChange[]): Verdict {
  const before = statusAt(own, crash.fromS)
  const within = own.filter((change) => crash.fromS < change.atS && change.atS <= crash.toS)
  const first = (status: MemberStatus) => {
    if (before === status) return 0
    const change = within.find((candidate) => candidate.status === status)
    return change === undefined ? undefined : change.atS - crash.fromS
  }
  return { suspectS: first('suspect'), deadS: first('dead') }
}

/** When, for the first time since the restart, all of `observers` saw the member alive at once. */
function rejoinedAt(
  crash: Outage,
  observers: readonly { readonly agent: string; readonly own: readonly ViewChange[] }[],
  changes: readonly ViewChange[],
): number | null {
  const waiting = new Set<string>()
  for (const { agent, own } of observers) {
    if (statusAt(own, crash.toS) !== 'alive') waiting.add(agent)
  }
  if (waiting.size === 0) return observers.length === 0 ? null : crash.toS
  const watched = new Set(observers.map(({ agent }) => agent))
  for (const change of changes) {
    if (change.atS <= crash.toS || !watched.has(change.agent)) continue
    if (change.status === 'alive') waiting.delete(change.agent)
    else waiting.add(change.agent)
    if (waiting.size === 0) return change.atS
  }
  return null
}

/** `own` in time order; undefined when the agent had never heard of the member. */
function statusAt(own: readonly ViewChange[], atS: number): MemberStatus | undefined {
  return own.findLast((change) => change.atS <= atS)?.status
}

function staysUp(outages: readonly Outage[], agent: string, fromS: number, toS: number): boolean {
  return !outages.some(
    (o) => o.member === agent && o.unseenBy === undefined && o.fromS < toS && fromS < o.toS,
  )
}

function least(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.min(...values)
}
