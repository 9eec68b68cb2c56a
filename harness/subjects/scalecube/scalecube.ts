/** scalecube-cluster: SWIM over TCP for the JVM. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import { CASE_MEMBERS, type Guarantees } from '../../../analysis/conformance/guarantees.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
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
import { classPath, library } from './library.ts'

/** Let many JVMs start on a few cores, and keep the heap independent of the machine's memory. */
const JVM_FLAGS = [
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  '-Xms16m',
  '-Xmx256m',
]
/** scalecube listens on all interfaces, and its default codec is Java serialization. */
const SERIAL_FILTER = '-Djdk.serialFilter=io.scalecube.**;java.lang.*;java.util.*;!*'
const WARMUP_MS = 20_000
/** Sync partners are random. Four members all miss an isolated seed in six rounds with probability 0.75²⁴, or 0.1%. */
const REPAIR_SYNCS = 6

/** scalecube has no Lifeguard extensions. A join that times out is retried only at a later sync. */
const DEFAULTS: Partial<ProtocolConfig> = {
  suspicionGrows: false,
  suspicionStretch: 1,
  confirmationCount: 0,
  localHealthMax: 0,
  buddy: false,
  nack: false,
  joinTimeoutMs: 120_000,
  leaveMs: 10_000,
}
const PRESET_DEFAULTS: Partial<Record<PresetName, Partial<ProtocolConfig>>> = {
  lan: { suspicionMs: 5000 },
  wan: { gossipIntervalMs: 200 },
}

export const scalecube: KnownImplementation = builtIn({
  ...libraryAdapter(library, async (folder) => ({
    program: ['java', ...JVM_FLAGS, SERIAL_FILTER, '-cp', classPath(folder)],
  })),
  presets: ['lan', 'wan', 'local'],
  settings: translate(PRESETS.lan).map(([setting]) => setting),
  overridable: ['name', 'advertise'],
  reportsSettings: true,
  // Its transport listens on every interface, and reads Java serialization.
  isServer: true,
  facts: {
    causes: {
      defaultDetection: 'suspects for about 5 s × log2 of the size',
      loss: 'TCP only, so loss becomes delay',
      resources: 'includes the JVM',
    },
    // At 50 ms, the probes of eight cold JVMs time out, and the resulting syncs keep two cores busy for good.
    comparedIntervalMs: 100,
    // Under faults, 16 members use two cores.
    smallMachineNodesMax: 15,
  },
  configure,
  command({ program, version, name, port, advertise, seeds, preset, protocol, changed }) {
    const options = {
      version,
      preset,
      name,
      port,
      externalHost: hostOf(advertise),
      externalPort: portOf(advertise),
      ...overridesOf(translate, configure(preset, {}), protocol, changed),
    }
    const properties = Object.entries(options).map(([key, value]) => `-Dmember.${key}=${value}`)
    return [...program, ...properties, 'ScalecubeMember', ...seeds]
  },
  warmupMs: WARMUP_MS,
  notes: [
    'scalecube multiplies the suspicion setting by the bit length of the cluster size: 3 for 4 to 7 members, 4 for 8 to 15.',
    'Uses the TCP transport and the default codec, Java serialization, with a class filter. Packet loss becomes delay.',
    `CPU time and memory include the JVM, which runs with ${JVM_FLAGS.join(' ')}.`,
  ],
  suspicionTimeoutMs: (protocol, nodes) => scaledToSize(protocol, nodes).suspicionMs,
  predictDetection: (protocol, nodes) => swimDetection(scaledToSize(protocol, nodes), nodes),
  guarantees,
})

function guarantees(protocol: ProtocolConfig): Guarantees {
  return {
    ...swimGuarantees(scaledToSize(protocol, CASE_MEMBERS)),
    // Departed members count towards the cluster size until they are removed.
    detectionMs: swimGuarantees(scaledToSize(protocol, 2 * CASE_MEMBERS)).detectionMs,
    repairMs: REPAIR_SYNCS * protocol.antiEntropyMs,
    notGuaranteed: { 'udp-blocked': 'The case does not apply: scalecube uses no UDP.' },
  }
}

function configure(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig {
  if (changed.gossipIntervalMs === 0 || changed.antiEntropyMs === 0) {
    refuse('scalecube cannot turn off gossip or state sync', 'Use a long interval instead of 0.')
  }
  return configureMultiples('scalecube', preset, changed, {
    ...DEFAULTS,
    ...PRESET_DEFAULTS[preset],
  })
}

/** The settings with the actual suspicion timeout, as in scalecube's `ClusterMath.suspicionTimeout`. */
function scaledToSize(protocol: ProtocolConfig, nodes: number): ProtocolConfig {
  return { ...protocol, suspicionMs: protocol.suspicionMs * (32 - Math.clz32(nodes)) }
}

function translate(protocol: ProtocolConfig): Translation<number>[] {
  return [
    ['probeIntervalMs', 'pingInterval', Math.ceil(protocol.probeIntervalMs)],
    ['probeTimeoutMs', 'pingTimeout', Math.ceil(protocol.probeTimeoutMs)],
    ['relayCount', 'pingReqMembers', protocol.relayCount],
    ['suspicionMs', 'suspicionMult', suspicionMultiplier(protocol)],
    ['gossipIntervalMs', 'gossipInterval', Math.ceil(protocol.gossipIntervalMs)],
    ['gossipFanout', 'gossipFanout', protocol.gossipFanout],
    ['antiEntropyMs', 'syncInterval', Math.ceil(protocol.antiEntropyMs)],
  ]
}
