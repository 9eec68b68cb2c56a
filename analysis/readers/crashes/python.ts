/** Python's tracebacks, with their chains and groups, and the fatal errors of its interpreter. */
import { isObject, parseJson } from '../logs/fields.ts'
import {
  FRAMES_MAX,
  type Frame,
  MESSAGE_LINES_MAX,
  type Reading,
  type ReportReader,
  type Runtime,
  type Severity,
} from './runtime.ts'

/** What precedes the traceback of an exception that ended a thread or a child process. */
const THREAD_ENDED =
  /Exception in thread (?!").{1,200}:$|Exception ignored in thread started by|Process \w{0,20}(?:Process|Worker)-[\d:]{1,20}$/
/** The same for an asyncio task. */
const TASK_ENDED =
  /(?:Task|_GatheringFuture) exception was never retrieved$|unhandled exception during asyncio\.run\(\) shutdown$/
/** The same for the handler of one connection, in asyncio or `socketserver`. */
const HANDLER_ENDED =
  /Unhandled exception in client_connected_cb$|Fatal error: protocol\.\w{1,20}\(\) call failed\.$|Exception (?:occurred|happened) during processing of request from /
/** A handler ends with one of these when its peer crashes or is cut off, and the server has then lost nothing. */
const CONNECTION_LOST =
  /^(?:[\w.]+\.)?(?:Connection\w*|BrokenPipe|IncompleteRead|Timeout|SSLEOF)Error\b/
/** Programs use these words for exceptions that they catch, too. The event loop adds a line with the callback's handle. */
const CALLBACK_ENDED = /Exception in callback /
/** A future often only carries an error that nobody needs any more. It is a crash if it ended a job of an executor. */
const FUTURE_FAILED = /Future exception was never retrieved$/
const HEADING = anyOf(THREAD_ENDED, TASK_ENDED, HANDLER_ENDED, CALLBACK_ENDED, FUTURE_FAILED)
/** asyncio describes the objects involved between its heading and the traceback. */
const LOOP_CONTEXT = /^(?:future|handle|protocol|task|transport): </
/** In debug mode it adds the stack that created them. */
const CREATION_STACK = /^(?:source|handle)_traceback: /
const JSON_DEPTH_MAX = 3
/** The frames that catch what a thread, a child process or a callback of the event loop did not. */
const LAST_RESORT =
  /(?:threading|multiprocessing[/\\]process)\.py", line \d+, in _bootstrap(?:_inner)?$|asyncio[/\\]events\.py", line \d+, in _run$/
const EXECUTOR = /concurrent[/\\]futures[/\\]thread\.py", line \d+, in run$/
const FATAL = /Fatal Python error: /
const TRACEBACK = /(?:\+ Exception Group )?Traceback \(most recent call last\):$/
const FRAME = /^File "(.+)", line (\d{1,9})(?:,? in (\S+))?$/
/** An exception can have any name, but not that of a log level. */
const EXCEPTION = /^(?:[\w<>]+\.[\w.<>]+|_*[A-Z]\w*?[a-z]\w*)(?:: |:?$)/
/** The cause in `raise A() from B()` is printed without a traceback. */
const UNRAISED_CAUSE = /^[\w.]+(?:Error|Exception)(?:: |$)/
const EXPLICIT_CHAIN = 'The above exception was the direct cause of the following exception:'
const IMPLICIT_CHAIN = 'During handling of the above exception, another exception occurred:'
/** The rules between the exceptions of a group, and the margin of their lines. */
const [GROUP_RULE, GROUP_MARGIN] = [/^\+[-+]{2}/, /^ *\|(?: |$)|^ *\+ (?=Exception Group)/]
const STANDARD_FILE =
  /^<frozen |[/\\]lib(?:64)?[/\\](?:(?:python|pypy)[\d.]+t?\/|(?<=\\))(?!(?:site|dist)-packages)/i
/** These end a program on request. */
const REQUESTED_END = /^(?:KeyboardInterrupt|SystemExit|[\w.]*CancelledError)\b/

export const python: Runtime = {
  name: 'python',
  start: anyOf(HEADING, FATAL, TRACEBACK),
  // A syntax error in the main script has no heading, and neither has a quote.
  possibleStart: /^ *File "[^"]+", line \d/,
  exitStatuses: [1],
  open: (line) => (FATAL.test(line) ? new FatalErrorReader(line) : new TracebackReader(line)),
}

function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'))
}

/**
 * asyncio reports the end of a task or a callback through `logging`, so a JSON formatter puts the heading and the
 * traceback into fields of one line. Returns their lines, or undefined for any other line.
 */
