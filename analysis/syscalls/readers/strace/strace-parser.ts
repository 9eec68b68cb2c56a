/**
 * Parses strace's output into system calls, for any combination of strace's options. It scans bytes and reads only the
 * thread, name, time and result of each call. The arguments are parsed when a sink asks for them. Every line is counted
 * by its kind.
 */

import {
  asciiText,
  CARET,
  LESS,
  MINUS,
  matchesText,
  NUL,
  OPEN_PAREN,
  PERCENT,
  PLUS,
  SPACE,
  trimmedEnd,
} from '../../../readers/ascii.ts'
import { NO_LINES, UNRECOGNIZED_SHOWN } from '../line-counter.ts'
import type { CaptureParser, ParseOutcome, SyscallSink } from '../syscall.ts'
import { ByteTable } from './byte-table.ts'
import { type CallName, callName } from './call-name.ts'
import { type CountedCall, CountTable } from './count-table.ts'
import { Leader } from './leader.ts'
import { LineSplitter } from './line-splitter.ts'
import { ATTACHED, CUT, EXIT, IS_NAME, NOTICE, SIGNAL, splitPoint } from './other-lines.ts'
import { StraceCall } from './strace-call.ts'
import { Tail } from './tail.ts'
import { type Beginning, UnfinishedCalls } from './unfinished-calls.ts'
import { UnprefixedThread } from './unprefixed-thread.ts'

export type StraceOptions = {
  /** Thread id for lines without one, as in the per-thread files of `strace -ff`. */
  readonly tid?: number | undefined
  /** A common time origin for several files. */
  readonly originS?: number | undefined
}

type TornLine = {
  readonly line: number
  readonly tid: number
  readonly called: CallName
  readonly startNs: number
  readonly args: Uint8Array
}

const SHOWN_BYTES = 200
const MESSAGE_BYTES_MAX = 1024

const RESUMED = ' resumed>'
const NAME_BYTES_MAX = 64

export class StraceParser implements CaptureParser {
  readonly #sink: SyscallSink
  readonly #lines = new LineSplitter((bytes, from, to) => this.#line(bytes, from, to))
  readonly #leader: Leader
  readonly #tail = new Tail()
  readonly #table = new CountTable()
  readonly #unfinished = new UnfinishedCalls()
  readonly #unprefixed = new UnprefixedThread()
  readonly #names = new ByteTable<CallName>(1024, callName)
  readonly #call = new StraceCall()
  readonly #unrecognized: { line: number; text: string }[] = []
  readonly #counts = { ...NO_LINES }
  /** The call that began most recently. A later line may continue it without a `resumed` marker. */
  #lastBeginning: Beginning | undefined
  /** Used instead of `#lastBeginning` if that call's line broke off, and is therefore counted as unrecognized for now. */
  #torn: TornLine | undefined
  /**
   * The line after which such a continuation may follow. It advances past strace's messages and other programs' output.
   */
  #lastLine = 0
  #hasDurations = false

  constructor(sink: SyscallSink, options: StraceOptions = {}) {
    this.#sink = sink
    this.#leader = new Leader(options)
  }

  push(chunk: Uint8Array): void {
    this.#lines.push(chunk)
    this.#unfinished.settle()
  }

