/** The entry point of the diagnosis: observations in, typed problems and a status out. */
import { expectsPeers, firstContact, isolatedWriters, pendingJoins } from './contact.ts'
import { leaderlessErrors } from './elections.ts'
import { findCauses } from './find-causes.ts'
import { type Harmless, harmlessIn } from './harmless.ts'
import type { Episode } from './history/episodes.ts'
import { only } from './history/events.ts'
import { History } from './history/history.ts'
import { incidentsOf } from './incidents.ts'
import { Investigation } from './locate/investigation.ts'
import type { SourceCoverage } from './model/coverage.ts'
import type { Event } from './model/event.ts'
import type { Incident, Problem } from './model/problem.ts'
import type { ObservationStore } from './observation-store.ts'
import { type Suspicion, suspicionsOf } from './suspicions.ts'
import { type Unread, unreadIn } from './unread.ts'

/** A reason why the absence of problems does not prove health. */
export type Gap =
  | { readonly kind: 'no-gossip' | 'only-harmless' | 'no-contact' | 'own-seed' }
  | { readonly kind: 'blind-spot' | 'unrecognized' | 'fatal' }
  | { readonly kind: 'isolated'; readonly writers: readonly string[] }
  | { readonly kind: 'dropped'; readonly count: number }
  | {
      readonly kind: 'unexplained' | 'unclear-departures' | 'unsettled' | 'joining' | 'leaderless'
      readonly events: readonly Event[]
    }

export type Diagnosis = {
  readonly status: 'healthy' | 'problems' | 'inconclusive'
  /** Ongoing ones first, then by impact. */
  readonly incidents: readonly Incident[]
  /** In the order of their incidents. */
  readonly findings: readonly Problem[]
  readonly gaps: readonly Gap[]
  readonly harmless: readonly Harmless[]
  /** The warnings and errors that no rule understood. */
  readonly unread: { readonly groups: readonly Unread[]; readonly count: number }
  /** The cluster has a single member, which started and logged no warning. */
  readonly isSingle: boolean
  /** The first evidence that two different members reached each other. */
  readonly contact?: Event | undefined
  /** In time order. */
  readonly suspicions: readonly Suspicion[]
  readonly episodes: readonly Episode[]
  readonly members: readonly string[]
  readonly coverage: readonly SourceCoverage[]
  readonly history: History
  /** `utc`: seconds since 1970. `relative`: since the start of a run. `none`: the input has no timestamps. */
  readonly clock: 'utc' | 'relative' | 'none'
}

/** Leaves the store unchanged, so it can be called again as observations arrive. */
export function diagnose(store: ObservationStore, coverage: readonly SourceCoverage[]): Diagnosis {
  const snapshot = store.snapshot()
  const history = new History(snapshot, coverage)
  const investigation = new Investigation(history)
  const { findings: unordered, unexplained } = findCauses(investigation)
  const incidents = incidentsOf(unordered, history)
  const problems = incidents.flatMap((incident) => incident.findings)
  const { allEpisodes: episodes, lifecycle, unsettled } = investigation
  const isQuiet = problems.length === 0 && isQuietSingle(investigation)
  // A member with seeds was meant to have peers, unless it is the only replica of its chart.
  const hasSeeds = [...history.members].some(
    (member) => history.configuration.seedsOf(member).length > 0,
  )
  const joining = isQuiet ? pendingJoins(history) : []
  const lacksPeers =
    isQuiet &&
    ((hasSeeds && history.products.has('alloy')) ||
      [...history.members].some((member) => expectsPeers(member, history)))
  const isSingle = isQuiet && !lacksPeers && joining.length === 0
  const inProblems = new Set(problems.flatMap(({ evidence }) => evidence))
  const leaderless = leaderlessErrors(history).lasting.filter((event) => !inProblems.has(event))
  const harmless = harmlessIn(investigation)
  const unread = unreadIn(history, coverage, [...problems, ...harmless])
  const isFatal = unread.groups.some((group) => group.isFatal)
  const contact = firstContact(history)
  const noContact = history.events.length === 0 ? 'no-gossip' : 'no-contact'
  const isOnlyHarmless =
    history.events.length + unread.count === 0 && coverage.some(({ notes }) => notes)
  const candidates: readonly (Gap | false)[] = [
    isFatal && { kind: 'fatal' },
    isOnlyHarmless && { kind: 'only-harmless' },
    unread.groups.some(({ isGossip, isFatal }) => isGossip && !isFatal) && { kind: 'unrecognized' },
    coverage.some(({ warnings }) => warnings.some((warning) => warning.isBlindSpot)) && {
      kind: 'blind-spot',
    },
    snapshot.dropped > 0 && { kind: 'dropped', count: snapshot.dropped },
    unexplained.length > 0 && { kind: 'unexplained', events: unexplained },
    lifecycle.unclear.length > 0 && { kind: 'unclear-departures', events: lifecycle.unclear },
    unsettled.size > 0 && { kind: 'unsettled', events: [...unsettled] },
    leaderless.length > 0 && { kind: 'leaderless', events: leaderless },
    joining.length > 0 && { kind: 'joining', events: joining },
    lacksPeers && joining.length === 0 && { kind: 'own-seed' },
    problems.length === 0 &&
      !isQuiet &&
      !contact &&
      !isFatal &&
      !isOnlyHarmless && { kind: noContact },
  ]
  const gaps = candidates.filter((gap) => gap !== false)
  const isolated = problems.length + gaps.length > 0 || isQuiet ? [] : isolatedWriters(history)
  if (isolated.length > 0) gaps.push({ kind: 'isolated', writers: isolated })
  return {
    status: problems.length > 0 ? 'problems' : gaps.length > 0 ? 'inconclusive' : 'healthy',
    incidents,
    findings: problems,
    gaps,
    harmless,
    unread,
    isSingle,
    contact,
    suspicions: suspicionsOf(episodes, problems),
    episodes,
    members: [...history.members].sort(),
    coverage,
    history,
    clock: history.isTimed ? 'utc' : 'none',
  }
}

/** Whether the log shows a single member that lists only itself and has only routine events. */
function isQuietSingle(investigation: Investigation): boolean {
  const { history } = investigation
  const { members, isAlone } = history
  // A ring is empty until the member has added itself, and a server has no leader until it has elected itself.
  const last = only(history.events, 'leaderless').at(-1)
  const hasLeader = last === undefined || history.endOfLog(last) > last.atS
  const events = history.events.filter((event) =>
    event.signal === 'leaderless'
      ? !hasLeader
      : event.signal !== 'ring:empty' || investigation.isSymptom(event),
  )
  const isRoutine = ({ signal, traits, observer, subject }: Event): boolean =>
    traits.kind === 'cluster-size'
      ? traits.size === 1 && traits.isUnintended !== true
      : ['self', 'started', 'stopping', 'stream:ok'].includes(signal) ||
        (traits.kind === 'membership' && observer === subject)
  // dskit does not log a member list. But with seeds it would log a join between starting and becoming ready.
  const hasNoSeeds =
    only(events, 'started').length > 0 &&
    events.some(({ traits }) => traits.kind === 'self' && traits.isReady) &&
    !events.some(({ traits }) => traits.kind === 'self' && traits.seeds)
  const isListed = isAlone || hasNoSeeds || events.some(({ signal }) => signal === 'cluster-size')
  return members.size === 1 && isListed && events.every(isRoutine)
}
