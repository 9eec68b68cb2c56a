/** C and C++: the sanitizers of GCC and Clang, failed assertions, uncaught exceptions and glibc's aborts. */
import { withoutTypeArguments } from '../../records/type-arguments.ts'
import {
  FRAMES_MAX,
  type Frame,
  placeIn,
  type Reading,
  type ReportReader,
  type Runtime,
} from './runtime.ts'

/** A source file or module at the start of a word. */
const PATH = String.raw`(?<!\S)\S{1,400}`
const SANITIZER = String.raw`(?:==\d{1,9}== ?)?(?:ERROR|WARNING): \w{1,20}Sanitizer: `
const LEAK = String.raw`Direct leak of \d+ byte`
/** Go programs log the same words after a file or an address when they recover from a panic. */
const UNDEFINED_BEHAVIOR = String.raw`${PATH}(?:\.[ch]:\d{1,9}|\.(?:cc|cpp):\d{1,9}|[a-zA-Z]:\d{1,9}:\d{1,9}|unknown>|\+0x[\da-f]{1,16}\)): runtime error: `
const ASSERTION = String.raw`${PATH}(?:: \S{1,400})?:\d{1,9}: (?=.{1,2000}: Assertion [\`'])|Assertion failed: (?=.*\)$|.*, line \d+\.$)`
const TERMINATE = String.raw`terminate called |libc\+\+abi(?:\.dylib)?: terminating`
const GLIBC = String.raw`\b(?:free|malloc|realloc|munmap_chunk|malloc_consolidate)\(\): (?:invalid|double free|corrupted|unaligned|mismatching|unsorted|memory corruption|smallbin|largebin|too many)|double free or corruption \(|corrupted (?:size vs\. prev_size|double-linked list)|\*\*\* [a-z ]{1,40} detected \*\*\*|Fatal glibc error: `

const IS_SANITIZER = new RegExp(`^(?:${SANITIZER}|${LEAK}|${UNDEFINED_BEHAVIOR})`)

export const c: Runtime = {
  name: 'c',
  start: new RegExp([SANITIZER, LEAK, UNDEFINED_BEHAVIOR, ASSERTION, TERMINATE, GLIBC].join('|')),
  exitStatuses: [1, 134, 'SIGABRT'],
  open: (line) => (IS_SANITIZER.test(line) ? new SanitizerReader(line) : new AbortReader(line)),
}

const RUNTIME_FUNCTION =
  /^(?:__|_start$|_dl_|_IO_|std::|operator (?:new|delete)|(?:start_thread|clone3?|raise|abort|gsignal|free|[cm]alloc|realloc|strn?dup|v?(?:s|sn|f|as)?printf(?:_common)?|mem(?:cpy|move|set|cmp|chr)|bcmp|strn?(?:cpy|cat|cmp|len|chr)|pthread_\w+)$)/
const RUNTIME_FILE =
  /libsanitizer\/|compiler-rt\/|^\/usr\/(?:include|lib\/gcc)\/|\/include\/c\+\+\/|(?:^|\/)(?:sysdeps|csu|nptl)\/|\/lib(?:c|[almt]san|ubsan|pthread|stdc\+\+|c\+\+)[.-]/

/** These operators would be taken for the start of parameters or type arguments. */
const BRACKET_OPERATOR = /(?<=::)operator(\(\)|<=>|<<?=?)/

