/**
 * Parses the end of a call's line: its result, error and duration. Most lines are scanned backwards, so their arguments
 * are never read. Arguments can contain anything, including text that looks like a result, so any unusual ending is
 * parsed from the front instead.
 */
import {
  asciiText,
  byteSet,
  CLOSE_PAREN,
  DOT,
  EQUALS,
  GREATER,
  hexDigit,
  isDecimalMark,
  isDigit,
  LESS,
  LETTER_E,
  LETTER_X,
  MINUS,
  matchesText,
  NINE,
  OPEN_PAREN,
  QUESTION,
  QUOTE,
  SPACE,
  UNIT_NS,
  ZERO,
} from '../../../readers/ascii.ts'
import { ByteTable } from './byte-table.ts'
import { closingQuote, decorationEnd } from './quoted.ts'

/** `open`: the call is marked as unfinished and may resume. `abandoned`: it will never resume. */
export type TailKind = 'complete' | 'open' | 'abandoned' | 'none'

const UNFINISHED = ' <unfinished ...>'
const DETACHED = ' <detached ...>'
/** strace's remarks on a call that did not finish. They are never longer than `REMARK_BYTES_MAX`. */
const REMARK = / <(?:(pid changed to \d+ \.\.\.)|Cannot restart pid [^<>]*)>$/
const REMARK_BYTES_MAX = 128
/** The number of possible result positions that are tried if the arguments cannot be parsed. */
const GUESSES_MAX = 8

/**
 * The bytes allowed in an error description or a remark such as (Timeout). Quotes and brackets, as in arguments, are
 * not.
 */
const PLAIN = byteSet("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 /-,'_|:.")

export class Tail {
  /** Where the arguments end. */
  argsTo = 0
  result = Number.NaN
  errno = ''
  durationNs = Number.NaN
  readonly #errnos = new ByteTable<string>(512, (text) => text)

  /** Reads the line from where its arguments begin. */
  read(bytes: Uint8Array, from: number, to: number): TailKind {
    this.errno = ''
    this.result = Number.NaN
    this.durationNs = Number.NaN
    this.argsTo = to
    let end = to
    if (bytes[to - 1] === GREATER) {
      const remark = this.#readRemark(bytes, from, to)
      if (remark !== 'none') return remark
      end = this.#readDuration(bytes, from, to)
    }
    if (this.#parseFromEnd(bytes, from, end) || this.#parseFromFront(bytes, from, end))
      return 'complete'
    this.durationNs = Number.NaN
    return 'none'
  }

  #readRemark(bytes: Uint8Array, from: number, to: number): TailKind {
    if (bytes[to - 2] === DOT) {
      if (endsWith(bytes, from, to, UNFINISHED)) {
        this.argsTo = to - UNFINISHED.length
        return 'open'
      }
      if (endsWith(bytes, from, to, DETACHED)) return 'abandoned'
    } else if (isDigit(bytes[to - 2] ?? 0)) return 'none'
    const last = asciiText(bytes, Math.max(from, to - REMARK_BYTES_MAX), to)
    const remark = REMARK.exec(last)
    if (remark === null) return 'none'
    this.argsTo = to - remark[0].length
    // After `pid changed`, the call resumes under another pid, which a `superseded` line will announce.
    return remark[1] === undefined ? 'abandoned' : 'open'
  }

