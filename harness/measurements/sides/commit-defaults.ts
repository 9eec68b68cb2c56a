/** Finds the default settings of a commit, so that it can run with them and a comparison can name those that changed. */

import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, extname, join } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import { NODE_OPTIONS_KEY } from '../../../analysis/metrics/commit-settings.ts'
import type { Executed } from '../../../analysis/records/executed.ts'
import { interruptedBuild } from '../../building/checkout/build-checkout.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { completeRecipe } from '../../cluster/recipe/choose-network.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import { writeDuration } from '../../machine/duration.ts'
import { jsonObject } from '../../machine/json-object.ts'
import type { Setting } from '../../subjects/implementation.ts'
import { nodeFlagsOfBuild } from '../../subjects/own-agent.ts'
import { SETTING_FLAGS, type SettingsRequest } from '../../subjects/settings.ts'
import { openSubject, type Subject } from '../../subjects/subject.ts'

export type CommitDefaults = Pick<Executed, 'defaults' | 'overridden'>

export type AgentDefaults = CommitDefaults & {
  /** The probe interval of the commit's preset, and the options that it gives Node at that interval. */
  readonly probeIntervalMs: number
  readonly nodeFlags: readonly string[]
  /** The commit's preset, with what the command has changed in `common`, which is based on our own preset. */
  protocolFrom(common: ProtocolConfig): ProtocolConfig
}

type Presets = { readonly PRESETS: typeof PRESETS; readonly configFrom: typeof configFrom }

/** The settings that follow others, unless they are set themselves. */
const DERIVED: readonly Setting[] = ['probeTimeoutMs', 'reapMs']

/** `entry` is the main file of a build of our agent. Throws if its modules cannot be loaded. */
export function agentDefaults(
  entry: string,
  { preset = 'default', changed = {} }: SettingsRequest = {},
): AgentDefaults {
  const configure = configureOf(entry, preset)
  const own = configure(preset)
  const nodeFlags = nodeFlagsOfBuild(entry)(1, own.probeIntervalMs)
  const commandLine = readManifest(dirname(entry), `process/command-line${extname(entry)}`)
  const reportMs = /\bconst REPORT_MS = ([\d_e.]+)/.exec(commandLine)?.[1]?.replaceAll('_', '')
  return {
    probeIntervalMs: own.probeIntervalMs,
    nodeFlags,
    defaults: {
      ...byFlag(own),
      [NODE_OPTIONS_KEY]: nodeFlags.toSorted().join(' '),
      ...(reportMs && { '--report-ms': String(Number(reportMs)) }),
    },
    // Every run chooses the interval of reports.
    overridden: [...Object.keys(changed).map(flagOf), '--report-ms'],
    protocolFrom: (common) => ({
      // The harness itself reads every required setting.
      ...PRESETS.default,
      ...configure(preset, overridesIn(common, preset, changed)),
    }),
  }
}

/** A build that lacks the preset gets ours, and refuses any setting in it that it does not know. */
function configureOf(entry: string, preset: PresetName): typeof configFrom {
  const module = join(dirname(entry), 'protocol', `presets${extname(entry)}`)
  const own: Partial<Presets> = existsSync(module) ? createRequire(entry)(module) : {}
  return (own.PRESETS?.[preset] && own.configFrom) ?? configFrom
}

/** The fewest settings that turn our preset into `common`, and those that the user set to the preset's own value. */
function overridesIn(
  common: ProtocolConfig,
  preset: PresetName,
  changed: Partial<ProtocolConfig>,
): Partial<ProtocolConfig> {
  const independent = settingsOf(common).filter((name) => !DERIVED.includes(name))
  const overrides: Partial<ProtocolConfig> = {}
  for (const name of [...independent, ...DERIVED]) {
    if (name in changed || common[name] !== configFrom(preset, overrides)[name])
      Object.assign(overrides, { [name]: common[name] })
  }
  return overrides
}

/** By the member's files and preset. Each stage of a comparison opens its sides again. */
const reportedDefaults = new Map<string, Executed['defaults']>()

/** Asks a member of a built-in library, which is started without any override. Its checkout must still exist. */
export async function libraryDefaults(
  { implementation, program, preset, protocol, changed }: Subject,
  signal: AbortSignal,
): Promise<CommitDefaults> {
  const checked = program.checks !== undefined
  const plain = await openSubject(implementation, { preset: preset ?? undefined, checked })
  const key = JSON.stringify([program.files, program.version, preset])
  const defaults = reportedDefaults.get(key) ?? (await askMember(plain, signal))
  reportedDefaults.set(key, defaults)
  const overridden = settingsOf(protocol).filter(
    (name) => changed.includes(name) || protocol[name] !== plain.protocol[name],
  )
  return { defaults, overridden: overridden.map(flagOf) }
}

/** Undefined if the member does not get ready. The runs then report why. */
async function askMember(
  { program, protocol }: Subject,
  signal: AbortSignal,
): Promise<Executed['defaults']> {
  let defaults: Executed['defaults']
  const line = (_: unknown, text: string): void => {
    const { event, settings } = jsonObject(text) ?? {}
    if (event === 'ready' && settings) defaults = byFlag(settings)
  }
  try {
    await using started = await startCluster(
      {
        program,
        protocol,
        recipe: await completeRecipe({ program, nodes: 1 }),
        nodes: 1,
        seed: 0,
        signal,
      },
      { line },
    )
    await started.cluster.processes[0]?.kill()
  } catch (error) {
    if (signal.aborted) throw interruptedBuild(error)
  }
  return defaults
}

function byFlag(settings: object): Record<string, string> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      flagOf(name),
      name.endsWith('Ms') ? writeDuration(Number(value)) : String(value),
    ]),
  )
}

/** A setting that only the commit has keeps its name. */
function flagOf(name: string): string {
  return name in SETTING_FLAGS ? `--${SETTING_FLAGS[name as Setting]}` : name
}

function settingsOf(protocol: ProtocolConfig): Setting[] {
  return Object.keys(protocol) as Setting[]
}
