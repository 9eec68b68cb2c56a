/** Different gossip keys, or encryption or TLS on one side only. */
import { rejectedMembers } from '../locate/rejected-members.ts'
import type { Rule } from './rule.ts'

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
