/** A departed member is still in the hash ring or among Raft's peers, where it fails requests or blocks the others. */

import { hostOf, isLoopback, isWildcard } from '../../readers/member-labels.ts'
import { only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Draft } from '../model/problem.ts'
import { isTooSmall } from './alone.ts'
import type { Detection, Rule } from './rule.ts'

/**
 * These causes are consistent with a member that is gone. Any other cause explains why a running member's heartbeats
 * are missing.
 */
const DEPARTURE_CAUSES: readonly Draft['cause'][] = ['down', 'unreachable']

/**
 * A Raft peer is stale if errors continue for longer than this. The leader immediately removes a server that left, and
 * autopilot removes a failed one within seconds.
 */
const REMOVAL_S = 30

export const staleMember: Rule = {
  cause: 'stale-member',
  detect: ({ history }) => staleRaftPeers(history),
  detectLast(investigation, drafts) {
    const { history } = investigation
    const errors = investigation.unexplained('ring:unhealthy')
    const reporters = new Set(errors.map(({ observer }) => observer))
    // The only member that logs the errors has not departed, whatever else it fails at.
    const isDeparture = ({ cause, member = '' }: Draft): boolean =>
      DEPARTURE_CAUSES.includes(cause) && !(reporters.size === 1 && reporters.has(member))
    const otherFaults = drafts.filter(
      (draft) => !isDeparture(draft) && draft.cause !== 'stray-traffic',
    )
    const namedErrors = errors.filter(({ subject }) => subject !== '')
    const byMember = Map.groupBy(namedErrors, ({ subject }) => subject)
    // To a member that has dropped out of gossip, all instances look unhealthy.
    const hasSingleReporter =
      byMember.size > 1 && new Set(namedErrors.map(({ observer }) => observer)).size === 1
    const detections = [...byMember].flatMap(([member, evidence]): Detection[] => {
      if (otherFaults.some((draft) => draft.member === member || draft.member === undefined))
        return []
      // In single-binary mode, the running process registers itself in the ring at a loopback or wildcard address.
      const isRunning =
        [isLoopback, isWildcard].some((matches) => matches(hostOf(member))) ||
        history.by(member, spanOf(evidence)).length > 0
      const variant = isRunning ? 'running' : undefined
      return [{ member, evidence, variant, isCertain: !isRunning && !hasSingleReporter }]
    })
    if (errors.length > 0 && namedErrors.length === 0 && isTooSmall(errors, history)) return []
    if (errors.length === 0 || namedErrors.length > 0 || otherFaults.length > 0) {
      investigation.explain(errors)
      return detections
    }
    // The error names no instance. A member that was lost before the error is the most likely candidate.
    const departures = drafts.filter(
      (draft) => isDeparture(draft) && spanOf(draft.symptoms).fromS <= spanOf(errors).toS,
    )
    const members = [...new Set(departures.flatMap(({ member }) => member ?? []))]
    const unconfirmed = { evidence: errors, isCertain: false }
    return members.length > 0
      ? members.map((member) => ({ ...unconfirmed, member }))
      : [{ ...unconfirmed, member: undefined, isUnattributed: true, variant: 'unnamed' }]
  },
}

/**
 * Detects servers that Raft keeps dialling although they have left or are unknown to gossip. A failed server gets a
 * separate problem.
 */
function staleRaftPeers(history: History): Detection[] {
  // A log that begins with a join is assumed to contain the joins of all members.
  const hasJoins = history.hasRoster || history.events[0]?.signal === 'membership:alive'
  const byPeer = Map.groupBy(only(history.events, 'raft-peer'), ({ subject }) => subject)
  return [...byPeer].flatMap(([member, errors]): Detection[] => {
    const last = history.about(member).findLast(({ traits }) => 'state' in traits)
    const isUnlisted = ({ traits }: Event): boolean =>
      traits.kind === 'raft-peer' && traits.isUnlisted === true
    const { fromS, toS } = spanOf(errors)
    const isStale =
      last === undefined
        ? toS - fromS > REMOVAL_S && (hasJoins || errors.some(isUnlisted))
        : last.signal === 'listed:left' ||
          (['membership:left', 'membership:reaped'].includes(last.signal) &&
            toS - last.atS > REMOVAL_S)
    return isStale
      ? [{ member, evidence: errors, symptoms: [], variant: 'raft', isCertain: false }]
      : []
  })
}
