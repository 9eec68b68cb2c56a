/** Table rows for the active suspicions: the suspect, its reporters, the duration so far and the time left. */
import { shortNames } from '../../charts/short-names.ts'
import { ABSENT, formatDuration } from '../../formatting/format.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { Cell } from '../document.ts'
import { evidencePath, type LiveState, runningOf } from './live-state.ts'

const REPORTERS_MAX = 3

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
    const more =
      reporters.length > REPORTERS_MAX ? ` and ${reporters.length - REPORTERS_MAX} more` : ''
    const elapsedS = Math.max(
      0,
      durationS - Math.min(durationS, ...suspicions.map(({ atS }) => atS)),
    )
    return [
      { text: shortName(member), leadsTo: evidencePath(member) },
      reporters.length === 0 ? ABSENT : reporters.slice(0, REPORTERS_MAX).join(', ') + more,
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
