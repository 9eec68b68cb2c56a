/** Cortex. It has its own copy of the code that became dskit. */
import { addressSettings, dskit, forgetOn, labelSince, RING_READINESS } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const cortex: Profile = profileLike(dskit, {
  product: 'cortex',
  embeds: 'dskit',
  marks: /Starting Cortex|Cortex started|error running cortex|\bcortex\.go/,
  names: /(?:^|[-_./])cortex(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    queue: 'restart fewer instances at a time',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    oneReplica: 'set ingester.lifecycler.ring.replication_factor: 1',
    cluster: 'the Cortex version',
    ...addressSettings("each ring's instance_addr (address under ingester.lifecycler)"),
  },
  byVersion: (since) => labelSince('1.22', since),
})
