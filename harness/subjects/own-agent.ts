/** Our own agent, of this build or another one. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, extname, join } from 'node:path'
import { agentEntry } from '../../agent/entry.ts'
import { agentNodeFlags } from '../../agent/process/node-flags.ts'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { METADATA_BYTES_MAX } from '../../agent/protocol/message.ts'
import { EVERY_SETTING, PRESETS, type PresetName, reapMsMin } from '../../agent/protocol/presets.ts'
import type { Guarantees } from '../../analysis/conformance/guarantees.ts'
import type { CommandLine } from '../machine/namespaces.ts'
import type { Features, Traits } from './adapter.ts'
import type { Implementation, MemberOptions, MemberProgram, Setting } from './implementation.ts'
import { swimDetection } from './swim-detection.ts'
import { swimGuarantees } from './swim-guarantees.ts'
import { swimbenchDecoder } from './swimbench-decoder.ts'

const DAY_MS = 86_400_000
const ALL_SETTINGS = Object.keys(EVERY_SETTING) as Setting[]

/** The settings that `check --case random` varies. `withFeatures` applies them. */
export const FEATURES = {
  relayCount: [null, null, 1, 5],
  localHealthMax: [null, 0, 1, 2],
  suspicionStretch: [null, null, 3],
  buddy: [null, null, false],
  nack: [null, null, false],
  retransmitFactor: [null, null, 2, 12],
  gossipFanout: [null, null, 1, 8],
  reapMs: [null, null, 1600, 5000],
  datagramBytesMax: [null, null, 640, 9000],
  joinTimeoutMs: [null, null, null, 5000],
  leaveMs: [null, null, 0, 200],
  contextOnWire: [null, true],
  tcpPing: [null, true],
  trustClosedPort: [null, null, null, true],
  pauseGraceMs: [null, null, null, 1000],
  witnessCount: [null, null, null, 1, 4],
  isolationMs: [2000],
} as const satisfies { [Name in keyof ProtocolConfig]?: readonly (ProtocolConfig[Name] | null)[] }

const TRAITS: Traits = {
  notes: [
    'The agent records and prints every probe cycle, which counts in its CPU time and memory.',
  ],
  updates: { delivery: 'latest', bytesMax: METADATA_BYTES_MAX },
  predictDetection: swimDetection,
  guarantees: ownGuarantees,
  features: FEATURES,
  stopsItself: /\bgave up (?:joining|after [\d.]+ s): no seed answered/,
}

export function ownGuarantees(protocol: ProtocolConfig): Guarantees {
  return {
    ...swimGuarantees(protocol),
    notGuaranteed: {
      ...(!protocol.tcpPing && {
        'udp-blocked': 'As in the SWIM paper, probes use UDP only. There is no TCP fallback.',
      }),
      ...(protocol.relayCount === 0 && { 'cut-link': 'Indirect probes are disabled.' }),
      ...(protocol.gossipIntervalMs === 0 && {
        'short-pause': 'Gossip rounds are disabled, so a refutation can arrive too late.',
      }),
      ...(protocol.antiEntropyMs === 0 && {
        'long-partition': 'State sync is disabled, so forgotten members are never contacted again.',
      }),
    },
  }
}

export const swimbench: Implementation = {
  ...TRAITS,
  name: 'swimbench',
  presets: Object.keys(PRESETS) as PresetName[],
  knobs: ALL_SETTINGS,
  facts: {
    causes: {
      slowMembers: 'a slow member does not extend its suspicions',
      memory: 'includes Node.js',
    },
    presetCauses: {
      resilient: {
        kills: 'takes a refused connection as evidence',
        hangs: 'waits longer while connections are accepted',
        memory: 'includes Node.js',
      },
    },
  },
  open: async () => ownAgent(),
}

/**
 * `build`: the entry file of a build, by default this one. A build gets the Node options that its own commit
 * asks for. A command line is run as given, followed by the agent's flags.
 * With `flagsIntervalMs`, the Node options are those for that probe interval, whichever one the members have.
 */