  /** Reads a duration such as ` <0.000093>`. Returns where it begins, or `to` if there is none. */
  #readDuration(bytes: Uint8Array, from: number, to: number): number {
    let at = to - 2
    let value = 0
    let scale = 1
    let digits = 0
    for (; at > from; at--) {
      const byte = bytes[at] ?? 0
      if (byte >= ZERO && byte <= NINE) {
        value += (byte - ZERO) * scale
        scale *= 10
      } else if (isDecimalMark(byte) && digits === 0) digits = to - 2 - at
      else break
    }
    const durationNs = value * (UNIT_NS[digits] ?? Number.NaN)
    if (bytes[at] !== LESS || bytes[at - 1] !== SPACE || at > to - 3) return to
    if (!Number.isFinite(durationNs)) return to
    this.durationNs = durationNs
    return at - 1
  }

  /** `) = 17`, `) = ?`, `) = 0x7f00`, `) = -1 EAGAIN (…)`, `) = 0 (Timeout)`. */
  #parseFromEnd(bytes: Uint8Array, from: number, end: number): boolean {
    let at = end - 1
    let remarkAt = 0
    while (bytes[at] === CLOSE_PAREN) {
      at--
      while (at > from && PLAIN[bytes[at] ?? 0] === 1) at--
      if (bytes[at] !== OPEN_PAREN || bytes[at - 1] !== SPACE) return false
      remarkAt = at
      at -= 2
    }
    const nameTo = at + 1
    let nameAt = 0
    if (remarkAt > 0) {
      let before = at
      while (before > from && isNameByte(bytes[before] ?? 0)) before--
      if (bytes[before + 1] === LETTER_E && bytes[before] === SPACE) {
        nameAt = before + 1
        at = before - 1
      }
    }
    at = this.#readNumberBackwards(bytes, from, at)
    if (at < 0 || bytes[at] !== SPACE || bytes[at - 1] !== EQUALS || bytes[at - 2] !== SPACE) {
      return false
    }
    at -= 3
    while (at > from && bytes[at] === SPACE) at--
    if (at < from || bytes[at] !== CLOSE_PAREN) return false
    this.argsTo = at
    if (nameAt > 0) this.errno = this.#errnos.get(bytes, nameAt, nameTo)
    else if (remarkAt > 0) this.errno = unnamedError(bytes, remarkAt, end)
    return true
  }

  /** Reads the number that ends at `last`. Returns the index before it, or −1 if there is no number. */
  #readNumberBackwards(bytes: Uint8Array, from: number, last: number): number {
    let at = last
    if (bytes[at] === QUESTION) {
      this.result = Number.NaN
      return at - 1
    }
    let value = 0
    let scale = 1
    let byte = bytes[at] ?? 0
    while (at > from && byte >= ZERO && byte <= NINE) {
      value += (byte - ZERO) * scale
      scale *= 10
      byte = bytes[--at] ?? 0
    }
    if (byte === SPACE && at < last) {
      this.result =
        bytes[at + 1] === ZERO && at + 1 < last ? valueIn(8, bytes, at + 1, last) : value
      return at
    }
    if (byte === MINUS && at < last) {
      this.result = -value
      return at - 1
    }
    while (at > from && hexDigit(bytes[at] ?? 0) >= 0) at--
    if (bytes[at] !== LETTER_X || bytes[at - 1] !== ZERO || at === last) return -1
    this.result = valueIn(16, bytes, at + 1, last)
    return at - 2
  }

  /** Finds where the arguments end by reading them. */
  #parseFromFront(bytes: Uint8Array, from: number, end: number): boolean {
    const close = closingParen(bytes, from, end)
    if (close >= 0 && this.#readResult(bytes, close + 1, end)) {
      this.argsTo = close
      return true
    }
    // Guess from the end instead. This handles a path that an old strace did not escape, or a line that lost its middle.
    let guesses = 0
    for (let at = end - 1; at >= from && guesses < GUESSES_MAX; at--) {
      if (bytes[at] !== EQUALS || bytes[at - 1] !== SPACE || bytes[at + 1] !== SPACE) continue
      guesses++
      let paren = at - 1
      while (paren > from && bytes[paren] === SPACE) paren--
      if (bytes[paren] === CLOSE_PAREN && this.#readResult(bytes, paren + 1, end)) {
        this.argsTo = paren
        return true
      }
    }
    return false
  }

  /** Whether the text from `start`, just after the arguments, to `end` is a result. */
  #readResult(bytes: Uint8Array, start: number, end: number): boolean {
    let at = start
    while (at < end && bytes[at] === SPACE) at++
    if (at === start || bytes[at] !== EQUALS || bytes[at + 1] !== SPACE) return false
    at += 2
    let number = at
    while (number < end && isNumberByte(bytes[number] ?? 0)) number++
    if (this.#readNumberBackwards(bytes, at - 1, number - 1) !== at - 1) return false
    at = number
    if (bytes[at] === LESS) {
      const after = decorationEnd(bytes, at, end)
      if (after === at + 1) return false
      at = matchesText(bytes, after, '(deleted)') ? after + '(deleted)'.length : after
    }
    this.errno = ''
    if (at === end) return true
    if (bytes[at] !== SPACE || at > end) return false
    if (bytes[end - 1] !== CLOSE_PAREN) {
      return end - at === UNAVAILABLE.length && matchesText(bytes, at, UNAVAILABLE)
    }
    let nameTo = at + 1
    while (nameTo < end && isNameByte(bytes[nameTo] ?? 0)) nameTo++
    if (bytes[at + 1] === LETTER_E) this.errno = this.#errnos.get(bytes, at + 1, nameTo)
    else if (bytes[at + 1] === OPEN_PAREN) this.errno = unnamedError(bytes, at + 1, end)
    else return false
    return true
  }
}

const UNAVAILABLE = ' <unavailable>'

/** Returns `errno 999` for `(errno 999)`, which strace prints for an error without a name. Otherwise it is empty. */
function unnamedError(bytes: Uint8Array, from: number, end: number): string {
  return matchesText(bytes, from, '(errno ') ? asciiText(bytes, from + 1, end - 1) : ''
}

/** The index of the parenthesis that ends the arguments, or −1 if there is none. */
function closingParen(bytes: Uint8Array, from: number, to: number): number {
  let depth = 0
  // Cleared after an unclosed `<`, because searching again from every later one would take quadratic time.
  let hasDecorations = true
  for (let at = from; at < to; at++) {
    const byte = bytes[at]
    if (byte === QUOTE) at = closingQuote(bytes, at + 1, to)
    else if (byte === LESS && hasDecorations) {
      const after = decorationEnd(bytes, at, to)
      hasDecorations = after > at + 1
      at = after - 1
    } else if (byte === OPEN_PAREN) depth++
    else if (byte === CLOSE_PAREN && depth-- === 0) return at
  }
  return -1
}

function endsWith(bytes: Uint8Array, from: number, to: number, text: string): boolean {
  return to - text.length >= from && matchesText(bytes, to - text.length, text)
}

/** Whether the byte can be part of an error name such as `EAGAIN`, `ERESTARTSYS` or `ERRNO_999`. */
function isNameByte(byte: number): boolean {
  return (byte >= 0x41 && byte <= 0x5a) || isDigit(byte) || byte === 0x5f
}

function isNumberByte(byte: number): boolean {
  return byte === MINUS || byte === QUESTION || byte === LETTER_X || hexDigit(byte) >= 0
}

/** The value of the digits from `from` up to and including `last`. */
function valueIn(radix: number, bytes: Uint8Array, from: number, last: number): number {
  let value = 0
  for (let at = from; at <= last; at++) value = value * radix + hexDigit(bytes[at] ?? 0)
  return value
}
