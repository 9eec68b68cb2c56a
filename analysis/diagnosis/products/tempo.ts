/** Grafana Tempo. */
import { addressSettings, dskit, forgetOn } from './dskit.ts'
import { type Profile, profileLike } from './profile.ts'

export const tempo: Profile = profileLike(dskit, {
  product: 'tempo',
  embeds: 'dskit',
  marks: /Starting Tempo|Tempo started|error running Tempo/,
  names: /(?:^|[-_./])tempo(?:$|[-_./\d])/,
  settings: { seedExample: 'dns+tempo-gossip-ring:PORT' },
  byVersion: (since) => ({
    settings: {
      forget: forgetOn(`the page ${since('3.0', '/live-store/ring', '/ingester/ring')}`),
      oneReplica: since(
        '3.0',
        'nothing needs to be set',
        'set ingester.lifecycler.ring.replication_factor: 1',
      ),
      ...addressSettings(
        `each ring's address, such as ${since('3.0', 'live_store.ring.instance_addr', 'ingester.lifecycler.address')},`,
        'enable_inet6: true beside it, if its configuration page lists that',
      ),
    },
  }),
})
