/** A command's help, from the definitions of the command and its options: one screen for `-h`, and everything for `--help`. */
import type { Command } from '@oclif/core'
import type { Layout } from './paint.ts'
import { widthOf, wrap } from './text.ts'

type Flag = Command.Flag.Cached
/** Each line of `text` is a paragraph. */
type Row = { readonly label: string; readonly text: string }

const EXAMPLES_SHOWN = 3
const INDENT = '  '
const GAP = '  '
/** A longer label gets a line of its own, so that it does not squeeze the other descriptions. */
const LABEL_COLUMNS_MAX = 26
const SENTENCE_END = /(?<=\.) (?=[A-Z])/
/** The settings of the protocol are many, and are rarely needed. */
const LAST_GROUPS = ['GLOBAL', 'PROTOCOL']

/**
 * Shows a command's first examples, and the first sentence about each flag in its static `mainFlags`. A command without
 * that list has so few flags that all are shown, with their whole summaries.
 */
export function shortHelp(command: Command.Loadable, layout: Layout): string {
  const name = nameOf(command)
  const flags = visibleFlags(command)
  const rows =
    mainFlagsOf(command)?.map((flag) => flagRow(flag, firstSentence(flag), layout)) ??
    flags.map((flag) => flagRow(flag, summaryOf(flag), layout))
  const rest =
    rows.length < flags.length
      ? `${name} --help explains all ${flags.length} flags.`
      : `${name} --help has the details.`
  return [
    ...wrap(summaryOf(command), layout.columns),
    ...section('USAGE', usageLines(command, layout), layout),
    ...section('EXAMPLES', exampleLines(command, layout, EXAMPLES_SHOWN), layout),
    ...section('FLAGS', described(rows, layout), layout),
    '',
    ...wrap(rest, layout.columns),
  ].join('\n')
}

/** Opens with the description and the flags of the short help. `commands` has all commands, for the list of subcommands. */
export function fullHelp(
  command: Command.Loadable,
  commands: readonly Command.Loadable[],
  layout: Layout,
): string {
  const flagSection = (title: string, flags: readonly Flag[]): string[] => {
    const rows = flags.map((flag) => flagRow(flag, summaryOf(flag), layout, detailsOf(flag)))
    return section(title, described(rows, layout), layout)
  }
  const flags = visibleFlags(command)
  const main = mainFlagsOf(command)
  const groups = Map.groupBy(
    main === undefined ? [] : flags.filter((flag) => !main.includes(flag)),
    ({ helpGroup = 'other' }) => helpGroup.toUpperCase(),
  )
  const subcommands = commands
    .filter(({ id, hidden }) => !hidden && id.startsWith(`${command.id}:`))
    .map((one) => ({ label: nameOf(one), text: summaryOf(one) }))
  const description = detailsOf(command).flatMap((text) => ['', ...wrap(text, layout.columns)])
  return [
    ...wrap(summaryOf(command), layout.columns),
    ...description,
    ...section('USAGE', usageLines(command, layout), layout),
    ...flagSection(main === undefined ? 'FLAGS' : 'COMMON FLAGS', main ?? flags),
    ...section('EXAMPLES', exampleLines(command, layout), layout),
    ...section('COMMANDS', described(subcommands, layout), layout),
    ...[...groups]
      .sort(([a], [b]) => LAST_GROUPS.indexOf(a) - LAST_GROUPS.indexOf(b))
      .flatMap(([group, members]) => flagSection(`${group} FLAGS`, members)),
  ].join('\n')
}

function section(title: string, lines: readonly string[], { paint }: Layout): string[] {
  return lines.length === 0 ? [] : ['', paint('bold', title), ...lines]
}

function nameOf({ id }: Command.Loadable): string {
  return `swimbench ${id.replaceAll(':', ' ')}`
}

function summaryOf({ summary, description }: Command.Loadable | Flag): string {
  return summary ?? description ?? ''
}

function firstSentence(flag: Flag): string {
  return summaryOf(flag).split(SENTENCE_END)[0] ?? ''
}

/** The paragraphs that follow the summary. */
function detailsOf({ summary, description }: Command.Loadable | Flag): string[] {
  return summary === undefined || description === undefined ? [] : description.split(/\n+/)
}

function visibleFlags({ flags }: Command.Loadable): Flag[] {
  return Object.values(flags).filter(({ hidden }) => !hidden)
}

function mainFlagsOf(command: Command.Loadable): Flag[] | undefined {
  const names = command['mainFlags'] as readonly string[] | undefined
  return names?.map((name) => {
    const flag = command.flags[name]
    if (flag === undefined) throw new Error(`${command.id} has no flag --${name}`)
    return flag
  })
}

function usageLines(command: Command.Loadable, layout: Layout): string[] {
  const usage = `${nameOf(command)} ${usageOf(command)}`
  return [
    ...wrap(usage, layout.columns, INDENT, INDENT + INDENT),
    ...argumentLines(command, layout),
  ]
}

/** What follows the command's name. */
function usageOf({ id, usage, args }: Command.Loadable): string {
  if (typeof usage === 'string') return usage.slice(id.length).trim()
  const names = Object.values(args).map(({ name, required }) =>
    required ? name.toUpperCase() : `[${name.toUpperCase()}]`,
  )
  return [...names, '[FLAGS]'].join(' ')
}

/** A single argument needs no label. The usage line may name each of its forms instead. */
function argumentLines({ args }: Command.Loadable, layout: Layout): string[] {
  const rows = Object.values(args).map(({ name, description = '', default: value }) => ({
    label: name.toUpperCase(),
    text: withDefault(description, value),
  }))
  if (rows.length > 1) return described(rows, layout)
  return rows.flatMap(({ text }) => wrap(text, layout.columns, INDENT + INDENT))
}

function flagRow(flag: Flag, summary: string, { columns }: Layout, details: string[] = []): Row {
  const short = flag.char === undefined ? '' : `-${flag.char}, `
  if (flag.type === 'boolean') {
    const label = `${short}--${flag.allowNo ? '[no-]' : ''}${flag.name}`
    return { label, text: [summary, ...details].join('\n') }
  }
  const name = `${short}--${flag.name}`
  const value = [flag.helpValue ?? flag.options?.join('|') ?? '<value>'].flat().join(' ')
  const text = [withDefault(summary, flag.default), ...details].join('\n')
  if (flag.options === undefined || widthOf(`${INDENT}${name} ${value}`) <= columns)
    return { label: `${name} ${value}`, text }
  return { label: `${name} <value>`, text: `${text}\nOne of ${flag.options.join(', ')}.` }
}

function withDefault(text: string, value: unknown): string {
  if (value === undefined) return text
  // After a list of choices, it would seem to belong to the last one.
  return `${text}${text.includes('\n') ? '\n' : ' '}[default: ${value}]`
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

/** A command is never wrapped, so that it can be copied. */
function exampleLines(
  { examples = [], id }: Command.Loadable,
  { columns, paint }: Layout,
  countMax?: number,
): string[] {
  return examples.slice(0, countMax).flatMap((example) => {
    const { description, command } =
      typeof example === 'string' ? { description: undefined, command: example } : example
    const comment = description === undefined ? [] : wrap(description, columns, `${INDENT}# `)
    const typed = command
      .replaceAll('<%= config.bin %>', 'swimbench')
      .replaceAll('<%= command.id %>', id.replaceAll(':', ' '))
    return [...comment.map((line) => paint('dim', line)), INDENT + typed]
  })
}
