/** The rules for errors that a member logs about its own host or process. */

import { peersIn } from '../history/events.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Variant } from '../model/problem.ts'
import type { Rule } from './rule.ts'

const VARIANTS: Partial<Record<Signal, Variant>> = {
  'bind-failure:no-address': 'no-address',
  'bind-failure:other': 'unopened',
}

/** The gossip port could not be opened. One such line is enough. */
export const bindFailure: Rule = {
  cause: 'bind-failure',
  detect(investigation) {
    const failures = investigation.unexplainedByObserver(
      'bind-failure:in-use',
      'bind-failure:no-address',
      'bind-failure:other',
    )
    return failures.map(([member, evidence]) => ({
      member,
      evidence,
      isCertain: true,
      variant: variantOf(evidence.findLast(namesPool) ?? (evidence.at(-1) as Event)),
    }))
  },
}

function namesPool({ traits }: Event): boolean {
  return traits.kind === 'bind-failure' && traits.poolPorts !== undefined
}

function variantOf({ signal, traits }: Event): Variant | undefined {
  if (traits.kind !== 'bind-failure') return undefined
  if (traits.isOwnServer) return 'own-port'
  if (traits.poolPorts === undefined) return VARIANTS[signal]
  return traits.poolPorts === 'same' ? 'shared-port' : 'pool-port'
}

/** The member's own host refuses to send. */
export const sendFailure: Rule = {
  cause: 'send-failure',
  detect(investigation) {
    return investigation.unexplainedByObserver('send-failure').map(([member, evidence]) => {
      return { member, evidence, isCertain: peersIn(evidence, member).size >= 2 }
    })
  },
}

/** Queues are full, the state is too large, or the process has run out of a resource. */
export const overload: Rule = {
  cause: 'overload',
  detect(investigation) {
    // Queues also fill because peers fail, so overload must not hide their failures.
    return investigation.unexplainedByObserver('overload').map(([member, evidence]) => {
      // An exhausted resource also explains the member's full queues.
      const [variant] = evidence.flatMap(
        ({ traits }) => ('resource' in traits && traits.resource) || [],
      )
      return { member, variant, evidence, symptoms: [], isCertain: evidence.length > 1 }
    })
  },
}
