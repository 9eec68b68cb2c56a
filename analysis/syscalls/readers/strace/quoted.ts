/** Scans and unescapes strace's quoted strings, and the decorations in angle brackets that follow descriptors. */
import {
  BACKSLASH,
  GREATER,
  hexDigit,
  LESS,
  LETTER_X,
  MINUS,
  OPEN_BRACKET,
  QUOTE,
  SLASH,
} from '../../../readers/ascii.ts'

/** The index of a string's closing quote, or `to` if there is none. `from` is the index after the opening quote. */
export function closingQuote(bytes: Uint8Array, from: number, to: number): number {
  for (let at = from; at < to; at++) {
    const byte = bytes[at]
    if (byte === QUOTE) return at
    if (byte === BACKSLASH) at++
  }
  return to
}

/**
 * The index after the `>` that closes the decoration starting at `from`. A decoration is a descriptor's path, a socket's
 * addresses or a process name. If it is never closed, or is a shift (`1<<CAP_KILL`), only the `<` or `<<` is skipped.
 */
export function decorationEnd(bytes: Uint8Array, from: number, to: number): number {
  if (bytes[from + 1] === LESS) return from + 2
  const isPath = bytes[from + 1] === SLASH
  let depth = 0
  let isList = false
  for (let at = from; at < to; at++) {
    const byte = bytes[at]
    if (byte === BACKSLASH) at++
    else if (byte === LESS) depth++
    // The arrow in 127.0.0.1:9000->127.0.0.1:9001 does not close the decoration. In a path, `>` is escaped as \76.
    else if (byte === GREATER && !(isList && bytes[at - 1] === MINUS)) {
      depth--
      if (depth === 0) return at + 1
    } else if (byte === OPEN_BRACKET && !isPath) isList = true
    // The path of a unix socket.
    else if (byte === QUOTE && isList) at = closingQuote(bytes, at + 1, to)
  }
  return from + 1
}

/** The byte that each backslash escape stands for. */
const ESCAPES: ReadonlyMap<number, number> = new Map(
  Object.entries({
    n: '\n',
    t: '\t',
    r: '\r',
    v: '\v',
    f: '\f',
    a: '\x07',
    b: '\b',
    e: '\x1b',
  }).map(([letter, character]) => [letter.charCodeAt(0), character.charCodeAt(0)]),
)

/** Unescapes a quoted string into `into`, beginning at `start`. Returns the index after the last byte written. */
export function unescapeInto(
  into: Uint8Array,
  start: number,
  bytes: Uint8Array,
  from: number,
  to: number,
): number {
  let end = start
  let at = from
  while (at < to) {
    const byte = bytes[at++] ?? 0
    if (byte !== BACKSLASH || at === to) {
      into[end++] = byte
      continue
    }
    const letter = bytes[at++] ?? 0
    if (letter === LETTER_X) {
      const high = hexDigit(bytes[at] ?? 0)
      const low = at + 1 < to ? hexDigit(bytes[at + 1] ?? 0) : -1
      if (high >= 0 && low >= 0) {
        into[end++] = (high << 4) | low
        at += 2
        continue
      }
    }
    if (isOctal(letter)) {
      let value = letter - 0x30
      for (let digits = 1; digits < 3 && at < to && isOctal(bytes[at] ?? 0); digits++) {
        value = value * 8 + (bytes[at++] ?? 0) - 0x30
      }
      into[end++] = value & 0xff
      continue
    }
    into[end++] = ESCAPES.get(letter) ?? letter
  }
  return end
}

function isOctal(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x37
}

const UTF8 = new TextDecoder()

/** Unescapes text that has one character per byte, and decodes it as UTF-8. */
export function unescapedText(escaped: string): string {
  const bytes = Uint8Array.from(escaped, (character) => character.charCodeAt(0))
  // Unescaping never lengthens the text, so it can work in place.
  return UTF8.decode(bytes.subarray(0, unescapeInto(bytes, 0, bytes, 0, bytes.length)))
}
