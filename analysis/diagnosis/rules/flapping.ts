/** A member is repeatedly declared dead and returns, with no evidence of a deeper cause. */
import { isRestart } from '../history/episodes.ts'
import { burstsOf, only } from '../history/events.ts'
import { withoutRandomSuffix } from '../history/labels.ts'
import type { Event } from '../model/event.ts'
import { RECURRENCE_S } from '../periods.ts'
import type { Rule } from './rule.ts'

/** Flapping takes at least this many returns. A single return is just an outage that ended. */
const RETURNS_MIN = 2
/**
 * This many graceful restarts in a row are more than maintenance needs, and suggest, for example, a failing liveness
 * probe.
 */
const LEAVES_MIN = 5
/** "Started" lines within this time of each other belong to the same start. */
const SAME_START_S = 2

/** Starts in a member's own log that follow another start without a shutdown. */
function uncleanRestarts(events: readonly Event[]): Event[] {
  return only(events, 'started', 'stopping').filter(({ signal, atS }, index, all) => {
    const before = all[index - 1]
    return signal === 'started' && before?.signal === 'started' && atS - before.atS > SAME_START_S
  })
}

/** The first report of each leave, if the member keeps leaving and rejoining. */
function repeatedLeaves(member: string, events: readonly Event[]): Event[] {
  const changes = only(events, 'membership:left', 'membership:alive').filter(
    ({ subject, traits }) => subject === member && traits.isLogged,
  )
  // Reports of different observers interleave, so only one is followed.
  const observer = only(changes, 'membership:left')[0]?.observer
  const leaves = changes
    .filter((change) => change.observer === observer)
    .filter(({ signal }, at, all) => signal === 'membership:left' && all[at - 1]?.signal !== signal)
  return burstsOf(leaves, RECURRENCE_S)
    .filter(({ length }) => length >= LEAVES_MIN)
    .flat()
}

export const flapping: Rule = {
  cause: 'flapping',
  detect({ history, episodes }) {
    const declaredDead = new Set(episodes.flatMap(({ member, death }) => (death ? member : [])))
    return [...new Set([...history.writers, ...history.members])]
      .filter((member) => !declaredDead.has(member))
      .flatMap((member) => {
        const crashes = burstsOf(uncleanRestarts(history.of(member)), RECURRENCE_S)
          .filter(({ length }) => length > RETURNS_MIN)
          .flat()
        const evidence = crashes.length > 0 ? crashes : repeatedLeaves(member, history.of(member))
        return evidence.length === 0
          ? []
          : ({ member, evidence, symptoms: [], variant: 'crash-loop', isCertain: false } as const)
      })
  },
  classify({ outages, history, isCorroborated }) {
    const returns = outages.length - (outages.at(-1)?.end === undefined ? 1 : 0)
    if (returns < RETURNS_MIN) return undefined
    // If the product generates a new name at each start, deaths under different names also prove restarts.
    const names = new Set(
      outages
        .map(({ death, first }) => history.original(death ?? first).subject)
        .filter((name) => withoutRandomSuffix(name) !== name),
    )
    const restarts = Math.max(
      names.size - 1,
      outages.filter(({ end }) => end !== undefined && isRestart(end)).length,
    )
    return {
      isCertain: isCorroborated,
      variant: restarts >= RETURNS_MIN ? 'crash-loop' : undefined,
      evidence: outages.flatMap(({ death }) => death ?? []),
    }
  },
}
