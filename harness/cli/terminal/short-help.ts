/** What `-h` prints: one screen, from the same definitions of a command and its options as `--help`. */
import type { Command } from '@oclif/core'
import type { Layout } from './paint.ts'
import { widthOf, wrap } from './text.ts'

type Flag = Command.Flag.Cached

const EXAMPLES_SHOWN = 3
const INDENT = '  '
const GAP = '  '
/** A longer label gets a line of its own, so that it does not squeeze the other descriptions. */
const LABEL_COLUMNS_MAX = 26

/**
 * Shows a command's first examples and the flags in its static `mainFlags`. A command without that list has so few
 * flags that all are shown.
 */
export function shortHelp(command: Command.Loadable, layout: Layout): string {
  const name = `swimbench ${command.id.replaceAll(':', ' ')}`
  const flags = Object.values(command.flags).filter(({ hidden }) => !hidden)
  const shownFlags = mainFlagsOf(command) ?? flags
  const heading = (title: string): string[] => ['', layout.paint('bold', title)]
  const rest =
    shownFlags.length < flags.length
      ? `${name} --help explains all ${flags.length} flags.`
      : `${name} --help has the details.`
  return [
    ...wrap(command.summary ?? command.description ?? '', layout.columns),
    ...heading('USAGE'),
    `${INDENT}${name} ${usageOf(command)}`,
    ...argumentLines(command, layout),
    ...heading('EXAMPLES'),
    ...[command.examples ?? []]
      .flat()
      .slice(0, EXAMPLES_SHOWN)
      .flatMap((example) => exampleLines(example, command.id, layout)),
    ...heading('FLAGS'),
    ...described(shownFlags.map(flagRow), layout),
    '',
    ...wrap(rest, layout.columns),
  ].join('\n')
}

function mainFlagsOf(command: Command.Loadable): Flag[] | undefined {
  const names = command['mainFlags'] as readonly string[] | undefined
  return names?.map((name) => {
    const flag = command.flags[name]
    if (flag === undefined) throw new Error(`${command.id} has no flag --${name}`)
    return flag
  })
}

/** What follows the command's name. */
function usageOf({ id, usage, args }: Command.Loadable): string {
  if (typeof usage === 'string') return usage.slice(id.length).trim()
  const names = Object.values(args).map(({ name, required }) =>
    required ? name.toUpperCase() : `[${name.toUpperCase()}]`,
  )
  return [...names, '[FLAGS]'].join(' ')
}

type Row = { readonly label: string; readonly text: string }

/** A single argument needs no label. The usage line may name each of its forms instead. */
function argumentLines({ args }: Command.Loadable, layout: Layout): string[] {
  const rows = Object.values(args).map(({ name, description = '' }) => ({
    label: name.toUpperCase(),
    text: description,
  }))
  if (rows.length > 1) return described(rows, layout)
  return rows.flatMap(({ text }) => wrap(text, layout.columns, INDENT + INDENT))
}

function flagRow(flag: Flag): Row {
  const short = flag.char === undefined ? '' : `-${flag.char}, `
  const text = flag.summary ?? flag.description ?? ''
  if (flag.type === 'boolean')
    return { label: `${short}--${flag.allowNo ? '[no-]' : ''}${flag.name}`, text }
  const value = [flag.helpValue ?? flag.options?.join('|') ?? '<value>'].flat().join(' ')
  return {
    label: `${short}--${flag.name} ${value}`,
    text: flag.default === undefined ? text : `${text} [default: ${flag.default}]`,
  }
}

function described(rows: readonly Row[], { columns, paint }: Layout): string[] {
  const widths = rows.map(({ label }) => widthOf(label))
  const labelColumns = Math.max(0, ...widths.filter((width) => width <= LABEL_COLUMNS_MAX))
  const hanging = INDENT + ' '.repeat(labelColumns) + GAP
  return rows.flatMap(({ label, text }) => {
    const start = INDENT + paint('cyan', label)
    const padding = labelColumns - widthOf(label)
    const [first = '', ...others] = text.split('\n')
    const rest = others.flatMap((paragraph) => wrap(paragraph, columns, hanging))
    if (padding < 0) return [start, ...wrap(first, columns, hanging), ...rest]
    return [...wrap(first, columns, start + ' '.repeat(padding) + GAP, hanging), ...rest]
  })
}

/** The command is never wrapped, so that it can be copied. */
export function exampleLines(
  example: Command.Example,
  id: string,
  { columns, paint }: Layout,
  indent: string = INDENT,
): string[] {
  const { description, command } =
    typeof example === 'string' ? { description: undefined, command: example } : example
  const comment = description === undefined ? [] : wrap(description, columns, `${indent}# `)
  const typed = command
    .replaceAll('<%= config.bin %>', 'swimbench')
    .replaceAll('<%= command.id %>', id.replaceAll(':', ' '))
  return [...comment.map((line) => paint('dim', line)), indent + typed]
}
