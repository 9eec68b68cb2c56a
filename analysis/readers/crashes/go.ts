/** Go's panics, fatal errors and signals, and the reports of its race detector. */
import { GO_PACKAGES } from '../../records/go-packages.ts'
import {
  FRAMES_MAX,
  type Frame,
  MESSAGE_LINES_MAX,
  placeIn,
  type Reading,
  type ReportReader,
  type Runtime,
} from './runtime.ts'

const RACE = 'WARNING: DATA RACE'
const STANDARD_PACKAGE = new RegExp(String.raw`^(?:${GO_PACKAGES.join('|')})(?:\.(?![\w.-]*/)|/)`)
const CREATOR = /^created by (\S+)(?: in goroutine \d+)?$/
const PLACE = /^(\S.*\.\w+:\d+)(?: \+0x[\da-f]+)?(?: fp=.*)?$/
/** Since Go 1.27, a goroutine's labels follow its status in braces. They can be so long that the line is cut. */
const GOROUTINE = /^goroutine \d+ (?:\w+=\S+ )*\[.*(?::$|\{)/
/** With `GODEBUG=tracebackancestors`, the stacks of the goroutines that started it follow a goroutine's own. */
const ANCESTOR = /^\[originating from goroutine \d+\]:$/
const OTHER_PART =
  /^(?:\[signal |PC=0x|runtime stack:|signal arrived |non-Go function|goroutine running on other thread|\.\.\..* elided\.\.\.|exit status \d|\w{2,6} +0x[\da-f]+$|={18}$|Found \d+ data race)/
/** The signals for which the runtime prints stacks and exits. A program may dump its own stacks on any other. */
const SIGNAL = 'SIG(?:ABRT|BUS|EMT|FPE|ILL|QUIT|SEGV|SYS|TRAP)'
const ACCESS = /^(?:Previous )?(?:atomic )?(?:read|write) at 0x/i

export const go: Runtime = {
  name: 'go',
  start: new RegExp(`^(?:panic|fatal error|${SIGNAL}): |${RACE}$`),
  possibleStart: new RegExp(`(?:panic|fatal error|${SIGNAL}): `),
  exitStatuses: [2, 66, 'SIGABRT'],
  open: (line, hasPrefix) => (line === RACE ? new RaceReader() : new PanicReader(line, hasPrefix)),
}

/** Go prints each frame as a function and then its file. */
class Stack {
  frames: Frame[] = []
  /** It has a call of `panic` above which the program's own code ran, so a deferred function was at work. */
  isUnwinding = false
  /** The program asked for this stack. */
  isRequested = false
  #awaitsPlace = false

  take(text: string): boolean {
    const place = PLACE.exec(text)?.[1]
    if (place !== undefined && !text.startsWith('created by ')) {
      const frame = this.#awaitsPlace ? this.frames.pop() : undefined
      if (frame) this.frames.push({ ...frame, ...placeIn(place), text: [...frame.text, text] })
      this.#awaitsPlace = false
      return true
    }
    const name = CREATOR.exec(text)?.[1] ?? calledIn(text)
    if (name === undefined) return false
    if (name === 'panic') {
      // The frames so far are those of deferred functions. The original panic is below them.
      this.isUnwinding ||= this.frames.length > 0
      this.frames = []
    }
    this.isRequested ||= name === 'runtime/debug.Stack'
    const isOwn = name !== 'panic' && !STANDARD_PACKAGE.test(name)
    this.#awaitsPlace = isOwn && this.frames.length < FRAMES_MAX
    if (this.#awaitsPlace) this.frames.push({ function: functionName(name), text: [text] })
    return true
  }
}

/** The function in a line such as `example.com/lib.(*List[...]).at(0xc000, {0x1})`. */
function calledIn(text: string): string | undefined {
  const name = text.endsWith(')') ? text.slice(0, Math.max(0, text.lastIndexOf('('))) : ''
  return name === 'panic' || (name.includes('.') && !name.includes(' ')) ? name : undefined
}

/** Leaves out the module's path, type arguments, and the parts of a closure's name that change between commits. */
function functionName(name: string): string {
  const plain = name.replace(/\[[^[\]]*\]|-(?:fm|range\d+)/g, '')
  const [packageName, ...parts] = plain.slice(plain.lastIndexOf('/') + 1).split('.')
  while (parts.length > 1 && /^(?:func|gowrap|deferwrap)?\d+$/.test(parts.at(-1) ?? '')) parts.pop()
  // The name of a closure starts with the functions into which its method was inlined.
  const receiverAt = parts.findLastIndex((part) => part.startsWith('('))
  return [packageName, ...parts.slice(Math.max(0, receiverAt))].join('.')
}

class PanicReader implements ReportReader {
  readonly #message: string[]
  readonly #hasPrefix: boolean
  /** The message of a deferred function that panicked again, or had a fatal error. */
  #lastPanic: string | undefined
  readonly #stack = new Stack()
  /** The first goroutine is the one that crashed. */
  #goroutines = 0
  #heading: string[] = []
  readonly #ignored = new Stack()

  constructor(line: string, hasPrefix: boolean) {
    this.#message = [line]
    this.#hasPrefix = hasPrefix
  }

  take(line: string): boolean {
    const text = line.trim()
    if (GOROUTINE.test(text) || ANCESTOR.test(text)) {
      // Goroutine 0 is the runtime's own, on which it handles a signal.
      if (!text.startsWith('goroutine 0 ')) this.#goroutines += 1
      if (this.#goroutines === 1) this.#heading = [text]
      return true
    }
    if (OTHER_PART.test(text)) return true
    if ((this.#goroutines === 1 ? this.#stack : this.#ignored).take(text)) return true
    if (this.#goroutines > 0 || !line.startsWith('\t')) return false
    if (/^(?:panic|fatal error): /.test(text)) this.#lastPanic = text
    else if (this.#message.length < MESSAGE_LINES_MAX) this.#message.push(text)
    return true
  }

  finish(): Reading | undefined {
    const [first = ''] = this.#message
    const { frames, isRequested, isUnwinding } = this.#stack
    const hasStack = this.#goroutines > 0
    if (!hasStack && (this.#hasPrefix || first.startsWith('SIG'))) return undefined
    const original = withoutRecovery(first)
    const hasPanickedAgain = this.#lastPanic !== undefined || original !== first
    const isCaught = isRequested || (isUnwinding && !hasPanickedAgain && first.startsWith('panic'))
    return {
      severity: isCaught ? 'caught' : hasStack ? 'fatal' : 'fatal-on-exit',
      message: this.#lastPanic === undefined ? original : withoutRecovery(this.#lastPanic),
      cause: this.#lastPanic && original,
      frames,
      quote: (frameLines) => [...this.#message, ...this.#heading, ...frameLines],
    }
  }
}

function withoutRecovery(message: string): string {
  return message.replace(/ \[recovered(?:, repanicked)?\]$/, '')
}

class RaceReader implements ReportReader {
  readonly #accesses: { readonly heading: string; readonly stack: Stack }[] = []
  /** The stacks after those of the two accesses show where their goroutines were started. */
  #stack = new Stack()

  take(line: string): boolean {
    const text = line.trim()
    const isAccess = ACCESS.test(text)
    if (!isAccess && !/^Goroutine \d/.test(text))
      return this.#stack.take(text) || OTHER_PART.test(text)
    this.#stack = new Stack()
    if (isAccess && this.#accesses.length < 2)
      this.#accesses.push({ heading: text, stack: this.#stack })
    return true
  }

  finish(): Reading {
    const [first, second] = this.#accesses
    const lines = this.#accesses.flatMap(({ heading, stack }) => [
      heading,
      ...(stack.frames[0]?.text ?? []),
    ])
    return {
      severity: 'fatal',
      message: 'data race',
      frames: first?.stack.frames ?? [],
      otherFrames: second?.stack.frames ?? [],
      quote: () => [RACE, ...lines],
    }
  }
}
