/**
 * Converts between options and the command lines that results record: `args` in survey.json and `command` in
 * check.json. It also reads the options that earlier releases stored, in a different form for each command.
 */
import { isDeepStrictEqual } from 'node:util'
import {
  flagName,
  type Input,
  type OptionTable,
  optionName,
  readOptions,
  refuse,
  setOptions,
  withDefaults,
} from '../machine/option.ts'
import { withScenario } from '../run/options/scenario.ts'
import { holding, SURVEY_FILE } from '../store/recorded-folders.ts'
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

/** The arguments and options of a measurement from an earlier release. `request` is from its `experiment.json`. */
export async function formerInvocation(
  folder: string,
  table: OptionTable,
  request: Input | undefined,
): Promise<Invocation | undefined> {
  if (holding(SURVEY_FILE)(folder)) {
    const { plan } = await (await import('../sweep/survey-store.ts')).readSurvey(folder)
    if (plan.request) return { args: plan.request.sides, input: plan.request.input }
    const { scenario } = parseCommandLine(table, plan.args).input
    return parseCommandLine(await withScenario(table, scenario), plan.args)
  }
  if (request === undefined) return undefined
  // `check` stored its argument as `subject`, and `overhead` stored its options by their flag names.
  const { subject, ...options } = request
  const entries = Object.entries(options).map(([name, value]) => [optionName(name), value])
  return { args: typeof subject === 'string' ? [subject] : [], input: Object.fromEntries(entries) }
}

/** Flags that earlier releases recorded too, although they affect only the output. */
const OUTPUT_FLAGS = /^(?:-q|--(?:quiet|open|ui|json|full))$/

/** The oldest sweeps stored only the command line, as it was typed. */
export function parseCommandLine(table: OptionTable, args: readonly string[]): Invocation {
  const sides: string[] = []
  const input: Record<string, unknown> = {}
  const words = [...args]
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === '--') sides.push(...words.splice(0))
    const [, flagWord = word, attachedValue] = /^(--[^=]*|-.)(?:=?(.+))?$/s.exec(word) ?? []
    const [name, option] =
      Object.entries(table).find(([name, { char, aliases = [], negatable }]) =>
        [flagName(name), ...aliases].some(
          (flag) =>
            flagWord === `--${flag}` ||
            flagWord === `-${char}` ||
            (negatable && flagWord === `--no-${flag}`),
        ),
      ) ?? []
    if (!word.startsWith('-')) sides.push(word)
    else if (option?.kind === 'switch' || OUTPUT_FLAGS.test(flagWord)) {
      if (name !== undefined) input[name] = !(option?.negatable && flagWord.startsWith('--no-'))
      // Short switches can be combined, as in -qm.
      if (attachedValue !== undefined) words.unshift(`-${attachedValue}`)
    } else {
      const text = attachedValue ?? words.shift()
      if (name !== undefined)
        input[name] = option?.kind === 'repeatable' ? [input[name] ?? [], text].flat() : text
    }
  }
  return { args: sides, input }
}
