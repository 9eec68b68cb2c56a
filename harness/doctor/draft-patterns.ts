/** Makes an adapter's patterns from examples of a program's log lines. */
import { isLoopback } from '../../analysis/readers/member-labels.ts'
import { hostOf, portOf } from '../../analysis/readers/packets/address.ts'

/** A line of output, and the member that it is about. */
export type Example = {
  readonly line: string
  readonly address: string
  /** The word by which the line names the member, if the pattern is to capture it. */
  readonly id?: string | undefined
  /** The pattern is to cover the whole message, because a shorter one would match other lines too. */
  readonly isWhole?: boolean
  /** Other wordings of the same event. Each must name its member in the same form: see `canCombine`. */
  readonly alternatives?: readonly Example[]
}
export type Examples = { readonly [Name in EventName | 'rtt']?: Example | undefined }
export type Patterns = { readonly [Name in keyof Examples]?: RegExp }
type EventName = 'ready' | 'alive' | 'suspect' | 'dead'

/** A part of a line, and the source of the groups that capture it. */
type Span = { readonly start: number; readonly end: number; readonly source: string }
/** The source of a pattern, divided at its first and last group. */
type Wording = { readonly before: string; readonly groups: string; readonly after: string }

/** Words that logs commonly use for each event. */
export const WORDS = {
  ready: /listen|bound|bind|start|ready|running|serving|accepting/i,
  alive:
    /join|alive|add(?:ed|ing)|new (?:member|peer|node)|discover|recover|welcome|online|(?:\b|member|node|peer)up\b/i,
  /** A message from a peer shows that it is alive too. */
  received: /receiv|recv|\bgot\b|\b(?:ping|ack|pong|heartbeat)(?= from)/i,
  /** So does a probe: a member probes only the peers that it has not declared dead. */
  probed: /(?<![a-z])(?:ping|prob(?:e|ing))/i,
  suspect: /suspect|suspicio/i,
} as const
/** The words that a pattern for a death should reach, the most telling first. They do not decide what a line means. */
const DEATH_KEYWORDS = [
  /dead(?!line)|died|death|deceased|faulty/i,
  /down\b|fail(?!(?:ure)?.?detect)|offline|crash/i,
  /remov|delet|left|leave|evict|gone|expired/i,
]
/** The lines that show a peer to be alive, the most direct first. */
export const SIGNS_OF_LIFE = ['alive', 'received', 'probed'] as const
/** A word that can identify a member. The parts of times and addresses cannot. */
export const ID_WORD = /(?<![\w-]|\d[:.])\w[\w-]*(?![\w-]|[:.]\d)/g
/** One neighbouring word. It has no digits, so the context never reaches into a timestamp. */
const CONTEXT_BEFORE = /(?:\b[a-z]+ )?[a-z]*$/i
const CONTEXT_AFTER = /^[a-z]*(?: [a-z]+\b)?/i
/** All that precedes a message: anything up to a time of day, and then up to the first word without a digit. */
const BEFORE_MESSAGE =
  /^(?:.*\d:\d\d:\d\d\S*(?: [AP]M\b)?)?.*?(?=(?<![\p{L}\d])\p{L}+(?![\p{L}\d])|$)/u
/** A message's end: up to its last word without a digit. */
const MESSAGE_END = /^.*(?<![\p{L}\d])\p{L}+(?![\p{L}\d])/u
/** Each wildcard slows a pattern down, so even a whole message is cut this far from its member and keyword. */
const MESSAGE_CHARS_MAX = 80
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
/** Matches one word, up to a quote or comma. Without that limit, several wildcards would take seconds on a JSON line. */
const WILDCARD = '[^\\s",]+?'
const MASKS = /(?:\*{3}|\[redacted\])+/

export function patternsOf({ rtt, ...events }: Examples): Patterns {
  const patterns = Object.entries(events).flatMap(([name, example]) =>
    example === undefined ? [] : [[name, patternOf(example, name as EventName)]],
  )
  return { ...Object.fromEntries(patterns), ...(rtt && { rtt: rttPatternOf(rtt) }) }
}

export function signOfLife(line: string): (typeof SIGNS_OF_LIFE)[number] | undefined {
  return SIGNS_OF_LIFE.find((sign) => WORDS[sign].test(line))
}