  end(): ParseOutcome {
    this.#lines.end((bytes, from, to) => this.#line(bytes, from, to, true))
    const { originS } = this.#leader
    const { first } = this.#unprefixed
    return {
      counts: { ...this.#counts },
      ...(first !== undefined && { firstTid: first }),
      unrecognized: this.#unrecognized,
      unfinished: this.#unfinished.count,
      originS: Number.isNaN(originS) ? 0 : originS,
    }
  }

  /** The summary table that strace printed, if any. */
  get countedByStrace(): readonly CountedCall[] {
    return this.#table.counted
  }

  /** The number of calls that the table states as its total; 0 if it has none. */
  get totalByStrace(): number {
    return this.#table.statedCalls
  }

  /** `isCut` means that the line has no final line break and may be incomplete. */
  #line(bytes: Uint8Array, start: number, end: number, isCut = false): void {
    this.#counts.lines++
    let from = start
    const to = trimmedEnd(bytes, start, end)
    // Leading NUL bytes remain when a file is truncated while strace writes to it.
    while (from < to && bytes[from] === NUL) from++
    if (from === to) {
      this.#counts.continuations++
      return
    }
    if (this.#table.isOpen && this.#table.take(messageAt(bytes, from, to))) {
      this.#counts.notices++
      return
    }
    const body = this.#leader.read(bytes, from)
    if (this.#unprefixed.isSearching && this.#leader.hasPid) {
      this.#unprefixed.prefixed(this.#leader.tid)
    }
    if (body < to && this.#parseBody(bytes, from, body, to, isCut)) return
    this.#parseOtherLine(bytes, from, Math.min(body, to), to, isCut)
  }

  /** Parses the line after its leader. Returns whether it was a call, a signal or an exit. */
  #parseBody(bytes: Uint8Array, from: number, body: number, to: number, isCut: boolean): boolean {
    let at = body
    while (at < to && IS_NAME[bytes[at] ?? 0] === 1) at++
    if (at > body) {
      if (bytes[at] !== OPEN_PAREN || at >= to || at - body > NAME_BYTES_MAX) return false
      const called = this.#names.get(bytes, body, at)
      if (this.#parseCall(called, bytes, at + 1, to, isCut)) return true
      this.#countUnrecognized(bytes, from, to)
      this.#keepTornLine(called, new Uint8Array(bytes.subarray(at + 1, to)))
      return true
    }
    const byte = bytes[body]
    if (byte === LESS) return this.#parseResumed(bytes, body, to, isCut)
    if (byte === MINUS && SIGNAL.test(asciiText(bytes, body, to))) {
      this.#counts.signals++
      return true
    }
    return byte === PLUS && this.#parseExit(bytes, body, to)
  }

  /** Parses the rest of a line after `name(`. Returns false if it breaks off without a result or a marker. */
  #parseCall(
    called: CallName,
    bytes: Uint8Array,
    from: number,
    to: number,
    isCut: boolean,
  ): boolean {
    const { tid, timeNs } = this.#leader
    if (tid === 0) this.#unprefixed.unprefixed()
    const kind = this.#tail.read(bytes, from, to)
    if (kind === 'complete' && !this.#isCutShort(isCut)) {
      this.#finish(called, tid, timeNs, undefined, bytes, from)
      return true
    }
    let { argsTo } = this.#tail
    if (kind === 'none' || kind === 'complete') {
      const split = kind === 'none' ? splitPoint(bytes, from, to) : -1
      if (split < 0 && !isCut) return false
      argsTo = split < 0 ? to : split
      this.#unprefixed.notice(asciiText(bytes, argsTo, to))
    }
    const beginning = this.#unfinished.begin(tid, called, timeNs, bytes, from, argsTo)
    if (kind === 'abandoned') this.#unfinished.abandon(tid)
    this.#remember(beginning)
    this.#counts.continuations++
    return true
  }

