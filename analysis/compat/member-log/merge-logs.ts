/** Merges the logs of several members into one timeline, with consistent member names and a common clock. */
import type { ViewChange } from '../../records/view-change.ts'
import { type MemberLog, OWN } from './parse-member-log.ts'

export type NamedLog = { readonly name: string; readonly log: MemberLog }

export type MergedLogs = {
  /** In time order. Times are Unix seconds on the clock of the log with the most changes. */
  readonly changes: readonly ViewChange[]
  /** Failed attempts to reach a member, in time order. */
  readonly unreached: readonly Attempt[]
  /** For each member that was reachable over TCP but not UDP, the members that reported this. */
  readonly withoutUdp: ReadonlyMap<string, readonly string[]>
  /** The seconds by which each log's clock was ahead of the common clock. */
  readonly aheadS: ReadonlyMap<string, number>
  /** Maps any name that a log uses for a member to its name in the merged timeline. */
  readonly nameOf: (member: string) => string
}

/** One member tried to reach another, and failed. */
export type Attempt = { readonly atS: number; readonly agent: string; readonly member: string }

/** The events in one member's logs, with member names normalized. */
type MemberEvents = Pick<MergedLogs, 'changes' | 'unreached'> & {
  readonly name: string
  readonly withoutUdp: readonly string[]
  readonly objectedS: readonly number[]
}

/** Logs with the same name belong to one member, which was restarted or began a new file. */
export function mergeLogs(logs: readonly NamedLog[]): MergedLogs {
  const nameOf = namesBy(logs)
  const members = Map.groupBy(logs, ({ name }) => name)
  const events = [...members].map(([name, memberLogs]) => eventsOf(name, memberLogs, nameOf))
  const [reference] = events.toSorted((one, other) => other.changes.length - one.changes.length)
  const aheadS = new Map<string, number>()
  for (const { name, changes } of events) {
    const offsetS =
      changes === reference?.changes ? 0 : clockOffsetS(changes, reference?.changes ?? [])
    if (offsetS !== 0) aheadS.set(name, offsetS)
  }
  const alignedEvents = events.map((one) => shiftBack(one, aheadS.get(one.name) ?? 0))
  const changes = alignedEvents
    // Another member's view is taken from its own log if there is one, because that is more reliable.
    .flatMap((one) => one.changes.filter(({ agent }) => agent === one.name || !members.has(agent)))
    .sort(byTime)
  const withoutUdp = new Map<string, string[]>()
  for (const { name, withoutUdp: tcpOnlyPeers } of events) {
    for (const member of tcpOnlyPeers)
      withoutUdp.set(member, [...(withoutUdp.get(member) ?? []), name])
  }
  return {
    changes: [...changes, ...refutedSuspicions(alignedEvents, changes)].sort(byTime),
    unreached: alignedEvents.flatMap((one) => one.unreached).sort(byTime),
    withoutUdp,
    aheadS,
    nameOf,
  }
}

/** Returns a function that maps any name or id of a member to one canonical name. */
function namesBy(logs: readonly NamedLog[]): (member: string) => string {
  const addresses = new Map(logs.flatMap(({ log }) => [...log.addresses]))
  const canonicalNames = new Map<string | undefined, string>()
  for (const { name, log } of logs) {
    for (const id of log.ids) canonicalNames.set(id, name).set(addresses.get(id), name)
  }
  canonicalNames.delete(undefined)
  const [datacenter, ...otherDatacenters] = new Set(logs.flatMap(({ log }) => log.datacenter ?? []))
  // A Consul server has two names: `web1` in the LAN pool, and `web1.dc1` in the WAN pool.
  const suffix = otherDatacenters.length === 0 ? `.${datacenter}` : undefined
  return (member) => {
    const hasSuffix = suffix !== undefined && member.endsWith(suffix)
    const address = addresses.get(member)
    const name = canonicalNames.get(member) ?? canonicalNames.get(address) ?? address
    return name ?? (hasSuffix ? member.slice(0, -suffix.length) : member)
  }
}

function eventsOf(
  name: string,
  logs: readonly NamedLog[],
  canonicalNameOf: (member: string) => string,
): MemberEvents {
  const canonical = (member: string) => (member === OWN ? name : canonicalNameOf(member))
  const memberLogs = logs.map(({ log }) => log)
  return {
    name,
    changes: memberLogs
      .flatMap((log) => log.changes)
      .map(({ agent, member, by, ...change }) => ({
        ...change,
        agent: canonical(agent),
        member: canonical(member),
        by: canonical(by ?? ''),
      }))
      // A member that was declared dead logs this as its own view of itself, which is dropped here.
      .filter(({ agent, member, status }) => agent !== member || status === 'alive'),
    unreached: memberLogs
      .flatMap((log) => log.unreached)
      .map(({ atS, member }) => ({ atS, agent: name, member: canonical(member) })),
    withoutUdp: memberLogs.flatMap((log) => [...log.withoutUdp]).map(canonical),
    objectedS: memberLogs.flatMap((log) => log.objectedS).sort((one, other) => one - other),
  }
}