/** Whether the line names this member: by its host, or on a loopback, where all have the same host, by its port. */
export function mentions(line: string, address: string): boolean {
  const host = hostOf(address)
  const mayMention = line.includes(isLoopback(host) ? String(portOf(address)) : host)
  return mayMention && peerSpan(line, address) !== undefined
}

/** Whether one pattern can match both. A name can be given to only one group, so they must have the same groups. */
export function canCombine(one: Example, other: Example, name: EventName): boolean {
  return wordingOf(one, name).groups === wordingOf(other, name).groups
}

export function patternOf(example: Example, name: EventName): RegExp {
  const wordings = [example, ...(example.alternatives ?? [])].map((one) => wordingOf(one, name))
  const groups = wordings[0]?.groups ?? ''
  const befores = [...new Set(wordings.map(({ before }) => before))]
  const afters = [...new Set(wordings.map(({ after }) => after))]
  if (befores.length === 1 || afters.length === 1)
    return new RegExp(anyOf(befores) + groups + anyOf(afters))
  // A lookahead keeps each beginning with its own ending.
  const unnamed = groups.replaceAll(/\(\?<\w+>/g, '(?:')
  const starts = wordings.map(({ before, after }) =>
    after === '' ? before : `${before}(?=${unnamed}${after})`,
  )
  return new RegExp(anyOf(starts) + groups)
}

function anyOf(sources: readonly string[]): string {
  return sources.length === 1 ? sources.join('') : `(?:${sources.join('|')})`
}

/**
 * Takes the part of the line between the event's keyword and the member, with a little context. Any word that contains
 * a digit becomes a wildcard.
 */
function wordingOf({ line, address, id, isWhole }: Example, name: EventName): Wording {
  const spans = inOrder([peerSpan(line, address), idSpan(line, id)])
  const keyword = keywordSpan(line, name, spans[0]?.start ?? 0)
  // A member that listens on a wildcard address may log neither its host nor its port.
  const [first = keyword, last = keyword] = [spans[0], spans.at(-1)]
  if (first === undefined || last === undefined) return { before: '', groups: '', after: '' }
  const start = Math.min(first.start, keyword?.start ?? first.start)
  const end = Math.max(last.end, keyword?.end ?? last.end)
  const contextOf = isWhole || keyword === undefined ? wholeMessage : neighbouringWords
  const [before, after] = contextOf(line.slice(0, start), line.slice(end))
  return {
    before: generalized(before + line.slice(start, first.start)),
    groups: spans.length === 0 ? first.source : sourceOf(line, first.start, spans),
    after: generalized(line.slice(last.end, end) + after),
  }
}

function neighbouringWords(head: string, tail: string): [before: string, after: string] {
  return [CONTEXT_BEFORE.exec(head)?.[0] ?? '', CONTEXT_AFTER.exec(tail)?.[0] ?? '']
}

function wholeMessage(head: string, tail: string): [before: string, after: string] {
  // A cut may split a random id. The added digit makes its remainder a word that is left out.
  const before = head.length > MESSAGE_CHARS_MAX ? `0${head.slice(-MESSAGE_CHARS_MAX)}` : head
  const after = tail.length > MESSAGE_CHARS_MAX ? `${tail.slice(0, MESSAGE_CHARS_MAX)}0` : tail
  return [before.replace(BEFORE_MESSAGE, ''), MESSAGE_END.exec(after)?.[0] ?? '']
}

/** The keyword that is nearest to the member. Counters, as in `dead=0`, are no keywords. */
function keywordSpan(line: string, name: EventName, memberIndex: number): Span | undefined {
  const keywords =
    name === 'dead' ? DEATH_KEYWORDS : [WORDS[name === 'alive' ? (signOfLife(line) ?? name) : name]]
  return keywords.map((words) => nearestSpan(line, words, memberIndex)).find(Boolean)
}

function nearestSpan(line: string, { source }: RegExp, memberIndex: number): Span | undefined {
  const matches = line.matchAll(new RegExp(`(?:${source})(?![a-z]*=\\d{1,3}(?![\\d.]))`, 'gi'))
  const distance = ({ index }: RegExpExecArray): number => Math.abs(index - memberIndex)
  const [match] = [...matches].sort((a, b) => distance(a) - distance(b))
  return match && spanOf(match, generalized(match[0]))
}

function peerSpan(line: string, address: string): Span | undefined {
  const [host, port] = [escaped(hostOf(address)), portOf(address)]
  const find = (source: string) => new RegExp(`(?<![\\d.])${source}(?!\\d)`).exec(line)
  const whole = find(`${host}:${port}`)
  if (whole) return spanOf(whole, '\\b(?<address>[\\d.]+:\\d+)')
  const hostGroup = '\\b(?<host>\\d+(?:\\.\\d+){3})'
  if (!isLoopback(hostOf(address))) {
    const alone = find(host)
    return alone ? spanOf(alone, hostGroup) : undefined
  }
  // As in ('127.0.0.1', 9001). With the host, the pattern also works in a virtual network.
  const apart = find(`${host}(\\D{1,10})${port}`)
  if (apart) return spanOf(apart, `${hostGroup}${generalized(apart[1] ?? '')}(?<port>\\d+)`)
  const portAlone = find(String(port))
  return portAlone ? spanOf(portAlone, '(?<port>\\d{4,5})\\b') : undefined
}

function idSpan(line: string, id: string | undefined): Span | undefined {
  const match = [...line.matchAll(ID_WORD)].find(([word]) => word === id)
  return match && spanOf(match, '\\b(?<id>[\\w-]+)')
}

function spanOf({ index, 0: text }: RegExpExecArray, source: string): Span {
  return { start: index, end: index + text.length, source }
}

/** Leaves out a span that overlaps an earlier one, such as the port in the id `node-9001`. */
function inOrder(spans: readonly (Span | undefined)[]): Span[] {
  const sorted = spans.filter((one) => one !== undefined).sort((a, b) => a.start - b.start)
  return sorted.filter(({ start }, at) => start >= (sorted[at - 1]?.end ?? 0))
}

/** The source that matches the line from `index` to the end of the last span. */
function sourceOf(line: string, index: number, spans: readonly Span[]): string {
  return spans
    .map(
      ({ start, source }, at) =>
        generalized(line.slice(spans[at - 1]?.end ?? index, start)) + source,
    )
    .join('')
}

/** Like `patternOf`, for the time and, if the line names it, the peer. They may come in either order. */
function rttPatternOf({ line, address }: Example): RegExp {
  const match = rttMatch(line)
  const [start = 0, end = 0] = match?.indices?.groups?.['time'] ?? []
  const [, unitSeparator] = /^\D*?s(\W+)/i.exec(line.slice(start, end)) ?? []
  const source =
    unitSeparator === undefined
      ? `(?<rtt>[\\d.]+ ?${UNIT})`
      : `(?<unit>[nuµμmNUM]?s)${generalized(unitSeparator)}(?<rtt>[\\d.]+)`
  const spans = inOrder([{ start, end, source }, peerSpan(line, address)])
  const firstIndex = Math.min(match?.index ?? 0, spans[0]?.start ?? 0)
  const context = CONTEXT_BEFORE.exec(line.slice(0, firstIndex))?.[0] ?? ''
  return new RegExp(sourceOf(line, firstIndex - context.length, spans))
}

/** The first line that gives the time of one round trip, preferably with one of the peers. */
export function rttExampleIn(
  lines: readonly string[],
  peers: readonly string[],
): Example | undefined {
  const timed = lines.filter((line) => !NOT_ONE_RTT.test(line) && rttMatch(line) !== undefined)
  for (const line of timed) {
    const address = peers.find((peer) => mentions(line, peer))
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

/** Examples are masked, but patterns are matched against the lines as they were printed. A mask can hide several words. */
function generalized(text: string): string {
  return text.split(MASKS).map(withWildcards).join('.*?')
}

function withWildcards(text: string): string {
  return text
    .split(/([\w.:-]*\d[\w.:µ-]*|\s+)/)
    .map((part) => (/\d/.test(part) ? WILDCARD : /\s/.test(part) ? '\\s+' : escaped(part)))
    .join('')
}

export function escaped(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}
