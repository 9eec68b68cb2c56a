/** A different cluster label, datacenter or protocol version, or an address outside the allowed ranges. */
import { rejectedMembers } from '../locate/rejected-members.ts'
import type { Rule } from './rule.ts'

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
    const discardedState = {
      member: undefined,
      evidence,
      symptoms: [],
      variant: evidence.some(({ signal }) => signal === 'foreign-state:key') ? 'state' : 'format',
      isCertain: false,
    } as const
    return [
      ...rejectedMembers(rejections, investigation),
      ...(evidence.length > 0 ? [discardedState] : []),
    ]
  },
}
