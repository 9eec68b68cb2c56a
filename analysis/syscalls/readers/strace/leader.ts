/**
 * Parses the leader of a strace line, which is the prefix that states the calling thread and the time. All of its parts
 * are optional, and they always come in this order: pid, time, time since the previous line, call number, instruction
 * pointer. Every time format is converted to nanoseconds since the capture's origin.
 */
import {
  BACKSLASH,
  byteSet,
  CLOSE_BRACKET,
  COLON,
  DOT,
  GREATER,
  isDecimalMark,
  LESS,
  LETTER_P,
  matchesText,
  NINE,
  OPEN_BRACKET,
  OPEN_PAREN,
  PLUS,
  SPACE,
  UNIT_NS,
  ZERO,
} from '../../../readers/ascii.ts'

/** The largest pid that Linux allows. A Unix time is far larger, so the two cannot be confused. */
const PID_MAX = 4_194_304
/** Every Unix time since 1973 has at least this many digits. */
const EPOCH_DIGITS = 9
/** A number with more digits is not a valid time. */
const DIGITS_MAX = 12
const DAY_S = 86_400
/** The end of summer time sets the clock back by this much. */
const EARLY_S_MAX = 3600
/** Files in the wrong order are more likely than a longer silence. */
const SILENCE_S_MAX = 18 * 3600

/** Bytes that can start the body of a line but not any part of a leader. */
const BEGINS_BODY = byteSet('abcdefghijklmnopqrstuvwxyz_?<+-')

export class Leader {
  /** The thread of the last line read, or 0 if unknown. */
  tid: number
  /** The time of the last line read, or NaN if it has none. */
  timeNs = Number.NaN
  /** Whether the last line stated its pid. */
  hasPid = false
  /** The Unix time in seconds that times are relative to. NaN until the first Unix time has been read. */
  originS: number
  readonly #defaultTid: number
  /** False for a per-thread file, whose relative times cannot be summed because other threads' lines are missing. */
  readonly #canSumGaps: boolean
  /** The thread that lines without a pid belong to. On stderr, strace omits the pid when only one thread is left. */
  #soleTid = 0

  #integerPart = 0
  #digits = 0
  #fractionNs = 0
  #hasFraction = false

  #second = Number.NaN
  #secondStartNs = Number.NaN
  #dayS = 0
  #firstOfDayS = Number.NaN
  #lastOfDayS = 0
  #gapsNs = 0

  constructor(options: {
    readonly tid?: number | undefined
    readonly originS?: number | undefined
  }) {
    this.#defaultTid = options.tid ?? 0
    this.#canSumGaps = options.tid === undefined
    this.tid = this.#defaultTid
    this.originS = options.originS ?? Number.NaN
  }

  /** Attributes lines without a pid to this thread, until a line has a pid again. */
  setSoleThread(tid: number): void {
    this.#soleTid = tid
  }

  /** Returns where the body begins. */
  read(bytes: Uint8Array, from: number): number {
    const body = this.#readCommonForm(bytes, from)
    return body < 0 ? this.#readAnyForm(bytes, from) : body
  }

