/**
 * Names a message by its path or its type, so that a kind has the same name in every run. A type is read where the commonest request
 * differs from its reply.
 */
import type { RoundTrip } from './inferred-cycle.ts'
import { KINDS_MAX, largestGroups, spreadSample, withoutAddresses } from './message-fields.ts'
import { bodyOf, labelledType, nameAt, PLACES_MAX, typePlace } from './message-types.ts'
import type { Transfer } from './pair-messages.ts'

/** Undefined for a message that shows no type, such as an encrypted one. */
export type NameOf = (message: Transfer) => string | undefined

const [SAMPLE_SIZE, USUAL_SHARE_MIN] = [64, 0.85]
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
  const [pairs] = samples
  // Without a reply, only a label or the start of a message can show its type.
  const place = pairs
    ? typePlace(pairs)
    : { at: 0, inWords: usual.every((one) => /^[ -~]{3}/.test(bodyOf(one))) }
  const inWords = place?.inWords ?? false
  const places = Array.from(
    { length: PLACES_MAX },
    (_, at): NameOf =>
      (one) =>
        nameAt(one, { at, inWords }),
  )
  const isLabelled = (pairs ?? []).every(
    ({ request, reply }) => labelledType(request) !== labelledType(reply),
  )
  const typeOf = [
    isLabelled ? labelledType : undefined,
    place && places[place.at],
    labelledType,
  ].find((read) => read && valuesIn(usual, read).length > 0)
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

/** The few values that nearly all messages have. Empty if they have many, or none. */
function valuesIn(messages: readonly Transfer[], read: NameOf): string[] {
  const usual = withoutAddresses(largestGroups(messages, read, KINDS_MAX)).filter(
    ([first, second]) => first && second && read(first),
  )
  const isTyped = usual.flat().length >= USUAL_SHARE_MIN * messages.length
  return isTyped ? usual.flatMap(([first]) => (first && read(first)) ?? []) : []
}

/** Such as `GET /members/*`, or `POST /rpc ping` if only the body has the type. */
function callName(method: string, type = ''): string {
  const [verb = '', ...segments] = method.split('/')
  const path = [verb, ...segments.map((one) => (PLAIN_SEGMENT.test(one) ? one : '*'))].join('/')
  return path.toLowerCase().includes(type.toLowerCase()) ? path : `${path} ${type}`
}
