/**
 * Describes the type of a reply so that two runs can be compared. A type is what sets a reply apart from its request: words of its
 * own, or else the first constant that it has in place of the request's. Both are hashed, so no payload leaves the inference.
 */
import type { ReplyType } from '../../records/round-trip.ts'
import type { RoundTrip } from './inferred-cycle.ts'
import { isText, largestGroups, spreadSample } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'

const [SAMPLE_SIZE, WORDS_MAX, PLACES_MAX, TYPES_MAX] = [64, 64, 32, 4]
/** A word or a constant that fewer replies have is data. */
const RECURRENCES_MIN = 3
const CONSTANT_SHARE_MIN = 0.9
/** In text, a token with a digit, or with only hexadecimal letters, is an id. */
const TEXT_WORD = /(?<![\w+/-])(?![a-f]+\b)[A-Za-z_]{2,}(?![\w+/-])/g
/** In binary data, the byte after a word can be a letter by chance, so only the first three count. */
const BINARY_WORD = /(?:[A-Z]|(?<![A-Za-z])(?![a-f]{3})[a-z])[a-z]{2}/g
/** Only these words are ever shown. */
const [ACK_WORD, ERROR_WORD] = [
  /^(ack|pong|ok)$/i,
  /^(nack|nak|err|error|fail(ed|ure)?|busy|denied|refused)$/i,
]

/** A longer or shorter reply is of the same type, and so is any reply to a request in another format. */
export function isOtherReply(base: ReplyType, candidate: ReplyType): boolean {
  if (base.request !== candidate.request) return false
  const hasOwnWord = (one: ReplyType, other: ReplyType): boolean =>
    one.words.some((word) => !other.words.includes(word))
  if (base.words.length > 0 && candidate.words.length > 0)
    return hasOwnWord(base, candidate) && hasOwnWord(candidate, base)
  return base.byte?.split('>')[0] === candidate.byte?.split('>')[0] && base.byte !== candidate.byte
}

/** Returns the function that describes the reply of any of these round trips. An HTTP response has a status instead of a type. */
export function replyTypesIn(pairs: readonly RoundTrip[]): (pair: RoundTrip) => {
  readonly type: ReplyType
  readonly name?: string
  readonly status?: string
} {
  const sample = spreadSample(pairs, SAMPLE_SIZE).filter(({ reply }) => reply.call === undefined)
  if (sample.length === 0) return () => ({ type: { request: '', words: [] } })
  const areText = isText(sample.map(({ request }) => request.content ?? ''))
  const wordsOf = (content = ''): string[] => [
    ...new Set(content.match(areText ? TEXT_WORD : BINARY_WORD)),
  ]
  const tokensOf = (content = ''): string[] =>
    areText ? (content.match(/[A-Za-z_]+|\d+/g) ?? []) : [...content.slice(0, PLACES_MAX)]
  const asked = Map.groupBy(
    sample.flatMap(({ request }) => wordsOf(request.content)),
    (word) => word,
  )
  const constants = [...asked].filter(([, all]) => all.length >= CONSTANT_SHARE_MIN * sample.length)
  const request = hashOf(constants.map(([word]) => word).sort())
  const replied = Map.groupBy(
    pairs.flatMap(({ reply }) => wordsOf(reply.content)),
    (word) => word,
  )
  const isOwn = (word: string): boolean =>
    !asked.has(word) && (replied.get(word)?.length ?? 0) >= RECURRENCES_MIN
  const place = typePlace(sample, tokensOf)
  return ({ reply: { content } }) => {
    const words = wordsOf(content).filter(isOwn).slice(0, WORDS_MAX)
    const token = (place && tokensOf(content)[place.at]) ?? ''
    const name = [token, ...(areText ? words : [])].find(
      (word) => ACK_WORD.test(word) || ERROR_WORD.test(word),
    )
    const byte = place && `${hashOf(place)}>${hashOf(token)}`
    return {
      type: { request, words: words.map(hashOf), ...(byte && { byte }) },
      ...(name && { name }),
      ...(place && hasProbeName(place.value) && ERROR_WORD.test(token) && { status: token }),
    }
  }
}

/** The first place at which the requests have one value, and the replies a few others that are not their length. */
function typePlace(
  pairs: readonly RoundTrip[],
  tokensOf: (content?: string) => string[],
): { readonly at: number; readonly value: string } | undefined {
  const numberOf = (token = ''): number => (token.length > 1 ? Number(token) : token.charCodeAt(0))
  const rows = pairs.map(({ request, reply }) => ({
    asked: tokensOf(request.content),
    replied: tokensOf(reply.content),
    growth: reply.bytes - request.bytes,
  }))
  const countMin = Math.max(RECURRENCES_MIN, CONSTANT_SHARE_MIN * pairs.length)
  for (let at = 0; at < PLACES_MAX; at++) {
    const [alike = []] = largestGroups(rows, ({ asked }) => asked[at], 1)
    const value = alike[0]?.asked[at]
    const typed = alike.filter(({ replied, growth }) => {
      const isLength = (numberOf(replied[at]) - numberOf(value) - growth) % 256 === 0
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
