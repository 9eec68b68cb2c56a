/** The rules for members that reject each other's traffic. */
import { rejectedMembers } from '../locate/rejected-members.ts'
import type { Rule } from './rule.ts'

/** Different gossip keys, or encryption or TLS on one side only. */
export const keyMismatch: Rule = {
  cause: 'key-mismatch',
  detect(investigation) {
    const rejections = investigation.unexplained('rejection:key', 'rejection:tls')
    return rejectedMembers(rejections, investigation).map((rejected) => {
      if (rejected.evidence.some(({ traits }) => traits.kind === 'rejection' && traits.isInvalid))
        return { ...rejected, variant: 'invalid-key', isCertain: true }
      const isTls = rejected.evidence.every(({ signal }) => signal === 'rejection:tls')
      return { ...rejected, variant: isTls ? 'tls' : undefined }
    })
  },
}

/** A different cluster label, datacenter or protocol version, or an address outside the allowed ranges. */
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