export function taskReportIn(line: string): string[] | undefined {
  if (!line.startsWith('{') || !line.includes('Traceback (most recent call last):'))
    return undefined
  const texts = textsIn(parseJson(line), JSON_DEPTH_MAX)
  const heading = texts.find((text) => text.split('\n').some((one) => HEADING.test(one)))
  const traceback = texts.find((text) => text.includes('Traceback (most recent call last):\n'))
  if (heading === undefined || traceback === undefined) return undefined
  return [...new Set([heading, traceback])].flatMap((text) => text.split('\n'))
}

function textsIn(value: unknown, depth: number): string[] {
  if (typeof value === 'string') return [value]
  // Some formatters store a traceback as a list of its lines.
  if (Array.isArray(value) && value.every((one) => typeof one === 'string'))
    return [value.map((one) => one.trimEnd()).join('\n')]
  if (!isObject(value) || depth === 0) return []
  return Object.values(value).flatMap((one) => textsIn(one, depth - 1))
}

/** Undefined for a frame of the standard library. A function is named with its module, as Python itself does. */
function ownFrame(text: string): Frame | undefined {
  const [, file = '', line, name = '<module>'] = FRAME.exec(text) ?? []
  if (STANDARD_FILE.test(file)) return undefined
  const module = file
    .replace(/(?:[/\\]__\w+__)?\.pyx?$/, '')
    .split(/[/\\]/)
    .at(-1)
  const qualified = name.startsWith('<') ? undefined : `${module}.${name}`
  return { function: qualified, file, line: Number(line), text: [text] }
}

class Traceback {
  /** Outermost first. */
  readonly frames: Frame[] = []
  /** The exception's line, and those that follow it. */
  readonly message: string[] = []
  /** The line of its first frame. A traceback starts where its exception was caught. */
  outermost: string | undefined
  /** The source line of the innermost frame. */
  source: string | undefined
  #indent = 0
  #isInOwnFrame = false

  take(line: string): boolean {
    const text = line.trim()
    const indent = line.length - line.trimStart().length
    if (FRAME.test(text)) {
      this.outermost ??= text
      this.#indent = indent
      this.source = undefined
      // Comprehensions have frames of their own before Python 3.12.
      const frame = /<(?:\w+comp|genexpr)>$/.test(text) ? undefined : ownFrame(text)
      this.#isInOwnFrame = frame !== undefined
      if (frame && this.frames.push(frame) > FRAMES_MAX) this.frames.shift()
      return true
    }
    if (this.outermost === undefined) return false
    const isSource =
      this.#indent > 0
        ? indent >= this.#indent
        : this.source === undefined && !/^[\w.]+(?:: |(?:Error|Exception|Interrupt)$)/.test(text)
    if (!isSource) return this.#isException(text) && this.message.push(text) > 0
    const frame = this.source === undefined && this.#isInOwnFrame ? this.frames.pop() : undefined
    if (frame) this.frames.push({ ...frame, text: [...frame.text, text] })
    this.source ??= text
    return true
  }

  /** A name such as `EOF` or `protocol_error` resembles the start of a log line, unless the innermost frame raises it. */
  #isException(text: string): boolean {
    const raised = /\braise (?:\w+\.)*(\w+)/.exec(this.source ?? '')?.[1]
    return EXCEPTION.test(text) || text.split(':', 1)[0] === raised
  }
}

class TracebackReader implements ReportReader {
  /** The line by which Python says what the exception ended. */
  readonly #heading: string | undefined
  #hasHandle = false
  #isInCreationStack = false
  readonly #isQuote: boolean
  #current = new Traceback()
  /** The outermost exception that has been read in full, and its original cause. */
  #last: Traceback | undefined
  #origin: Traceback | undefined
  #link: 'explicit' | 'implicit' | 'member' | undefined
  /** Only the first exception of a group is read. */
  #hasReadMember = false
  #isInGroup = false

