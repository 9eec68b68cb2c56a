/** Declared dead and back repeatedly, with no deeper cause in evidence. */
import { isRestart } from '../history/episodes.ts'
import type { Rule } from './rule.ts'

const RETURNS_MIN = 2

export const flapping: Rule = {
  cause: 'flapping',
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
