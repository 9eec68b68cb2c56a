/**
 * Describes the type of a reply so that two runs can be compared. A type is what sets a reply apart from its request: words of its
 * own, or else the first constant that it has in place of the request's. Both are hashed. In HTTP, only the body counts.
 */
import { mean } from 'simple-statistics'
import type { ReplyType } from '../../records/round-trip.ts'
import { PAIRS_MIN, type RoundTrip } from './inferred-cycle.ts'
import { isText, spreadSample } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'
import {
  bodyOf,
  CONSTANT_SHARE_MIN,
  labelledType,
  nameAt,
  RECURRENCES_MIN,
  TEXT_WORD,
  tokenAt,
  typePlace,
} from './message-types.ts'
import type { Transfer } from './pair-messages.ts'

const [SAMPLE_SIZE, WORDS_MAX] = [64, 64]
/** In binary data, the byte after a word can be a letter by chance, so only the first three count. */
const BINARY_WORD = /(?:[A-Z]|(?<![A-Za-z])(?![a-f]{3})[a-z])[a-z]{2}/g
const ACK_WORD = /^(ack|pong|ok)$/i
const ERROR_WORD =
  /(?:^| )(nack|nak|err|error|fail(ed|ure)?|busy|denied|refused|reject(ed)?|invalid|forbidden|unauthorized|unsupported)$/i
/** A field such as `"error":null` reports no error. A word such as `failed` among the data is a member's state. */
const ERROR_FIELD =
  /"err(or)?": ?(?!null|false|0\b|""|\[\]|\{\}| )|"(ok|success)": ?false|^[^{[]*\{[^{[]*"(status|result)": ?"error"/i

export function isErrorName(name = ''): boolean {
  return ERROR_WORD.test(name)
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
  const place = typePlace(sample)
  return ({ reply }) => {
    const body = bodyOf(reply)
    const words = wordsOf(body).filter(isOwn).slice(0, WORDS_MAX)
    const token = (place && tokenAt(reply, place)) ?? ''
    // Outside JSON, a word in the place of the type, or at the start, is no mere key.
    const leading = /[{[]/.test(body) ? [] : [token, ...(areText ? words.slice(0, 1) : [])]
    const word =
      (ERROR_FIELD.test(body) ? 'error' : labelledType(reply)) ??
      leading.find(isErrorName) ??
      [token, ...(areText ? words : [])].find((one) => ACK_WORD.test(one)) ??
      (place?.inWords === false && reply.call === undefined ? nameAt(reply, place) : undefined)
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

/** Sixteen bits tell types apart, and are too few to give a secret away. */
function hashOf(value: unknown): string {
  const codes = [...JSON.stringify(value)].map((letter) => letter.charCodeAt(0))
  return codes.reduce((hash, code) => (257 * hash + code) % 65_521, 0).toString(16)
}
