/** What members came to think of each other, as news: once for each that somebody is first to say. */
import { shortNames } from '../../charts/short-names.ts'
import { ToldLives } from '../../metrics/detection/told-lives.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { LiveNote, LiveState } from './live-state.ts'

/** So many of the newest at least. */
const NEWS_MAX = 50

/** In the order of time. */
export function newsOf({ story, members }: Pick<LiveState, 'story' | 'members'>): LiveNote[] {
  const short = shortNames(members.map(({ address }) => address))
  const doubted = new Set<string>()
  const told = new Set<string>()
  const lives = new ToldLives()
  // Everybody tells each of them.
  const newest = story.changes.slice(-NEWS_MAX * members.length)
  return newest.flatMap((change) => {
    const { member, status, atS } = change
    const incarnation = lives.of(change)
    if (status === 'alive') {
      // Whoever was never doubted is no news.
      if (!doubted.delete(member)) return []
      return [{ atS, text: `${short(change.agent)} sees ${short(member)} alive again` }]
    }
    const key = `${member} ${status} ${incarnation}`
    if (told.has(key)) return []
    told.add(key)
    doubted.add(member)
    return [{ atS, text: textOf(change, short) }]
  })
}

function textOf(
  { agent, member, status, by }: ViewChange,
  short: (address: string) => string,
): string {
  if (status === 'suspect') return `${short(by ?? agent)} suspects ${short(member)}`
  if (status === 'dead') return `${short(agent)} declares ${short(member)} dead`
  return `${short(agent)} reports that ${short(member)} left`
}
