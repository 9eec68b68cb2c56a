/** The rules for members that reject each other's traffic. */

import { byTime, only, overlaps, peersIn, spanOf, widened } from '../history/events.ts'
import type { Investigation } from '../locate/investigation.ts'
import type { Event } from '../model/event.ts'
import type { Conclusion } from '../model/problem.ts'
import type { Rule } from './rule.ts'

/** Different gossip keys, or encryption or TLS on one side only. */
export const keyMismatch: Rule = {
  cause: 'key-mismatch',
  detect(investigation) {
    const rejections = investigation.unexplained('rejection:key', 'rejection:tls')
    return rejectedMembers(rejections, investigation).map((rejected) => {
      if (rejected.evidence.some(({ traits }) => traits.kind === 'rejection' && traits.isInvalid))
        return { ...rejected, variant: 'invalid-key', isCertain: true }
      const isTls = rejected.evidence.every(({ signal }) => signal === 'rejection:tls')
      return { ...rejected, variant: isTls ? 'tls' : undefined }
    })
  },
}

/** A different cluster label, datacenter or protocol version, or an address outside the allowed ranges. */
export const foreignCluster: Rule = {
  cause: 'foreign-cluster',
  detect(investigation) {
    const rejections = investigation.unexplained(
      'rejection:label',
      'rejection:datacenter',
      'rejection:version',
      'rejection:cidr',
    )
    const evidence = investigation.unexplained('foreign-state:key', 'foreign-state:format')
    const rejected = rejectedMembers(rejections, investigation)
    if (evidence.length === 0) return rejected
    const variant = only(evidence, 'foreign-state:key').length > 0 ? 'state' : 'format'
    return [...rejected, { member: undefined, evidence, symptoms: [], variant, isCertain: false }]
  },
}

/**
 * Decides which side is misconfigured when members reject each other's traffic. Blames the side that has no working
 * cluster. If that does not decide it, blames the member that has rejections with the most peers.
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
  const blamed = [...byOutsider]
    .map(([member, events]) => ({ member, events: events as readonly Event[] }))
    .concat(hubs.find(undecided))
    .map(({ member, events }) => {
      const byPeers = events.filter(({ subject }) => subject === member)
      return { member, evidence: events, isCertain: peersIn(byPeers, member).size >= 2 }
    })
  return withoutWitnesses(blamed)
}

/** A fault shows in some logs this much earlier or later than in others. */
const SAME_TIME_S = 10

/**
 * Some errors do not name the peer, as that of a TCP fallback ping. A member that has only those, while several others
 * reject one member for the same reason, has met that member too. Its errors are evidence against that one.
 */
function withoutWitnesses<One extends Conclusion & { readonly evidence: readonly Event[] }>(
  blamed: readonly One[],
): One[] {
  const culpritOf = ({ evidence }: One): One | undefined => {
    const isUnnamed = ({ subject, traits }: Event) =>
      subject === '' && traits.kind === 'rejection' && !traits.isInvalid
    if (!evidence.every(isUnnamed)) return undefined
    return blamed.find(
      (other) =>
        other.isCertain &&
        other.evidence.some(({ signal }) => signal === evidence[0]?.signal) &&
        overlaps(widened(spanOf(other.evidence), SAME_TIME_S), spanOf(evidence)),
    )
  }
  const byCulprit = Map.groupBy(blamed, culpritOf)
  return (byCulprit.get(undefined) ?? []).map((one) => {
    const witnessed = (byCulprit.get(one) ?? []).flatMap(({ evidence }) => evidence)
    return { ...one, evidence: one.evidence.concat(witnessed).sort(byTime) }
  })
}
