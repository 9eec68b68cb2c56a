/**
 * The adapter for any program, given as the command that starts one member, `./mine --bind {address} --join {seeds}`, or as a
 * command for each. No command is passed to a shell. `cluster/recipe/` finds out where the members can run.
 */

import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { findProgram } from '../machine/command.ts'
import { commandWords, splitVariables } from '../machine/command-words.ts'
import { checkoutAround, isWithin } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import type { Member } from './adapter.ts'
import { type Filling, fillCommand } from './fill-command.ts'
import { isProgramFile } from './fingerprint.ts'
import { fromAdapter } from './from-adapter.ts'
import type { Implementation, MemberOptions, Overridable, Setting } from './implementation.ts'
import { ObservedCommand } from './observed-command.ts'
import { isRunner, launchedName, programName } from './program-name.ts'
import {
  commandsIn,
  hasPlaceholder,
  membersMaxOf,
  PLACEHOLDER,
  requireCommandsFor,
  SEED_PLACEHOLDERS,
} from './typed-commands.ts'

const OVERRIDABLE: readonly Overridable[] = ['key', 'name', 'advertise']
const KEY_BYTES = 32

/** Members run in `folder`, and relative paths in the commands start there. The default is the working directory. */
export function commandLine(text: string, folder?: string): Implementation {
  const commands = commandsIn(text)
  for (const command of commands) validate(command, folder)
  const allWords = commands.map((command) =>
    commandWords(withoutShell(command, folder)).map((word) => inFolder(word, folder)),
  )
  const placeholders = placeholdersIn(text)
  // The first command may start only an introducer.
  const words = allWords.at(-1) ?? []
  const isFile = (word: string): boolean => word.includes('/') && existsSync(word)
  const files = [...new Set(allWords.flatMap((one) => one.find(isFile) ?? []))]
  // A commit's checkout has another name than the project.
  const launched = launchedName(words, process.cwd())
  const formerName = launched && programName(words)
  const clusterKey = randomBytes(KEY_BYTES).toString('base64')
  const command = (member: Member, filling: Omit<Filling, 'clusterKey'> = {}): string[] =>
    fillCommand(allWords[commandIndexOf(text, member)] ?? words, member, { ...filling, clusterKey })
  const implementation = fromAdapter({
    name: launched ?? programName(words),
    settings: placeholders.filter((name): name is Setting => name in PRESETS.default),
    overridable: OVERRIDABLE.filter((setting) => placeholders.includes(setting)),
    prepare: () => ({ program: words, cwd: folder, files, checkout: codeFolder(allWords, folder) }),
    command,
  })
  return {
    ...implementation,
    async open(...request) {
      const program = await implementation.open(...request)
      const start = (options: MemberOptions) => {
        const member = program.adapted?.member(options) as Member
        const [file = '', ...args] = command(member, options)
        return { file, args, ...(folder !== undefined && { cwd: folder }) }
      }
      return { ...program, formerName, start, typedCommand: text, observed: new ObservedCommand() }
    },
  }
}

/** Which of the commands starts this member. A first member that restarts has a cluster to join, and so does what the last one did. */
export function commandIndexOf(text: string, member: Pick<Member, 'index' | 'seeds'>): number {
  const commands = commandsIn(text)
  const last = commands.length - 1
  requireCommandsFor(member.index + 1, text)
  const [first = ''] = commands
  const isFounder = !hasPlaceholder(first, ...SEED_PLACEHOLDERS)
  const mayJoin = hasPlaceholder(first, 'address', 'port') && membersMaxOf(text) === undefined
  const rejoins = member.index === 0 && member.seeds.length > 0 && isFounder && mayJoin
  return rejoins ? last : Math.min(member.index, last)
}

/** Puts `env` before leading variables, unless the first word is the path of a program, such as `mode=fast/mine`. */
export function withoutShell(text: string, folder = '.'): string {
  if (existsSync(resolve(folder, commandWords(text)[0] ?? ''))) return text
  const { prefix, command } = splitVariables(text)
  return prefix + command
}

/** The folder whose commit is that of the program. An interpreter may be in a clone of its own, and an installed program has none. */
function codeFolder(commands: readonly string[][], folder = '.'): string | undefined {
  const words = commands.flat().flatMap((word) => [word, ...word.split(/\s+/)])
  const paths = words.filter((word) => !isRunner(word)).map((word) => resolve(folder, word))
  const code = paths.filter((one) => isProgramFile(one) || (/\.jar$/.test(one) && existsSync(one)))
  const own = code.find((path) => isWithin(checkoutAround(folder) ?? folder, path)) ?? code[0]
  if (own !== undefined) return dirname(own)
  return words.some(isRunner) ? resolve(folder) : undefined
}

/** Makes the path of a file in `folder` absolute, so that it can be mapped to its copy on remote hosts. */
function inFolder(word: string, folder: string | undefined): string {
  if (folder === undefined || !word.includes('/')) return word
  const path = resolve(folder, word)
  return existsSync(path) ? path : word
}

function placeholdersIn(text: string): string[] {
  return [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
}

function validate(command: string, folder: string | undefined): void {
  const validNames = new Set([
    'address',
    'host',
    'port',
    ...SEED_PLACEHOLDERS,
    'index',
    'dataDir',
    ...OVERRIDABLE,
    ...Object.keys(PRESETS.default),
  ])
  const invalidName = placeholdersIn(command).find((name) => !validNames.has(name))
  if (invalidName !== undefined) {
    refuse(
      `the command ${JSON.stringify(command)} has an unknown {${invalidName}}`,
      "Write it as './mine --bind {address} --join {seeds}', or with {seed} for exactly one seed. Other placeholders: {host}, {port}, {index}, {seedHost}, {seedPort}, {peers}, {seedPorts}, {peerPorts}, {name}, {advertise}, {key}, {dataDir} and settings such as {probeIntervalMs}.",
    )
  }
  // Among the variables may be another PATH.
  if (!command.includes('PATH='))
    requireOnPath(commandWords(splitVariables(command).command)[0] ?? '', folder)
}

/** Rejects a bare program name that is a file in `folder` but is not on the PATH, where it would be looked up. */
function requireOnPath(program: string, folder = '.'): void {
  if (program.includes('/') || findProgram(program) !== undefined) return
  if (!existsSync(resolve(folder, program))) return
  const suggestion = `To run the file in this directory, write ./${program}.`
  refuse(`${program} is not on the PATH`, suggestion)
}
