/**
 * Describes the type of a reply so that two runs can be compared. A type is what sets a reply apart from its request: words of its
 * own, or else the first constant that it has in place of the request's. Both are hashed. In HTTP, only the body counts.
 */
import { mean } from 'simple-statistics'
import type { ReplyType } from '../../records/round-trip.ts'
import { PAIRS_MIN, type RoundTrip } from './inferred-cycle.ts'
import { isText, largestGroups, spreadSample } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'
import type { Transfer } from './pair-messages.ts'

const [SAMPLE_SIZE, WORDS_MAX, PLACES_MAX, TYPES_MAX] = [64, 64, 32, 4]
/** A word or a constant that fewer replies have is data. */
const RECURRENCES_MIN = 3
const CONSTANT_SHARE_MIN = 0.9
/** In text, a token with a digit, or with only hexadecimal letters, is an id. */
export const TEXT_WORD = /(?<![\w+/-])(?![a-f]+\b)[A-Za-z_]{2,}(?![\w+/-])/g
/** In binary data, the byte after a word can be a letter by chance, so only the first three count. */
const BINARY_WORD = /(?:[A-Z]|(?<![A-Za-z])(?![a-f]{3})[a-z])[a-z]{2}/g
const ACK_WORD = /^(ack|pong|ok)$/i
const ERROR_WORD = /(?:^| )(nack|nak|err|error|fail(ed|ure)?|busy|denied|refused)$/i
/** A field such as `"error":null` reports no error, whereas `"ok":false` does. */
const EMPTY_FIELD = /"(\w+)": ?(?:null|false|0\b|""|\[\]|\{\})/g
const NOT_OK = /"(?:ok|success)": ?false/i
const LABELLED_TYPE =
  /(?:[Tt]ype|\b(?:kind|cmd|command|method|action|(?:op|t)(?=["=])))[^\w,]+([A-Za-z_][A-Za-z_./-]{0,31}|\d{1,3})(?![\w+=])/

export function isErrorName(name = ''): boolean {
  return ERROR_WORD.test(name)
}

/** The value after a label such as `type`. */
export function labelledType(message: Transfer): string | undefined {
  return LABELLED_TYPE.exec(bodyOf(message))?.[1]
}

/** Without HTTP's headers and the size of its first chunk. In HTTP/2, one line with the path stands for the headers. */
export function bodyOf({ content = '', call }: Transfer): string {
  if (call === undefined) return content
  if (!/^[^\r\n]*\r\n/.test(content) || content.startsWith('\n'))
    return content.slice(content.indexOf('\n') + 1)
  return /\r\n\r\n(?:[\da-f]+\r\n)?(.*)/s.exec(content)?.[1] ?? ''
}

/** The places of a message: its words and numbers, or its first bytes. */
export function tokensOf(message: Transfer, areText: boolean): string[] {
  const body = bodyOf(message)
  return areText ? (body.match(/[A-Za-z_]+|\d+/g) ?? []) : [...body.slice(0, PLACES_MAX)]
}

export function byteName(token: string): string {
  return `0x${token.charCodeAt(0).toString(16).padStart(2, '0')}`
}

/** A longer or shorter reply is of the same type, and so is any reply to a request in another format. */
export function isOtherReply(base: ReplyType, candidate: ReplyType): boolean {
  if (base.request !== candidate.request) return false
  const hasOwnWord = (one: ReplyType, other: ReplyType): boolean =>
    one.words.some((word) => !other.words.includes(word))
  if (base.words.length > 0 && candidate.words.length > 0)
    return hasOwnWord(base, candidate) && hasOwnWord(candidate, base)
  return base.byte?.split('>')[0] === candidate.byte?.split('>')[0] && base.byte !== candidate.byte
}

/** Returns the function that describes the reply of any of these round trips. */
export function replyTypesIn(pairs: readonly RoundTrip[]): (pair: RoundTrip) => {
  readonly type: ReplyType
  readonly name?: string
  readonly status?: string
} {
  const sample = spreadSample(pairs, SAMPLE_SIZE)
  const areText = isText(sample.map(({ request, reply }) => bodyOf(request) || bodyOf(reply)))
  const wordsOf = (body: string): string[] => [
    ...new Set(body.match(areText ? TEXT_WORD : BINARY_WORD)),
  ]
  const asked = Map.groupBy(
    sample.flatMap(({ request }) => wordsOf(bodyOf(request))),
    (word) => word,
  )
  const constants = [...asked].filter(([, all]) => all.length >= CONSTANT_SHARE_MIN * sample.length)
  const request = hashOf(constants.map(([word]) => word).sort())
  const replied = Map.groupBy(
    pairs.flatMap(({ reply }) => wordsOf(bodyOf(reply))),
    (word) => word,
  )
  const isOwn = (word: string): boolean =>
    !asked.has(word) && (replied.get(word)?.length ?? 0) >= RECURRENCES_MIN
  const place = typePlace(sample, areText)
  return ({ reply }) => {
    const body = bodyOf(reply)
    const words = wordsOf(body).filter(isOwn).slice(0, WORDS_MAX)
    const token = (place && tokensOf(reply, areText)[place.at]) ?? ''
    const said = areText ? wordsOf(body.replace(NOT_OK, 'error').replace(EMPTY_FIELD, '')) : []
    const word =
      said.find((one) => isErrorName(one) && !asked.has(one)) ??
      labelledType(reply) ??
      [token, ...(areText ? words : [])].find((one) => ACK_WORD.test(one)) ??
      (token && !areText && reply.call === undefined ? byteName(token) : undefined)
    const code = /^HTTP\/1\.\d (\d+)/.exec(reply.content ?? '')?.[1]
    const name = [code, word].filter(Boolean).join(' ')
    const byte = place && `${hashOf(place)}>${hashOf(token)}`
    const isRefusal = place && hasProbeName(place.value) && isErrorName(token)
    const status = reply.status ?? (isRefusal ? token : undefined)
    return {
      type: { request: body && request, words: words.map(hashOf), ...(byte && { byte }) },
      ...(name && { name }),
      ...(status && { status }),
    }
  }
}

/** Whether replies repeat a value that few requests have. Undefined if requests have none, or if it may be repeated by chance. */
export function areEchoed(pairs: readonly RoundTrip[]): boolean | undefined {
  const sample = spreadSample(pairs, SAMPLE_SIZE)
  const areText = isText(sample.map(({ request }) => bodyOf(request)))
  const valuesOf = (one: Transfer): Set<string> =>
    new Set(areText ? bodyOf(one).match(/\d+/g) : bodyOf(one))
  const asked = sample.map(({ request }) => [...valuesOf(request)])
  const uses = Map.groupBy(asked.flat(), (value) => value)
  const rare = asked.map((all) =>
    all.filter((one) => (uses.get(one)?.length ?? 0) <= sample.length / 4),
  )
  if (
    sample.length < PAIRS_MIN ||
    rare.filter(({ length }) => length > 0).length < sample.length / 2
  )
    return undefined
  const replied = sample.map(({ reply }) => valuesOf(reply))
  const [inOwn = 0, inOther = 0] = [0, sample.length >> 1].map((offset) =>
    mean(rare.map((values, at) => Number(values.some((one) => replied.at(at - offset)?.has(one))))),
  )
  if (inOwn - inOther >= 0.5) return true
  return inOwn < 0.25 ? false : undefined
}

/** The first place at which the requests have one value, and the replies a few others that are not their length. */
export function typePlace(
  pairs: readonly RoundTrip[],
  areText: boolean,
): { readonly at: number; readonly value: string } | undefined {
  const numberOf = (token = ''): number => (token.length > 1 ? Number(token) : token.charCodeAt(0))
  const rows = pairs.map(({ request, reply }) => ({
    asked: tokensOf(request, areText),
    replied: tokensOf(reply, areText),
    growth: reply.bytes - request.bytes,
  }))
  const countMin = Math.max(RECURRENCES_MIN, CONSTANT_SHARE_MIN * pairs.length)
  for (let at = 0; at < PLACES_MAX; at++) {
    const [alike = []] = largestGroups(rows, ({ asked }) => asked[at], 1)
    const value = alike[0]?.asked[at]
    const typed = alike.filter(({ asked, replied, growth }) => {
      const step = numberOf(replied[at]) - numberOf(value)
      // In network byte order, the high byte of a length comes first.
      const nextStep = numberOf(replied[at + 1]) - numberOf(asked[at + 1])
      const isLength = (step - growth) % 256 === 0 || 256 * step + nextStep === growth
      return replied[at] !== value && !isLength
    })
    const usual = largestGroups(typed, ({ replied }) => replied[at], TYPES_MAX).flat()
    if (value !== undefined && usual.length >= countMin) return { at, value }
  }
  return undefined
}

/** Sixteen bits tell types apart, and are too few to give a secret away. */
function hashOf(value: unknown): string {
  const codes = [...JSON.stringify(value)].map((letter) => letter.charCodeAt(0))
  return codes.reduce((hash, code) => (257 * hash + code) % 65_521, 0).toString(16)
}
