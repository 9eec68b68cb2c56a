/** The gossip port could not be opened. One such line is enough. */
import type { Signal } from '../model/event.ts'
import type { Variant } from '../model/finding.ts'
import type { Rule } from './rule.ts'

const VARIANTS: Partial<Record<Signal, Variant>> = {
  'bind-failure:no-address': 'no-address',
  'bind-failure:other': 'unopened',
}

export const bindFailure: Rule = {
  cause: 'bind-failure',
  detect(investigation) {
    const failures = investigation.unexplained(
      'bind-failure:in-use',
      'bind-failure:no-address',
      'bind-failure:other',
    )
    return [...Map.groupBy(failures, ({ observer }) => observer)].map(([member, evidence]) => ({
      member,
      evidence,
      isCertain: true,
      variant: VARIANTS[evidence.at(-1)?.signal ?? 'bind-failure:in-use'],
    }))
  },
}
