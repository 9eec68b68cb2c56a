/**
 * Masks the secrets in a text, which `secrets/` finds by their shape or by the name in front of them. Facts are
 * extracted from the redacted text, so host names, ports and the words of error messages must survive, also for a host
 * called `vault-secret`.
 */

import type { LogRecord } from './log-record.ts'
import { MASK, namedValues, type Span, spanOf } from './secrets/named-values.ts'
import { SHAPES } from './secrets/shapes.ts'

const QUOTE_CHARS_MAX = 400
/** A shorter secret is masked only where it was recognized, because it could be part of any word. */
const REPEATED_CHARS_MIN = 6
const REPEATED_MAX = 32
const KEY_MARKER = /-----(?:BEGIN|END) [A-Z ]{0,30}PRIVATE KEY/g
/** A key that was cut off ends after this many entries. */
const KEY_ENTRIES_MAX = 200
/** Base64 at the end of a text. Unlike a word of another entry, it has padding, or an inner capital and other signs. */
const KEY_LINE =
  /(?<![^\s"'=:])(?:[A-Za-z\d+/]{2,76}==?|(?![A-Z]+\b)(?=\S{1,75}[A-Z])[A-Za-z\d+/]{4,76})(?=["']?\s*$)/

/** The values in a text that are secret. */
export function secretsIn(text: string): string[] {
  return spansIn(text).map(([from, to]) => text.slice(from, to))
}

export function redact(text: string): string {
  const spans = spansIn(text)
  if (spans.length === 0) return text
  let masked = ''
  let end = 0
  for (const [from, to] of spans.toSorted(([one], [other]) => one - other)) {
    if (from >= end) masked += text.slice(end, from) + MASK
    end = Math.max(end, to)
  }
  // Also mask other occurrences of each secret, because an error may repeat the value without its name. The part after
  // the first slash is included, because memberlist splits a seed address there.
  return spans
    .slice(0, REPEATED_MAX)
    .map(([from, to]) => text.slice(from, to))
    .flatMap((secret) => [secret, secret.slice(secret.indexOf('/') + 1)])
    .filter((secret) => secret.length >= REPEATED_CHARS_MIN && /[^a-z]/.test(secret))
    .reduce((rest, secret) => rest.replaceAll(secret, MASK), masked + text.slice(end))
}

/** One line of limited length, without secrets. */
export function quotable(text: string): string {
  const line = redact(text)
    .replace(/ ?\p{Cc}[\p{Cc} ]*/gu, ' ')
    .trim()
  return line.length > QUOTE_CHARS_MAX ? `${line.slice(0, QUOTE_CHARS_MAX)}…` : line
}

/** Masks the lines of a private key that is spread over several entries. Its last line can have any length. */
export class KeyLines {
  #remaining = 0

  /** Takes every entry of a log. Either marker opens a key, because the log may be newest first. */
  note(entry: string): void {
    if (this.#remaining > 0) this.#remaining -= 1
    if (entry.includes('PRIVATE KEY') && (entry.match(KEY_MARKER)?.length ?? 0) % 2 === 1)
      this.#remaining = this.#remaining > 0 ? 0 : KEY_ENTRIES_MAX
  }

  /** The record of the entry that was noted last, masked if it is inside a key. */
  masked(record: LogRecord): LogRecord {
    if (this.#remaining === 0) return record
    const fields =
      record.fields &&
      new Map([...record.fields].map(([name, value]) => [name, value.replace(KEY_LINE, MASK)]))
    return { ...record, fields, message: record.message.replace(KEY_LINE, MASK) }
  }
}

function spansIn(text: string): Span[] {
  const spans: Span[] = []
  // `matchAll` would copy each pattern for each text.
  for (const shape of SHAPES) {
    for (let match = shape.exec(text); match !== null; match = shape.exec(text))
      spans.push(spanOf(match, match[1] ?? ''))
  }
  return spans
    .concat(namedValues(text))
    .filter(([from, to]) => to > from && !text.startsWith(MASK, from))
}
