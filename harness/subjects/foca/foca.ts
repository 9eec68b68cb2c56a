/** foca: a Rust SWIM library without Lifeguard. The member program is `main.rs`, and the simulator `simulator.rs`. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import type { Guarantees } from '../../../analysis/conformance/guarantees.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { crateCommand, crateLibrary } from '../../building/libraries/crate.ts'
import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import { refuse } from '../../machine/option.ts'
import { isAtLeast } from '../../machine/tools/requirements.ts'
import type { Features, Member, Prepared, Setting } from '../adapter.ts'
import { type Disagreement, disagreementWarnings, HEAVY_LOSS } from '../disagreements.ts'
import { builtIn } from '../from-adapter.ts'
import type { LibrarySimulator } from '../simulator.ts'
import { swimDetection } from '../swim-detection.ts'
import { swimGuarantees } from '../swim-guarantees.ts'

/** The period of `periodic_announce_to_down_members`, which heals partitions. No flag changes it. */
const ANNOUNCE_TO_DOWN_MS = { lan: 65_000, wan: 125_000 }

/** Two IPv4 identities, an incarnation, the message type, the number of membership updates and a broadcast's length. */
const GOSSIP_HEADER_BYTES = 36

const DEFAULTS = {
  suspicionStretch: 1,
  confirmationCount: 0,
  localHealthMax: 0,
  buddy: false,
  nack: false,
  reapMs: 86_400_000,
}

const SETTINGS: readonly Setting[] = [
  'probeIntervalMs',
  'probeTimeoutMs',
  'relayCount',
  'suspicionMs',
  'gossipIntervalMs',
  'gossipFanout',
  'antiEntropyMs',
  'reapMs',
  'datagramBytesMax',
]

const ANNOUNCE_TO_DOWN = 'periodic_announce_to_down_members.frequency'
/** foca's documentation asks for hours. Stored schedules may have less, and then members forget a split-off peer. */
const REMOVE_DOWN_MS_MIN = 2 * 3_600_000

/** The fields of `foca::Config`, where a frequency of 0 turns a task off, and whether `Identity::renew` gives an identity. */
const FEATURES = {
  // foca's documentation asks for UDP packets below the MTU, and for 5 to 15 transmissions.
  max_packet_size: [null, null, null, null, 128, 160, 256, 512, 1472],
  max_transmissions: [null, null, null, 5, 8, 15],
  num_indirect_probes: [null, null, 1, 5],
  remove_down_after: [null, null, null, null, null, null, REMOVE_DOWN_MS_MIN],
  notify_down_members: [null, null, null, null, null, false],
  'periodic_gossip.frequency': [null, null, null, 0],
  'periodic_gossip.num_members': [null, null, 1, 6],
  'periodic_announce.frequency': [500, 500, 500, 1000, 1000, 1000, 1000, 0],
  'periodic_announce.num_members': [null, null, 3],
  [ANNOUNCE_TO_DOWN]: [500, 500, 500, 1000, 1000, 1000, 1000, 0],
  'periodic_announce_to_down_members.num_members': [2, 3, 6],
  renew: [null, null, null, null, null, false],
}

