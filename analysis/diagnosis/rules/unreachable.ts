/** A member is silent, and the evidence does not tell down, stalled and cut off apart. */
import { burstsOf, only, spanOf, widened } from '../history/events.ts'
import type { Trouble } from '../locate/trouble.ts'
import type { Rule } from './rule.ts'

/** Fewer failed attempts to connect are normal while a peer starts or restarts. */
const ATTEMPTS_MIN = 3

export const unreachable: Rule = {
  cause: 'unreachable',
  classify(trouble) {
    const { member, history, symptoms: evidence, inbound, outbound, outages } = trouble
    if (outages.length > 0) return { isCertain: trouble.isCorroborated, evidence }
    const isSuspected =
      only(evidence, 'suspicion', 'degraded', 'membership:dead', 'membership:gone').length > 0
    if (!isSuspected && !keepsFailing(trouble)) return undefined
    if (only(evidence, 'stream:unresolved').length * 2 > evidence.length) {
      return { variant: 'dns', isCertain: false, evidence }
    }
    if (outbound.length > inbound.length) return { variant: 'outbound', isCertain: false, evidence }
    const hasAnswered = history
      .of(member, widened(spanOf(evidence), 5))
      .some(({ signal, observer }) => signal === 'refutation' && observer === member)
    const variant = hasAnswered ? 'intermittent' : undefined
    return { variant, isCertain: isSuspected && trouble.isCorroborated, evidence }
  },
}

function keepsFailing({ symptoms }: Trouble): boolean {
  const silent = only(symptoms, 'stream:connect-timeout', 'stream:no-route')
  const others = only(symptoms, 'stream:refused', 'stream:unresolved', 'probe:failed')
  return silent.length > 1 || burstsOf(others, 0.9).length >= ATTEMPTS_MIN
}
