/** Table rows for the active suspicions: the suspect, its reporters, the duration so far and the time left. */
import { shortNames } from '../../charts/short-names.ts'
import { ABSENT, formatDuration } from '../../formatting/format.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { Cell } from '../document.ts'
import { evidencePath, type LiveState, runningOf } from './live-state.ts'

const REPORTERS_MAX = 3

export function runningSuspicions(state: LiveState): Cell[][] {
  const { members, views, story, durationS, suspicionS } = state
  const short = shortNames(members.map(({ address }) => address))
  const running = runningOf(state)
  /** For each suspect, the observers that suspect it and their latest state change for it. */
  const bySuspect = new Map<string, Map<string | undefined, ViewChange | undefined>>()
  for (const [of, { address }] of members.entries()) {
    const by = running.filter((member) => views[member]?.[of] === 'suspect')
    if (by.length > 0)
      bySuspect.set(address, new Map(by.map((at) => [members[at]?.address, undefined])))
  }
  for (const change of story.changes) {
    const own = bySuspect.get(change.member)
    if (own?.has(change.agent)) own.set(change.agent, change)
  }
  return [...bySuspect].map(([member, own]) => {
    const held = [...own.values()].flatMap((change) => (change?.status === 'suspect' ? change : []))
    const reporters = [...new Set(held.map(({ by, agent }) => by ?? agent))].map(short)
    const more =
      reporters.length > REPORTERS_MAX ? ` and ${reporters.length - REPORTERS_MAX} more` : ''
    const forS = Math.max(0, durationS - Math.min(durationS, ...held.map(({ atS }) => atS)))
    return [
      { text: short(member), leadsTo: evidencePath(member) },
      reporters.length === 0 ? ABSENT : reporters.slice(0, REPORTERS_MAX).join(', ') + more,
      formatDuration(forS),
      timeLeft(suspicionS, reporters.length, forS),
    ]
  })
}

/**
 * Members report only a suspicion's first reporter. Further confirmations shorten the timeout, so the result is a
 * range.
 */
function timeLeft(suspicionS: readonly number[], reporters: number, forS: number): string {
  const longestS = suspicionS[Math.min(Math.max(1, reporters), suspicionS.length) - 1]
  const shortestS = suspicionS.at(-1)
  if (longestS === undefined || shortestS === undefined) return ABSENT
  const [leastS, mostS] = [shortestS - forS, Math.max(0, longestS - forS)]
  if (leastS <= 0) return `at most ${formatDuration(mostS)}`
  return leastS === mostS
    ? formatDuration(mostS)
    : `${formatDuration(leastS)} … ${formatDuration(mostS)}`
}