const CRATE = {
  name: 'foca',
  pinned: '2.0.0',
  oldest: '0.11.0',
  toolchainMin: '1.100',
  legacyFeatures: {
    'no-broadcast-sender': { until: '0.14.0', lacks: /sender: Option<&T>/ },
    'unframed-broadcasts': { until: '0.17.0', lacks: /type Key: Invalidates/ },
    'same-prefix': { until: '0.17.0', has: /fn has_same_prefix\(/ },
    'no-addr': { until: '0.17.0', lacks: /type Addr\b/ },
    'generic-addr': { has: /pub trait Identity</ },
    'no-addr-conflict': { until: '0.17.0', lacks: /fn win_addr_conflict\(/ },
    'no-rename': { until: '0.17.0', lacks: /\bRename\(/ },
    renamed: { has: /\bRenamed\(T, T\)/ },
    'no-announce-to-down': { until: '0.17.0', lacks: /pub periodic_announce_to_down_members:/ },
    // The four commits with this log message do not compile without foca's own feature.
    'foca/tracing': { has: /"existing won conflict resolution/ },
    'no-membership-state': { until: '0.16.0', lacks: /pub fn iter_membership_state\(/ },
    'no-silent-apply': { until: '0.18.0', lacks: /pub fn apply_many\([^)]*: bool/ },
  },
  publicDependencies: ['rand'],
}
const SHARED_SOURCES = [
  'broadcasts.rs',
  'exercise.rs',
  'fields.rs',
  'identity.rs',
  'member.rs',
  'settings.rs',
  'view.rs',
]

export const focaCrate = crateLibrary({
  ...CRATE,
  binary: 'foca-member',
  sources: ['main.rs', 'runtime.rs', 'acks.rs', ...SHARED_SOURCES],
})

const DISAGREEMENTS: readonly Disagreement[] = [
  {
    kind: 'loss',
    amountMin: HEAVY_LOSS,
    message:
      'under heavy loss, simulated detection time and traffic are not confirmed by real processes: foca clusters fell apart in the comparison at 30 % and 40 %',
  },
]

const simulator: LibrarySimulator = {
  library: crateLibrary({
    ...CRATE,
    binary: 'foca-simulator',
    sources: ['simulator.rs', 'cluster.rs', 'network.rs', ...SHARED_SOURCES],
  }),
  settings: memberSettings,
  isRepeatable: true,
  notes: [
    'Simulated members take no CPU time, and their timers fire 0.1 ms late.',
    'A paused member buffers 256 datagrams. Datagrams are never fragmented.',
    'At 32 members without loss, mean detection time was 13 % above that of real processes. The sample is too small to show either agreement or a difference.',
  ],
  // Each member has two lists of all the others, and under loss or delay an update and a link for each.
  memoryBytes: (nodes) => 16 * 2 ** 20 + 100_000 * nodes + 400 * nodes ** 2,
  warnings: ({ faults }) => disagreementWarnings(DISAGREEMENTS, faults),
}

const library = libraryAdapter(focaCrate)
/**
 * The executables that write no length before a custom broadcast. Their messages do not tell, scripted peers must know, and
 * a commit's checkout is removed after its build.
 */
const unframedBuilds = new Set<string | undefined>()

export const foca = builtIn({
  ...library,
  facts: {
    causes: { slowMembers: 'no local health awareness' },
    peerFormat: ({ files }) => (unframedBuilds.has(files?.[0]) ? 'foca-unframed' : 'foca'),
  },
  async prepare(request) {
    const prepared = await library.prepare(request)
    if (!hasFramedApi(prepared)) unframedBuilds.add(prepared.files?.[0])
    return prepared
  },
  command: (member) => crateCommand(member, memberSettings(member)),
  overridable: ['advertise'],
  presets: ['lan', 'wan'],
  settings: SETTINGS,
  fixedSettings: ['suspicionGrows', 'suspicionStretch', 'localHealthMax', 'buddy', 'nack'],
  defaults: DEFAULTS,
  configure,
  notes: [
    'foca does no I/O: the adapter supplies a UDP socket and timers, and uses the postcard codec.',
    'An identity is an address, a start time and a counter, and renews itself when it is declared down.',
    'A member announces itself to its seeds every second until it first joins, and never afterwards.',
    'The preset is sized for the most members seen so far, and for at least 10.',
    'Suspicions are read from the member list after each packet and timer.',
  ],
  updates: {
    delivery: 'each',
    repairMs: 0,
    bytesMax: ({ protocol, own, features }) => {
      const drawn = Number(features?.['max_packet_size'] ?? protocol.datagramBytesMax)
      const size = own?.['max_packet_size']?.value ?? Math.min(drawn, protocol.datagramBytesMax)
      // In the random case, incarnations and renewals grow beyond one byte.
      return Number(size) - GOSSIP_HEADER_BYTES - (features ? 4 : 0)
    },
  },
  predictDetection: swimDetection,
  features: FEATURES,
  // In the order of `exercise` in exercise.rs.
  callNames: [
    'announce',
    'gossip',
    'broadcast',
    'add_broadcast',
    'add_broadcast',
    'change_identity',
    'apply_many',
    'set_config',
    'set_config',
    'reuse_down_identity',
  ],
  guarantees,
  simulator,
})

export function hasFramedApi({
  version,
  checkout,
}: Pick<Prepared, 'version' | 'checkout'>): boolean {
  const { until, lacks: framedApi } = CRATE.legacyFeatures['unframed-broadcasts']
  if (checkout === undefined) return isAtLeast(version ?? CRATE.pinned, until)
  // The package is the checkout itself, or a member of its workspace.
  const files = ['src/broadcast.rs', `${CRATE.name}/src/broadcast.rs`]
  return files.some((file) => framedApi.test(readManifest(checkout, file)))
}

/** As in foca's presets, the suspicion timeout follows the probe interval unless it is set too. */
function configure(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig {
  if (changed.relayCount === 0) {
    refuse('foca cannot run without indirect probes', 'Set --relays to 1 or more.')
  }
  const { suspicionMs, probeIntervalMs } = PRESETS[preset]
  const intervals = suspicionMs / probeIntervalMs
  return configFrom(preset, {
    suspicionMs: intervals * (changed.probeIntervalMs ?? probeIntervalMs),
    ...changed,
  })
}

/** The settings in the format that `settings.rs` reads. */
function memberSettings(member: Pick<Member, 'preset' | 'protocol' | 'changed' | 'own'>): object {
  const own = Object.entries(member.own ?? {}).map(([name, { value }]) => [name, value])
  return { preset: member.preset, ...changedSettings(member), own: Object.fromEntries(own) }
}

/** The settings that the user changed, and those that follow from them. */
export function changedSettings({
  preset,
  protocol,
  changed,
}: Pick<Member, 'preset' | 'protocol' | 'changed'>): Partial<ProtocolConfig> {
  const presetDefaults = configure(preset, DEFAULTS)
  const keys = SETTINGS.filter(
    (key) => changed.includes(key) || protocol[key] !== presetDefaults[key],
  )
  return Object.fromEntries(keys.map((key) => [key, protocol[key]]))
}

function guarantees(protocol: ProtocolConfig, features: Features = {}): Guarantees {
  const swim = swimGuarantees(protocol)
  // No flag changes `leaveMs` for foca, so it identifies the preset.
  const announceMs = ANNOUNCE_TO_DOWN_MS[protocol.leaveMs === PRESETS.wan.leaveMs ? 'wan' : 'lan']
  const periods = [features[ANNOUNCE_TO_DOWN], features['periodic_announce.frequency']]
  // Announces go to random members, and a split heals in several steps, so a few rounds are not enough.
  const repairMs = periods.includes(undefined)
    ? 2 * Math.max(announceMs, protocol.antiEntropyMs)
    : 15 * Math.max(500, ...periods.map(Number))
  const staysSplit =
    periods.includes(0) ||
    features['notify_down_members'] === false ||
    Number(features['remove_down_after']) < REMOVE_DOWN_MS_MIN
  return {
    ...swim,
    // A member that misses the gossip must wait for its own probe to fail: only that starts a suspicion timer.
    detectionMs: swim.detectionMs + 2 * protocol.probeIntervalMs,
    repairMs: repairMs + swim.detectionMs,
    retentionMs: undefined,
    notGuaranteed: {
      'graceful-leave': 'foca reports a member that left as down, like one that failed.',
      'udp-blocked': 'foca has no fallback transport, and the adapter uses UDP.',
      ...(staysSplit && {
        'long-partition':
          'To heal a split, foca must remember down members, notify them, and run both announce tasks.',
      }),
    },
  }
}
