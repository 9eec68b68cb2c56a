/** ASCII constants and byte-level helpers for scanning strace's output. */

export const NUL = 0x00
export const NEWLINE = 0x0a
const TAB = 0x09
const RETURN = 0x0d
export const SPACE = 0x20
export const QUOTE = 0x22
export const PERCENT = 0x25
export const CARET = 0x5e
export const OPEN_PAREN = 0x28
export const CLOSE_PAREN = 0x29
export const PLUS = 0x2b
export const COMMA = 0x2c
export const MINUS = 0x2d
export const DOT = 0x2e
export const SLASH = 0x2f
export const ZERO = 0x30
export const NINE = 0x39
export const COLON = 0x3a
export const LESS = 0x3c
export const EQUALS = 0x3d
export const GREATER = 0x3e
export const QUESTION = 0x3f
export const LETTER_E = 0x45
export const LETTER_P = 0x50
export const OPEN_BRACKET = 0x5b
export const BACKSLASH = 0x5c
export const CLOSE_BRACKET = 0x5d
export const LETTER_X = 0x78
export const OPEN_BRACE = 0x7b
export const CLOSE_BRACE = 0x7d

/** A lookup table with 1 for each of these characters, and 0 for all other bytes. */
export function byteSet(characters: string): Uint8Array {
  const set = new Uint8Array(256)
  for (const character of characters) set[character.charCodeAt(0)] = 1
  return set
}

export function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= NINE
}

/** The value of a hexadecimal digit in either case, or −1 for any other byte. */
export function hexDigit(byte: number): number {
  if (isDigit(byte)) return byte - ZERO
  const letter = byte | 0x20
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x57 : -1
}

/** Whether the bytes starting at `at` match the text. */
export function matchesText(bytes: Uint8Array, at: number, text: string): boolean {
  for (let index = 0; index < text.length; index++) {
    if (bytes[at + index] !== text.charCodeAt(index)) return false
  }
  return true
}

/**
 * Long strings are built in chunks, because each character appended singly takes 32 bytes until V8 flattens the string.
 */
const PIECE_BYTES = 4096

/** Converts each byte to one character. This works for any bytes, and is correct for ASCII. */
export function asciiText(bytes: Uint8Array, from: number, to: number): string {
  let text = ''
  let at = from
  for (; at + PIECE_BYTES < to; at += PIECE_BYTES) {
    text += String.fromCharCode(...bytes.subarray(at, at + PIECE_BYTES))
  }
  for (; at < to; at++) text += String.fromCharCode(bytes[at] ?? 0)
  return text
}

/** A point, or the comma that some locales use. */
export function isDecimalMark(byte: number): boolean {
  return byte === DOT || byte === COMMA
}

/**
 * The value in nanoseconds of the last digit, indexed by the number of digits after the decimal point. The values are
 * stored as doubles, because products of machine integers would overflow.
 */
export const UNIT_NS = new Float64Array([1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1])

/** Where `bytes[from..to]` ends without trailing whitespace. */
export function trimmedEnd(bytes: Uint8Array, from: number, to: number): number {
  let end = to
  while (end > from && isPadding(bytes[end - 1] ?? NUL)) end--
  return end
}

function isPadding(byte: number): boolean {
  return byte <= SPACE && (byte === SPACE || byte === TAB || byte === RETURN || byte === NUL)
}
