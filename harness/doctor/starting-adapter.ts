/** Drafts an adapter for a command. If it prints plain logs, the patterns are made from its own lines. */
import { basename, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { formatDuration } from '../../analysis/formatting/format.ts'
import { portOf } from '../../analysis/readers/packets/address.ts'
import { projectBuild } from '../building/project/project-build.ts'
import { declaresLoopback } from '../cluster/recipe/choose-network.ts'
import { addressingOf, type Recipe, secondAddressOf } from '../cluster/recipe/recipe.ts'
import { commandWords } from '../machine/command-words.ts'
import { isMasked, maskCommand } from '../machine/credentials.ts'
import { DEFAULT_BASE_PORT } from '../machine/ports.ts'
import { fillCommand, mayTakeValue } from '../subjects/fill-command.ts'
import type { FirstSeed, MemberProgram } from '../subjects/implementation.ts'
import { isShellScript, launchedName, programName } from '../subjects/program-name.ts'
import { commandsIn, membersMaxOf, PLACEHOLDER } from '../subjects/typed-commands.ts'
import { type Examples, patternOf, patternsOf } from './draft-patterns.ts'
import type { Rival } from './patterns/choose-dead.ts'

export type Environment = Readonly<Record<string, string>>
/** What a program needs besides its command. */
export type Setup = {
  readonly environment?: Environment
  readonly network?: 'loopback' | undefined
  /** For a program that derives its port from its index. */
  readonly firstPort?: number | undefined
  /** The distance between those ports. Default: 1. */
  readonly portStep?: number
  /** For members that have a command and a port each. */
  readonly ports?: readonly number[]
  /** For a first member that does not accept the seed of its placeholder. `secondAddress` is then its `peer`. */
  readonly firstSeed?: FirstSeed
  readonly secondAddress?: string
  /** For a program that has its port built in. */
  readonly port?: number | undefined
  /** For a program that fails with the several seeds that a restart passes. */
  readonly takesOneSeed?: boolean
}

/** The lines for an adapter's patterns, and those that the user may prefer as the death. */
export type Drafted = Examples & { readonly rivals?: readonly Rival[] }

/** By placeholder: the expression for its list. */
const LIST_EXPRESSIONS: Readonly<Record<string, string>> = {
  '{seeds}': 'member.seeds',
  '{peers}': 'member.peers',
  '{seedPorts}': "member.seeds.map((seed) => seed.split(':')[1])",
  '{peerPorts}': "member.peers.map((one) => one.split(':')[1])",
}
const LISTS = Object.keys(LIST_EXPRESSIONS)
const SEED = 'member.seeds[0] ?? member.address'
/** By the name of a placeholder for one seed: its expression. */
const SEED_EXPRESSIONS: ReadonlyMap<string, string> = new Map([
  ['seed', SEED],
  ['seedHost', `(${SEED}).split(':')[0]`],
  ['seedPort', `(${SEED}).split(':')[1]`],
])
const MEMBER_FIELDS = ['address', 'host', 'port', 'index', 'name', 'advertise', 'dataDir']
/** `member.key` is set only for a member that is meant to have the wrong key. The others share a throwaway one. */
const KEY = "member.key ?? btoa('k'.repeat(32))"
/** Tools that build the project in the working directory, and then start it. */
export const BUILD_TOOL = /^(?:go|cargo|make|mvnw?|gradlew?|mix|npm|pnpm|yarn)$/
const SUSPECT_COMMENT =
  '    // If alive also matches a recovery, rename this to suspect, which counts false suspicions too.'
const RIVALS_COMMENT = '    // To time another line, use one of these instead:'
const SECRET_COMMENT = ' // replace *** with the secret, for example from process.env'

/** What the placeholders of a quoted command imply or its recipe says, and an adapter has to state. */
export function setupOf(program: MemberProgram, recipe: Recipe = {}, basePort?: number): Setup {
  const network = declaresLoopback(program) ? 'loopback' : undefined
  if (program.typedCommand === undefined)
    return { network, firstPort: program.ports?.(0), port: program.port }
  const { place, firstSeed, ownAddresses } = recipe
  const { step, ports: portAt } = addressingOf(recipe)
  const first = portAt?.(0) ?? basePort
  const ofSeed = firstSeed && { firstSeed, secondAddress: secondAddressOf(recipe) }
  if (place === 'host-each') return { ...ofSeed, port: first }
  if (Array.isArray(ownAddresses) && membersMaxOf(program.typedCommand) !== undefined)
    return { network, ports: ownAddresses.map(portOf) }
  const portStep = portAt ? portAt(1) - portAt(0) : step
  const firstPort = portStep > 1 || firstSeed === 'peer' ? (first ?? DEFAULT_BASE_PORT) : first
  return { ...ofSeed, network, firstPort, portStep }
}

/** Without `examples`, the program prints events and needs no patterns. */
export function startingAdapter(
  command: string,
  examples: Drafted | undefined,
  setup: Setup = {},
): string {
  // A path inside the project must be relative, or every commit would run today's file.
  const commands = commandsIn(maskCommand(command)).map((one) =>
    commandWords(one).map((word) => word.replaceAll(`${resolve()}/`, './')),
  )
  const words = commands.at(-1) ?? []
  const placeholders = [...command.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
  const list = (field: string, names: readonly string[]): string[] => {
    const used = names.filter((name) => placeholders.includes(name))
    return used.length === 0 ? [] : [`  ${field}: [${used.map(quoted).join(', ')}],`]
  }
  const program = programName(words)
  const name = (
    BUILD_TOOL.test(program) ? basename(resolve()) : (launchedName(words, resolve()) ?? program)
  )
    .replaceAll(/[^\p{L}\p{N}._+@-]/gu, '')
    .match(/[\p{L}\p{N}].{0,63}/u)?.[0]
  const build = projectBuild(words)
  return [
    'export default {',
    `  name: ${quoted(name ?? 'mine')},`,
    build === undefined
      ? "  // build: 'a shell command', if the program has to be built"
      : `  build: ${quoted(build)},`,
    ...commandLines(commands, setup),
    ...setupLines(setup),
    ...list('settings', Object.keys(PRESETS.default)),
    ...list('overridable', ['key', 'name', 'advertise']),
    ...(examples === undefined ? [] : patternLines(examples)),
    '}',
  ].join('\n')
}

function commandLines(commands: readonly string[][], setup: Setup): string[] {
  const seeds = setup.takesOneSeed ? '...member.seeds.slice(0, 1)' : '...member.seeds'
  const linesOf = (words: readonly string[], indent: string): string[] =>
    argumentsOf(words)
      .map((argument) => argument.replaceAll('...member.seeds', seeds))
      .map((argument) => `${indent}${argument},${isMasked(argument) ? SECRET_COMMENT : ''}`)
  const [first = [], ...others] = commands
  if (others.length === 0 && setup.firstSeed === undefined)
    return ['  command: (member) => [', ...linesOf(first, '    '), '  ],']
  const all = [withFirstSeed(first, setup), ...(others.length === 0 ? [first] : others)]
  // A member that restarts has seeds, and joins like the others.
  const isOneForm = others.length === 0
  const index = isOneForm
    ? 'Math.min(member.seeds.length, 1)'
    : `Math.min(member.index, ${others.length})`
  return [
    '  command: (member) => [',
    ...all.flatMap((words) => ['    [', ...linesOf(words, '      '), '    ],']),
    `  ][${index}],`,
  ]
}

function withFirstSeed(
  words: readonly string[],
  { firstSeed, secondAddress = '' }: Setup,
): readonly string[] {
  if (firstSeed === undefined) return words
  if (firstSeed === 'itself')
    return words.map((word) =>
      word.replaceAll('{seeds}', '{address}').replaceAll('{seedPorts}', '{port}'),
    )
  const seeds = firstSeed === 'peer' ? [secondAddress] : []
  return fillCommand(words, { seeds }, { firstSeed, clusterKey: '{key}' })
}

/** The adapter's fields for what the trials found, apart from the patterns. */
export function setupLines(setup: Setup): string[] {
  const { environment = {}, network, firstPort, portStep = 1, ports, port } = setup
  const offset = portStep === 1 ? 'index' : `${portStep} * index`
  const fields = Object.entries(environment).map(([name, value]) => `${name}: ${quoted(value)}`)
  return [
    ...(network === undefined ? [] : [`  network: ${quoted(network)},`]),
    ...(firstPort === undefined ? [] : [`  ports: (index) => ${firstPort} + ${offset},`]),
    ...(ports === undefined ? [] : [`  ports: [${ports.join(', ')}],`]),
    ...(port === undefined ? [] : [`  port: ${port},`]),
    ...(fields.length === 0 ? [] : [`  environment: () => ({ ${fields.join(', ')} }),`]),
  ]
}

/** A pattern for joins or deaths that has no example is left as a comment. */
export function patternLines({ rivals = [], ...examples }: Drafted): string[] {
  const { ready, alive, suspect, dead, rtt } = patternsOf(examples)
  const lineFor = (state: string, pattern: RegExp | undefined): string =>
    pattern === undefined
      ? `    // ${state}: a regular expression for the line that reports a peer as ${state}, with a group (?<address>…)`
      : `    ${state}: ${pattern},`
  return [
    ...(ready ? [`  ready: ${ready},`] : []),
    '  patterns: {',
    lineFor('alive', alive),
    ...(suspect ? [SUSPECT_COMMENT, `    firstSuspicion: ${suspect},`] : []),
    lineFor('dead', dead),
    ...(rivals.length > 0 ? [RIVALS_COMMENT] : []),
    ...rivals.map(
      ({ example, delayMs }) =>
        `    // dead: ${patternOf(example, 'dead')}, // ${formatDuration(delayMs / 1000)} after the crash`,
    ),
    ...(rtt ? [`    rtt: ${rtt},`] : []),
    '  },',
  ]
}

/** As in a quoted command, an option before a list is repeated with each address. */
function argumentsOf(words: readonly string[]): string[] {
  return words.flatMap((word, index) => {
    if (mayTakeValue(word) && LISTS.includes(words[index + 1] ?? '')) return []
    const list = LISTS.find((one) => word.includes(one))
    if (list === undefined) return [expressionOf(word)]
    if (isShellScript(words, index))
      return [`[${argumentsOf(word.split(' ')).join(', ')}].join(' ')`]
    const before = words[index - 1] ?? ''
    const option = word === list && mayTakeValue(before) ? [quoted(before)] : []
    const argumentsPerPeer = [...option, expressionOf(word)].join(', ')
    const addresses = `...${LIST_EXPRESSIONS[list]}`
    return [
      argumentsPerPeer === 'peer'
        ? addresses
        : `${addresses}.flatMap((peer) => [${argumentsPerPeer}])`,
    ]
  })
}

function expressionOf(word: string): string {
  if (LISTS.includes(word)) return 'peer'
  if (word.match(PLACEHOLDER) === null) return quoted(word)
  const value = (placeholder: string, name: string): string => {
    if (LISTS.includes(placeholder)) return 'peer'
    if (name === 'key') return KEY
    if (MEMBER_FIELDS.includes(name)) return `member.${name}`
    return SEED_EXPRESSIONS.get(name) ?? `member.protocol.${name}`
  }
  const template = word
    .replaceAll(/[\\`]|\$(?=\{(?!\w+\}))/g, '\\$&')
    .replaceAll(PLACEHOLDER, (placeholder, name: string) => `\${${value(placeholder, name)}}`)
  return `\`${template}\``
}

function quoted(text: string): string {
  return `'${text.replaceAll(/[\\']/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}'`
}
