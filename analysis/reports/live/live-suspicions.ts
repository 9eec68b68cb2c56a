/** Suspicions that are not over: whom they are about, who raised them, and how long that can last. */
import { shortNames } from '../../charts/short-names.ts'
import { ABSENT, formatDuration } from '../../formatting/format.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { Cell } from '../document.ts'
import { evidencePath, type LiveState, runningOf } from './live-state.ts'

const ACCUSERS_MAX = 3

export function runningSuspicions(state: LiveState): Cell[][] {
  const { members, views, story, durationS, suspicionS } = state
  const short = shortNames(members.map(({ address }) => address))
  const running = runningOf(state)
  /** By member: who suspects it, and what they have said of it last. */
  const said = new Map<string, Map<string | undefined, ViewChange | undefined>>()
  for (const [of, { address }] of members.entries()) {
    const by = running.filter((member) => views[member]?.[of] === 'suspect')
    if (by.length > 0) said.set(address, new Map(by.map((at) => [members[at]?.address, undefined])))
  }
  for (const change of story.changes) {
    const own = said.get(change.member)
    if (own?.has(change.agent)) own.set(change.agent, change)
  }
  return [...said].map(([member, own]) => {
    const held = [...own.values()].flatMap((change) => (change?.status === 'suspect' ? change : []))
    const accusers = [...new Set(held.map(({ by, agent }) => by ?? agent))].map(short)
    const more = accusers.length > ACCUSERS_MAX ? ` and ${accusers.length - ACCUSERS_MAX} more` : ''
    const forS = Math.max(0, durationS - Math.min(durationS, ...held.map(({ atS }) => atS)))
    return [
      { text: short(member), leadsTo: evidencePath(member) },
      accusers.length === 0 ? ABSENT : accusers.slice(0, ACCUSERS_MAX).join(', ') + more,
      formatDuration(forS),
      timeLeft(suspicionS, accusers.length, forS),
    ]
  })
}

/** Members tell who accused first; more may have done so since, and each of them makes it shorter. */
function timeLeft(suspicionS: readonly number[], accusers: number, forS: number): string {
  const longestS = suspicionS[Math.min(Math.max(1, accusers), suspicionS.length) - 1]
  const shortestS = suspicionS.at(-1)
  if (longestS === undefined || shortestS === undefined) return ABSENT
  const [leastS, mostS] = [shortestS - forS, Math.max(0, longestS - forS)]
  if (leastS <= 0) return `at most ${formatDuration(mostS)}`
  return leastS === mostS
    ? formatDuration(mostS)
    : `${formatDuration(leastS)} … ${formatDuration(mostS)}`
}
