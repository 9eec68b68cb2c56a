/** `key=value` pairs in any order, as go-kit, logrus and slog write them. */
import { layerOf, parseLogfmt } from '../fields.ts'
import type { Layer } from '../log-record.ts'
import { wordsOf } from './unknown-prefix.ts'

const LEADING_PAIRS = /^(?:[\w@.-]{1,64}=(?:"[^"\\]*(?:\\.[^"\\]*)*"|\S*)\s*)+/
/**
 * Matches the first word of an unquoted message, which logfmt parses as the whole value. Only the last `OPENING_CHARS`
 * characters of the pairs are searched.
 */
const [OPENING_WORD, OPENING_CHARS] = [/(?<!level|lvl)=([A-Z][a-z]+|memberlist:|serf:) $/, 40]

export function logfmt(text: string): Layer | undefined {
  const pairs = LEADING_PAIRS.exec(text)?.[0]
  if (pairs === undefined) return undefined
  // Without a message field, the message is whatever follows the pairs.
  const trailingText = text.slice(pairs.length)
  const layer = layerOf(parseLogfmt(text))
  const firstWord =
    trailingText === '' ? undefined : OPENING_WORD.exec(pairs.slice(-OPENING_CHARS))?.[1]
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

/** Fallback for an unknown message key: returns the value with the most words, if it has at least three. */
function sentenceIn(values: Iterable<string>): string {
  const words = (text: string): number => text.split(' ').length
  return [...values].reduce(
    (best, value) => (words(value) > Math.max(2, words(best)) ? value : best),
    '',
  )
}
