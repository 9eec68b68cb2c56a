/** Grafana's dskit: memberlist over TCP only, carrying the hash ring of Loki, Mimir and Tempo. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import type { Guarantees } from '../../../analysis/conformance/guarantees.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { goModule } from '../../building/libraries/go.ts'
import type { Library } from '../../building/libraries/library.ts'
import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import type { Features, Setting } from '../adapter.ts'
import { builtIn } from '../from-adapter.ts'
import type { KnownImplementation } from '../implementation.ts'
import { overridesOf, type Translation } from '../library-settings.ts'
import { memberlistDeadlines, stateSyncDueMs } from '../memberlist/deadlines.ts'
import { GO_PROFILES } from '../memberlist/go-member.ts'
import { configure, MEMBERLIST_SETTINGS } from '../memberlist/settings.ts'
import { swimDetection } from '../swim-detection.ts'
import { DSKIT_FEATURES } from './features.ts'

/** dskit has no releases, so this is a commit. */
const PINNED = 'v0.0.0-20260909113722-8b24b9af5808'

/** Two rounds of the longest drawn rejoin interval, each with a stream that times out. */
const REJOIN_MS = 2 * (2000 + 2000)

export const library: Library = {
  ...goModule('github.com/grafana/dskit', 'github.com/hashicorp/memberlist'),
  name: 'dskit',
  pinned: PINNED,
  supported: `commits from March 2025 to ${PINNED}`,
  toolchainMin: '1.27',
  files: [
    'member.go',
    'updates.go',
    'deleted-keys.go',
    'features.go',
    'exercise.go',
    'go.mod',
    'go.sum',
  ],
}

export const dskit: KnownImplementation = builtIn({
  ...libraryAdapter(library),
  ...GO_PROFILES,
  facts: {
    causes: {
      detection: 'probes every 5 s',
      loss: 'TCP only, so loss becomes delay',
      recovery: 'rejoin_interval is off by default',
      traffic: 'a TCP connection per message, and ring heartbeats',
    },
    peerFormat: () => 'dskit',
    hasSideCall: true,
    isBusyAmongPeers: true,
  },
  command: ({ program, version = '', host, port, advertise, name, seeds, protocol, ...member }) => [
    ...program,
    `-version=${version}`,
    `-memberlist.nodename=${name}`,
    `-memberlist.bind-addr=${host}`,
    `-memberlist.bind-port=${port}`,
    `-memberlist.advertise-addr=${hostOf(advertise)}`,
    `-memberlist.advertise-port=${portOf(advertise)}`,
    ...settingFlags(protocol, member.changed),
    ...(member.features === undefined ? [] : [`-index=${member.index}`]),
    ...seeds.map((seed) => `-memberlist.join=${seed}`),
  ],
  decoder: 'memberlist',
  overridable: ['advertise'],
  settings: ['gossipIntervalMs', 'gossipFanout', 'antiEntropyMs', 'retransmitFactor'],
  fixedSettings: MEMBERLIST_SETTINGS.filter((setting) => setting !== 'datagramBytesMax'),
  // A leaving member waits up to 10 s for its ring update to be sent, and up to 20 s for its leave.
  defaults: { probeIntervalMs: 5000, probeTimeoutMs: 2000, leaveMs: 30_000 },
  configure,
  updates: { delivery: 'latest', repairMs: stateSyncDueMs },
  predictDetection: swimDetection,
  features: DSKIT_FEATURES,
  // In the order of `calls` in exercise.go.
  callNames: [
    'CAS',
    'contended CAS',
    'declined CAS',
    'Delete',
    'WatchKey',
    'WatchPrefix',
    'CAS of a ring',
    'status page',
  ],
  guarantees,
  notes: [
    'Each member holds 128 tokens in a ring and sends a heartbeat every 15 s. Traffic includes these updates.',
    'The member list is read every 100 ms, so changes are seen up to that much late.',
  ],
})

/** Passes only the changed settings, so that each commit keeps its own defaults. */
function settingFlags(protocol: ProtocolConfig, changed: readonly Setting[]): string[] {
  const overrides = overridesOf(translate, PRESETS.lan, protocol, changed)
  return Object.entries(overrides).map(([name, value]) => `-memberlist.${name}=${value}`)
}

function translate(protocol: ProtocolConfig): Translation<string | number>[] {
  return [
    ['gossipIntervalMs', 'gossip-interval', `${protocol.gossipIntervalMs}ms`],
    ['gossipFanout', 'gossip-nodes', protocol.gossipFanout],
    ['antiEntropyMs', 'pullpush-interval', `${protocol.antiEntropyMs}ms`],
    ['retransmitFactor', 'retransmit-factor', protocol.retransmitFactor],
  ]
}

function guarantees(protocol: ProtocolConfig, features?: Features): Guarantees {
  const base = memberlistDeadlines(protocol)
  const notGuaranteed = {
    'graceful-leave': 'The member list does not distinguish a graceful leave from a failure.',
    'udp-blocked': 'The case does not apply: dskit uses no UDP.',
    'long-partition':
      features === undefined
        ? 'dskit rejoins only if rejoin_interval is set, and it is off by default.'
        : 'dskit rejoins only its seeds.',
  }
  if (features === undefined) return { ...base, notGuaranteed }
  // Only newer commits take the shorter probe interval, so each deadline is the one that holds for both.
  const speedup =
    protocol.probeIntervalMs / Number(features['probeIntervalMs'] ?? protocol.probeIntervalMs)
  return {
    ...base,
    toleratedOutageMs: base.toleratedOutageMs / speedup,
    // Views are repaired without probes: by a rejoin, and by state syncs that may have to cross two bridges.
    repairMs: 4 * protocol.antiEntropyMs + REJOIN_MS,
    retentionMs: undefined,
    notGuaranteed,
  }
}
