/** Entries that consist of named fields. */
import { flatten, isObject, layerOf, parseJson, parseLogfmt, unescaped } from '../fields.ts'
import type { Fields, Layer } from '../log-record.ts'
import { wordsOf } from './unknown-prefix.ts'

const STRING_PAIR = /"([\w@. -]{1,64})" ?: ?"([^"\\]*(?:\\.[^"\\]*)*)/g

/** A JSON object: structured loggers, Docker's json-file, `journalctl -o json` and the exports of log stores. */
export function json(text: string): Layer | undefined {
  // json-seq starts an entry with a record separator, and json-sse with "data:".
  const start = /^(?:\p{Cc}|data: )?(?=\{\s*")/u.exec(text)
  if (start === null) return undefined
  const value = text.endsWith('}') ? parseJson(text.slice(start[0].length)) : undefined
  const fields = isObject(value) ? flatten(value) : salvage(text)
  // MetalLB logs some errors without a message.
  const isError = fields.has('caller') && fields.has('level') && fields.has('error')
  return layerOf(fields) ?? layerOf(fields, isError ? '' : longestText(fields))
}

/** Fallback for an unknown message field name: returns the longest value that has several words. */
function longestText(fields: Fields): string | undefined {
  if (fields.has('caller')) return undefined
  let longest: string | undefined
  for (const value of fields.values()) {
    const isText =
      value.length > (longest?.length ?? 0) && /[a-z]{2}\S{0,80} \S/i.test(value.slice(0, 200))
    if (isText) longest = value
  }
  return longest
}

/** The string fields of an object that was cut off or edited. */
function salvage(text: string): Fields {
  return new Map(
    Array.from(text.matchAll(STRING_PAIR), ([, key = '', value = '']) => [
      key.toLowerCase(),
      unescaped(value),
    ]),
  )
}

const LEADING_PAIRS = /^(?:[\w@.-]{1,64}=(?:"[^"\\]*(?:\\.[^"\\]*)*"|\S*)\s*)+/
/**
 * Matches the first word of an unquoted message, which logfmt parses as the whole value. Only the last `OPENING_CHARS`
 * characters of the pairs are searched.
 */
const [OPENING_WORD, OPENING_CHARS] = [/(?<!level|lvl)=([A-Z][a-z]+|memberlist:|serf:) $/, 40]

/** `key=value` pairs in any order, as go-kit, logrus and slog write them. */
export function logfmt(text: string): Layer | undefined {
  const pairs = LEADING_PAIRS.exec(text)?.[0]
  if (pairs === undefined) return undefined
  // Without a message field, the message is whatever follows the pairs.
  const trailingText = text.slice(pairs.length)
  const layer = layerOf(parseLogfmt(text))
  const firstWord = trailingText === '' ? undefined : openingWord(pairs)
  if (
    firstWord !== undefined &&
    (layer === undefined ? /^[a-z]/.test(trailingText) : layer.message === firstWord)
  )
    return layerOf(parseLogfmt(text), `${firstWord} ${trailingText}`)
  if (layer === undefined) {
    const fields = parseLogfmt(pairs)
    // An entry with standard keys but no message holds data, such as a query that quotes log lines, so none of its
    // values is used as the message.
    const hasStandardKeys = fields.has('caller') || fields.has('level')
    return layerOf(fields, trailingText || (hasStandardKeys ? '' : sentenceIn(fields.values())))
  }
  return trailingText === ''
    ? layer
    : { ...layer, marks: new Map(wordsOf(trailingText, 'later word')) }
}

/** Under the usual keys of a message, any unquoted word can begin it. */
function openingWord(pairs: string): string | undefined {
  const end = pairs.slice(-OPENING_CHARS)
  return (OPENING_WORD.exec(end) ?? /\b(?:msg|message)=([^\s"]+) $/.exec(end))?.[1]
}

/** Fallback for an unknown message key: returns the value with the most words, if it has at least three. */
function sentenceIn(values: Iterable<string>): string {
  const words = (text: string): number => text.split(' ').length
  return [...values].reduce(
    (best, value) => (words(value) > Math.max(2, words(best)) ? value : best),
    '',
  )
}
