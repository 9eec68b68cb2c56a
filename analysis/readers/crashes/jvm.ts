/** The JVM's uncaught and logged exceptions, and its report of a crash in native code. */
import {
  FRAMES_MAX,
  type Frame,
  MESSAGE_LINES_MAX,
  placeIn,
  type Reading,
  type ReportReader,
  type Runtime,
} from './runtime.ts'

/** What precedes an exception that ended a thread: the JVM's own words, or those that handlers commonly log. */
const UNCAUGHT =
  /^(?:Exception in thread "[^"]*" ?)+|^[Uu]ncaught exception in thread .*?(?: (?=(?:[a-z]\w*\.)+[A-Z])|$)/
/** Printing an exception needs memory. If that fails, or the program's handler does, the JVM prints only this line. */
const HANDLER_FAILED =
  /Exception: [\w.$]{1,200} thrown from the UncaughtExceptionHandler in thread (".*")$/
/** The JVM ends with `-XX:+ExitOnOutOfMemoryError`, or because it cannot allocate memory for itself. */
const OUT_OF_MEMORY =
  /Terminating due to java\.lang\.OutOfMemoryError|There is insufficient memory for the Java Runtime Environment/
const ONE_LINE_REPORT = new RegExp(`${HANDLER_FAILED.source}|${OUT_OF_MEMORY.source}`)
const EXCEPTION = /^(?:[\w$]+\.)*[A-Z][\w$]*?[a-z][\w$]*(?:: |:?$)/
const NATIVE_CRASH = '# A fatal error has been detected by the Java Runtime Environment:'
/** A frame may start with its class loader and module, and logback adds the name of its jar. */
const FRAME = /^at (?:\S*\/(?!0x))?([^\s(]+)\(([^()]*)\)(?: ~?\[.*\])?$/
const OMITTED = /^\.\.\. \d+ (?:more|common frames omitted)$/
const STANDARD_PACKAGE = /^(?:javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure\.(?:lang|core))[.$]/
/** Frames have no path that would show them to be a dependency's. */
const COMMON_PACKAGE =
  /^(?:io\.(?:netty|grpc)|reactor|com\.(?:google|fasterxml)|org\.(?:apache\.commons|slf4j|springframework))\./

export const jvm: Runtime = {
  name: 'jvm',
  start: new RegExp(
    `Exception in thread "|[Uu]ncaught exception in thread |${NATIVE_CRASH}|${ONE_LINE_REPORT.source}`,
  ),
  possibleStart: /(?<![\w.$])(?:[a-z]\w{0,40}\.){1,12}[A-Z][\w$]{0,100}(?:Exception|Error)(?::|$)/,
  exitStatuses: [134, 'SIGABRT'],
  open(line) {
    if (line === NATIVE_CRASH) return new NativeCrashReader()
    return line.search(ONE_LINE_REPORT) === 0 ? oneLineReader(line) : new ExceptionReader(line)
  },
}

function oneLineReader(message: string): ReportReader {
  return {
    take: () => false,
    finish: () => ({ severity: 'fatal', message, frames: [], quote: () => [message] }),
  }
}

type Thrown = { readonly lines: string[]; readonly frames: Frame[]; hasStack: boolean }

class ExceptionReader implements ReportReader {
  #heading: string
  /** The last exception that was read, which is the cause of all before it. */
  #thrown: Thrown
  /** The frames of the innermost exception that has any. A cause shares its last frames with its wrapper, and omits them. */
  #frames: readonly Frame[] = []
  #hasCause = false
  /** Suppressed exceptions come from the cleanup after the failure. */
  #isInSuppressed = false

  constructor(line: string) {
    this.#heading = line
    this.#thrown = { lines: [line], frames: [], hasStack: false }
  }

  take(line: string): boolean {
    const text = line.trim()
    const { lines, frames, hasStack } = this.#thrown
    const thread = hasStack || this.#hasCause ? undefined : UNCAUGHT.exec(this.#heading)?.[0]
    const failedThread = HANDLER_FAILED.exec(text)?.[1]
    // The JVM prints the thread and the exception separately, so other output can come between them.
    if (thread && !EXCEPTION.test(this.#heading.slice(thread.length)) && EXCEPTION.test(text)) {
      this.#heading = `${thread.trimEnd()} ${text}`
      this.#thrown = { lines: [this.#heading], frames, hasStack }
    } else if (failedThread !== undefined) return this.#heading.includes(`thread ${failedThread}`)
    else if (text.startsWith('Suppressed: ')) this.#isInSuppressed = true
    else if (text.startsWith('Caused by: ')) {
      if (this.#isInSuppressed && line.startsWith('\t')) return true
      this.#thrown = { lines: [text], frames: [], hasStack: false }
      this.#hasCause = true
      this.#isInSuppressed = false
    } else if (!OMITTED.test(text)) {
      const [, method, place = ''] = FRAME.exec(text) ?? []
      if (method === undefined) {
        if (!hasStack && lines.length < MESSAGE_LINES_MAX) lines.push(text)
        return false
      }
      this.#thrown.hasStack = true
      if (this.#isInSuppressed || STANDARD_PACKAGE.test(method) || frames.length >= FRAMES_MAX)
        return true
      const dependency = COMMON_PACKAGE.exec(method)?.[0]
      frames.push({
        function: methodName(method),
        ...placeIn(place),
        package: dependency,
        text: [text],
      })
      this.#frames = frames
    }
    return true
  }

  finish(): Reading | undefined {
    const { lines, hasStack } = this.#thrown
    const isUncaught = UNCAUGHT.test(this.#heading)
    // Only the JVM's own words show an exception without a stack. A program in any language may log the others.
    if (!this.#heading.startsWith('Exception in thread "') && !hasStack && !this.#hasCause)
      return undefined
    const messageLines = hasStack ? lines : lines.slice(0, 1)
    return {
      severity: isUncaught ? 'fatal' : 'caught',
      message: this.#heading.replace(UNCAUGHT, ''),
      cause: this.#hasCause ? lines[0]?.replace('Caused by: ', '') : undefined,
      frames: this.#frames,
      quote: (frameLines) => [
        ...(this.#hasCause ? [this.#heading] : []),
        ...messageLines,
        ...frameLines,
      ],
    }
  }
}

/** Names a lambda after the method that contains it, and leaves out the numbers of anonymous classes. */
function methodName(method: string): string {
  return method.replace(/lambda\$(\w+)\$\w+$/, '$1').replace(/\$\d+/g, '')
}

class NativeCrashReader implements ReportReader {
  #signal: string | undefined
  #frame: string | undefined

  take(line: string): boolean {
    if (line === NATIVE_CRASH || !line.startsWith('#')) return false
    if (/^# +(?:SIG[A-Z]+|Internal Error) \(/.test(line)) this.#signal ??= line
    else if (/^# [CVJjv] /.test(line)) this.#frame ??= line
    return true
  }

  finish(): Reading {
    const [signal, frame] = [this.#signal ?? '', this.#frame ?? '']
    const name = /(?<= )[a-z_][\w.:$]*(?=\(|\+0x[\da-f]+$)/i.exec(frame)?.[0]
    return {
      severity: 'fatal',
      message: `fatal error in the JVM: ${/\w[\w ]*\w/.exec(signal)?.[0] ?? 'unknown'}`,
      frames: name === undefined ? [] : [{ function: name, text: [] }],
      quote: () => [NATIVE_CRASH, signal, frame].filter((line) => line !== ''),
    }
  }
}
