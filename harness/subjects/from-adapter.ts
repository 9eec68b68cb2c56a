/** Turns an adapter into the implementation that the harness runs. */
import { join as joinPath } from 'node:path'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom } from '../../agent/protocol/presets.ts'
import { hostOf, portOf } from '../../analysis/readers/packets/address.ts'
import { buildMember } from '../building/libraries/build-member.ts'
import type { Machine } from '../machine/doctor/doctor-check.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { refuseOnWindows } from '../machine/platform.ts'
import type { Adapter, Member, Prepared, Traits } from './adapter.ts'
import { decoderOf } from './adapter-decoder.ts'
import { asksForChecks } from './checked-build.ts'
import { identityOf } from './identity.ts'
import type { Implementation, KnownImplementation, MemberOptions } from './implementation.ts'
import type { LibrarySimulator } from './simulator.ts'

export const POLL_INTERVAL_MS = 250

const SIMULATED_NOTE =
  'Simulated on virtual time: members start as a converged cluster and take no CPU time, and a packet takes 0.1 ms.'

const SAMPLE_PEER = '10.77.0.253:61253'
/** A member that is never started. Its command shows whether the adapter works, and what it needs. */
const SAMPLE = {
  addresses: ['10.77.0.2:9000'],
  join: ['10.77.0.1:9000'],
  peers: ['10.77.0.1:9000', SAMPLE_PEER],
}

/** An adapter that `doctor` lists. */
export type BuiltInAdapter = Adapter &
  Pick<KnownImplementation, 'packages' | 'facts' | 'isIn' | 'examine'> & {
    /** Builds nothing. Undefined if it cannot be run here. */
    findVersion(machine: Machine, at: string | undefined): Promise<string | undefined>
    readonly simulator?: LibrarySimulator
    /** See `MemberProgram`. */
    readonly isServer?: true
  }

export function builtIn(adapter: BuiltInAdapter, at?: string): KnownImplementation {
  const { facts, packages, isIn, examine, simulator } = adapter
  const implementation = fromAdapter(adapter, at)
  return {
    ...implementation,
    facts,
    open: async (...request) => ({
      ...(await implementation.open(...request)),
      isBuiltIn: true,
      facts,
      isServer: adapter.isServer,
    }),
    ...(packages && { packages }),
    ...(isIn && { isIn }),
    ...(examine && { examine }),
    ...(simulator && {
      simulated: {
        simulator,
        implementation: fromAdapter(simulatorAdapter(adapter, simulator), at, true),
      },
    }),
    findVersion: (machine) => adapter.findVersion(machine, at),
    at: (versionOrPath) => builtIn(adapter, versionOrPath),
  }
}

function simulatorAdapter(adapter: Adapter, { library, notes }: LibrarySimulator): Adapter {
  return {
    ...adapter,
    notes: [...(adapter.notes ?? []), SIMULATED_NOTE, ...notes],
    command: ({ program }) => program,
    async prepare({ at, note, checked }) {
      const wantsChecks = checked && !library.toolchain.checks?.isForProcessesOnly
      const { folder, ...built } = await buildMember(library, at, note, wantsChecks)
      const executable = joinPath(folder, library.name)
      return { program: [executable], files: [executable], ...built }
    },
  }
}

