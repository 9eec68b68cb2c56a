/**
 * Determines whether a command line asks for a command, a command's help or the list of commands. An unknown command
 * gets an error that suggests the closest one.
 */

import { closest } from '../../machine/closest.ts'
import { refuse } from '../../machine/option.ts'

export type Call =
  | { readonly asks: 'list' }
  /** `id` is in oclif's form, such as `flamegraph:diff`. */
  | {
      readonly asks: 'short-help' | 'help' | 'command'
      readonly id: string
      readonly argv: readonly string[]
    }

const HELP = ['--help', '-h']

/** Whether the command line asks for help or for the list of commands, and so runs none. */
export function asksForHelp(argv: readonly string[]): boolean {
  return (
    argv.length === 0 ||
    argv.slice(0, 2).includes('help') ||
    flagsIn(argv).some((word) => HELP.includes(word))
  )
}

function flagsIn(argv: readonly string[]): readonly string[] {
  return argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
}

/** `ids` are the ids of all commands. */
export function readCall(argv: readonly string[], ids: readonly string[]): Call {
  const flags = flagsIn(argv)
  const isHelp = asksForHelp(argv)
  const words = argv.filter((word) => !isHelp || (word !== 'help' && !HELP.includes(word)))
  const [name, ...rest] = words
  if (name === undefined) return { asks: 'list' }
  const help = flags.includes('-h') && !flags.includes('--help') ? 'short-help' : 'help'
  const asks = isHelp ? help : 'command'
  const commandName = commandNamed(name)
  const subcommandId = `${commandName}:${rest[0]}`
  if (ids.includes(subcommandId)) return { asks, id: subcommandId, argv: rest.slice(1) }
  if (ids.includes(commandName)) return { asks, id: commandName, argv: rest }
  if (name.startsWith('-')) {
    const suggestion = `The command comes first, as in: swimbench run ${words.join(' ')}`
    refuse(`missing command before ${name}`, suggestion)
  }
  refuse(`unknown command ${name}`, entry(HINTS, name) ?? suggestSimilar(name, ids))
}

function suggestSimilar(name: string, ids: readonly string[]): string {
  const names = [...ids.filter((id) => !id.includes(':')), ...OTHER_NAMES]
  const closestName =
    closest(name, names) ?? names.find((one) => name.length > 2 && one.startsWith(name))
  if (closestName === undefined) return 'swimbench --help lists all commands.'
  return `Did you mean swimbench ${commandNamed(closestName)}?`
}

/** Hidden aliases: names from other tools that newcomers try, each with our command. */
const ALIASES: Readonly<Record<string, string>> = {
  bench: 'run',
  benchmark: 'run',
  diff: 'compare',
  list: 'report',
  ls: 'report',
  profile: 'flamegraph',
  strace: 'trace-syscalls',
  trace: 'trace-syscalls',
}

const START_HINT = 'swimbench run measures a cluster; swimbench cluster starts an interactive one.'
const PROMPT_HINT = 'Run swimbench cluster, then type this command at its prompt.'

/** Names that are ambiguous or have no equivalent command, each with a hint. */
const HINTS: Readonly<Record<string, string>> = {
  start: START_HINT,
  up: START_HINT,
  test: 'swimbench check tests an implementation for correctness; swimbench run measures a cluster.',
  init: 'There is nothing to set up: swimbench run measures a cluster.',
  install: 'swimbench doctor lists missing tools and how to install them.',
  crash: 'swimbench run --scenario crash measures how crashes are detected.',
  kill: PROMPT_HINT,
  pause: PROMPT_HINT,
  status: PROMPT_HINT,
  stop: 'Press Ctrl-C to stop a running command.',
  join: 'swimbench agent --join ADDRESS runs a member that joins a cluster.',
  open: "swimbench report latest --open opens the last run's report.",
}

export const OTHER_NAMES: readonly string[] = Object.keys(ALIASES)

/** Expands an alias into a command name. Any other name is returned unchanged. */
export function commandNamed(name: string): string {
  return entry(ALIASES, name) ?? name
}

/** Ignores inherited properties, because a user can type `constructor`. */
function entry<Value>(table: Readonly<Record<string, Value>>, name: string): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined
}
