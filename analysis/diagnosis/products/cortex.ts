/** Cortex. It has its own copy of the code that became dskit. */
import { dskit, forgetOn, RING_READINESS } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const cortex: Profile = profileLike(dskit, {
  product: 'cortex',
  embeds: 'dskit',
  marks: /Starting Cortex|Cortex started|error running cortex|\bcortex\.go/,
  names: /(?:^|[-_./])cortex(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    queue: 'reduce the number of ring updates, for example with a longer heartbeat_period',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    replicas: 'ingester.lifecycler.ring.replication_factor',
  },
})
