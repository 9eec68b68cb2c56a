/** Declared dead and back repeatedly, with no deeper cause in evidence. */
import { isRestart } from '../history/episodes.ts'
import { burstsOf, only } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import type { Rule } from './rule.ts'

const RETURNS_MIN = 2

/** Longer than Kubernetes' longest restart back-off. */
const LOOP_GAP_S = 600

/** Starts in a member's own log that follow another start without a shutdown. */
function uncleanRestarts(events: readonly Event[]): Event[] {
  return only(events, 'started', 'stopping').filter(({ signal, atS }, index, all) => {
    const before = all[index - 1]
    return signal === 'started' && before?.signal === 'started' && atS - before.atS > 2
  })
}

export const flapping: Rule = {
  cause: 'flapping',
  detect({ history, episodes }) {
    const declaredDead = new Set(episodes.flatMap(({ member, death }) => (death ? member : [])))
    return [...history.writers]
      .filter((member) => !declaredDead.has(member))
      .flatMap((member) => {
        const evidence = burstsOf(uncleanRestarts(history.of(member)), LOOP_GAP_S)
          .filter(({ length }) => length > RETURNS_MIN)
          .flat()
        return evidence.length === 0
          ? []
          : ({ member, evidence, symptoms: [], variant: 'crash-loop', isCertain: false } as const)
      })
  },
  classify({ outages, isCorroborated }) {
    const returns = outages.length - (outages.at(-1)?.end === undefined ? 1 : 0)
    if (returns < RETURNS_MIN) return undefined
    const restarts = outages.filter(({ end }) => end !== undefined && isRestart(end)).length
    return {
      isCertain: isCorroborated,
      variant: restarts >= RETURNS_MIN ? 'crash-loop' : undefined,
      evidence: outages.flatMap(({ death }) => death ?? []),
    }
  },
}