  constructor(line: string) {
    this.#heading = HEADING.test(line) ? line : undefined
    this.#isQuote = FRAME.test(line.trim())
    if (this.#isQuote) this.#current.take(line)
  }

  take(lineWithMargin: string): boolean {
    const line = lineWithMargin.replace(GROUP_MARGIN, '')
    const text = line.trim()
    if (GROUP_RULE.test(text)) {
      this.#hasReadMember ||= !text.startsWith('+-+')
      if (!this.#hasReadMember) this.#follow('member')
      return true
    }
    if (text === '' || (this.#hasReadMember && line !== lineWithMargin)) return true
    if (text === EXPLICIT_CHAIN || text === IMPLICIT_CHAIN) {
      this.#follow(text === EXPLICIT_CHAIN ? 'explicit' : 'implicit')
      return true
    }
    const { message, outermost } = this.#current
    if (message.length > 0) {
      if (message.length < MESSAGE_LINES_MAX && message.at(-1)?.endsWith(':')) message.push(text)
      return false
    }
    if (outermost === undefined && this.#takePreamble(line)) return true
    if (TRACEBACK.test(text)) return false
    if (!this.#current.take(line)) return false
    if (this.#current.message.length > 0) this.#complete()
    return true
  }

  finish(): Reading | undefined {
    const [last, origin] = [this.#last, this.#origin]
    const [message] = last?.message ?? []
    if (!last || !origin || message === undefined || REQUESTED_END.test(message)) return undefined
    const heading = this.#heading === undefined ? [] : [this.#heading]
    const wrapper = origin === last ? [] : [EXPLICIT_CHAIN, message]
    return {
      severity: this.#severity(last),
      message,
      cause: origin === last ? undefined : origin.message[0],
      frames: (origin.frames.length > 0 ? origin : last).frames.toReversed(),
      quote: (frameLines) => [...heading, ...frameLines, ...origin.message, ...wrapper],
      isInnermostLast: true,
    }
  }

  /** Takes a line that comes before the first frame of a traceback. */
  #takePreamble(line: string): boolean {
    const text = line.trim()
    if (TRACEBACK.test(text)) this.#isInCreationStack = false
    else if (CREATION_STACK.test(text)) this.#isInCreationStack = true
    else if (LOOP_CONTEXT.test(text)) this.#hasHandle ||= text.startsWith('handle')
    else return UNRAISED_CAUSE.test(text) || (this.#isInCreationStack && line !== text)
    return true
  }

  #severity(traceback: Traceback): Severity {
    if (this.#isUncaught(traceback)) return 'fatal'
    const isFromTop = /(?:line \d+|, in (?:<module>|_run_module_as_main))$/.test(
      traceback.outermost ?? '',
    )
    return isFromTop || this.#isQuote ? 'fatal-on-exit' : 'caught'
  }

  /** Whether the exception ended something other than the main thread. A hook may have replaced Python's heading. */
  #isUncaught({ outermost = '', message: [exception = ''] }: Traceback): boolean {
    const heading = this.#heading ?? ''
    if (THREAD_ENDED.test(heading) || TASK_ENDED.test(heading)) return true
    if (HANDLER_ENDED.test(heading)) return !CONNECTION_LOST.test(exception)
    if (FUTURE_FAILED.test(heading)) return EXECUTOR.test(outermost)
    return this.#hasHandle || LAST_RESORT.test(outermost)
  }

  #follow(link: 'explicit' | 'implicit' | 'member'): void {
    this.#link = link
    this.#current = new Traceback()
  }

  /** A chain is printed from its first exception to its last, and a group before its members. */
  #complete(): void {
    const current = this.#current
    // A handler that fails by accident has a bug of its own. One that raises only passes the first exception on.
    const isWrapper =
      this.#link === 'explicit' ||
      (this.#link === 'implicit' && /^raise\b/.test(current.source ?? ''))
    if (!isWrapper || this.#origin === undefined) this.#origin = current
    this.#isInGroup = this.#link === 'member' || (this.#isInGroup && !this.#hasReadMember)
    if (!this.#isInGroup) this.#last = current
  }
}

/**
 * With `faulthandler`, the message is followed by the stack of each thread, innermost first. Since Python 3.14, the C
 * stack of the current thread comes last.
 */
class FatalErrorReader implements ReportReader {
  readonly #message: string
  readonly #frames: Frame[] = []
  #isInOtherThread = false

  constructor(line: string) {
    this.#message = line
  }

  take(line: string): boolean {
    const text = line.trim()
    if (
      /^(?:Current thread(?: 0x|'s C stack)|Thread 0x|Stack \(|Extension modules: |Python runtime state: )/.test(
        text,
      )
    ) {
      this.#isInOtherThread = text.startsWith('Thread')
      return true
    }
    if (!FRAME.test(text)) return /^(?:Binary file "|Garbage-collecting$|<.*>$)/.test(text)
    const frame = ownFrame(text)
    if (frame && !this.#isInOtherThread && this.#frames.length < FRAMES_MAX)
      this.#frames.push(frame)
    return true
  }

  finish(): Reading {
    const message = this.#message
    return {
      severity: 'fatal',
      message,
      frames: this.#frames,
      quote: (frameLines) => [message, ...frameLines],
    }
  }
}
