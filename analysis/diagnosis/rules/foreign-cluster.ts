/** A different cluster label, datacenter or protocol version, or an address outside the allowed ranges. */
import { rejectedMembers } from '../locate/rejected-members.ts'
import type { Rule } from './rule.ts'

export const foreignCluster: Rule = {
  cause: 'foreign-cluster',
  detect(investigation) {
    const rejections = investigation.open(
      'rejection:label',
      'rejection:datacenter',
      'rejection:version',
      'rejection:cidr',
    )
    return rejectedMembers(rejections, investigation)
  },
}