export function ownAgent(
  build?: string | (CommandLine & { readonly cwd?: string }),
  flagsIntervalMs?: number,
): MemberProgram {
  const flagsFor = typeof build === 'string' ? nodeFlagsOfBuild(build) : agentNodeFlags
  return {
    ...TRAITS,
    ...(build !== undefined && {
      features: featuresOfBuild(typeof build === 'string' ? build : undefined),
    }),
    name: 'swimbench',
    isOurs: true,
    // An agent's identity is its address: with another name or advertise address it would be another member.
    overridable: ['key'],
    settings: ALL_SETTINGS,
    decoder: () => swimbenchDecoder,
    start(member) {
      const nodeFlags = flagsFor(
        member.addresses.length,
        flagsIntervalMs ?? member.meanProbeIntervalMs ?? member.protocol.probeIntervalMs,
      )
      const { args, ...launchOptions } =
        typeof build === 'object'
          ? build
          : { file: process.execPath, args: [...nodeFlags, build ?? agentEntry()] }
      return { ...launchOptions, args: [...args, ...agentFlags(withOverrides(member))] }
    },
  }
}

export function nodeFlagsOfBuild(entry: string): typeof agentNodeFlags {
  const module = join(dirname(entry), 'process', `node-flags${extname(entry)}`)
  // What the harness passed before the agent had that module.
  if (!existsSync(module)) return (agents) => (agents > 1 ? ['--max-semi-space-size=8'] : [])
  const built = createRequire(entry)(module)
  // Commits before 0.16.0 also take Node's version.
  return (agents, intervalMs) => built.agentNodeFlags(agents, intervalMs, process.versions.node)
}

/** An agent with the wrong key keeps trying to join for as long as the fault lasts. */
function withOverrides(member: MemberOptions): MemberOptions {
  const keyFile = member.overrides?.key?.path
  if (keyFile === undefined) return member
  return { ...member, keyFile, protocol: { ...member.protocol, joinTimeoutMs: DAY_MS } }
}

function agentFlags(member: MemberOptions): string[] {
  return [
    ...member.addresses.flatMap((address) => ['--bind', address]),
    ...member.join.flatMap((address) => ['--join', address]),
    '--cluster',
    member.clusterName,
    ...(member.keyFile === undefined ? [] : ['--key-file', member.keyFile]),
    '--seed',
    String(member.seed),
    '--config',
    JSON.stringify(member.protocol),
    ...(member.spans ? [] : ['--no-spans']),
    // Older builds do not have this option.
    ...(member.transport === 'auto' ? [] : ['--transport', member.transport]),
    ...(member.realtime === true ? ['--realtime'] : []),
    ...(member.reportMs === undefined ? [] : ['--report-ms', String(member.reportMs)]),
  ]
}

/** A build refuses settings that it does not know, so it gets the optional ones only if its presets name them. */
function featuresOfBuild(entry = ''): NonNullable<Traits['features']> {
  const presets = join(dirname(entry), 'protocol', `presets${extname(entry)}`)
  const source = entry !== '' && existsSync(presets) ? readFileSync(presets, 'utf8') : ''
  const isKnown = (name: string) => name in PRESETS.default || source.includes(`${name}:`)
  return Object.fromEntries(Object.entries(FEATURES).filter(([name]) => isKnown(name)))
}

/** Applies drawn features, together with the settings that they depend on. */
export function withFeatures(protocol: ProtocolConfig, features: Features): ProtocolConfig {
  const drawn: ProtocolConfig = { ...protocol, ...features }
  const { trustClosedPort, pauseGraceMs, witnessCount, isolationMs, probeIntervalMs } = drawn
  const config = {
    ...drawn,
    ...(Boolean(trustClosedPort || pauseGraceMs) && { tcpPing: true }),
    nack: drawn.nack || Boolean(trustClosedPort || witnessCount),
    ...(isolationMs !== undefined && { isolationMs: Math.max(isolationMs, probeIntervalMs) }),
  }
  return { ...config, reapMs: Math.max(config.reapMs, reapMsMin(config)) }
}
