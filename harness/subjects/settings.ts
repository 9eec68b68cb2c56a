/** Chooses a subject's protocol settings, and refuses those that it cannot take, naming the user's flags. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom, type PresetName } from '../../agent/protocol/presets.ts'
import { configProblems } from '../../agent/protocol/validate-config.ts'
import { writeDuration } from '../machine/duration.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import type { Implementation, Setting } from './implementation.ts'

/** The flag of each setting, without dashes. */
export const SETTING_FLAGS = {
  probeIntervalMs: 'probe-interval',
  probeTimeoutMs: 'probe-timeout',
  relayCount: 'relays',
  suspicionMs: 'suspicion',
  suspicionGrows: 'suspicion-grows',
  suspicionStretch: 'suspicion-stretch',
  confirmationCount: 'confirmations',
  localHealthMax: 'local-health-max',
  buddy: 'buddy',
  nack: 'nack',
  retransmitFactor: 'retransmit-factor',
  gossipIntervalMs: 'gossip-interval',
  gossipFanout: 'gossip-fanout',
  antiEntropyMs: 'anti-entropy',
  reapMs: 'reap',
  datagramBytesMax: 'datagram-bytes-max',
  joinBackoffMs: 'join-backoff',
  joinTimeoutMs: 'join-timeout',
  leaveMs: 'leave',
  contextOnWire: 'context-on-wire',
  tcpPing: 'tcp-ping',
  trustClosedPort: 'trust-closed-port',
  pauseGraceMs: 'pause-grace',
  witnessCount: 'witnesses',
  isolationMs: 'isolation-timeout',
} as const satisfies Record<Setting, string>

export type SettingsRequest = {
  readonly preset?: PresetName | undefined
  /** The settings that the user changed. A setting that the subject lacks is an error. */
  readonly changed?: Partial<ProtocolConfig> | undefined
  /**
   * The settings that the command prefers, most important first. Each applies only if the subject has the setting, the
   * user did not change it, and the result is valid.
   */
  readonly preferred?:
    | Partial<ProtocolConfig>
    | ((subject: Implementation) => Partial<ProtocolConfig>)
    | undefined
  /** Builds the subject with its language's run-time checks. Such a build is never timed. */
  readonly checked?: boolean | undefined
}

export type Settings = {
  readonly preset: PresetName
  readonly protocol: ProtocolConfig
  /** The changed and preferred settings in force. The subject keeps its own defaults for the rest. */
  readonly changed: readonly Setting[]
}

/** The harness applies these itself, so every subject accepts them. */
const HARNESS_SETTINGS: readonly Setting[] = ['joinTimeoutMs']
const SETTING_NAME = new RegExp(`\\b(?:${Object.keys(SETTING_FLAGS).join('|')})\\b`, 'g')

export function chooseSettings(
  implementation: Implementation,
  { preset: requested, changed = {}, preferred: preferences = {} }: SettingsRequest = {},
): Settings {
  const { presets, knobs } = implementation
  const preferred = typeof preferences === 'function' ? preferences(implementation) : preferences
  if (requested !== undefined && !presets.includes(requested)) {
    refuseUnsupported(implementation, `--preset ${requested}`)
  }
  const unsupportedKey = settingsIn(changed).find((key) => !canSet(implementation, key))
  if (unsupportedKey !== undefined) refuseUnsupported(implementation, flagOf(unsupportedKey))
  // For a program with unknown settings, assume the most common ones.
  const preset = requested ?? presets[0] ?? 'lan'
  const preferredKeys = settingsIn(preferred).filter(
    (key) => knobs.includes(key) && !(key in changed),
  )
  for (; preferredKeys.length > 0; preferredKeys.pop()) {
    const preferredValues = Object.fromEntries(preferredKeys.map((key) => [key, preferred[key]]))
    try {
      return validateSettings(implementation, preset, { ...preferredValues, ...changed })
    } catch (error) {
      if (!(error instanceof UserError)) throw error
    }
  }
  return validateSettings(implementation, preset, changed)
}