/** Leaves out the return type, type arguments, parameters, lambdas and the compiler's suffixes for clones. */
function functionName(symbol: string): string | undefined {
  const bare = symbol
    .replaceAll('(anonymous namespace)::', '')
    .replace(/ \[with .*|\[abi:\w+\]/g, '')
  const operator = BRACKET_OPERATOR.exec(bare)?.[1] ?? ''
  const plain = withoutTypeArguments(bare.replace(BRACKET_OPERATOR, 'operator'))
  const [beforeParameters = ''] = plain.split('(', 1)
  const name =
    /operator (?:new|delete)/.exec(plain)?.[0] ?? beforeParameters.trim().split(' ').at(-1)
  const isAnonymous = !name || name === 'operator' || name === '<null>'
  return isAnonymous
    ? undefined
    : name
        .replace(/^[*&]+|\.(?:isra|part|cold|constprop|lto_priv).*/g, '')
        .replace(/::operator$/, `$&${operator}`)
}

/** Undefined for a frame of the runtime. */
function ownFrame(frame: Frame, module = ''): Frame | undefined {
  const isRuntime =
    RUNTIME_FUNCTION.test(frame.function ?? '') || RUNTIME_FILE.test(frame.file ?? module)
  return isRuntime || (frame.function ?? frame.file) === undefined ? undefined : frame
}

/** `#1 0x4f in decode(int) /src/codec.cc:7:3`. ThreadSanitizer omits the address, and adds the module. */
function sanitizerFrame(text: string): Frame | undefined {
  const body = text.replace(/^#\d+ +(?:0x[\da-f]+(?: +in)?)?| \(BuildId: \w+\)$/g, '')
  const moduleAt = /\+0x[\da-f]+\)$/.test(body) ? body.lastIndexOf(' (') : -1
  const call = moduleAt < 0 ? body : body.slice(0, moduleAt)
  // An absolute path may contain spaces.
  const fileAt = call.includes(' /') ? call.indexOf(' /') : call.lastIndexOf(' ')
  const file = call.slice(fileAt + 1)
  const hasFile = fileAt > 0 && /^<null>$|:\d+$|\.\w+$/.test(file)
  const place = hasFile && file !== '<null>' ? { file, ...placeIn(file) } : {}
  const name = functionName(hasFile ? call.slice(0, fileAt) : call)
  return ownFrame({ function: name, ...place, text: [text] }, body.slice(call.length))
}

const ACCESS = /^(?:Previous )?(?:atomic )?(?:read|write) of size \d/i
/** The lines between and after the stacks, which describe the memory and the threads. */
const DESCRIPTION =
  /^(?:=|SUMMARY: |HINT: |(?:READ|WRITE) of size |(?:Previous )?(?:[Aa]tomic )?(?:[Rr]ead|[Ww]rite) of size |0x[\da-f]+|Address 0x|\w+Sanitizer|Shadow byte|Thread T\d|Mutex M\d|Location is |Cycle in lock|Uninitialized value |Indirect leak of |Exiting$|(?:freed|(?:previously )?allocated) by thread |[A-Z][\w ]{5,30}: +[\da-f]{2}(?: |$))/

class SanitizerReader implements ReportReader {
  #heading: string
  /** The first stack shows the bug. The others show where memory was allocated or freed, or threads were started. */
  readonly #stacks: { readonly heading: string[]; readonly frames: Frame[] }[] = []
  #access: string[] = []
  #stackCount = 0
  #lastNumber = Number.POSITIVE_INFINITY

  constructor(line: string) {
    this.#heading = line
  }

  take(line: string): boolean {
    const text = line.trim()
    const number = /^#(\d+) /.exec(text)?.[1]
    if (number === undefined) {
      // The first leak belongs to the heading of the list, and each further one is a report of its own.
      if (this.#heading.endsWith('memory leaks') && text.startsWith('Direct leak'))
        this.#heading = text
      else if (IS_SANITIZER.test(text)) return false
      if (ACCESS.test(text)) this.#access = [text]
      return text === this.#heading || DESCRIPTION.test(text)
    }
    if (Number(number) <= this.#lastNumber || this.#access.length > 0) {
      this.#stackCount += 1
      if (this.#stackCount <= 2) this.#stacks.push({ heading: this.#access, frames: [] })
      this.#access = []
    }
    this.#lastNumber = Number(number)
    const frames = this.#stacks[this.#stackCount - 1]?.frames
    const frame = frames && frames.length < FRAMES_MAX && sanitizerFrame(text)
    if (frame) frames.push(frame)
    return true
  }

  finish(): Reading {
    const heading = this.#heading
    const [first, second] = this.#stacks
    const [place = '', ...behavior] = heading.split(': runtime error: ')
    const { file, line } = behavior.length > 0 ? placeIn(place) : {}
    const frames = first?.frames ?? (file === undefined ? [] : [{ file, line, text: [] }])
    const isRace = heading.includes('ThreadSanitizer: data race')
    const raceLines = this.#stacks.flatMap((one) => [
      ...one.heading,
      ...(one.frames[0]?.text ?? []),
    ])
    return {
      severity: 'fatal',
      message: behavior.length > 0 ? `runtime error: ${behavior.join(': ')}` : errorIn(heading),
      frames,
      otherFrames: isRace ? (second?.frames ?? []) : undefined,
      quote: (frameLines) =>
        isRace ? [heading, ...raceLines] : [heading, ...(first?.heading ?? []), ...frameLines],
    }
  }
}

/** The sanitizer and the kind of bug, without addresses and threads. */
function errorIn(heading: string): string {
  if (/^Direct leak|memory leaks$/.test(heading)) return 'LeakSanitizer: memory leak'
  const error = heading.slice(heading.search(/\w+Sanitizer: /))
  return (
    error.split(
      / on (?:unknown )?address | on 0x| \((?:pid=|pc )|: (?:memory ranges |0x|\()/,
      1,
    )[0] ?? ''
  )
}

/** glibc and libstdc++, musl, and macOS. */
const ASSERTIONS = [
  /^(?:\S+: )?(?<file>\S+):(?<line>\d{1,9}): (?<symbol>.+?): (?<message>Assertion [`'].*)$/,
  /^(?<message>Assertion failed: .*) \((?<file>[^\s:]+): (?<symbol>\w+): (?<line>\d{1,9})\)$/,
  /^(?<message>Assertion failed: .*), function (?<symbol>\w+), file (?<file>\S+), line (?<line>\d{1,9})\.$/,
]

/** These messages come without a stack, and are followed by `abort`. */
class AbortReader implements ReportReader {
  readonly #heading: string
  #what: string | undefined

  constructor(line: string) {
    // With glibc's quotes, the condition is not masked as a value.
    this.#heading = line.replace(": Assertion '", ': Assertion `')
  }

  take(line: string): boolean {
    if (this.#what !== undefined || !line.trimStart().startsWith('what():')) return false
    this.#what = line.trim()
    return true
  }

  finish(): Reading {
    const heading = this.#heading
    const assertion = ASSERTIONS.map((pattern) => pattern.exec(heading)?.groups).find(Boolean)
    const { message = heading, symbol = '', file, line } = assertion ?? {}
    const frame = ownFrame({ function: functionName(symbol), file, line: Number(line), text: [] })
    const type = /^terminate called after throwing an instance of '(.*)'$/.exec(heading)?.[1]
    const what = this.#what?.replace(/^what\(\): */, ': ') ?? ''
    return {
      severity: 'fatal-on-exit',
      message: type === undefined ? message : `uncaught ${type}${what}`,
      frames: frame ? [frame] : [],
      quote: () => (this.#what === undefined ? [heading] : [heading, this.#what]),
    }
  }
}
