/**
 * Converts between options and the command lines that results record: `args` in survey.json and `command` in
 * check.json.
 */
import { isDeepStrictEqual } from 'node:util'
import {
  flagName,
  type Input,
  type OptionTable,
  readOptions,
  refuse,
  setOptions,
  withDefaults,
} from '../machine/option.ts'
import { commandsIn } from '../subjects/typed-commands.ts'
import { type Invocation, storable } from './experiment/storage.ts'

export function flagWords(table: OptionTable, input: Input): string[] {
  return setOptions(table, input).flatMap(({ name, option, texts }) => {
    const flag = flagName(name)
    if (option.kind === 'switch') return `--${texts[0] === 'yes' ? '' : 'no-'}${flag}`
    return texts.flatMap(commandsIn).flatMap((text) => [`--${flag}`, text])
  })
}

/** A resumed sweep may repeat its sides and options, but may change only the options in `changeable`. */
export function refuseChangedOptions(
  table: OptionTable,
  { seed, rounds }: { readonly seed: number; readonly rounds: number },
  stored: Invocation,
  current: Invocation,
  changeable: readonly string[],
): void {
  const defaulted = withDefaults(table, readOptions(table, stored.input))
  const before: Input = storable({ ...defaulted, sides: stored.args, seed, blocks: rounds })
  const after: Input = storable({ sides: current.args, ...readOptions(table, current.input) })
  const changed = Object.keys(after).find(
    (name) => !changeable.includes(name) && !isDeepStrictEqual(after[name], before[name]),
  )
  if (changed === undefined) return
  refuse(
    `${changed === 'sides' ? 'the sides' : `--${flagName(changed)}`} cannot be changed with --resume`,
    'Leave it out, or start again without --resume.',
  )
}
