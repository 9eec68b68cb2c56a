/** `--cost` in `compare` and `bisect`: the option, and which other options go with it. */

import type { CostSubjects } from '../cost/cost-setup.ts'
import { maskCommand } from '../machine/credentials.ts'
import {
  flagName,
  type Given,
  type Input,
  type OptionTable,
  refuse,
  toggle,
} from '../machine/option.ts'
import { type interleavedOptions, projectFrom } from '../measurements/options.ts'
import { flagWords } from '../measurements/recorded-command.ts'
import { protocolOptions, settingsRequest } from '../run/options/protocol.ts'

export const costOption = toggle(
  'Count what one member spends in a large cluster. The counts are of instructions, allocations, memory, system calls and bytes.',
  {
    description:
      'Both builds get the same work: joins, idle cycles, state syncs, updates, suspicions and turnover. Leaks count too. Without Valgrind, CPU time stands in for instructions. --peers or --nodes sets the size.',
  },
)

/** The options that decide what is measured, and which change counts. */
const REPEATED_OPTIONS = [
  'margin',
  'peers',
  'nodes',
  'build',
  'start',
  'serial',
  'network',
  ...Object.keys(protocolOptions),
]

/** The flags of a comparison that the bisection between its sides needs too. */
export function bisectFlagsFrom(table: OptionTable, input: Input): string[] {
  const repeated = Object.entries(input).filter(([name]) => REPEATED_OPTIONS.includes(name))
  return flagWords(table, Object.fromEntries(repeated)).map(maskCommand)
}

/** `own` are the further options that the command takes with `--cost`. */
export function costSubjectsFrom(
  given: Given<typeof interleavedOptions>,
  own: readonly string[],
): Pick<CostSubjects, 'size' | 'project' | 'settings' | 'isSerial' | 'network'> {
  const allowed = ['cost', 'seed', 'out', 'resume', ...REPEATED_OPTIONS, ...own]
  const conflict = Object.keys(given).find((name) => !allowed.includes(name))
  if (conflict !== undefined) {
    refuse(
      `--cost cannot be used with --${flagName(conflict)}`,
      '--cost chooses its own work and measures. Remove one of the two flags.',
    )
  }
  return {
    size: { peers: given.peers, nodes: given.nodes },
    project: projectFrom(given),
    settings: settingsRequest(given),
    isSerial: given.serial,
    network: given.network,
  }
}
