/**
 * memberlist, by HashiCorp: the library that Serf, Consul, Nomad and others are built on. Its members are a small Go
 * program of ours around it, `memberlist.go`, which speaks the agent contract.
 */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join, resolve, sep } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import type { Machine } from '../../machine/doctor/finding.ts'
import { UserError } from '../../machine/errors.ts'
import { buildMember, MODULE, releaseNamed, type Source, unversioned } from './build-memberlist.ts'
import { identityOf } from './identity.ts'
import type { KnownImplementation, MemberOptions, Setting } from './implementation.ts'
import { MEMBERLIST_SETTINGS } from './memberlist-settings.ts'
import { debianVersion, installedVersion } from './versions.ts'

const LIBRARY = 'golang-github-hashicorp-memberlist-dev'
/** What it does whatever its settings are; the others each member tells. */
const ALWAYS: readonly Setting[] = ['suspicionGrows', 'buddy', 'nack']

export const memberlist = memberlistOf({ from: 'system' })

function memberlistOf(source: Source): KnownImplementation {
  const itself: KnownImplementation = {
    name: 'memberlist',
    presets: ['lan', 'wan', 'local'],
    knobs: MEMBERLIST_SETTINGS.filter(
      (one) => one !== 'confirmationCount' && !ALWAYS.includes(one),
    ),
    configure,
    packages: `golang-go ${LIBRARY}`,
    async findVersion(machine) {
      const hasGo = (await machine.run('go', ['version'])) !== undefined
      return hasGo ? versionOf(source, machine) : undefined
    },
    at: (place) =>
      memberlistOf(
        existsSync(place) || place.includes(sep)
          ? { from: 'checkout', folder: resolve(place) }
          : { from: 'release', name: place },
      ),
    async isIn(folder) {
      const manifest = await readFile(join(folder, 'go.mod'), 'utf8').catch(() => '')
      return manifest.split(/\r?\n/).includes(`module ${MODULE}`)
    },
    async open(preset, note, turned = []) {
      const version = await installedVersion(itself)
      const file = await buildMember({ version, source }, note)
      const flags = ['--version', version, '--preset', preset]
      return {
        name: 'memberlist',
        isOurs: false,
        overridable: ['key', 'name', 'advertise'],
        checkout: source.from === 'checkout' ? source.folder : undefined,
        settings: [...ALWAYS, ...itself.knobs.filter((one) => turned.includes(one))],
        files: [file],
        start: (member) => ({ file, args: [...flags, ...memberFlags(member, preset, turned)] }),
        decoder: () => new MemberlistDecoder(),
      }
    },
  }
  return itself
}

function versionOf(source: Source, machine: Machine): Promise<string | undefined> {
  if (source.from === 'checkout') return revisionOf(source.folder, machine)
  if (source.from === 'release') return versionOfRelease(source.name)
  return debianVersion(machine, LIBRARY)
}

async function versionOfRelease(name: string): Promise<string> {
  const found = await releaseNamed(name)
  if ('version' in found) return found.version
  throw new UserError(`Go cannot find memberlist@${name}: ${found.problem}`, {
    suggestion:
      'Name a release, a branch or a commit (memberlist@v0.5.0), or the folder of a checkout (memberlist@../memberlist).',
  })
}

/** As git describes it: `v0.5.1-3-g1a2b3c4`, with `-dirty` at its end where there are changes. */
async function revisionOf(folder: string, machine: Machine): Promise<string> {
  const told = await machine.run('git', ['-C', folder, 'describe', '--tags', '--always', '--dirty'])
  return told?.code === 0 ? told.text.trim() : unversioned(folder)
}

/**
 * memberlist's suspicions last a whole number of probe intervals, and as many members have to confirm one, less two,
 * before it is short. So they follow the interval unless they are set, too.
 */
export function configure(preset: PresetName, turned: Partial<ProtocolConfig>): ProtocolConfig {
  const usual = PRESETS[preset]
  const config = configFrom(preset, turned)
  const multiplier =
    (turned.suspicionMs ?? usual.suspicionMs) /
    (turned.suspicionMs === undefined ? usual.probeIntervalMs : config.probeIntervalMs)
  const parts = { '--suspicion': multiplier, '--suspicion-stretch': config.suspicionStretch }
  for (const [flag, times] of Object.entries(parts)) {
    if (Number.isInteger(times)) continue
    throw new UserError(`${flag}: memberlist takes whole multiples only, not ${times}`, {
      suggestion:
        'Make --suspicion a multiple of --probe-interval, and --suspicion-stretch an integer.',
      exitCode: 2,
    })
  }
  return {
    ...config,
    suspicionMs: multiplier * config.probeIntervalMs,
    confirmationCount: Math.max(0, multiplier - 2),
  }
}

/**
 * What somebody has turned, and what follows from that, in its own words. All else is left to the library: a checkout may
 * be about its defaults, and then ours would hide what it changed.
 */
export function turnedSettings(
  preset: PresetName,
  protocol: ProtocolConfig,
  turned: readonly Setting[],
): Readonly<Record<string, number>> {
  const usual = inItsWords(PRESETS[preset])
  return Object.fromEntries(
    Object.entries(inItsWords(protocol)).flatMap(([setting, [name, value]]) => {
      const isUsual = value === usual[setting as keyof typeof usual][1]
      return isUsual && !turned.includes(setting as Setting) ? [] : [[name, value]]
    }),
  )
}

function inItsWords(protocol: ProtocolConfig) {
  return {
    probeIntervalMs: ['ProbeInterval', wholeNs(protocol.probeIntervalMs)],
    probeTimeoutMs: ['ProbeTimeout', wholeNs(protocol.probeTimeoutMs)],
    suspicionMs: ['SuspicionMult', protocol.suspicionMs / protocol.probeIntervalMs],
    suspicionStretch: ['SuspicionMaxTimeoutMult', protocol.suspicionStretch],
    gossipIntervalMs: ['GossipInterval', wholeNs(protocol.gossipIntervalMs)],
    gossipFanout: ['GossipNodes', protocol.gossipFanout],
    antiEntropyMs: ['PushPullInterval', wholeNs(protocol.antiEntropyMs)],
    relayCount: ['IndirectChecks', protocol.relayCount],
    retransmitFactor: ['RetransmitMult', protocol.retransmitFactor],
    localHealthMax: ['AwarenessMaxMultiplier', protocol.localHealthMax + 1],
    datagramBytesMax: ['UDPBufferSize', protocol.datagramBytesMax],
  } as const satisfies Partial<Record<Setting, readonly [string, number]>>
}

/** Its durations are whole numbers. */
function wholeNs(durationMs: number): number {
  return Math.round(durationMs * 1e6)
}

function memberFlags(
  member: MemberOptions,
  preset: PresetName,
  turned: readonly Setting[],
): string[] {
  const { join: seeds, protocol, overrides } = member
  const { address, advertise, name } = identityOf(member)
  return [
    ...['--bind', address, '--advertise', advertise, '--name', name],
    ...(overrides?.key === undefined ? [] : ['--key', overrides.key.base64]),
    ...seeds.flatMap((seed) => ['--join', seed]),
    '--config',
    JSON.stringify(turnedSettings(preset, protocol, turned)),
    '--leave',
    `${protocol.leaveMs}ms`,
  ]
}
