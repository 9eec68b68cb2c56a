/** Grafana Loki. */
import { addressSettings, dskit, forgetOn, labelSince, RING_READINESS } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const loki: Profile = profileLike(dskit, {
  product: 'loki',
  embeds: 'dskit',
  marks: /Starting Loki|Loki started|error running loki|\bloki\.go|\/loki\/api\//,
  names: /(?:^|[-_./])loki(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    seedExample: 'loki-memberlist:PORT',
    forget: forgetOn("the distributor's /ring page"),
    oneReplica: 'set common.replication_factor: 1',
    ...addressSettings(
      'common.instance_addr',
      'common.ring.instance_enable_ipv6: true, which needs 2.9 or later',
    ),
  },
  byVersion: (since) => labelSince('2.7', since),
})