/** Rewrites a problem from `configProblems` with flags for settings, and durations as they are typed. */
export function inFlagWords(problem: string): string {
  const text = /^\w+Ms\b/.test(problem)
    ? problem.replaceAll(/\b\d+(?:\.\d+)?\b/g, (ms) => writeDuration(Number(ms)))
    : problem
  return text.replaceAll(SETTING_NAME, (key) => flagOf(key as Setting))
}

function validateSettings(
  implementation: Implementation,
  preset: PresetName,
  changes: Partial<ProtocolConfig>,
): Settings {
  const protocol = (implementation.configure ?? configFrom)(preset, changes)
  const changed = settingsIn(changes)
  const problems = problemsOf(implementation, protocol)
  if (problems.length === 0) return { preset, protocol, changed }
  const message = problems.map(inFlagWords).join('; ')
  const unchangedKeys = [...new Set(problems.flatMap(settingsNamedIn))].filter(
    (key) => !changed.includes(key),
  )
  if (unchangedKeys.length === 0 || changed.length === 0) {
    const suggestion = 'See swimbench run --help for the protocol settings.'
    refuse(message, suggestion)
  }
  const changedFlags = changed.map(flagOf).join(' and ')
  const switches = problems.flatMap((problem) => switchOff(problem, unchangedKeys, protocol) ?? [])
  const remedy =
    switches.length === problems.length
      ? `add ${[...new Set(switches)].join(' ')}`
      : `set ${unchangedKeys.map(flagOf).join(' and ')} too, instead of the default`
  refuse(message, `Change ${changedFlags}, or ${remedy}.`)
}

/** The flag that turns off a mechanism of the preset whose prerequisite the user has turned off. */
function switchOff(
  problem: string,
  unchangedKeys: readonly Setting[],
  protocol: ProtocolConfig,
): string | undefined {
  const mechanism = unchangedKeys.find((key) => problem.startsWith(`${key} needs `))
  if (mechanism === undefined) return undefined
  const isNumber = typeof protocol[mechanism] === 'number'
  return isNumber ? `${flagOf(mechanism)} 0` : `--no-${SETTING_FLAGS[mechanism]}`
}

/** Validates the settings against the built-in agent's limits, except for settings that the program derives or lacks. */
function problemsOf(implementation: Implementation, protocol: ProtocolConfig): string[] {
  const applies = (problem: string): boolean =>
    settingsNamedIn(problem).every((key) => canSet(implementation, key))
  // An out-of-range value hides conflicts between settings, so an ignored value is replaced by its default first.
  const defaults = configFrom('default')
  const ignoredProblems = configProblems(protocol).filter((problem) => !applies(problem))
  const replacedKeys = ignoredProblems
    .flatMap(settingsNamedIn)
    .filter((key) => !canSet(implementation, key))
  const protocolToCheck = {
    ...protocol,
    ...Object.fromEntries(replacedKeys.map((key) => [key, defaults[key]])),
  }
  return configProblems(protocolToCheck).filter(applies)
}

function canSet({ knobs }: Implementation, key: Setting): boolean {
  return knobs.includes(key) || HARNESS_SETTINGS.includes(key)
}

function settingsNamedIn(problem: string): Setting[] {
  return (problem.match(SETTING_NAME) ?? []) as Setting[]
}

function settingsIn(settings: Partial<ProtocolConfig>): Setting[] {
  return Object.keys(settings) as Setting[]
}

function flagOf(key: Setting): string {
  return `--${SETTING_FLAGS[key]}`
}

function refuseUnsupported({ name, presets, knobs }: Implementation, requested: string): never {
  const supported = [...presets.map((preset) => `--preset ${preset}`), ...knobs.map(flagOf)]
  refuse(
    `${name} does not support ${requested}`,
    supported.length === 0
      ? 'Pass settings through placeholders in the command, such as {probeIntervalMs} for --probe-interval. An adapter lists them in its settings field.'
      : `Supported: ${supported.join(', ')}.`,
  )
}
