/**
 * Selects the output lines that explain why a program exited. The last lines alone are not enough: a stack trace is
 * often long, and its end is the least informative part.
 */
import type { MemberExit } from '../records/member-exit.ts'
import { quotable } from './logs/redact.ts'

const LINES_MAX = 5
/** The first line of a crash report: Go, Rust, the JVM, C and C++, and the innermost frame of a Python traceback. */
const REPORT_START =
  /^(?:panic: |fatal error: |SIG[A-Z]+: |Exception in thread |terminate called |FATAL ERROR: |\s+File ".+", line \d)|\bpanicked at |: Assertion .+ failed|ERROR: \w+Sanitizer/
/** Programs also log non-fatal errors, so a matching line starts a crash report only if a stack frame follows it. */
const ERROR = /^[\w.$]*(?:Error|Exception)\b/
const STACK_FRAME = /^\s+at /
/** The lines that a crash report contains after its first. Any other output shows that the program kept running. */
const REPORT_LINE =
  /^(?:\s|goroutine |created by |runtime stack|Caused by|Node\.js v|note: |stack backtrace|exit status|[[\]{}#=]|\S+\(.*\)$|\w+ +0x|[\w.$]*(?:Error|Exception)\b)/
const OTHER_LINES_MAX = 20
/** Matches blank lines and the carets that point into a source line, which are useless once indentation is removed. */
const NO_TEXT = /^[\s^~]*$/

const CRASH_SIGNALS: readonly string[] = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE']
/** Go and Rust end a panic with an exit code. A traceback does not prove a crash, because Python prints one for Ctrl-C. */
const PANIC = /^(?:panic|fatal error): |\bpanicked at |^WARNING: DATA RACE/

/** Whether a process that was told to end crashed instead. Programs exit with all kinds of codes when they are stopped. */
export function isCrash({
  code,
  signal,
  lastLines,
}: Pick<MemberExit, 'code' | 'signal' | 'lastLines'>): boolean {
  return (
    CRASH_SIGNALS.includes(signal ?? '') || ((code ?? 0) !== 0 && PANIC.test(lastLines[0] ?? ''))
  )
}

const GO_STANDARD_PACKAGES =
  'bufio|bytes|compress|container|context|crypto|encoding|errors|fmt|hash|internal|io|iter|log|maps|math|net|os|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|testing|time|unicode'
/** Go prints each frame as a function and then its file. The standard library's frames say nothing about the cause. */
export const GO_RUNTIME_FRAME: RegExp = new RegExp(
  String.raw`^ *(?:panic|(?:${GO_STANDARD_PACKAGES})[./]\S*)\(.*\)\r?\n\s+\S+:\d+.*\n`,
  'gm',
)
/** A deferred function that panics again is above the original panic on the stack. */
const GO_DEFERRED_FRAMES = /^(goroutine \d+ .*\[running.*\n)(?:.+\n)*panic\(.*\n.+\n/m
/** Rust prints a frame's file only if it has debug information. */
const RUST_RUNTIME_FRAME =
  /^stack backtrace:\n|^ +\d+: (?:.*\n +at \/rustc\/.*\n|[<&]*(?:(?:core|std|alloc|__rustc)::|rust_begin_unwind).*\n(?: +at .*\n)?)/gm
/** The two accesses of a race, each with its innermost function. The detector may let the program run on. */
const GO_RACE = /^(WARNING: DATA RACE)\n(.+)\n(.+)\n(?:.+\n)*\n(Previous .+)\n(.+)/m

export function lastLinesIn(rawOutput: string): string[] {
  const output = rawOutput
    .replace(GO_DEFERRED_FRAMES, '$1')
    .replace(GO_RUNTIME_FRAME, '')
    .replace(RUST_RUNTIME_FRAME, '')
  const race = /^(?:panic|fatal error): /m.test(output) ? null : GO_RACE.exec(output)
  if (race !== null) return race.slice(1).map(quotable)
  const lines = output.split(/\r?\n/).filter((line) => !NO_TEXT.test(line))
  const start = lines.findLastIndex(
    (line, index) =>
      REPORT_START.test(line) || (ERROR.test(line) && STACK_FRAME.test(lines[index + 1] ?? '')),
  )
  const unrelatedLines = lines.slice(start + 1).filter((line) => !REPORT_LINE.test(line))
  const isReport = start >= 0 && unrelatedLines.length <= OTHER_LINES_MAX
  const selectedLines = isReport ? lines.slice(start, start + LINES_MAX) : lines.slice(-LINES_MAX)
  return selectedLines.map((line) => quotable(line.trim()))
}
