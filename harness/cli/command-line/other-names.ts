/**
 * What else people call our commands: names that these once had, and names that other tools have for the same.
 * They work like our own, with the same flags, and no list shows them.
 */

/** Each with the words that take its place. */
const SAME: Readonly<Record<string, readonly string[]>> = {
  // What these commands were called before.
  'analyze-trace': ['trace-syscalls'],
  floor: ['bare-rtt'],
  runs: ['report'],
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

/** Our own words for what somebody calls `name`. */
export function ownWordsFor(name: string): readonly string[] {
  return entry(SAME, name) ?? [name]
}

/** Where to go for somebody who asked for `name`, which is no command. */
export function adviceFor(name: string): string | undefined {
  return entry(MEANT, name)
}

/** People can type `constructor`, too. */
function entry<Value>(table: Readonly<Record<string, Value>>, name: string): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined
}
