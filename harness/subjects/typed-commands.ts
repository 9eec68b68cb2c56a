/** The commands that a user typed as the subject. Several are kept as one text, so that a subject is a string wherever it is passed or stored. */
import { statSync } from 'node:fs'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { command, type Option, refuse } from '../machine/option.ts'
import { readText, unlessGone } from '../machine/process-info.ts'

/** A line with only a semicolon is valid neither in a command nor in a shell script that it quotes. */
const SEPARATOR = '\n;\n'
export const PLACEHOLDER = /\{(\w+)\}/g
export const SEED_HOST_PLACEHOLDERS = ['seeds', 'peers', 'seed', 'seedHost']
export const SEED_PLACEHOLDERS = [...SEED_HOST_PLACEHOLDERS, 'seedPorts', 'peerPorts', 'seedPort']
export const USUAL_MEMBERS = 4
/** The key that every Compose file or Kubernetes manifest has, in YAML or JSON. */
const MANIFEST_KEY = /^(?: *")?(?:services|apiVersion)"?:|[{,]"apiVersion":/m
const MANIFEST_BYTES_MAX = 1024 ** 2

export function joinCommands(commands: readonly string[]): string {
  return commands.join(SEPARATOR)
}

/** The subject that the arguments of a command line name. Several must all be commands, and not the words of one without quotes. */
export function subjectIn(args: readonly string[]): string | undefined {
  for (const path of args) refuseManifest(path)
  const isCommand = (text: string): boolean => /[\s{]/.test(text) || isExecutableFile(text)
  const stray = args.length > 1 ? args.toReversed().find((one) => !isCommand(one)) : undefined
  if (stray !== undefined) {
    refuse(
      `unexpected argument ${stray}`,
      "Put a command in quotes, as in './mine --port {port}'. Several commands start a member each.",
    )
  }
  return args.length === 0 ? undefined : joinCommands(args)
}

/** Goes by the content, because a manifest may have any name and mode. */
function refuseManifest(path: string): void {
  const stats = unlessGone(undefined, () => statSync(path))
  const text = stats?.isFile() && stats.size < MANIFEST_BYTES_MAX ? readText(path) : ''
  const isProgram = /^#!|\0/.test(text) || /\.[cm]?[jt]s$/.test(path)
  const key = isProgram ? undefined : MANIFEST_KEY.exec(text)?.[0]
  if (key === undefined) return
  refuse(
    `${path} is a ${key.includes('services') ? 'Compose file' : 'Kubernetes manifest'}, and swimbench starts programs, not containers`,
    "Give one container's command instead, with placeholders for its host names and ports: './mine --bind {address} --join {seed}'.",
  )
}

function isExecutableFile(path: string): boolean {
  const stats = path.includes('/') ? statSync(path, { throwIfNoEntry: false }) : undefined
  return stats?.isFile() === true && (stats.mode & 0o111) !== 0
}

/** An option for a subject, which may be repeated for several commands. */
export function commands(summary: string, details: Parameters<typeof command>[1]): Option<string> {
  const one = command(summary, details)
  const parse = (texts: readonly string[]) =>
    subjectIn(texts.map((text) => one.parse([text]))) ?? ''
  return { ...one, kind: 'repeatable', parse }
}

export function commandsIn(subject: string): string[] {
  return subject.split(SEPARATOR)
}

export function mapCommands(subject: string, change: (command: string) => string): string {
  return joinCommands(commandsIn(subject).map(change))
}

/** The subject as the arguments of a command line, each after `flag` if there is one. */
export function quotedCommands(subject: string, flag?: string): string {
  return commandsIn(subject)
    .flatMap((command) => [flag ?? [], shellWord(command)].flat())
    .join(' ')
}

export function hasPlaceholder(command: string, ...names: readonly string[]): boolean {
  return names.some((name) => command.includes(`{${name}}`))
}

/** The number of members that the commands can start. Undefined if the last one can be repeated. */
export function membersMaxOf(subject = ''): number | undefined {
  const commands = commandsIn(subject)
  const isRepeated = commands.length === 1 || commands.at(-1)?.match(PLACEHOLDER) !== null
  return isRepeated ? undefined : commands.length
}

export function requireCommandsFor(members: number, subject: string | undefined): void {
  const membersMax = membersMaxOf(subject) ?? members
  if (members <= membersMax) return
  refuse(
    `there are commands for ${membersMax} members, and ${members} are needed`,
    'Add commands, or write the last one with placeholders such as {port}, so that it can be repeated.',
  )
}

/** The size of the cluster that several commands describe. Undefined if the usual size suits the subject. */
export function membersOf(subject = ''): number | undefined {
  const { length } = commandsIn(subject)
  return membersMaxOf(subject) ?? (length > USUAL_MEMBERS ? length : undefined)
}
