/** chitchat: Quickwit's Rust library, with Scuttlebutt gossip and a phi accrual detector. The member is `main.rs`. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, type PresetName } from '../../../agent/protocol/presets.ts'
import { CASE_MEMBERS, type Guarantees } from '../../../analysis/conformance/guarantees.ts'
import { crateCommand, crateLibrary } from '../../building/libraries/crate.ts'
import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import { refuse } from '../../machine/option.ts'
import type { Features, Member } from '../adapter.ts'
import { builtIn } from '../from-adapter.ts'
import { DETECTOR, detectionRange, phiThreshold } from './phi-accrual.ts'

const DEFAULTS = { gossipIntervalMs: 1000, reapMs: 86_400_000 }
const WARMUP_MS = 60_000
/**
 * chitchat's documentation asks that half of the grace period be much longer than detection, which takes at most 3.7 s
 * with the timers of the random case. Stored schedules may have less.
 */
const GRACE_MS_MIN = 30_000

/** Names in snake case are those of `ChitchatConfig` and `FailureDetectorConfig`. */
const FEATURES = {
  marked_for_deletion_grace_period: [null, 100, 500, 2000],
  dead_node_grace_period: [null, null, null, GRACE_MS_MIN, 4 * GRACE_MS_MIN],
  sampling_window_size: [null, null, null, 10, 100],
  protocol_version: [null, 0],
  catchup_callback: [null, true],
  extra_liveness_predicate: [null, null, true],
  initialStateBytes: [null, null, 2000, 60_000, 150_000],
  initialValueBytesMax: [null, 300, 3000],
  // Long ids give a few members the digest of a cluster of hundreds.
  nodeIdPadding: [null, null, 1000, 3000],
}

export const chitchatCrate = crateLibrary({
  name: 'chitchat',
  pinned: '0.13.0',
  oldest: '0.10.0',
  toolchainMin: '1.100',
  sources: ['main.rs', 'exercise.rs', 'log.rs'],
  legacyFeatures: { 'before-0-12': { until: '0.12.0', lacks: /pub protocol_version:/ } },
})

export const chitchat = builtIn({
  ...libraryAdapter(chitchatCrate),
  facts: {
    causes: { slowMembers: 'no local health awareness' },
    warmsUpForDetection: true,
    probesByGossip: true,
  },
  command,
  overridable: ['name', 'advertise'],
  settings: ['gossipIntervalMs', 'suspicionMs', 'reapMs'],
  defaults: DEFAULTS,
  configure,
  // A value must fit into one datagram, beside the digest.
  updates: { delivery: 'latest', bytesMax: ({ features }) => (features ? 30_000 : 65_000) },
  warmupMs: WARMUP_MS,
  notes: [
    'chitchat has no default gossip interval; the adapter uses 1 s.',
    'There is no suspect state: --suspicion divided by --gossip-interval sets the phi threshold, 8 by default.',
    'Detection gets faster as the window of 1,000 heartbeats fills, so a member that has just restarted is slow to detect a crash.',
    'Members have no keys unless they publish updates. They run on one Tokio thread, and compress digests (protocol V1, since 0.12).',
  ],
  predictDetection: (protocol, nodes, uptimeMs = WARMUP_MS) =>
    detectionRange(protocol, nodes, uptimeMs),
  features: FEATURES,
  // In the order of `call` in exercise.rs.
  callNames: [
    'set',
    'set',
    'set_with_ttl',
    'delete',
    'delete_after_ttl',
    'set and delete',
    'set and delete',
    'set and delete',
    'subscribe_event',
    'gossip',
    'state_snapshot',
    'live_nodes',
  ],
  guarantees,
})

function command(member: Member): string[] {
  const { name, protocol, changed } = member
  const isThresholdSet =
    changed.includes('suspicionMs') || phiThreshold(protocol) !== DETECTOR.threshold
  const isReapSet = changed.includes('reapMs') || protocol.reapMs !== DEFAULTS.reapMs
  return crateCommand(member, {
    name,
    gossipIntervalMs: protocol.gossipIntervalMs,
    ...(isThresholdSet && { phiThreshold: phiThreshold(protocol) }),
    ...(isReapSet && { reapMs: protocol.reapMs }),
  })
}

/** A gossip round is chitchat's protocol period, so it also stands in for the probe interval. */
function configure(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig {
  const { gossipIntervalMs = DEFAULTS.gossipIntervalMs } = changed
  if (gossipIntervalMs <= 0 || gossipIntervalMs >= DETECTOR.gapMaxMs) {
    const limit = `${DETECTOR.gapMaxMs / 1000}s`
    refuse(
      `chitchat needs gossip, and ignores heartbeats more than ${limit} apart`,
      `Set --gossip-interval above 0 and below ${limit}.`,
    )
  }
  return configFrom(preset, {
    probeIntervalMs: gossipIntervalMs,
    suspicionStretch: 1,
    suspicionMs: DETECTOR.threshold * gossipIntervalMs,
    ...changed,
  })
}

function guarantees(protocol: ProtocolConfig, features?: Features): Guarantees {
  const { gossipIntervalMs } = protocol
  return {
    // Detection is slowest for a peer that has just joined, and fastest once the window is full.
    detectionMs: detectionRange(protocol, CASE_MEMBERS, 0).maxMs,
    toleratedOutageMs: detectionRange(protocol, CASE_MEMBERS, Infinity).minMs / 2,
    // Dead peers and seeds are contacted at random, in at least one round in five.
    repairMs: 30 * gossipIntervalMs,
    syncIntervalMs: gossipIntervalMs,
    warmupMs: WARMUP_MS,
    // In the random case, the member doubles the threshold and ignores gaps above 4 rounds.
    ...(features && {
      detectionMs: (2 * 4 * phiThreshold(protocol) + 10) * gossipIntervalMs,
      toleratedOutageMs: gossipIntervalMs,
      repairMs: 100 * gossipIntervalMs,
      warmupMs: 10 * gossipIntervalMs,
    }),
    notGuaranteed: {
      ...(features?.['dead_node_grace_period'] !== undefined && {
        'long-partition':
          'After the grace period, members contact only their seeds and each other.',
      }),
      'graceful-leave': 'chitchat has no leave message.',
      'udp-blocked': 'chitchat uses only UDP.',
      churn: 'Dead members stay in every digest for half the grace period, 12 hours by default.',
    },
  }
}
