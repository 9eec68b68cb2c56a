/** Grafana Mimir. */
import { addressSettings, dskit, forgetOn } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const mimir: Profile = profileLike(dskit, {
  product: 'mimir',
  embeds: 'dskit',
  marks: /\bmimir\.go|err-mimir-|Application started/,
  names: /(?:^|[-_./])mimir(?:$|[-_./\d])/,
  settings: {
    seedExample: 'dns+mimir-gossip-ring:PORT',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    oneReplica: 'set ingester.ring.replication_factor: 1',
    ...addressSettings(
      "each ring's instance_addr, such as ingester.ring.instance_addr,",
      'instance_enable_ipv6: true beside it',
    ),
  },
})
