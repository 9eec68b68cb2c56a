/** Groups problems into incidents, each with its start, the affected members and whether it has ended. */

import { runsOf } from '../statistics/runs-of.ts'
import { compareText, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Cause, Incident, Place, Problem, Scope } from './model/problem.ts'

/**
 * The minimum number of simultaneous failures that form one incident. Two can coincide by chance, but three rarely do.
 * Two are enough if the members run on the same node.
 */
const GROUP_MIN = 3
/** In probe intervals: members that fail together are detected, and declared dead, within this time of each other. */
const SIMULTANEOUS_INTERVALS = 30
/** A failure domain is reported only if randomly chosen members would all be in it with at most this probability. */
const CHANCE_MAX = 0.05

/** Ongoing incidents come first, then those with the greater impact. */
export function incidentsOf(problems: readonly Problem[], history: History): Incident[] {
  const individualProblems = problems.filter(
    ({ member, group }) => member !== undefined && group === undefined,
  )
  const groupProblems = Map.groupBy(
    problems.filter(({ member, group }) => member === undefined || group !== undefined),
    (problem) => problem.group ?? problem,
  )
  const byCause = Map.groupBy(individualProblems, ({ cause }) =>
    cause === 'down' ? 'unreachable' : cause,
  )
  const simultaneous = [...byCause.values()].flatMap((sameCause) => groupsIn(sameCause, history))
  return [...groupProblems.values(), ...simultaneous]
    .map((group) => incidentOf(group, history))
    .map((incident) => ({ incident, rank: rankOf(incident) }))
    .sort(
      (a, b) =>
        a.rank.reduce((order, value, index) => order || (b.rank[index] as number) - value, 0) ||
        compareText(`${a.incident.members[0]}`, `${b.incident.members[0]}`),
    )
    .map(({ incident }) => incident)
}

/** Groups problems of one kind that began in quick succession. */
function groupsIn(sameCause: readonly Problem[], history: History): Problem[][] {
  const untilS = ({ fromS, symptoms }: Problem): number =>
    fromS + SIMULTANEOUS_INTERVALS * history.probeIntervalS(symptoms[0] as Event)
  const inOrder = sameCause.toSorted((one, other) => one.fromS - other.fromS)
  return runsOf(inOrder, (earlier, later) => later.fromS <= untilS(earlier)).flatMap((wave) => {
    const members = membersOf(wave)
    const isOneNode =
      members.length > 1 && sharedPlaces(members, history).some(({ kind }) => kind === 'node')
    return members.length >= GROUP_MIN || isOneNode ? [wave] : wave.map((problem) => [problem])
  })
}

function incidentOf(unsorted: readonly Problem[], history: History): Incident {
  const cause = causeOf(unsorted)
  // The problem that best shows the cause comes first and represents the others.
  const problems = unsorted.toSorted(
    (a, b) =>
      Number(b.cause === cause) - Number(a.cause === cause) ||
      Number(b.isCertain) - Number(a.isCertain) ||
      b.symptoms.length - a.symptoms.length ||
      compareText(`${a.member}`, `${b.member}`),
  )
  const scope = scopeOf(problems, history)
  const endsS = problems.flatMap(({ endedAtS }) => endedAtS ?? [])
  return {
    cause,
    scope,
    findings: problems,
    members:
      scope.kind === 'cluster' ? [...history.members].sort(compareText) : membersOf(problems),
    isCertain: problems.some((problem) => problem.isCertain && problem.cause === cause),
    fromS: problems.reduce((first, { fromS }) => Math.min(first, fromS), Number.POSITIVE_INFINITY),
    toS: problems.reduce((last, { toS }) => Math.max(last, toS), Number.NEGATIVE_INFINITY),
    isOngoing: problems.some(({ isOngoing }) => isOngoing),
    endedAtS: endsS.length < problems.length ? undefined : endsS.reduce((a, b) => Math.max(a, b)),
  }
}

/**
 * A group counts as `down` if half its problems do, because only some of the members that were terminated together are
 * seen refusing a connection.
 */
function causeOf(problems: readonly Problem[]): Cause {
  const down = problems.filter(({ cause }) => cause === 'down').length
  if (down === 0) return (problems[0] as Problem).cause
  return down * 2 >= problems.length ? 'down' : 'unreachable'
}

function scopeOf(problems: readonly Problem[], history: History): Scope {
  const [{ member, group, isUnattributed }] = problems as [Problem]
  const members = membersOf(problems)
  if (group === undefined && members.length <= 1) {
    return member === undefined && !isUnattributed
      ? { kind: 'cluster' }
      : { kind: 'member', member }
  }
  const isSimultaneous = member !== undefined && history.isTimed
  return { kind: 'group', places: sharedPlaces(members, history), isSimultaneous }
}

/** Returns the smallest failure domain of each kind (node, zone and so on) that contains all the members. */
function sharedPlaces(members: readonly string[], history: History): Place[] {
  const containingPlaces = history.places
    .filter((place) => members.every((member) => place.members.has(member)))
    .filter(
      ({ members: { size } }) =>
        size === members.length || (size / history.members.size) ** members.length <= CHANCE_MAX,
    )
    .sort((one, other) => one.members.size - other.members.size)
  return [...Map.groupBy(containingPlaces, ({ kind }) => kind).values()].flatMap((sameKind) =>
    sameKind.slice(0, 1),
  )
}

function membersOf(problems: readonly Problem[]): string[] {
  const groups = new Set(problems.map(({ group, member }) => group ?? member ?? []))
  return [...new Set([...groups].flat())].sort(compareText)
}

/** The sort key of an incident. Higher is worse, and earlier entries take precedence. */
function rankOf({ cause, members, findings: problems, endedAtS, isOngoing }: Incident): number[] {
  const symptoms = problems.flatMap((problem) => problem.symptoms)
  return [
    endedAtS === undefined ? 1 + +isOngoing + +problems.some(({ recovery }) => !recovery) : 0,
    Number(cause !== 'unknown'),
    members.length,
    Number(only(symptoms, 'membership:dead', 'membership:gone').length > 0),
    symptoms.length,
  ]
}
