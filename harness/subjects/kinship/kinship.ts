/** kinship: SWIM with Lifeguard for Python, with a Rust core. */
import { createHash, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import { pythonExecutable } from '../../building/libraries/python.ts'
import { writeDuration } from '../../machine/duration.ts'
import { refuse } from '../../machine/option.ts'
import { builtIn } from '../from-adapter.ts'
import type { KnownImplementation } from '../implementation.ts'
import {
  configureMultiples,
  overridesOf,
  suspicionMultiplier,
  type Translation,
} from '../library-settings.ts'
import { swimDetection } from '../swim-detection.ts'
import { swimGuarantees } from '../swim-guarantees.ts'
import { library } from './library.ts'

/** Where kinship's presets differ from ours. */
const DEFAULTS = { confirmationCount: 3, localHealthMax: 8, gossipFanout: 3, leaveMs: 5000 }
/** `rejoin_interval`: how often it retries seeds that are not members. */
const REJOIN_MS = 60_000
const CLUSTER_SECRET = randomUUID()

export const kinship: KnownImplementation = builtIn({
  ...libraryAdapter(library, async (folder) => ({
    // -E and -S keep the user's variables and site-packages out.
    program: [await pythonExecutable(), '-E', '-S', join(folder, 'member.py')],
  })),
  // Its `local` preset is for loopback only.
  presets: ['lan', 'wan'],
  settings: translate(PRESETS.lan).map(([setting]) => setting),
  fixedSettings: ['suspicionGrows'],
  overridable: ['key', 'name', 'advertise'],
  reportsSettings: true,
  configure,
  command({
    program,
    version = '',
    name,
    address,
    advertise,
    seeds,
    key = CLUSTER_SECRET,
    preset,
    protocol,
    changed,
  }) {
    const overrides = overridesOf(translate, configure(preset, {}), protocol, changed)
    return [
      ...program,
      ...['--version', version, '--preset', preset],
      // kinship takes 32-byte keys only.
      ...['--key', createHash('sha256').update(key).digest('base64')],
      ...['--config', JSON.stringify({ name, bind: address, advertise, seeds, ...overrides })],
    ]
  },
  notes: [
    'Traffic is encrypted with a throwaway key, as kinship requires by default. Bytes and CPU time include that.',
    'Memory includes the Python interpreter and asyncio.',
    'The member exits 0.2 s after close(), because kinship 0.4.0 can crash a program that exits at once.',
  ],
  predictDetection: swimDetection,
  guarantees(protocol) {
    const swim = swimGuarantees(protocol)
    return { ...swim, repairMs: REJOIN_MS + swim.repairMs }
  },
})

/** kinship gossips at least once per probe interval, so the default gossip interval shrinks with it. */
function configure(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig {
  const config = configureMultiples('kinship', preset, changed, DEFAULTS)
  const { probeIntervalMs } = config
  const { gossipIntervalMs = Math.min(config.gossipIntervalMs, probeIntervalMs) } = changed
  if (gossipIntervalMs > 0 && gossipIntervalMs <= probeIntervalMs) {
    return { ...config, gossipIntervalMs }
  }
  refuse(
    'kinship needs a --gossip-interval above 0 and at most the probe interval',
    `Use --gossip-interval ${writeDuration(probeIntervalMs)} or less.`,
  )
}

function translate(protocol: ProtocolConfig): Translation<number | boolean>[] {
  return [
    ['probeIntervalMs', 'probe_interval', protocol.probeIntervalMs / 1000],
    ['probeTimeoutMs', 'probe_timeout', protocol.probeTimeoutMs / 1000],
    ['relayCount', 'indirect_checks', protocol.relayCount],
    ['suspicionMs', 'suspicion_mult', suspicionMultiplier(protocol)],
    ['suspicionStretch', 'suspicion_max_mult', protocol.suspicionStretch],
    ['confirmationCount', 'expected_confirmations', protocol.confirmationCount],
    ['localHealthMax', 'awareness_max', protocol.localHealthMax],
    ['buddy', 'buddy_system', protocol.buddy],
    ['nack', 'nacks', protocol.nack],
    ['retransmitFactor', 'retransmit_mult', protocol.retransmitFactor],
    ['gossipIntervalMs', 'gossip_interval', protocol.gossipIntervalMs / 1000],
    ['gossipFanout', 'gossip_nodes', protocol.gossipFanout],
    ['antiEntropyMs', 'push_pull_interval', protocol.antiEntropyMs / 1000],
    ['datagramBytesMax', 'udp_max_payload', protocol.datagramBytesMax],
  ]
}
