/**
 * The signatures that versions 0.6.0 and 0.7.0 gave to crashes. Stored schedules and checks name their failures by them,
 * so these patterns must never change, even where they are wrong. Nothing else may use them.
 */
import { quotable } from '../../readers/logs/redact.ts'
import type { MemberExit } from '../../records/member-exit.ts'
import { lineSignature } from './line-signature.ts'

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

const GO_STANDARD_PACKAGES =
  'bufio|bytes|compress|container|context|crypto|encoding|errors|fmt|hash|internal|io|iter|log|maps|math|net|os|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|testing|time|unicode'
/** Go prints each frame as a function and then its file. The standard library's frames say nothing about the cause. */
const GO_RUNTIME_FRAME = new RegExp(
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

function lastLinesIn(rawOutput: string): string[] {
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

/** A line that states why a program ended. Ordinary log lines before an exit differ from run to run. */
const CAUSE =
  /\b(?:panic|fatal|assert|abort|terminate|segmentation|\w+Sanitizer|simulation is stuck)/i
/** Before a signal, such a line is more likely an ordinary one. */
const ERROR_WORD = /(?:error|exception)\b/i
/** A stack frame's function in Go, in Java and JavaScript, and in Python, and in Rust. */
const FRAMES = [
  /^([\w./@%-]+(?:\.\(\*?\w+\))?[\w.]*\.[\w.-]+)\([^()]*\)$/,
  /^at (?:async )?([\w$.<>#/]+) ?\(/,
  /^File ".+", line \d+, in (\S+)/,
  /^\d+: ([<\w{]\S*(?: as \S+)?)$/,
]
/** Without a backtrace, Rust names only the file. */
const RUST_FILE = /\bpanicked at (?:\S*\/)?([\w-]+\.rs)/
const RUNTIME_FRAME = /^(?:runtime|internal|sync|java|jdk)[./]/

/** The function of a stack frame, without its folders, type arguments and closures, which change between commits. */
function frameIn(line: string): string | undefined {
  let text = line.trim().replace(/(?<=\w)\[.*\](?=[).(])/, '')
  const typeArguments = /(?<=\w)(?:::)?<[^<>]*>/
  while (/^\d/.test(text) && typeArguments.test(text)) text = text.replace(typeArguments, '')
  const [name] = FRAMES.flatMap((pattern) => pattern.exec(text)?.[1] ?? [])
  if (name === undefined || RUNTIME_FRAME.test(name)) return undefined
  return name
    .replace(/^.*\//, '')
    .replace(/(?:\.(?:func|gowrap|deferwrap)?\d+|-fm|-range\d+|::\{+\w+(?:#\d+)?\}+)+$/, '')
}

/** The innermost function outside Go's standard library of both accesses. Either can come first in a report. */
export function formerRaceSignature(report: string): string {
  const accesses = `${report}\n`
    .replace(GO_RUNTIME_FRAME, '')
    .split(/^(?=Previous |Goroutine )/m, 2)
  const frames = accesses.flatMap((stack) => stack.split('\n').map(frameIn).find(Boolean) ?? [])
  return `data race in ${frames.sort().join(' and ') || 'an unknown function'}`
}

/**
 * A crash's message and its innermost function outside the runtime, or else its exit code or signal. Line numbers and
 * folders are left out, because they change between commits.
 */
export function formerExitSignature({ lastLines, code, signal }: ExitDetails): string {
  if (lastLines[0] === 'WARNING: DATA RACE') return formerRaceSignature(lastLines.join('\n'))
  const file = RUST_FILE.exec(lastLines.join('\n'))?.[1]
  // Rust's optimizer may merge panics, and the backtrace then starts at a caller, often in another file.
  const frameFile = /^at .*?([\w-]+\.rs):/m.exec(lastLines.join('\n'))?.[1] ?? file
  const frame = frameFile === file ? (lastLines.map(frameIn).find(Boolean) ?? file) : file
  // Rust prints the message on the line after the place.
  const rustAt = lastLines.findIndex((line) => /\bpanicked at .*:$/.test(line))
  const isCause = (line: string): boolean =>
    (CAUSE.test(line) || (signal === null && ERROR_WORD.test(line))) &&
    !FRAMES.some((pattern) => pattern.test(line))
  // A Python exception can have any name.
  const isRaised = (line: string): boolean =>
    /^File "/.test(lastLines[0] ?? '') && /^[\w.]*[A-Z]\w*(?:: |$)/.test(line)
  const message =
    rustAt >= 0 ? lastLines[rustAt + 1] : (lastLines.find(isCause) ?? lastLines.find(isRaised))
  const cause = message === undefined ? (signal ?? `code ${code}`) : lineSignature(message)
  return frame === undefined ? cause : `${cause} in ${frame}`
}

type ExitDetails = Pick<MemberExit, 'lastLines' | 'code' | 'signal'>

/** Rust's backtraces and UBSan's stacks, which version 0.6.0 did not always ask for. */
const OPTIONAL_FRAME = /^(?:stack backtrace:| +\d+: .*| {5,}at .*| +#\d+ 0x.*)\n/gm

/** What version 0.6.0 would have called an exit after this output. */
export function formerSignaturesAfter(
  output: string,
  exit: Omit<ExitDetails, 'lastLines'>,
): string[] {
  const outputs = new Set([output, output.replace(OPTIONAL_FRAME, '')])
  return [...outputs].map((text) => formerExitSignature({ ...exit, lastLines: lastLinesIn(text) }))
}

/** The lines of crash reports that version 0.7.0 took for other output. */
const UNREAD_BY_0_7 = /^(?:goroutine \d+ .*\] \{|Current thread's C stack| *Binary file ").*$/gm

/** Output in which today's readers find what those of 0.7.0 found in the original. Undefined if they agree anyway. */
export function asReadBy07(output: string): string | undefined {
  const hidden = output.replace(UNREAD_BY_0_7, '-')
  return hidden === output ? undefined : hidden
}

/** What version 0.6.0 called a log message. Our chitchat member then reported failed sends in the library's name. */
export function formerLineSignature(message: string): string {
  const text = message.replace(
    "swimbench: the library's call of sendto failed",
    'chitchat: cannot send a datagram',
  )
  return lineSignature(quotable(text))
}
