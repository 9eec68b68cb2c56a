/**
 * Converts the system call events of `perf script` to the format of `perf trace`: one line per call, instead of one each
 * for entry and exit. perf 6.12 crashes when `perf trace` reads a file. To check: `perf trace -i perf.data`.
 */

import { perfHead } from '../../../analysis/readers/perf-line.ts'
import { TextLines } from '../../../analysis/records/text-lines.ts'
import { errnoName } from '../../../analysis/syscalls/readers/errno-names.ts'
import { callName } from '../../../analysis/syscalls/readers/strace/call-name.ts'

/** The call's number; then its arguments, or its result. */
const CALL = /^NR (-?\d+) (?:\((.*)\)|= (-?\d+))$/
const LOST = /^lost (\d+)/
const NO_TIME = '(         )'
const ERRNO_MAX = 4095

/** System calls that do not return. */
const NO_RETURN: ReadonlySet<string> = new Set(['exit', 'exit_group'])

type OpenCall = {
  readonly number: string | undefined
  readonly atNs: number
  readonly thread: string
  readonly invocation: string
}

export class PerfTraceLines {
  readonly #names: ReadonlyMap<number, string>
  /** The call in progress on each thread. */
  readonly #openCalls = new Map<number, OpenCall>()
  readonly #lines = new TextLines()

  constructor(names: ReadonlyMap<number, string>) {
    this.#names = names
  }

  /** Takes the next chunk of text, and returns the lines for the calls that end in it. */
  push(piece: string): string {
    return this.#convert(this.#lines.push(piece))
  }

  /** Returns the remaining lines, including those for calls that have not returned. */
  end(): string {
    const lastLines = this.#convert(this.#lines.end())
    const unfinishedLines = [...this.#openCalls.values()].map(({ atNs, thread, invocation }) => {
      return `${milliseconds(atNs)} ${NO_TIME}: ${thread} ${invocation} ...\n`
    })
    return lastLines + unfinishedLines.join('')
  }

  #convert(lines: readonly string[]): string {
    return lines.map((line) => this.#call(line)).join('')
  }

  #call(line: string): string {
    const head = perfHead(line)
    if (head === undefined) return ''
    const { comm, tid, detail, event } = head
    if (event === 'PERF_RECORD_LOST') return `LOST ${LOST.exec(detail)?.[1] ?? 1} events!\n`
    const call = CALL.exec(detail)
    if (call === null) return ''
    const [, printedNumber, args, result] = call
    // The exit event of rt_sigreturn has no call number (-1), so the number from its entry event is used.
    const number = printedNumber === '-1' ? this.#openCalls.get(tid)?.number : printedNumber
    if (number === undefined) return ''
    const name = this.#names.get(Number(number)) ?? `syscall_${number}`
    const atNs = head.timeS * 1e9
    const thread = `${comm}/${tid}`
    if (args !== undefined) {
      const invocation = `${name}(${argumentsOf(name, args)})`
      if (NO_RETURN.has(name))
        return `${milliseconds(atNs)} ${NO_TIME}: ${thread} ${invocation} = ?\n`
      this.#openCalls.set(tid, { number, atNs, thread, invocation })
      return ''
    }
    const openCall = this.#openCalls.get(tid)
    this.#openCalls.delete(tid)
    const resultText = ` = ${formatResult(Number(result))}\n`
    // The call's entry came before perf attached, or was lost.
    if (openCall === undefined || openCall.number !== number) {
      return `? ${NO_TIME}: ${thread}  ... [continued]: ${name}())${resultText}`
    }
    const duration = `(${milliseconds(atNs - openCall.atNs)} ms)`
    return `${milliseconds(openCall.atNs)} ${duration}: ${openCall.thread} ${openCall.invocation}${resultText}`
  }
}

function milliseconds(ns: number): string {
  return (ns / 1e6).toFixed(6)
}

/** Arguments are raw register values in hexadecimal. A descriptor uses only the lower 32 bits of its register. */
function argumentsOf(name: string, args: string): string {
  const firstComma = args.indexOf(',')
  if (firstComma < 0 || !callName(name).takesDescriptor) return args
  return `fd: ${Number.parseInt(args.slice(0, firstComma).slice(-8), 16) | 0}${args.slice(firstComma)}`
}

function formatResult(result: number): string {
  return result < 0 && result >= -ERRNO_MAX ? `-1 ${errnoName(-result)} ()` : String(result)
}
