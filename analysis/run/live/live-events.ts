/** The events of the live page: the feed of state changes, and the table of active suspicions. */

import { shortNames } from '../../charts/short-names.ts'
import type { Cell } from '../../documents/document.ts'
import { ABSENT, firstFew, formatDuration } from '../../formatting/format.ts'
import { InferredIncarnations } from '../../metrics/detection/incarnations.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { evidencePath, type LiveNote, type LiveState, runningOf } from './live-state.ts'

/** The approximate number of recent events to extract. It limits how many state changes are read. */
const EVENTS_MAX = 50

/** The entries of the feed, in chronological order. Each change is listed once, for its first reporter. */
export function stateEventsOf({
  story,
  members,
}: Pick<LiveState, 'story' | 'members'>): LiveNote[] {
  const shortName = shortNames(members.map(({ address }) => address))
  const notAlive = new Set<string>()
  const listed = new Set<string>()
  const incarnations = new InferredIncarnations()
  // Every member reports each event, so one event accounts for about `members.length` state changes.
  const recentChanges = story.changes.slice(-EVENTS_MAX * members.length)
  return recentChanges.flatMap((change) => {
    const { member, status, atS } = change
    const incarnation = incarnations.of(change)
    if (status === 'alive') {
      // "Alive" is an event only after the member was in another state.
      if (!notAlive.delete(member)) return []
      return [{ atS, text: `${shortName(change.agent)} sees ${shortName(member)} alive again` }]
    }
    const key = `${member} ${status} ${incarnation}`
    if (listed.has(key)) return []
    listed.add(key)
    notAlive.add(member)
    return [{ atS, text: textOf(change, shortName) }]
  })
}

function textOf(
  { agent, member, status, by }: ViewChange,
  shortName: (address: string) => string,
): string {
  if (status === 'suspect') return `${shortName(by ?? agent)} suspects ${shortName(member)}`
  if (status === 'dead') return `${shortName(agent)} declares ${shortName(member)} dead`
  return `${shortName(agent)} reports that ${shortName(member)} left`
}

const REPORTERS_MAX = 3

/** Each row has the suspect, its reporters, the duration so far and the time left. */
export function activeSuspicionRows(state: LiveState): Cell[][] {
  const { members, views, story, durationS, suspicionS } = state
  const shortName = shortNames(members.map(({ address }) => address))
  const running = runningOf(state)
  /** For each suspect, the observers that suspect it and their latest state change for it. */
  const bySuspect = new Map<string, Map<string | undefined, ViewChange | undefined>>()
  for (const [suspectIndex, { address }] of members.entries()) {
    const observers = running.filter((member) => views[member]?.[suspectIndex] === 'suspect')
    if (observers.length > 0)
      bySuspect.set(address, new Map(observers.map((at) => [members[at]?.address, undefined])))
  }
  for (const change of story.changes) {
    const changesByObserver = bySuspect.get(change.member)
    if (changesByObserver?.has(change.agent)) changesByObserver.set(change.agent, change)
  }
  return [...bySuspect].map(([member, changesByObserver]) => {
    const suspicions = [...changesByObserver.values()].flatMap((change) =>
      change?.status === 'suspect' ? change : [],
    )
    const reporters = [...new Set(suspicions.map(({ by, agent }) => by ?? agent))].map(shortName)
    const elapsedS = durationS - Math.min(durationS, ...suspicions.map(({ atS }) => atS))
    return [
      { text: shortName(member), leadsTo: evidencePath(member) },
      reporters.length === 0 ? ABSENT : firstFew(reporters, REPORTERS_MAX),
      formatDuration(elapsedS),
      timeLeft(suspicionS, reporters.length, elapsedS),
    ]
  })
}

/**
 * The time until the suspicion times out. Members report only a suspicion's first reporter, so there may be
 * confirmations that are not visible here. Each confirmation shortens the timeout, so the result is a range.
 */
function timeLeft(suspicionS: readonly number[], reporters: number, elapsedS: number): string {
  const longestS = suspicionS[Math.min(Math.max(1, reporters), suspicionS.length) - 1]
  const shortestS = suspicionS.at(-1)
  if (longestS === undefined || shortestS === undefined) return ABSENT
  const [leastS, mostS] = [shortestS - elapsedS, Math.max(0, longestS - elapsedS)]
  if (leastS <= 0) return `at most ${formatDuration(mostS)}`
  return leastS === mostS
    ? formatDuration(mostS)
    : `${formatDuration(leastS)} … ${formatDuration(mostS)}`
}
