/**
 * Parses the output of `perf trace` into system calls. A line has one of these forms:
 *
 *     22623261.669 ( 0.005 ms): node/26968 recvmmsg(fd: 27, mmsg: 0x7f45, vlen: 32, flags: DONTWAIT) = 1
 *     22623138.697 (         ): node/26968 epoll_wait(epfd: 21, …)             ...
 *     22623138.697 ( 9.527 ms): node/26968  ... [continued]: epoll_wait())     = 0
 *
 * It begins with the start time in milliseconds, or `?` for a call that was in progress when perf attached. The second
 * form is a call interrupted by another thread's line, and the third is its end. perf prints no payloads or addresses.
 */

import { StreamingTextDecoder } from '../../../records/text-decoding.ts'
import { TextLines } from '../../../records/text-lines.ts'
import { CaptureHeader } from '../capture-header.ts'
import { errnoName } from '../errno-names.ts'
import { LineCounter, type LineKind } from '../line-counter.ts'
import { callName } from '../strace/call-name.ts'
import { internetPeer } from '../strace/datagrams.ts'
import type {
  CaptureParser,
  ParseOutcome,
  Syscall,
  SyscallMessage,
  SyscallSink,
} from '../syscall.ts'
import { SummaryTable } from './summary-table.ts'

const LINE =
  /^ *(?<start>\?|\d{1,14}[.,]\d{1,6}) \( *(?:(?<duration>\d{1,14}[.,]\d{1,6}) ms *)?\): (?:(?<comm>.{0,15}?)\/(?<tid>\d+) )?(?<body>(?: ?\.\.\. \[continued\]: )?[a-z]\w*\(.*)$/
const CONTINUED = /^ ?\.\.\. \[continued\]: (?<name>\w+)\(\)\) +=(?: (?<result>.*))?$/
/** The result is optional: perf prints none for a pid that it has not seen, which `getppid` may return. */
const COMPLETE_CALL = /^(?<name>\w+)\((?<args>.*)\) +=(?: (?<result>\S.*))?$/
const INTERRUPTED = /^(?<name>\w+)\((?<args>.*)\) +\.\.\.$/
/** `fd: 27`, `epfd: 26<anon_inode:[eventpoll]>`. */
const DESCRIPTOR = /^\w+: (\d+)(?:<([^<>]*)>)?(?:,|$)/
const FAILED = /^-1 (?<errno>E[A-Z0-9_]+) /
/** perf has no names for the kernel-internal restart codes, and prints this instead. */
const NAMELESS = /^-1 \(unknown\) \(INTERNAL ERROR: strerror_r\((?<number>\d+),/
const LOST = /^LOST (?<count>\d+) events!$/
const UNFINISHED_MAX = 65_536
const NEVER_RETURNING: ReadonlySet<string> = new Set(['exit', 'exit_group'])

type CallStart = { readonly name: string; readonly args: string }

export class PerfTraceParser implements CaptureParser {
  readonly summary = new SummaryTable()
  readonly #sink: SyscallSink
  readonly #decoder = new StreamingTextDecoder()
  readonly #lines = new TextLines()
  readonly #counter = new LineCounter()
  readonly #header = new CaptureHeader()
  readonly #unfinishedByTid = new Map<number, CallStart>()
  #lost = 0

  constructor(sink: SyscallSink) {
    this.#sink = sink
  }

  push(chunk: Uint8Array): void {
    for (const line of this.#lines.push(this.#decoder.push(chunk))) this.#line(line)
  }

  end(): ParseOutcome {
    for (const line of this.#lines.end()) this.#line(line)
    const unfinished = this.#unfinishedByTid.size
    return { ...this.#counter.outcome(), unfinished, originS: 0, lost: this.#lost }
  }

  #line(line: string): void {
    const text = line.trimEnd()
    this.#counter.count(this.#take(text), text)
  }

  #take(text: string): LineKind {
    if (text === '') return 'continuations'
    if (text.startsWith('#')) return this.#header.take(text) ? 'notices' : 'unrecognized'
    const lost = LOST.exec(text)?.groups
    if (lost !== undefined) {
      this.#lost += Number(lost['count'])
      return 'notices'
    }
    const groups = LINE.exec(text)?.groups
    if (groups === undefined) return this.summary.take(text) ? 'notices' : 'unrecognized'
    const { start = '?', duration, tid = '0', body = '' } = groups
    const times = {
      tid: Number(tid),
      startNs: start === '?' ? Number.NaN : nanoseconds(start),
      durationNs: duration === undefined ? Number.NaN : nanoseconds(duration),
    }
    return this.#parseBody(times, body)
  }

  #parseBody(times: Times, body: string): LineKind {
    const continued = CONTINUED.exec(body)?.groups
    if (continued !== undefined) {
      const { name = '', result = '' } = continued
      const callStart = this.#unfinishedByTid.get(times.tid)
      this.#unfinishedByTid.delete(times.tid)
      return this.#finishCall(
        times,
        { name, args: callStart?.name === name ? callStart.args : '' },
        result,
      )
    }
    const completeCall = COMPLETE_CALL.exec(body)?.groups
    if (completeCall !== undefined) {
      const { name = '', args = '', result = '' } = completeCall
      return this.#finishCall(times, { name, args }, result)
    }
    const { name, args = '' } = INTERRUPTED.exec(body)?.groups ?? {}
    if (name === undefined) return 'unrecognized'
    if (this.#unfinishedByTid.size < UNFINISHED_MAX)
      this.#unfinishedByTid.set(times.tid, { name, args })
    return 'continuations'
  }

  #finishCall(times: Times, { name, args }: CallStart, result: string): LineKind {
    // A call that ends the thread never returns.
    if (result === '?' && NEVER_RETURNING.has(name)) return 'exits'
    const unnamedErrno = NAMELESS.exec(result)?.groups?.['number']
    const errno = FAILED.exec(result)?.groups?.['errno']
    const fd = callName(name).takesDescriptor ? Number(DESCRIPTOR.exec(args)?.[1] ?? -1) : -1
    const pid = fd < 0 ? '' : (this.#header.onlyPid ?? '')
    const printedDescriptor = fd < 0 ? '' : (DESCRIPTOR.exec(args)?.[2] ?? '')
    const descriptor = this.#header.descriptorOf(pid, fd) || printedDescriptor
    const call: Syscall = {
      ...times,
      name,
      result: resultOf(result),
      errno: errno ?? (unnamedErrno === undefined ? '' : errnoName(Number(unnamedErrno))),
      fd: () => fd,
      descriptor: () => descriptor,
      messages: () => messagesOf(call),
      argumentText: () => args.slice(0, 200),
    }
    this.#sink.call(call)
    if (name === 'close' && call.result === 0) this.#header.forget(pid, fd)
    return 'calls'
  }
}

type Times = { readonly tid: number; readonly startNs: number; readonly durationNs: number }

function nanoseconds(ms: string): number {
  return Math.round(Number(ms.replace(',', '.')) * 1e6)
}

/** `17`, `0x7fdd700de000`, `0 (Timeout)`, `1923 (sh)`; NaN for `?` and for names such as `RDWR|NONBLOCK`. */
function resultOf(text: string): number {
  const number = /^(?:-?\d+|0x[0-9a-f]+)(?= |$)/.exec(text)?.[0]
  return number === undefined ? Number.NaN : Number(number)
}

/** The peer and size, if the socket is connected. The contents of a sendmmsg or recvmmsg batch are unknown. */
function messagesOf({ name, result, descriptor }: Syscall): SyscallMessage[] {
  const { carries } = callName(name)
  const peer = internetPeer(descriptor())
  if (carries === 'nothing' || carries === 'vectors' || !(result > 0) || !peer) return []
  return [{ peer, bytes: undefined, sizeBytes: result }]
}
