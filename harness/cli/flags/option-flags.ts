/** Turns option definitions into oclif flags. oclif only splits the command line; the options validate the values. */
import { Flags, type Interfaces } from '@oclif/core'
import {
  flagName,
  type Input,
  type Option,
  type OptionTable,
  readOptions,
  type Values,
  withDefaults,
} from '../../machine/option.ts'

type Char = NonNullable<Interfaces.FlagInput[string]['char']>

export function flagsOf(table: OptionTable): Interfaces.FlagInput {
  return Object.fromEntries(
    Object.entries(table).map(([name, option]) => [flagName(name), flagOf(option)]),
  )
}

/** The options of `table` that the command line sets, not yet validated. */
export function inputOf(table: OptionTable, flags: Input): Input {
  const entries = Object.keys(table).map((name) => [name, flags[flagName(name)]])
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined))
}

export function valuesOf<Table extends OptionTable>(table: Table, flags: Input): Values<Table> {
  return withDefaults(table, readOptions(table, inputOf(table, flags)) as Partial<Values<Table>>)
}

/** The names of the options of `table` that the command line sets. */
export function givenNames(table: OptionTable, flags: Input): string[] {
  return Object.keys(inputOf(table, flags))
}

function flagOf(option: Option): Interfaces.FlagInput[string] {
  const { summary, description, group, char, placeholder, choices, kind } = option
  const help = {
    summary,
    ...(description && { description }),
    ...(group && { helpGroup: group }),
    ...(char && { char: char as Char }),
  }
  if (kind === 'switch') return Flags.boolean({ ...help, allowNo: option.negatable === true })
  const defaultInHelp = typeof option.default === 'function' ? undefined : option.default
  return {
    ...Flags.string({ ...help, defaultHelp: async () => defaultInHelp?.toString() }),
    ...(placeholder && { helpValue: placeholder }),
    ...(kind === 'repeatable' && { multiple: true, multipleNonGreedy: true }),
    // For help and completion only: the option validates the value, and suggests the nearest choice.
    ...(choices && {
      options: Object.defineProperty([...choices], 'includes', { value: () => true }),
    }),
  } as Interfaces.FlagInput[string]
}
