/** Turns state changes into entries for the live event feed. Each change is listed once, for its first reporter. */
import { shortNames } from '../../charts/short-names.ts'
import { InferredIncarnations } from '../../metrics/detection/inferred-incarnations.ts'
import type { ViewChange } from '../../records/view-change.ts'
import type { LiveNote, LiveState } from './live-state.ts'

/** The approximate number of recent events to extract. It limits how many state changes are read. */
const EVENTS_MAX = 50

/** Returns the entries in chronological order. */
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