export function fromAdapter(adapter: Adapter, at?: string, isSimulator = false): Implementation {
  const { name, presets = [], settings = [], fixedSettings = [], overridable = [] } = adapter
  const { configure = configFrom, defaults, decoder, ports } = adapter
  const traits = traitsOf(adapter)
  return {
    ...traits,
    name,
    presets,
    knobs: settings,
    configure: (preset, changed) => configure(preset, { ...defaults, ...changed }),
    async open(preset, note, changed = [], own = undefined, checked = false) {
      // Real members are started by a shell, and stopped by signals.
      if (!isSimulator) refuseOnWindows(`running ${name}`)
      const prepared: Prepared = (await adapter.prepare?.({
        at,
        note,
        ...(checked && { checked }),
      })) ?? { program: [] }
      const { program, version, checkout, cwd, files = [] } = prepared
      const {
        checks = checked && asksForChecks(adapter.build) ? 'the checks of its build' : undefined,
      } = prepared
      const member = (options: MemberOptions) =>
        memberOf(options, { program, version, preset, changed, ...(own && { own }) })
      const protocol = defaultProtocol(adapter)
      const appliedSettings = settings.filter(
        (one) => !adapter.reportsSettings || changed.includes(one),
      )
      await using folder = await temporaryFolder()
      const home = { index: 1, dataDir: folder.path }
      const sample = memberOf({ ...SAMPLE, home, protocol }, { program, version, preset, changed })
      // Calling the adapter for a sample member reveals its errors before any member starts.
      const configuration = [
        ...adapter.command(sample),
        ...Object.values({ ...adapter.environment?.(sample), ...adapter.files?.(sample) }),
      ]
      return {
        ...traits,
        name,
        version,
        checkout,
        files,
        overridable,
        ...(checks && { checks }),
        ...(own && { own }),
        isOurs: false,
        network: ports ? 'loopback' : adapter.network,
        ports: typeof ports === 'object' ? (index) => ports[index] : ports,
        port: adapter.port,
        localOnly: localOnlyFeature(adapter, sample, configuration),
        takesPeers: SAMPLE_PEER.split(':').some((part) =>
          configuration.some((text) => text.includes(part)),
        ),
        settings: [...new Set([...fixedSettings, ...appliedSettings])],
        adapted: { adapter, member },
        ...(decoder && { decoder: decoderOf(decoder) }),
        start(options) {
          const [file = '', ...args] = adapter.command(member(options))
          return { file, args, ...(cwd !== undefined && { cwd }) }
        },
      }
    },
  }
}

export function defaultProtocol(adapter: Adapter): ProtocolConfig {
  const { presets: [preset = 'lan'] = [], configure = configFrom, defaults = {} } = adapter
  return configure(preset, defaults)
}

export function speaksContract({ patterns, poll }: Adapter): boolean {
  return patterns === undefined && poll === undefined
}

/** The signal for a graceful leave. Undefined if the adapter's members leave on a command from stdin. */
export function leaveSignalOf(adapter: Adapter): Adapter['leave'] {
  return adapter.leave ?? (speaksContract(adapter) ? undefined : 'none')
}

/** Names the adapter feature that prevents running on remote hosts, if there is one. */
function localOnlyFeature(
  adapter: Adapter,
  sample: Member,
  words: readonly string[],
): string | undefined {
  if (words.some((word) => word.includes(sample.dataDir))) return 'a data folder'
  return (['files', 'poll', 'join'] as const).find((feature) => adapter[feature] !== undefined)
}

function traitsOf({
  warmupMs = 0,
  notes = [],
  poll,
  publish,
  updates = publish && { delivery: 'each' },
  predictDetection,
  suspicionTimeoutMs,
  guarantees,
  features,
  callNames,
  stopsItself,
  expectedCrashes,
}: Adapter): Traits {
  const pollingNote = `The member list is polled every ${poll?.intervalMs ?? POLL_INTERVAL_MS} ms. Changes${poll?.updates ? ' and updates' : ''} are seen up to that much late, and answering counts as the member's CPU time.`
  return {
    warmupMs,
    notes: poll === undefined ? notes : [...notes, pollingNote],
    ...(updates && { updates }),
    ...(predictDetection && { predictDetection }),
    ...(suspicionTimeoutMs && { suspicionTimeoutMs }),
    ...(guarantees && { guarantees }),
    ...(features && { features }),
    ...(callNames && { callNames }),
    ...(stopsItself && { stopsItself }),
    ...(expectedCrashes && { expectedCrashes }),
  }
}

function memberOf(
  options: Pick<
    MemberOptions,
    | 'addresses'
    | 'name'
    | 'home'
    | 'join'
    | 'peers'
    | 'overrides'
    | 'protocol'
    | 'features'
    | 'isProfiled'
  >,
  shared: Pick<Member, 'program' | 'version' | 'preset' | 'changed' | 'own'>,
): Member {
  const { home = { index: 0, dataDir: '' }, join, overrides, protocol, features } = options
  const identity = identityOf(options)
  return {
    ...shared,
    ...identity,
    ...home,
    host: hostOf(identity.address),
    port: portOf(identity.address),
    seeds: join.filter((seed) => seed !== identity.address),
    peers: options.peers ?? [],
    key: overrides?.key?.base64,
    protocol,
    ...(features && { features }),
    ...(options.isProfiled && { isProfiled: true }),
  }
}
