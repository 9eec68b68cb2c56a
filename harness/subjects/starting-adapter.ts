/** Drafts an adapter for a command. If it prints plain logs, the patterns are made from its own lines. */
import { basename, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import { commandWords } from '../machine/command-words.ts'
import { isMasked, maskCommand } from '../machine/credentials.ts'
import { isShellScript, programName } from './program-name.ts'
import { projectBuild } from './project-build.ts'

/** A line of output, and the address of the member that it is about. */
export type Example = { readonly line: string; readonly address: string }
export type Examples = { readonly [Name in PatternName]?: Example | undefined }
export type Environment = Readonly<Record<string, string>>
type PatternName = 'ready' | 'alive' | 'suspect' | 'dead' | 'rtt'

/** Words that logs commonly use for each event. */
export const WORDS = {
  ready: /listen|bound|bind|start|ready|running|serving|accepting/i,
  alive: /join|alive|added|new (?:member|peer|node)|discover|welcome|online|(?:\b|member)up\b/i,
  suspect: /suspect|suspicio/i,
  dead: /dead|died|down\b|fail|remov|lost|offline|evict|gone|faulty|unreachable|expired/i,
} as const
/** One neighbouring word. It has no digits, so the context never reaches into a timestamp. */
const CONTEXT_BEFORE = /(?:\b[a-z]+ )?[a-z]*$/i
const CONTEXT_AFTER = /^[a-z]*(?: [a-z]+\b)?/i
const UNIT = '[nuµμm]?s'
const AMOUNT = '\\d+(?:\\.\\d+)?'
const RTT_NAME = '(?<![a-z])(?:rtt|round.?trip(?:.?time)?|latency)'
/** The ways to log one round trip. The group `time` runs from the first to the last of its amount and unit. */
const RTT_FORMS = [
  // RTT: 234.5µs
  `${RTT_NAME}\\W{1,4}(?<time>${AMOUNT} ?${UNIT})\\b`,
  // "rtt_ms": 0.23
  `${RTT_NAME}[_ (]{0,2}(?<time>${UNIT}\\W{1,4}${AMOUNT})`,
  // ack from 10.0.0.1:9000 in 0.23 ms; RTT to 10.0.0.1:9000 is 0.23 ms
  `(?:${RTT_NAME}|\\b(?:ack|pong|reply)\\b).{0,80}?(?:\\b(?:in|after|took|time|is|was)\\b|:)\\W{0,3} ?(?<![\\d.])(?<time>${AMOUNT} ?${UNIT})\\b`,
].map((source) => new RegExp(source, 'id'))
/** Lines with a duration that is a statistic, a setting, a timeout, or that of something else. */
const NOT_ONE_RTT =
  /(?<![a-z])(?:avg|average|mean|median|min|max|p\d\d|smoothed|timeout|timed out|interval|no|without|fail\w*|miss\w*|estimat\w*|simulat\w*|inject\w*|disk|fsync|sen(?:t|ding) (?:ack|pong|reply))(?![a-z])/i
/** Between an ack and a duration, these words make it a time that is yet to pass. */
const STILL_TO_COME = /(?<![a-z])(?:next|retry\w*|again|deadline|due)(?![a-z])/i
const PLACEHOLDER = /\{(\w+)\}/g
const LISTS = ['{seeds}', '{peers}']
const MEMBER_FIELDS = ['address', 'host', 'port', 'name', 'advertise', 'dataDir']
/** `member.key` is set only for a member that is meant to have the wrong key. The others share a throwaway one. */
const KEY = "member.key ?? btoa('k'.repeat(32))"
/** Tools that build the project in the working directory, and then start it. */
export const BUILD_TOOL = /^(?:go|cargo|make|mvnw?|gradlew?|mix|npm|pnpm|yarn)$/
const MASKS = /(?:\*{3}|\[redacted\])+/
const SECRET_COMMENT = ' // replace *** with the secret, for example from process.env'

/**
 * Patterns without an example are guesses, and are marked as such. Without `examples`, the program prints events and
 * needs no patterns.
 */
export function startingAdapter(
  command: string,
  examples: Examples | undefined,
  environment: Environment = {},
): string {
  // A path inside the project must be relative, or every commit would run today's file.
  const words = commandWords(maskCommand(command)).map((word) =>
    word.replaceAll(`${resolve()}/`, './'),
  )
  const placeholders = [...command.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
  const list = (field: string, names: readonly string[]): string[] => {
    const used = names.filter((name) => placeholders.includes(name))
    return used.length === 0 ? [] : [`  ${field}: [${used.map(quoted).join(', ')}],`]
  }
  const program = programName(words)
  const name = (BUILD_TOOL.test(program) ? basename(resolve()) : program)
    .replaceAll(/[^\p{L}\p{N}._+@-]/gu, '')
    .match(/[\p{L}\p{N}].{0,63}/u)?.[0]
  const build = projectBuild(words)
  return [
    'export default {',
    `  name: ${quoted(name ?? 'mine')},`,
    build === undefined
      ? "  // build: 'a shell command', if the program has to be built"
      : `  build: ${quoted(build)},`,
    '  command: (member) => [',
    ...argumentsOf(words).map(
      (argument) => `    ${argument},${isMasked(argument) ? SECRET_COMMENT : ''}`,
    ),
    '  ],',
    ...environmentLines(environment),
    ...list('settings', Object.keys(PRESETS.default)),
    ...list('overridable', ['key', 'name', 'advertise']),
    ...(examples === undefined ? [] : patternLines(examples)),
    '}',
  ].join('\n')
}

export function environmentLines(environment: Environment): string[] {
  const fields = Object.entries(environment).map(([name, value]) => `${name}: ${quoted(value)}`)
  return fields.length === 0 ? [] : [`  environment: () => ({ ${fields.join(', ')} }),`]
}

export function patternLines({ ready, alive, suspect, dead, rtt }: Examples): string[] {
  const guess = (verb: string): string => `/(?<address>\\S+:\\d+) ${verb}/, // edit to match a line`
  return [
    `  ready: ${ready ? `${patternOf(ready, 'ready')},` : '/./, // the first line of output'}`,
    '  patterns: {',
    `    alive: ${alive ? `${patternOf(alive, 'alive')},` : guess('joined')}`,
    ...(suspect
      ? [`    // suspect: ${patternOf(suspect, 'suspect')}, if alive also matches a recovery`]
      : []),
    `    dead: ${dead ? `${patternOf(dead, 'dead')},` : guess('is dead')}`,
    ...(rtt ? [`    rtt: ${rttPatternOf(rtt)},`] : []),
    '  },',
  ]
}

export function exampleIn(
  lines: readonly string[],
  address: string,
  words: RegExp,
): Example | undefined {
  const line = lines.find((one) => mentions(one, hostOf(address)) && words.test(one))
  return line === undefined ? undefined : { line, address }
}

/**
 * Builds a pattern from the part of the line between the event's keyword and the address, with a little context. Any
 * word that contains a digit becomes a wildcard.
 */
function patternOf({ line, address }: Example, name: keyof typeof WORDS): RegExp {
  const addressOrHost = mentions(line, address) ? address : hostOf(address)
  const at = indexIn(line, addressOrHost)
  const keyword = WORDS[name].exec(line)
  if (at < 0 && keyword !== null) {
    // A member that listens on a wildcard address logs only its port, if anything.
    const before = CONTEXT_BEFORE.exec(line.slice(0, keyword.index))?.[0] ?? ''
    return new RegExp(generalized(before + CONTEXT_AFTER.exec(line.slice(keyword.index))?.[0]))
  }
  const group = peerGroup(addressOrHost)
  const startIndex = Math.min(at, keyword?.index ?? at)
  const endIndex = Math.max(
    at + addressOrHost.length,
    (keyword?.index ?? 0) + (keyword?.[0].length ?? 0),
  )
  const before = CONTEXT_BEFORE.exec(line.slice(0, startIndex))?.[0] ?? ''
  const after = CONTEXT_AFTER.exec(line.slice(endIndex))?.[0] ?? ''
  const parts = [
    before + line.slice(startIndex, at),
    line.slice(at + addressOrHost.length, endIndex) + after,
  ]
  return new RegExp(parts.map(generalized).join(group))
}

/** Like `patternOf`, for the time and, if the line names it, the peer. They may come in either order. */
function rttPatternOf({ line, address }: Example): RegExp {
  const match = rttMatch(line)
  const [timeStart = 0, timeEnd = 0] = match?.indices?.groups?.['time'] ?? []
  const [, unitSeparator] = /^\D*?s(\W+)/i.exec(line.slice(timeStart, timeEnd)) ?? []
  const timeGroups =
    unitSeparator === undefined
      ? `(?<rtt>[\\d.]+ ?${UNIT})`
      : `(?<unit>[nuµμmNUM]?s)${generalized(unitSeparator)}(?<rtt>[\\d.]+)`
  const peer = mentions(line, address) ? address : hostOf(address)
  const peerStart = indexIn(line, peer)
  const spans = [
    { start: timeStart, end: timeEnd, source: timeGroups },
    { start: peerStart, end: peerStart + peer.length, source: peerGroup(peer) },
  ]
    .filter(({ start }) => start >= 0)
    .sort((a, b) => a.start - b.start)
  const firstIndex = Math.min(match?.index ?? 0, spans[0]?.start ?? 0)
  let index = firstIndex - (CONTEXT_BEFORE.exec(line.slice(0, firstIndex))?.[0].length ?? 0)
  let source = ''
  for (const span of spans) {
    source += generalized(line.slice(index, span.start)) + span.source
    index = span.end
  }
  return new RegExp(source)
}

/** The first line that gives the time of one round trip, preferably with one of the peers. */
export function rttExampleIn(
  lines: readonly string[],
  peers: readonly string[],
): Example | undefined {
  const timed = lines.filter((line) => !NOT_ONE_RTT.test(line) && rttMatch(line) !== undefined)
  for (const line of timed) {
    const address = peers.find((peer) => mentions(line, hostOf(peer)))
    if (address !== undefined) return { line, address }
  }
  if (timed[0] === undefined) return undefined
  // Without a peer, the pattern is so short that it may match a periodic summary too.
  const example = { line: timed[0], address: peers[0] ?? '' }
  const pattern = rttPatternOf(example)
  return lines.some((line) => NOT_ONE_RTT.test(line) && pattern.test(line)) ? undefined : example
}

function rttMatch(line: string): RegExpExecArray | undefined {
  const match = RTT_FORMS.map((form) => form.exec(line)).find((one) => one !== null)
  return match === undefined || STILL_TO_COME.test(match[0]) ? undefined : match
}

function peerGroup(addressOrHost: string): string {
  return addressOrHost.includes(':')
    ? '\\b(?<address>[\\d.]+:\\d+)'
    : '\\b(?<host>\\d+(?:\\.\\d+){3})'
}

/** Whether the line has this address or host, and not just a longer one that starts like it. */
export function mentions(line: string, addressOrHost: string): boolean {
  return indexIn(line, addressOrHost) >= 0
}

function indexIn(line: string, addressOrHost: string): number {
  return line.search(new RegExp(`(?<![\\d.])${escaped(addressOrHost)}(?!\\d)`))
}

/** Examples are masked, but patterns are matched against the lines as they were printed. A mask can hide several words. */
function generalized(text: string): string {
  return text.split(MASKS).map(withWildcards).join('.*?')
}

function withWildcards(text: string): string {
  return text
    .split(/([\w.:-]*\d[\w.:µ-]*|\s+)/)
    .map((part) => (/\d/.test(part) ? '\\S+?' : /\s/.test(part) ? '\\s+' : escaped(part)))
    .join('')
}

function escaped(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}

/** As in a quoted command, an option before a list is repeated with each address. */
function argumentsOf(words: readonly string[]): string[] {
  return words.flatMap((word, index) => {
    if (word.startsWith('-') && LISTS.includes(words[index + 1] ?? '')) return []
    const list = LISTS.find((one) => word.includes(one))
    if (list === undefined) return [expressionOf(word)]
    if (isShellScript(words, index))
      return [`[${argumentsOf(word.split(' ')).join(', ')}].join(' ')`]
    const before = words[index - 1] ?? ''
    const option = word === list && before.startsWith('-') ? [quoted(before)] : []
    const argumentsPerPeer = [...option, expressionOf(word)].join(', ')
    const addresses = `...member.${list.slice(1, -1)}`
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
    return MEMBER_FIELDS.includes(name) ? `member.${name}` : `member.protocol.${name}`
  }
  const template = word
    .replaceAll(/[\\`]|\$(?=\{(?!\w+\}))/g, '\\$&')
    .replaceAll(PLACEHOLDER, (placeholder, name: string) => `\${${value(placeholder, name)}}`)
  return `\`${template}\``
}

function quoted(text: string): string {
  return `'${text.replaceAll(/[\\']/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}'`
}
