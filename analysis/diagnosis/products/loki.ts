/** Grafana Loki. */
import { dskit, forgetOn, RING_READINESS } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const loki: Profile = profileLike(dskit, {
  product: 'loki',
  embeds: 'dskit',
  marks: /Starting Loki|Loki started|error running loki|\bloki\.go|\/loki\/api\//,
  names: /(?:^|[-_./])loki(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    seedExample: 'loki-memberlist:PORT',
    forget: forgetOn(
      "the distributor's /ring page",
      'ingester.autoforget_unhealthy: true does this automatically',
    ),
    replicas: 'common.replication_factor',
  },
})
