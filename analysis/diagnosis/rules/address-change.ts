/** One member returned at a new address. Its peers refuse it while they still have the old one. */
import { byTime, only, spanOf, widened } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { hostOf } from '../history/labels.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

/** In probe intervals: a suspicion that no peer confirms lasts up to this long in a small cluster. */
const DETECTION = 30

/** Two live members with one name conflict again at every state sync, and this time spans several syncs. */
const SETTLED_S = 120

export const addressChange: Rule = {
  cause: 'address-change',
  detect(investigation) {
    const { history } = investigation
    const byName = Map.groupBy(
      investigation.open('name-conflict'),
      ({ observer, subject }) => subject || observer,
    )
    return [...byName].flatMap(([member, evidence]) => {
      const span = widened(
        spanOf(evidence),
        DETECTION * history.probeIntervalS(evidence[0] as Event),
      )
      const around = history.of(member, span).filter(({ subject }) => subject === member)
      if (!hasMoved(member, evidence, around, history)) {
        const endedAtS = spanOf(evidence).toS
        return hasSettled(member, evidence, history)
          ? [{ member, evidence, isCertain: false, endedAtS }]
          : []
      }
      const accepted = history
        .of(member)
        .findLast(({ signal, subject }) => signal === 'membership:alive' && subject === member)
      const endedAtS =
        accepted !== undefined && accepted.atS >= spanOf(evidence).toS ? accepted.atS : undefined
      return [{ member, evidence, isCertain: endedAtS !== undefined, endedAtS }]
    })
  },
  classify({ member, history, outages, symptoms }) {
    const [outage, ...others] = outages
    if (outage?.end === undefined || others.length > 0) return undefined
    const moves = history
      .of(member, widened(spanOf([outage.end]), 1))
      .filter(
        ({ subject, traits }) =>
          subject === member && traits.kind === 'identity' && traits.hasMoved,
      )
    if (moves.length === 0) return undefined
    return { variant: 'returned', isCertain: true, evidence: symptoms.concat(moves).sort(byTime) }
  },
}

function hasMoved(
  member: string,
  conflicts: readonly Event[],
  around: readonly Event[],
  history: History,
): boolean {
  const claims = conflicts.flatMap(({ traits }) =>
    traits.kind === 'name-conflict' ? [traits] : [],
  )
  const [established] = claims.flatMap(({ addresses }) => (addresses.length > 1 ? addresses : []))
  if (established === undefined) return false
  // Peers that disagree about the established address each have a live member there.
  if (
    claims.some(({ addresses: [first, second] }) => second !== undefined && first !== established)
  ) {
    const isFromNewcomer = conflicts.every(
      ({ traits, observer }) =>
        traits.kind !== 'name-conflict' ||
        traits.addresses[0] === established ||
        observer === member,
    )
    if (!isFromNewcomer) return false
  }
  const deaths = only(around, 'membership:dead', 'membership:gone', 'membership:left').filter(
    ({ traits }) =>
      traits.kind === 'membership' && hostOf(traits.address ?? established) === hostOf(established),
  )
  const wasRefuted = history
    .of(member, spanOf(conflicts))
    .some(({ signal, observer }) => signal === 'refutation' && observer === member)
  return claims.some(({ isOldSilent }) => isOldSilent) || (deaths.length > 0 && !wasRefuted)
}

/** Whether the conflict stops in the only log, either after its writer's own start or after the writer dropped a peer. */
function hasSettled(member: string, conflicts: readonly Event[], history: History): boolean {
  const { fromS, toS } = spanOf(conflicts)
  const hasAddresses = conflicts.some(
    ({ traits }) => 'addresses' in traits && traits.addresses.length > 1,
  )
  if (history.writers.size !== 1 || !history.isTimed || !hasAddresses) return false
  if (toS - fromS > SETTLED_S || history.span.toS - toS < SETTLED_S) return false
  if (history.writers.has(member)) {
    const changes = only(history.of(member), 'started', 'stopping')
    const last = changes.at(-1)
    return last?.signal === 'started' && last.atS <= fromS && fromS - last.atS < SETTLED_S
  }
  const sizes = only(history.events, 'cluster-size').map(({ traits, atS }) => ({
    atS,
    size: 'size' in traits ? traits.size : 0,
  }))
  const before = sizes.findLast(({ atS }) => atS < fromS)?.size ?? 0
  return sizes.some(({ atS, size }) => atS >= fromS && atS <= toS + SETTLED_S && size < before)
}
