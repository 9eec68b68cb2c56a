/** Finds secrets whose values are known, also where nothing announces them. One pass over a text serves all values. */
import { looksGenerated, looksRandom } from './appearance.ts'
import { decodeKey } from './given-keys.ts'
import type { Span } from './spans.ts'

/** A shorter value is masked only beside its name, because elsewhere it could be ordinary text. */
export const KNOWN_CHARS_MIN = 6
/** From this length, a match is no coincidence: it counts inside a word, in another encoding, and when it is cut off. */
const DISTINCT_CHARS = 12
const HASH_BITS_PER_CHAR = 5
const HASH_MASK = 2 ** (KNOWN_CHARS_MIN * HASH_BITS_PER_CHAR) - 1

export class KnownValues {
  readonly #added = new Set<string>()
  /** The spellings, by the hash of their first characters. */
  readonly #byStart = new Map<number, string[]>()

  get isEmpty(): boolean {
    return this.#added.size === 0
  }

  add(value: string): void {
    if (value.length < KNOWN_CHARS_MIN || this.#added.has(value)) return
    this.#added.add(value)
    for (const spelling of new Set(spellingsOf(value))) {
      if (spelling.length < KNOWN_CHARS_MIN) continue
      let hash = 0
      for (let at = 0; at < KNOWN_CHARS_MIN; at++) hash = roll(hash, spelling.charCodeAt(at))
      this.#byStart.set(hash, [...(this.#byStart.get(hash) ?? []), spelling])
    }
  }

  spansIn(text: string): Span[] {
    const spans: Span[] = []
    if (this.isEmpty) return spans
    let hash = 0
    for (let at = 0; at < text.length; at++) {
      hash = roll(hash, text.charCodeAt(at))
      const spellings = this.#byStart.get(hash)
      if (spellings === undefined) continue
      const from = at + 1 - KNOWN_CHARS_MIN
      for (const spelling of spellings) {
        const length = matchedLength(text, from, spelling)
        if (length > 0) spans.push([from, from + length])
      }
    }
    return spans
  }
}

/** Older characters are shifted out, so the hash covers the last `KNOWN_CHARS_MIN`. */
function roll(hash: number, code: number): number {
  return ((hash << HASH_BITS_PER_CHAR) ^ code) & HASH_MASK
}

function matchedLength(text: string, from: number, spelling: string): number {
  let length = 0
  while (length < spelling.length && text[from + length] === spelling[length]) length += 1
  const after = text.slice(from + length, from + length + 4)
  if (length < spelling.length) {
    if (length < DISTINCT_CHARS) return 0
    // Without a sign of a cut, the shared start may be ordinary text, such as the scheme and user of a URL.
    const start = text.slice(from, from + length)
    const isCut = after === '' ? looksGenerated(start) : /^"?(?:…|\.{3})/.test(after)
    return isCut || looksRandom(start) ? length : 0
  }
  if (length >= DISTINCT_CHARS || !/^(?:[a-z]+|\d+)$/i.test(spelling)) return length
  // A short word or number does not count as a part of a longer one, or as a placeholder such as `{address}`.
  const neighbours = text.charAt(from - 1) + after.charAt(0)
  return /[a-z\d]|\{\}/i.test(neighbours) ? 0 : length
}

/** The value with each common kind of escaping, and as base64, hexadecimal and lists of bytes. So too the key that it encodes. */
function spellingsOf(value: string): string[] {
  if (value.length < DISTINCT_CHARS || /[^ -~]/.test(value)) return escapesOf(value)
  const spellings = [...escapesOf(value), ...encodingsOf(value)]
  const key = decodeKey(value)
  // A test key of zeros would match every empty buffer.
  if (key === undefined || new Set(key).size <= 4) return spellings
  const text = new TextDecoder().decode(Uint8Array.from(key, (sign) => sign.charCodeAt(0)))
  return [...spellings, ...encodingsOf(key), ...escapesOf(text)]
}

function escapesOf(value: string): string[] {
  return [value, ...inJson(value), ...inUrls(value), ...inQuotes(value), ...inHtml(value)]
}

/** Go also escapes the signs of HTML, PHP slashes, and Python all but ASCII. A logger may wrap JSON in JSON. */
function inJson(value: string): string[] {
  const quoted = (text: string): string => JSON.stringify(text).slice(1, -1)
  const byCode = (sign: string): string => `\\u${hexOf(sign.charCodeAt(0), 4)}`
  const json = quoted(value)
  return [
    json,
    json.replace(/[<>&]/g, byCode),
    json.replaceAll('/', '\\/'),
    json.replace(/[^ -~]/g, byCode),
    quoted(json),
  ]
}

/** Go and Python escape more signs than JavaScript, and a query has a plus sign for a space. */
function inUrls(value: string): string[] {
  const text = value.toWellFormed()
  const component = encodeURIComponent(text)
  const strict = component.replace(
    /[!'()*]/g,
    (sign) => `%${hexOf(sign.charCodeAt(0)).toUpperCase()}`,
  )
  return [encodeURI(text), component, strict, strict.replaceAll('%20', '+')]
}

/** As Node's `inspect`, Python's `repr` and a shell's trace print a string. */
function inQuotes(value: string): string[] {
  return [
    value.replaceAll('\\', '\\\\'),
    value.replace(/[\\']/g, '\\$&'),
    value.replaceAll("'", String.raw`'\''`),
  ]
}

function inHtml(value: string): string[] {
  const text = value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
  return [text, text.replaceAll('"', '&quot;').replaceAll("'", '&#39;')]
}

/** `binary` has one byte per character. */
function encodingsOf(binary: string): string[] {
  const bytes = Array.from(binary, (character) => character.charCodeAt(0))
  const hex = bytes.map((byte) => hexOf(byte))
  const shortHex = bytes.map((byte) => hexOf(byte, 1))
  const signed = bytes.map((byte) => (byte << 24) >> 24)
  const base64 = btoa(binary).replaceAll('=', '')
  const dumps = [
    ...['', ' ', ':', '-', ', '].map((separator) => hex.join(separator)),
    ...['\\x', '%'].map((prefix) => prefix + hex.join(prefix)),
    ...[' ', ', ', ','].map((separator) => `0x${hex.join(`${separator}0x`)}`),
    shortHex.join(', '),
    `0x${shortHex.join(', 0x')}`,
  ]
  return [
    base64,
    base64.replaceAll('+', '-').replaceAll('/', '_'),
    base64.replaceAll('/', '\\/'),
    encodeURIComponent(base64),
    ...dumps,
    ...dumps.map((dump) => dump.replace(/[a-f]/g, (digit) => digit.toUpperCase())),
    ...[' ', ', ', ','].flatMap((separator) => [bytes.join(separator), signed.join(separator)]),
    ...inByteLiterals(binary),
  ]
}

/** As Python's `repr` and Rust's `escape_ascii` print bytes: printable ones stay, except for the chosen quotes. */
function inByteLiterals(binary: string): string[] {
  const text = binary.replace(/[^ -[\]-~]/g, (sign) =>
    '\t\n\r\\'.includes(sign)
      ? JSON.stringify(sign).slice(1, -1)
      : `\\x${hexOf(sign.charCodeAt(0))}`,
  )
  return [text, ...[/'/g, /"/g, /['"]/g].map((quotes) => text.replace(quotes, '\\$&'))]
}

function hexOf(code: number, digits = 2): string {
  return code.toString(16).padStart(digits, '0')
}