  /**
   * Keeps a call's line that broke off because another program wrote to the same file. It may continue on a later line.
   */
  #keepTornLine(called: CallName, args: Uint8Array): void {
    const { tid, timeNs } = this.#leader
    this.#torn = { line: this.#counts.lines, tid, called, startNs: timeNs, args }
    this.#lastLine = this.#counts.lines
  }

  #remember(beginning: Beginning): void {
    this.#lastBeginning = beginning
    this.#torn = undefined
    this.#lastLine = this.#counts.lines
  }

  /** Parses a line that starts with `<... name resumed>`. */
  #parseResumed(bytes: Uint8Array, body: number, to: number, isCut: boolean): boolean {
    if (!matchesText(bytes, body, '<... ')) return false
    const nameFrom = body + 5
    const nameTo = this.#resumedNameTo(bytes, nameFrom, to)
    const from = nameTo + RESUMED.length
    if (nameTo === nameFrom || from > to || !matchesText(bytes, nameTo, RESUMED)) return false
    const kind = this.#tail.read(bytes, from, to)
    const isComplete = kind === 'complete' && !this.#isCutShort(isCut)
    if (!isComplete && kind !== 'open' && kind !== 'abandoned' && !isCut) return false
    const beginning = this.#beginningOf(bytes, nameFrom, nameTo)
    const called = beginning?.called ?? this.#names.get(bytes, nameFrom, nameTo)
    const { tid, hasPid, timeNs } = this.#leader
    if (isComplete) {
      // Without a beginning, the call began before the capture started.
      const startNs = beginning?.startNs ?? timeNs - this.#tail.durationNs
      const callerTid = hasPid ? tid : (beginning?.tid ?? tid)
      this.#finish(called, callerTid, startNs, beginning, bytes, from)
      return true
    }
    this.#counts.continuations++
    const { argsTo } = this.#tail
    if (beginning !== undefined) this.#unfinished.extend(beginning, bytes, from, argsTo)
    this.#remember(
      beginning ?? this.#unfinished.begin(tid, called, Number.NaN, bytes, from, argsTo),
    )
    if (kind === 'abandoned') this.#unfinished.abandon(beginning?.tid ?? tid)
    return true
  }

  /** Finds the end of the name. It first tries the name of the thread's open call, which usually matches. */
  #resumedNameTo(bytes: Uint8Array, from: number, to: number): number {
    const expected = this.#unfinished.of(this.#leader.tid)?.called.text ?? ''
    let at = from + expected.length
    if (at > to || !matchesText(bytes, from, expected)) at = from
    while (at < to && at - from < NAME_BYTES_MAX && IS_NAME[bytes[at] ?? 0] === 1) at++
    return at
  }

  /** The first part of the call that is being resumed. Undefined if the call began before the capture. */
  #beginningOf(bytes: Uint8Array, nameFrom: number, nameTo: number): Beginning | undefined {
    const { tid, hasPid } = this.#leader
    const openCall = this.#unfinished.of(tid)
    if (openCall !== undefined) {
      const { text } = openCall.called
      if (text.length === nameTo - nameFrom && matchesText(bytes, nameFrom, text)) return openCall
      this.#unfinished.abandon(tid)
    }
    const called = this.#names.get(bytes, nameFrom, nameTo)
    if (hasPid) {
      // The call may have begun while only one process was traced, when strace printed no pid.
      const first = this.#unfinished.of(0)
      if (first?.called !== called) return undefined
      this.#unprefixed.identify(tid)
      return first
    }
    // On stderr, strace stops printing the pid once only one process is left.
    const last = tid === 0 ? this.#unfinished.named(called) : undefined
    if (last !== undefined) this.#leader.setSoleThread(last.tid)
    return last
  }

  /** Tries to parse the line as an unmarked continuation of the most recent call. */
  #parseContinuation(bytes: Uint8Array, from: number, to: number): boolean {
    if (this.#lastLine !== this.#counts.lines - 1) return false
    if (this.#torn === undefined && this.#lastBeginning?.isOpen !== true) return false
    const kind = this.#tail.read(bytes, from, to)
    if (kind === 'none') return false
    const beginning = this.#torn === undefined ? this.#lastBeginning : this.#recoverTorn(this.#torn)
    if (beginning === undefined) return false
    if (kind === 'complete') {
      const { called, tid, startNs } = beginning
      this.#finish(called, tid, startNs, beginning, bytes, from)
      return true
    }
    this.#unfinished.extend(beginning, bytes, from, this.#tail.argsTo)
    this.#remember(beginning)
    if (kind === 'abandoned') this.#unfinished.abandon(beginning.tid)
    this.#counts.continuations++
    return true
  }

  /** Reclassifies a torn line as the beginning of a call, once its continuation has been found. */
  #recoverTorn({ line, tid, called, startNs, args }: TornLine): Beginning {
    this.#counts.unrecognized--
    this.#counts.continuations++
    const index = this.#unrecognized.findIndex((shown) => shown.line === line)
    if (index >= 0) this.#unrecognized.splice(index, 1)
    return this.#unfinished.begin(tid, called, startNs, args, 0, args.length)
  }

  #finish(
    called: CallName,
    tid: number,
    startNs: number,
    beginning: Beginning | undefined,
    bytes: Uint8Array,
    argsFrom: number,
  ): void {
    const call = this.#call
    const tail = this.#tail
    if (beginning !== undefined) beginning.isOpen = false
    call.called = called
    call.tid = tid
    call.startNs = startNs
    call.durationNs = tail.durationNs
    call.result = tail.result
    call.errno = tail.errno
    call.beginning = beginning
    call.bytes = bytes
    call.from = argsFrom
    call.to = tail.argsTo
    if (tail.durationNs >= 0) this.#hasDurations = true
    this.#counts.calls++
    this.#sink.call(call)
  }

  /**
   * A truncated result can look complete. If earlier calls had durations, a last line without one is treated as cut
   * off.
   */
  #isCutShort(isCut: boolean): boolean {
    return isCut && this.#hasDurations && Number.isNaN(this.#tail.durationNs)
  }

  #parseExit(bytes: Uint8Array, body: number, to: number): boolean {
    const exit = EXIT.exec(asciiText(bytes, body, to))
    if (exit === null) return false
    this.#counts.exits++
    const { tid } = this.#leader
    // The thread that called execve continues under the process's pid.
    if (exit.groups?.['thread'] !== undefined) this.#unfinished.rename(Number(exit[1]), tid)
    else {
      this.#unfinished.forget(tid)
      const survivor = this.#unprefixed.exited(tid)
      if (survivor !== undefined) this.#leader.setSoleThread(survivor)
    }
    return true
  }

  /** Handles the remaining lines: strace's messages, tables, dumps, unmarked continuations and unrecognized text. */
  #parseOtherLine(bytes: Uint8Array, from: number, body: number, to: number, isCut: boolean): void {
    const message = messageAt(bytes, body, to)
    if (NOTICE.test(message) || this.#isTable(bytes, from, to)) {
      this.#counts.notices++
      this.#unprefixed.notice(message)
      this.#extendContinuationWindow()
    } else if (ATTACHED.test(messageAt(bytes, from, to))) this.#counts.continuations++
    else if (this.#parseContinuation(bytes, from, to)) return
    else if (isCut && (body === to || CUT.test(message))) this.#counts.continuations++
    else this.#countUnrecognized(bytes, from, to)
  }

  #isTable(bytes: Uint8Array, from: number, to: number): boolean {
    const first = bytes[from] ?? 0
    const mayBeTable =
      first === PERCENT || first === SPACE || first === CARET || IS_NAME[first] === 1
    return mayBeTable && this.#table.take(messageAt(bytes, from, to))
  }

  /** Allows the most recent call to continue after this line too. */
  #extendContinuationWindow(): void {
    if (this.#lastLine === this.#counts.lines - 1) this.#lastLine++
  }

  #countUnrecognized(bytes: Uint8Array, from: number, to: number): void {
    this.#counts.unrecognized++
    this.#extendContinuationWindow()
    if (this.#unrecognized.length >= UNRECOGNIZED_SHOWN) return
    const text = new TextDecoder().decode(bytes.subarray(from, Math.min(to, from + SHOWN_BYTES)))
    this.#unrecognized.push({ line: this.#counts.lines, text })
  }
}

/** The text up to the end of the line, limited to the longest message or table row. */
function messageAt(bytes: Uint8Array, from: number, to: number): string {
  return asciiText(bytes, from, Math.min(to, from + MESSAGE_BYTES_MAX))
}
