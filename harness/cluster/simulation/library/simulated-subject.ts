/** Prepares a library for simulation on virtual time: builds its simulator, which then validates the settings. */

import { z } from 'zod'
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import { closest } from '../../../machine/closest.ts'
import { parseDuration, writeDuration } from '../../../machine/duration.ts'
import { UserError } from '../../../machine/errors.ts'
import { refuse } from '../../../machine/option.ts'
import type { OwnSetting, OwnSettings, Setting } from '../../../subjects/adapter.ts'
import { findImplementation, KNOWN, type SubjectSpec } from '../../../subjects/registry.ts'
import { sampleCommand } from '../../../subjects/sample-command.ts'
import { SETTING_FLAGS } from '../../../subjects/settings.ts'
import type { LibrarySimulator } from '../../../subjects/simulator.ts'
import { openSubject, type Subject, type SubjectRequest } from '../../../subjects/subject.ts'
import { refuseOversized } from './memory.ts'
import { SimulatorProcess } from './simulator-process.ts'

const scalar = z.union([z.number(), z.boolean()])
const ownSetting = z.object({ kind: z.enum(['duration', 'count', 'switch']), value: scalar })
const description = z.object({
  settings: z.record(z.string(), scalar),
  own: z.record(z.string(), ownSetting),
})

type Description = z.infer<typeof description>

/** A simulator that is built, with the settings of one run. */
export type SimulatorLaunch = Omit<LibrarySimulator, 'library' | 'settings' | 'notes'> & {
  readonly name: string
  readonly command: readonly string[]
  /** The value of the `settings` field in commands to the simulator. */
  readonly settings: object
  /** The library-specific settings that the user specified. */
  readonly own: OwnSettings
  /** The effective value of every setting that has a swimbench name. */
  readonly inForce: Description['settings']
}

export type SimulatedRequest = Omit<SubjectRequest, 'folder' | 'own'> & {
  readonly nodes: number
  /**
   * Library-specific settings, by their names in the library. Each is either text as the user typed it, or a parsed
   * value with durations in milliseconds.
   */
  readonly own?: Readonly<Record<string, string | number | boolean>> | undefined
}

export type SimulatedSubject = Subject & {
  /** The effective values of all library-specific settings. */
  readonly own: Description['own']
  /** The run options that this subject determines. */
  readonly run: Pick<Subject, 'preset' | 'protocol' | 'program'> & {
    readonly isSimulated: true
    readonly simulator: SimulatorLaunch
  }
}

const COUNT_MAX = 1_000_000

export async function openSimulated(
  spec: SubjectSpec,
  { nodes, own: requested = {}, ...request }: SimulatedRequest,
): Promise<SimulatedSubject> {
  const { name, simulated } = findImplementation(spec)
  if (simulated === undefined) {
    const names = KNOWN.filter((one) => one.simulated).map((one) => one.name)
    throw new UserError(`${name} has no simulator`, {
      suggestion: `Simulate ${names.join(', ')} or swimbench, or measure real processes with swimbench run.`,
      exitCode: 2,
    })
  }
  const { library, settings: settingsOf, notes, ...traits } = simulated.simulator
  refuseOversized(simulated.simulator, nodes)
  const subject = await openSubject(simulated.implementation, request)
  const { preset, program } = subject
  // A simulator's command line is the same for all members.
  const { file, args } = sampleCommand(program, subject.protocol)
  const command = [file, ...args]
  const settings = settingsOf({ ...subject, preset: preset ?? 'lan' })
  await using process = await SimulatorProcess.start(name, command)
  const describe = (own: Description['own']): Promise<Description> =>
    process.ask({ command: 'describe', nodes, settings, own: valuesOf(own) }, description)
  const defaults = await describe({})
  const label = `${name} ${program.version ?? ''}`.trim()
  const own = Object.fromEntries(
    Object.entries(requested).map(([key, value]) => [
      key,
      parseLibrarySetting(label, defaults.own, key, value),
    ]),
  )
  const described = await describe(own)
  const protocol = protocolOf(subject, defaults, described)
  const simulator = { ...traits, name, command, settings, own, inForce: described.settings }
  const run = { preset, protocol, program, simulator, isSimulated: true } as const
  return {
    ...subject,
    protocol,
    guarantees: program.guarantees?.(protocol),
    own: described.own,
    run,
  }
}

export function valuesOf(own: OwnSettings): Record<string, number | boolean> {
  return Object.fromEntries(Object.entries(own).map(([name, { value }]) => [name, value]))
}

/** Formats the value as `--set` accepts it. */
export function ownText({ kind, value }: OwnSetting): string {
  return kind === 'duration' ? writeDuration(Number(value)) : String(value)
}

function parseLibrarySetting(
  library: string,
  librarySettings: Description['own'],
  name: string,
  given: string | number | boolean,
): OwnSetting {
  const { kind } =
    (Object.hasOwn(librarySettings, name) && librarySettings[name]) ||
    refuseUnknown(library, librarySettings, name)
  const text =
    typeof given === 'number' && kind === 'duration' ? `${given}ms` : String(given).trim()
  const invalid = (expected: string): never =>
    refuse(
      `${name} must be ${expected}, not ${JSON.stringify(text)}`,
      `Example: ${name}=${ownText(librarySettings[name] as OwnSetting)}`,
    )
  if (kind === 'switch') {
    const value = ['true', 'yes'].includes(text)
    return value || ['false', 'no'].includes(text) ? { kind, value } : invalid('true or false')
  }
  if (kind === 'count') {
    const isValid = /^\d+$/.test(text) && Number(text) <= COUNT_MAX
    return { kind, value: isValid ? Number(text) : invalid('an integer from 0 to 1,000,000') }
  }
  const parsed = parseDuration(text)
  // A shorter period would keep virtual time from advancing.
  const isValid = parsed.ok && (parsed.ms === 0 || parsed.ms >= 1)
  return { kind, value: isValid ? parsed.ms : invalid('0 or a duration of at least 1ms') }
}

function refuseUnknown(library: string, librarySettings: Description['own'], name: string): never {
  const names = Object.keys(librarySettings).sort()
  const normalize = (text: string): string => text.toLowerCase().replaceAll(/[^a-z\d]/g, '')
  const similarName =
    names.find((one) => normalize(one) === normalize(name)) ?? closest(name, names)
  return refuse(
    `${library} has no setting ${name}`,
    similarName === undefined
      ? `Its settings: ${names.join(', ')}.`
      : `Did you mean ${similarName}?`,
  )
}

/**
 * Returns the protocol settings that the simulator reports. The harness derives its deadlines from them, so they must
 * be the values that the library actually uses.
 */
function protocolOf(
  { protocol, changed }: Subject,
  defaults: Description,
  { settings }: Description,
): ProtocolConfig {
  const conflict = changed.find((key) => defaults.settings[key] !== settings[key])
  if (conflict !== undefined) {
    refuse(
      `--${SETTING_FLAGS[conflict]} conflicts with a setting that is given by the library's name`,
      'Use either flags or the names of the library for these settings.',
    )
  }
  const reported = (Object.keys(protocol) as Setting[]).filter(
    (key) => typeof settings[key] === typeof protocol[key],
  )
  const actual = { ...protocol, ...Object.fromEntries(reported.map((key) => [key, settings[key]])) }
  if (actual.probeIntervalMs <= 0)
    refuse('a probe interval of 0 turns failure detection off', 'Use at least 1ms.')
  return actual
}
