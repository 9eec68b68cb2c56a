/** Chooses the subject of a command that names none. */
import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { isMasked } from '../machine/credentials.ts'
import { checkoutAround } from '../machine/files/read.ts'
import { nearestRun } from '../machine/last-command.ts'
import { flagName, type Input, refuse } from '../machine/option.ts'
import { ADAPTER_FILE, hasAdapter, nearestFolder } from './project-folder.ts'
import { implementationIn } from './registry.ts'
import { commandsIn, quotedCommands } from './typed-commands.ts'

export type ResolvedSubject = {
  /** Undefined stands for the built-in agent. */
  readonly spec: string | undefined
  /** Where the members start, if that is above the working directory. */
  readonly folder?: string
  /** The options of the last run's cluster that the caller has not set. */
  readonly cluster: Input
}

/** This file is in every checkout of swimbench, whose program is the built-in agent. */
const OWN_AGENT = 'agent/protocol/presets.ts'
/** With these, the last run's options would describe another kind of cluster. */
const OTHER_CLUSTERS = ['peers', 'hosts', 'launcher']

/** The argument, or else the adapter, the last `run`, or the built-in agent. `input` has the options that are set. */
export async function resolveSubject(
  spec: string | undefined,
  input: Input,
  note: (text: string) => void,
): Promise<ResolvedSubject> {
  const isOpen = (spec ?? nearestFolder('.', hasAdapter)) === undefined && !isInSwimbench()
  const last = isOpen ? await nearestRun('.') : undefined
  if (last === undefined) return { spec: subjectOrDefault(spec, note), cluster: {} }
  const { command, folder, options } = last
  if (isMasked(command)) {
    refuse(
      'the command of the last run in this folder has credentials, which are not stored',
      `Add this, and fill in the credentials: ${quotedCommands(command)}`,
    )
  }
  const isSet = (name: string): boolean => input[name] !== undefined
  const kept = Object.entries(options).filter(([name]) => ![name, ...OTHER_CLUSTERS].some(isSet))
  const flags = kept.flatMap(([name, value]) => [`--${flagName(name)}`, String(value)])
  for (const line of describeLastRun(command, flags, folder)) note(line)
  const isHere = relative('.', folder) === ''
  return { spec: command, ...(!isHere && { folder }), cluster: Object.fromEntries(kept) }
}

/** The user has not typed these now, so they are printed before they run. */
export function describeLastRun(
  command: string,
  flags: readonly string[],
  folder: string,
): string[] {
  const place = relative('.', folder) || 'this folder'
  return [
    commandsIn(command).length > 1
      ? `Using the commands of the last run in ${place}: ${quotedCommands(command)}`
      : `Using the command of the last run in ${place}: ${command}`,
    ...(flags.length === 0 ? [] : [`It had: ${flags.map(shellWord).join(' ')}`]),
  ]
}

export function isInSwimbench(): boolean {
  const repository = checkoutAround('.')
  return repository !== undefined && existsSync(join(repository, OWN_AGENT))
}

/**
 * The same without the last run, whose command a simulation cannot start. In a library's checkout, a note says so if
 * that checkout is not what will be measured.
 */
export function subjectOrDefault(
  spec: string | undefined,
  note: (text: string) => void,
): string | undefined {
  const project = spec === undefined ? nearestFolder('.', hasAdapter) : undefined
  if (project !== undefined) {
    note(`Using ${join(project, ADAPTER_FILE)}.`)
    return project
  }
  const checkout = nearestFolder('.', (folder) => implementationIn(folder) !== undefined)
  const library = checkout && implementationIn(checkout)?.name
  if (library && (spec === undefined || spec === library)) {
    const measured = spec === undefined ? "swimbench's built-in agent" : `a release of ${library}`
    note(
      `Warning: this measures ${measured}, not your checkout of ${library}. To measure the checkout, pass "${checkout}" as the subject.`,
    )
  }
  return spec
}
