/**
 * What a command line asks for: a command, the help of one, or the list of all. A word that is no command is one
 * error that names the command that was probably meant.
 */
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'

export type Call =
  | { readonly asks: 'list' }
  /** `id` is as oclif writes it: `flamegraph:diff`. */
  | { readonly asks: 'help' | 'command'; readonly id: string; readonly argv: readonly string[] }

const HELP = ['--help', '-h']

/** `ids` are those of all commands. */
export function readCall(argv: readonly string[], ids: readonly string[]): Call {
  const flags = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  const isHelp =
    argv[0] === 'help' || flags.some((word) => HELP.includes(word)) || argv[1] === 'help'
  const words = argv.filter((word) => !isHelp || (word !== 'help' && !HELP.includes(word)))
  const [name, ...rest] = words
  if (name === undefined) return { asks: 'list' }
  const asks = isHelp ? 'help' : 'command'
  const [own = '', ...added] = ownWordsFor(name)
  const nested = `${own}:${rest[0]}`
  if (ids.includes(nested)) return { asks, id: nested, argv: [...added, ...rest.slice(1)] }
  if (ids.includes(own)) return { asks, id: own, argv: [...added, ...rest] }
  throw noCommand(name, rest, ids)
}

function noCommand(name: string, rest: readonly string[], ids: readonly string[]): UserError {
  if (name.startsWith('-')) {
    return new UserError(`missing command before ${name}`, {
      suggestion: `The command comes first, as in: swimbench run ${[name, ...rest].join(' ')}`,
      exitCode: 2,
    })
  }
  return new UserError(`unknown command ${name}`, {
    suggestion: entry(MEANT, name) ?? likeness(name, ids),
    exitCode: 2,
  })
}

function likeness(name: string, ids: readonly string[]): string {
  const names = [...ids.filter((id) => !id.includes(':')), ...OTHER_NAMES]
  const near = closest(name, names) ?? names.find((one) => name.length > 2 && one.startsWith(name))
  if (near === undefined) return 'swimbench --help lists all commands.'
  return `Did you mean swimbench ${ownWordsFor(near)[0]}?`
}

/** Former names and those of other tools, with the words that take their place. They work like our own, and no list shows them. */
const SAME: Readonly<Record<string, readonly string[]>> = {
  // What these commands were called before.
  'analyze-trace': ['trace-syscalls'],
  floor: ['bare-rtt'],
  runs: ['report', '--runs-and-captures'],
  visualize: ['report', '--charts'],
  // What newcomers try.
  bench: ['run'],
  benchmark: ['run'],
  diff: ['compare'],
  list: ['report'],
  ls: ['report'],
  profile: ['flamegraph'],
  strace: ['trace-syscalls'],
  trace: ['trace-syscalls'],
}

const START = 'swimbench run measures a cluster; swimbench cluster starts an interactive one.'
const PROMPT = 'Run swimbench cluster, then type this command at its prompt.'

/** Names that could mean more than one thing here, or none, and where to go instead. */
const MEANT: Readonly<Record<string, string>> = {
  start: START,
  up: START,
  test: 'swimbench check tests an implementation for correctness; swimbench run measures a cluster.',
  init: 'There is nothing to set up: swimbench run measures a cluster.',
  install: 'swimbench doctor lists missing tools and how to install them.',
  crash: 'swimbench run --scenario crash measures how crashes are detected.',
  kill: PROMPT,
  pause: PROMPT,
  status: PROMPT,
  stop: 'Press Ctrl-C to stop a running command.',
  join: 'swimbench agent --join ADDRESS runs a member that joins a cluster.',
  open: "swimbench report latest --open opens the last run's report.",
}

export const OTHER_NAMES: readonly string[] = Object.keys(SAME)

/** The swimbench names that correspond to what a user typed as `name`. */
export function ownWordsFor(name: string): readonly string[] {
  return entry(SAME, name) ?? [name]
}

/** People can type `constructor`, too. */
function entry<Value>(table: Readonly<Record<string, Value>>, name: string): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined
}
