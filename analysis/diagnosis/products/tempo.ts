/** Grafana Tempo. */
import { dskit, forgetOn, RING_READINESS } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const tempo: Profile = profileLike(dskit, {
  product: 'tempo',
  embeds: 'dskit',
  marks: /Starting Tempo|Tempo started|error running Tempo/,
  names: /(?:^|[-_./])tempo(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    seedExample: 'dns+tempo-gossip-ring:PORT',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    replicas: 'ingester.lifecycler.ring.replication_factor',
  },
})
