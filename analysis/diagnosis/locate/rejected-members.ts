/** Decides which side is misconfigured when members reject each other's traffic. */
import { only, peersIn } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import type { Conclusion } from '../model/finding.ts'
import type { Investigation } from './investigation.ts'

/**
 * Blames the side that has no working cluster. If that does not decide it, blames the member that has rejections with
 * the most peers.
 */
export function rejectedMembers(
  rejections: readonly Event[],
  { history, hubs }: Investigation,
): (Conclusion & { readonly member: string })[] {
  const joined = new Set(
    [...peersIn(rejections, undefined)].filter((member) => {
      const contacts = only(history.of(member), 'membership:alive', 'probe:acked')
      return peersIn(contacts, member).size > 0
    }),
  )
  const outsiderOf = ({ observer, subject, traits }: Event): string => {
    if (subject === '') return ''
    if (joined.has(observer) !== joined.has(subject))
      return joined.has(subject) ? observer : subject
    const isJoining = traits.kind === 'rejection' && traits.isOutbound && !joined.has(observer)
    return isJoining && history.hasRoster ? observer : ''
  }
  const byOutsider = Map.groupBy(rejections, outsiderOf)
  const undecided = byOutsider.get('') ?? []
  byOutsider.delete('')
  return [...byOutsider]
    .map(([member, events]) => ({ member, events: events as readonly Event[] }))
    .concat(hubs.find(undecided))
    .map(({ member, events }) => {
      const byPeers = events.filter(({ subject }) => subject === member)
      return { member, evidence: events, isCertain: peersIn(byPeers, member).size >= 2 }
    })
}
