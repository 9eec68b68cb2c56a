/** The page on commands, from their oclif definitions. */
import type { Command } from '@oclif/core'
import { configFrom } from '../../agent/protocol/presets.ts'
import { SETTING_FLAGS } from '../../harness/subjects/settings.ts'
import { loadCommands } from '../support/command-surface.ts'
import { code, generatedPage } from './markdown.ts'

const INTRODUCTION = `\`swimbench COMMAND --help\` adds examples and details, and says which of the [shared flags](#shared-flags) a command takes. See also the [exit codes](../concepts/verdicts.md#exit-codes).

A \`SUBJECT\` is a [built-in name](implementations.md) with an optional \`@VERSION\`, a [quoted command](adapters.md#a-quoted-command), an adapter file, or a folder with
\`swimbench.adapter.ts\` or a library's checkout. The default is \`swimbench.adapter.ts\`, the program of the last \`run\` in this folder, or else the built-in agent.
\`flamegraph\`, \`perf-stat\` and \`trace-syscalls\` also take [a running process or a saved file](profilers.md#choosing-the-process).`

/** The subjects of these commands differ from what the introduction says. */
const WITH_OWN_SUBJECTS = ['doctor', 'field', 'simulate']

/** Groups of flags that another page describes. */
const DESCRIBED_IN = { guarantee: 'checks.md#guarantees', hosts: 'hosts.md' }

/** A longer list of choices has a page of its own. */
const CHOICES_MAX = 8

/** No other page describes these commands, so their sections have the description too. */
const WITHOUT_GUIDE = ['overhead']

/** Commands word these flags differently, but they do the same in each. */
const ALIKE = {
  html: 'Write the HTML report to this file.',
  junit: 'Write the results as JUnit XML.',
  open: 'Open the report in the browser.',
  resume: '[Continue a measurement](comparisons.md#resuming), or extend a simulation with --runs.',
  ui: 'Show the cluster on a live page.',
}

export async function commandReference(): Promise<string> {
  const commands = (await loadCommands())
    .filter(({ hidden }) => !hidden)
    .sort((a, b) => (a.id < b.id ? -1 : 1))

  const shared = sharedFlags(commands)
  const sections = commands.flatMap((command) => section(command, shared))
  const parts = [INTRODUCTION, ...sections, ...sharedSections(shared)]
  return generatedPage('Commands', parts)
}

type Row = { name: string; group: string; text: string; command: string }
type Shared = Omit<Row, 'command'> & { commands: string[] }

function rowsOf(command: Command.Loadable): Row[] {
  return Object.values(command.flags)
    .filter(({ hidden }) => !hidden)
    .map((flag) => {
      const { name, helpGroup = 'GLOBAL' } = flag
      const group = helpGroup === 'GLOBAL' ? 'general' : helpGroup.toLowerCase()
      return { name, group, text: flagRow(flag), command: nameOf(command) }
    })
}

/** Flags that several commands define alike. */
function sharedFlags(commands: Command.Loadable[]): Shared[] {
  return [...Map.groupBy(commands.flatMap(rowsOf), ({ text }) => text).values()]
    .filter((rows) => rows.length > 1)
    .map((rows) => ({ ...rows[0], commands: rows.map(({ command }) => command) }))
}

function sharedSections(shared: Shared[]): string[] {
  // One name can have different meanings or defaults for different commands.
  const row = ({ name, text, commands }: Shared) =>
    shared.filter((one) => one.name === name).length === 1
      ? text
      : text.replace('`: ', `\`: For ${commands.map((one) => `\`${one}\``).join(', ')}: `)
  const listOf = (group: string, rows: Shared[]) =>
    group in DESCRIBED_IN
      ? `${rows.map(({ name }) => `[\`--${name}\`](${DESCRIBED_IN[group]})`).join(', ')}.`
      : (group === 'general' ? rows.toSorted(byName) : rows).map(row).join('\n')
  const groups = [...Map.groupBy(shared, ({ group }) => group)].flatMap(([group, rows]) => [
    `### ${group[0].toUpperCase()}${group.slice(1)} flags`,
    listOf(group, rows),
  ])
  return ['## Shared flags', ...groups]
}

function section(command: Command.Loadable, shared: Shared[]): string[] {
  const name = nameOf(command)
  const args = Object.values(command.args).map((arg) => {
    const term = `${arg.name.toUpperCase()}${arg.multiple ? '...' : ''}`
    const isUsual = term.startsWith('SUBJECT') && !WITH_OWN_SUBJECTS.includes(name)
    return isUsual ? `- ${code(term)}` : item(term, arg.description)
  })
  const own = rowsOf(command).filter(({ text }) => !shared.some((one) => one.text === text))
  return [
    `## ${name}`,
    prose(
      WITHOUT_GUIDE.includes(name) ? `${command.summary} ${command.description}` : command.summary,
    ),
    [...args, ...own.map(({ text }) => text)].join('\n'),
  ]
}

function flagRow(flag): string {
  if (flag.name in ALIKE) return item(usageOf(flag), ALIKE[flag.name])
  const fallback =
    flag.type !== 'boolean' && flag.default !== undefined ? `Default: \`${flag.default}\`.` : ''
  // Other details are left to the help and the guides. Only this page says what a protocol setting costs.
  const details =
    flag.helpGroup?.toLowerCase() === 'protocol' ? [flag.description, settingOf(flag.name)] : []
  // A default would mislead without the description that says when it does not apply.
  if (flag.description?.startsWith('Without this flag')) details.push(flag.description)
  const text = [flag.summary ?? flag.description, fallback, ...details].filter(Boolean).join(' ')
  return item(usageOf(flag), text)
}

function usageOf(flag): string {
  const choices = flag.options?.length <= CHOICES_MAX ? flag.options.join('|') : undefined
  const value = flag.type === 'boolean' ? '' : ` ${choices ?? flag.helpValue ?? '<value>'}`
  return `${flag.char ? `-${flag.char}, ` : ''}--${flag.allowNo ? '[no-]' : ''}${flag.name}${value}`
}

/** The `config` field of a protocol flag, with its value in the preset `default`, and in `lan` if that differs. */
function settingOf(flag: string): string {
  const [field] = Object.entries(SETTING_FLAGS).find(([, name]) => name === flag) ?? []
  if (field === undefined) return ''
  const [usual, lan] = [configFrom('default')[field], configFrom('lan')[field]]
  if (usual === undefined) return `(\`${field}\`)`
  return `(\`${field}\`: ${usual}${lan === usual ? '' : `; \`lan\`: ${lan}`})`
}

const byName = (a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))
const nameOf = ({ id }) => id.replaceAll(':', ' ')
/** Escapes what Markdown would read as a tag or as emphasis, outside code spans. */
const prose = (text) =>
  text.replace(/`[^`]*`|[<*]/g, (found) => (found.length === 1 ? `\\${found}` : found))
const item = (term, text) => `- \`${term}\`: ${prose(text).replace(/\n+/g, '<br>')}`