  /** The fast path for `4021  1795398046.222025 `, which nearly all captures use. Returns −1 for any other form. */
  #readCommonForm(bytes: Uint8Array, from: number): number {
    let at = from
    let pid = 0
    let byte = bytes[at] ?? 0
    while (byte >= ZERO && byte <= NINE) {
      pid = pid * 10 + (byte - ZERO)
      byte = bytes[++at] ?? 0
    }
    if (byte !== SPACE || at === from || pid > PID_MAX) return -1
    while (byte === SPACE) byte = bytes[++at] ?? 0
    const secondsAt = at
    let seconds = 0
    while (byte >= ZERO && byte <= NINE) {
      seconds = seconds * 10 + (byte - ZERO)
      byte = bytes[++at] ?? 0
    }
    const digits = at - secondsAt
    if (byte !== DOT || digits < EPOCH_DIGITS || digits > DIGITS_MAX) return -1
    const fractionAt = ++at
    let fraction = 0
    byte = bytes[at] ?? 0
    while (byte >= ZERO && byte <= NINE) {
      fraction = fraction * 10 + (byte - ZERO)
      byte = bytes[++at] ?? 0
    }
    const unitNs = UNIT_NS[at - fractionAt]
    const next = bytes[at + 1] ?? 0
    if (byte !== SPACE || unitNs === undefined || !BEGINS_BODY[next]) return -1
    this.tid = pid
    this.hasPid = true
    this.timeNs = this.#secondNs(seconds) + fraction * unitNs
    return at + 1
  }

  #readAnyForm(bytes: Uint8Array, from: number): number {
    this.hasPid = false
    this.timeNs = Number.NaN
    let at = from
    let gapNs = Number.NaN
    let isCoarse = false
    for (;;) {
      const start = at
      while (bytes[at] === SPACE) at++
      const byte = bytes[at] ?? 0
      if (byte >= ZERO && byte <= NINE) {
        const after = this.#readNumber(bytes, at)
        const next = bytes[after]
        if (next === COLON) {
          at = this.#readTimeOfDay(bytes, at)
          isCoarse = !this.#hasFraction
          if (at < 0) return start
        } else if (next !== SPACE && next !== LESS) return start
        else if (this.#digits >= EPOCH_DIGITS) {
          if (this.#digits > DIGITS_MAX) return start
          this.timeNs = this.#secondNs(this.#integerPart) + this.#fractionNs
          isCoarse = !this.#hasFraction
          at = after
        } else if (this.hasPid || this.#hasFraction || start < at) {
          gapNs = this.#integerPart * 1e9 + this.#fractionNs
          at = after
        } else if (this.#integerPart <= PID_MAX) {
          this.tid = this.#integerPart
          this.hasPid = true
          at = next === LESS ? commandEnd(bytes, after) : after
        } else return start
      } else if (byte === OPEN_BRACKET && (start === at || this.hasPid)) {
        const after = this.#readBracket(bytes, at)
        if (after < 0) break
        at = after
      } else if (byte === OPEN_PAREN && bytes[at + 1] === PLUS) {
        let digits = at + 2
        while (bytes[digits] === SPACE) digits++
        const after = this.#readNumber(bytes, digits)
        if (this.#digits > DIGITS_MAX) return start
        gapNs = this.#integerPart * 1e9 + this.#fractionNs
        at = after + 1
      } else {
        // Without a leader, leading spaces are part of the body, as in a hex dump or a table.
        if (start === from) at = start
        break
      }
      if (bytes[at] !== SPACE) return start
      at++
    }
    if (!this.hasPid) this.tid = this.#soleTid > 0 ? this.#soleTid : this.#defaultTid
    else if (this.#soleTid > 0 && this.#defaultTid === 0) this.#soleTid = 0
    if (!Number.isNaN(gapNs) && this.#canSumGaps) this.#addGap(gapNs, isCoarse)
    return at
  }

  /** Reads a number with an optional fraction, and returns where it ends. */
  #readNumber(bytes: Uint8Array, from: number): number {
    let at = from
    let whole = 0
    let byte = bytes[at] ?? 0
    while (byte >= ZERO && byte <= NINE) {
      whole = whole * 10 + (byte - ZERO)
      byte = bytes[++at] ?? 0
    }
    this.#integerPart = whole
    this.#digits = at - from
    this.#hasFraction = isDecimalMark(byte)
    this.#fractionNs = 0
    return this.#hasFraction ? this.#readFraction(bytes, at + 1) : at
  }

  #readFraction(bytes: Uint8Array, from: number): number {
    let at = from
    let value = 0
    let byte = bytes[at] ?? 0
    while (byte >= ZERO && byte <= NINE) {
      if (at - from < 9) value = value * 10 + (byte - ZERO)
      byte = bytes[++at] ?? 0
    }
    this.#fractionNs = value * (UNIT_NS[at - from] ?? 1)
    return at
  }

  /** Converts a Unix second to nanoseconds since the origin. The result is cached, because many lines share a second. */
  #secondNs(seconds: number): number {
    if (seconds !== this.#second) {
      if (Number.isNaN(this.originS)) this.originS = seconds
      this.#second = seconds
      this.#secondStartNs = (seconds - this.originS) * 1e9
    }
    return this.#secondStartNs
  }

  /** Reads `01:40:46.222025` as the time since the midnight before the capture began. Returns −1 for anything else. */
  #readTimeOfDay(bytes: Uint8Array, from: number): number {
    if (this.#digits !== 2) return -1
    const hours = this.#integerPart
    const minutesAt = from + this.#digits + 1
    const secondsAt = this.#readNumber(bytes, minutesAt) + 1
    const minutes = this.#integerPart
    if (bytes[secondsAt - 1] !== COLON || this.#digits !== 2) return -1
    const after = this.#readNumber(bytes, secondsAt)
    if (bytes[after] !== SPACE || this.#digits !== 2) return -1
    const ofDayS = hours * 3600 + minutes * 60 + this.#integerPart
    if (Number.isNaN(this.#firstOfDayS)) this.#firstOfDayS = ofDayS
    // Lines may be out of order, and concatenated files start again. Midnight has passed only if the time jumps back by
    // more than half a day, or to long before the capture began, as after a quiet night.
    const isBeforeStart = this.#dayS + ofDayS < this.#firstOfDayS - EARLY_S_MAX
    const isNight = isBeforeStart && ofDayS + DAY_S - this.#lastOfDayS < SILENCE_S_MAX
    if (ofDayS + DAY_S / 2 < this.#lastOfDayS || isNight) this.#dayS += DAY_S
    // A late line from just before midnight.
    else if (this.#dayS > 0 && ofDayS - this.#lastOfDayS > DAY_S - 60) this.#dayS -= DAY_S
    this.#lastOfDayS = ofDayS
    this.timeNs = (this.#dayS + ofDayS) * 1e9 + this.#fractionNs
    return after
  }

  /** Sums relative times. The sum is used if there is no absolute time, and refines one that has only whole seconds. */
  #addGap(gapNs: number, isCoarse: boolean): void {
    this.#gapsNs += gapNs
    if (Number.isNaN(this.timeNs)) this.timeNs = this.#gapsNs
    else if (isCoarse) {
      // Relative times are truncated, so their sum falls behind and must be kept within the stated second.
      const refinedNs = Math.min(Math.max(this.#gapsNs, this.timeNs), this.timeNs + 999_999_999)
      this.#gapsNs = refinedNs
      this.timeNs = refinedNs
    }
  }

  /**
   * Reads `[pid  4021]`, `[ 257]` or `[00007f54c11a6b1d]`. Returns −1 for anything else, such as a message from strace.
   */
  #readBracket(bytes: Uint8Array, from: number): number {
    if (matchesText(bytes, from, '[pid ')) {
      let at = from + 5
      while (bytes[at] === SPACE) at++
      const after = this.#readNumber(bytes, at)
      if (this.#digits === 0 || this.#integerPart > PID_MAX) return -1
      this.tid = this.#integerPart
      this.hasPid = true
      at = bytes[after] === LESS ? commandEnd(bytes, after) : after
      return bytes[at] === CLOSE_BRACKET ? at + 1 : -1
    }
    if (bytes[from + 1] === SPACE && bytes[from + 2] === LETTER_P) return -1
    // The brackets can hold a decimal or hexadecimal number, question marks or a security context.
    for (let at = from + 1; at < from + 256; at++) {
      const byte = bytes[at] ?? 0
      if (byte === CLOSE_BRACKET) return at + 1
      if (byte < SPACE || byte > 0x7e || byte === OPEN_PAREN) return -1
    }
    return -1
  }
}

/** The index after the `>` of `4021<node>`. Special characters in the name are escaped. */
function commandEnd(bytes: Uint8Array, from: number): number {
  let at = from + 1
  while (at - from < 256 && bytes[at] !== GREATER && (bytes[at] ?? 0) >= SPACE) {
    if (bytes[at] === BACKSLASH) at++
    at++
  }
  return at + 1
}
