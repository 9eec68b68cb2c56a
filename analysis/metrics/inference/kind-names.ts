/**
 * Names a message by its path or its type, so that a kind has the same name in every run. A type is read where the commonest request
 * differs from its reply. A name holds only words and small numbers, because any other text may be an id or a secret.
 */
import type { RoundTrip } from './inferred-cycle.ts'
import { isText, KINDS_MAX, largestGroups, spreadSample } from './message-fields.ts'
import type { Transfer } from './pair-messages.ts'
import { bodyOf, byteName, labelledType, TEXT_WORD, tokensOf, typePlace } from './reply-types.ts'

/** Undefined for a message that shows no type, such as an encrypted one. */
export type NameOf = (message: Transfer) => string | undefined

const [SAMPLE_SIZE, PLACES_MAX, USUAL_SHARE_MIN] = [64, 32, 0.85]
const PLAIN_SEGMENT = /^(?:[A-Za-z_.-]|\bv\d){0,64}$/

/** `kinds` are the round trips that were found among the `messages` of one transport. */
export function namerFor(
  transport: string,
  kinds: readonly (readonly RoundTrip[])[],
  messages: readonly Transfer[],
): NameOf {
  const samples = kinds
    .filter(([first]) => first && first.request.call === undefined)
    .sort((a, b) => b.length - a.length)
    .map((pairs) => spreadSample(pairs, SAMPLE_SIZE))
  const requests = samples.map((pairs) => pairs.map(({ request }) => request))
  const [usual = spreadSample(messages, SAMPLE_SIZE)] = requests
  const areText = isText(usual.map(bodyOf))
  const places = Array.from({ length: PLACES_MAX }, (_, at) => readerAt(at, areText))
  const [pairs] = samples
  const isLabelled = pairs
    ? pairs.every(({ request, reply }) => labelledType(request) !== labelledType(reply))
    : true
  const place = pairs ? typePlace(pairs, areText)?.at : 0
  const typeOf = [isLabelled ? labelledType : undefined, places[place ?? -1], labelledType].find(
    (read) => read && valuesIn(usual, read).length > 0,
  )
  // Several kinds may share the mark that makes a message a request. A second place then tells them apart.
  const subtypes = new Map(
    [...Map.groupBy(requests, ([first]) => first && typeOf?.(first))].map(([type, alike]) => {
      const separates = (read: NameOf): boolean => {
        const values = alike.flatMap((kind) => valuesIn(kind, read))
        return values.length === alike.length && new Set(values).size === alike.length
      }
      return [type, alike.length > 1 ? places.find(separates) : undefined]
    }),
  )
  return (message) => {
    if (message.method) return callName(message.method, labelledType(message))
    const type = typeOf?.(message)
    const subtype = subtypes.get(type)?.(message)
    return type && [transport.toUpperCase(), type, subtype].filter(Boolean).join(' ')
  }
}

function readerAt(at: number, areText: boolean): NameOf {
  return (message) => {
    const token = tokensOf(message, areText)[at]
    if (token === undefined || !areText) return token && byteName(token)
    const isWord = token.length <= 32 && bodyOf(message).match(TEXT_WORD)?.includes(token)
    return token.length <= 3 || isWord ? token : undefined
  }
}

/** The few values that nearly all messages have. Empty if they have many, or none. */
function valuesIn(messages: readonly Transfer[], read: NameOf): string[] {
  const values = messages.flatMap((one) => read(one) ?? [])
  const usual = largestGroups(values, (one) => one, KINDS_MAX).filter(({ length }) => length > 1)
  const isTyped = usual.flat().length >= USUAL_SHARE_MIN * messages.length
  return isTyped ? usual.map(([value]) => value as string) : []
}

/** Such as `GET /members/*`, or `POST /rpc ping` if only the body has the type. */
function callName(method: string, type = ''): string {
  const [verb = '', ...segments] = method.split('/')
  const path = [verb, ...segments.map((one) => (PLAIN_SEGMENT.test(one) ? one : '*'))].join('/')
  return path.toLowerCase().includes(type.toLowerCase()) ? path : `${path} ${type}`
}