function shiftBack(events: MemberEvents, seconds: number): MemberEvents {
  return {
    ...events,
    changes: events.changes.map((change) => ({ ...change, atS: change.atS - seconds })),
    unreached: events.unreached.map((attempt) => ({ ...attempt, atS: attempt.atS - seconds })),
    objectedS: events.objectedS.map((atS) => atS - seconds),
  }
}

function byTime(one: { readonly atS: number }, other: { readonly atS: number }): number {
  return one.atS - other.atS
}

/** Many logs have whole seconds only. */
const CLOCK_ERROR_S = 1.1

/**
 * Returns an `alive` change for each refuted suspicion. The reporter's log does not show a refutation, but the
 * suspect's own log does, and it reaches every reporter. Both inputs are in time order.
 */
function refutedSuspicions(
  refutations: readonly { readonly name: string; readonly objectedS: readonly number[] }[],
  changes: readonly ViewChange[],
): ViewChange[] {
  const byMember = Map.groupBy(changes, ({ member }) => member)
  return refutations.flatMap(({ name: member, objectedS }) => {
    if (objectedS.length === 0) return []
    const byAgent = Map.groupBy(byMember.get(member) ?? [], ({ agent }) => agent)
    return [...byAgent].flatMap(([agent, agentChanges]) => {
      let refutationIndex = 0
      return agentChanges.flatMap(({ status, atS }, index): ViewChange[] => {
        while ((objectedS[refutationIndex] ?? Number.POSITIVE_INFINITY) < atS - CLOCK_ERROR_S)
          refutationIndex += 1
        const endS = Math.max(atS, objectedS[refutationIndex] ?? Number.POSITIVE_INFINITY)
        const next = agentChanges[index + 1]
        // If the member was then declared dead, the refutation did not reach this reporter.
        const isOver = next !== undefined && (next.status === 'dead' || next.atS <= endS)
        if (status !== 'suspect' || isOver || endS === Number.POSITIVE_INFINITY) return []
        return [
          { agent, member, status: 'alive', atS: endS, incarnation: null, why: null, by: member },
        ]
      })
    })
  })
}

/** The statuses that all members learn at nearly the same time, regardless of when they joined. */
const CLUSTER_WIDE_STATUSES: ReadonlySet<ViewChange['status']> = new Set(['dead', 'left'])
/** The longest time that a membership update takes to reach all members. */
const DISSEMINATION_S = 3
const MATCHES_MIN = 2
/** The number of occurrences of one event that are compared. More would not improve the estimate. */
const OCCURRENCES_MAX = 50

/**
 * The seconds by which the clock of `localChanges` is ahead of the reference log. This is the offset that aligns the
 * most events that both logs contain, or 0 if no offset aligns more than the unshifted clocks do.
 */
function clockOffsetS(
  localChanges: readonly ViewChange[],
  reference: readonly ViewChange[],
): number {
  const referenceTimes = eventTimesOf(reference)
  const differences = [...eventTimesOf(localChanges)]
    .flatMap(([event, timesS]) =>
      timesS.flatMap((atS) =>
        (referenceTimes.get(event) ?? []).map((referenceS) => atS - referenceS),
      ),
    )
    .sort((a, b) => a - b)
  let best = { count: 0, middle: 0 }
  let to = 0
  for (const [from, least] of differences.entries()) {
    while ((differences[to] ?? Number.POSITIVE_INFINITY) <= least + DISSEMINATION_S) to += 1
    const middle = differences[(from + to) >> 1] as number
    if (to - from > best.count) best = { count: to - from, middle }
  }
  const alignedWithoutOffset = differences.filter(
    (difference) => Math.abs(difference) <= DISSEMINATION_S,
  ).length
  return best.count < MATCHES_MIN || alignedWithoutOffset >= best.count ? 0 : best.middle
}

function eventTimesOf(changes: readonly ViewChange[]): Map<string, number[]> {
  const timesByEvent = new Map<string, number[]>()
  for (const { member, status, atS } of changes) {
    if (!CLUSTER_WIDE_STATUSES.has(status)) continue
    const event = `${status} ${member}`
    const times = timesByEvent.get(event)
    if (times === undefined) timesByEvent.set(event, [atS])
    else if (times.length < OCCURRENCES_MAX && atS - (times.at(-1) ?? 0) > DISSEMINATION_S)
      times.push(atS)
  }
  return timesByEvent
}
