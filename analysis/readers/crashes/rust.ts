/** Rust's panics, with or without a backtrace, and its aborts. */
import { withoutTypeArguments } from '../../records/type-arguments.ts'
import {
  FRAMES_MAX,
  type Frame,
  MESSAGE_LINES_MAX,
  placeIn,
  type Reading,
  type ReportReader,
  type Runtime,
} from './runtime.ts'

/** Before Rust 1.73, the message came before the place. A JSON log has both in one line. */
const PANIC = /panicked at (?:'(.*)'[,:] (\S+:\d+)|(.+?:\d+:\d+):(?:\\n(.*))?)$/
const FRAME = /^\d+: +(?:0x[\da-f]+ - )?([<\w&].*)$/
const OTHER_PART =
  /^(?:stack backtrace:$|note: |\[\.\.\. omitted |fatal runtime error: |thread (?:caused non-unwinding panic|panicked while panicking))/
/** The messages of a thread that finds that another has panicked, and of the abort after a panic. */
const SEQUEL =
  /: Any \{ \.\. \}$|PoisonError|JoinError::Panic|^a scoped thread panicked|^panic in a (?:destructor during cleanup|function that cannot unwind)/
const STANDARD_FILE = /^\/rustc\/|^library\/|\/rustlib\/src\/rust\/library\//
const STANDARD_CRATES = ['core', 'std', 'alloc', '__rustc']
/** Without debug information, frames have no path that would show them to be a dependency's. */
const COMMON_CRATE =
  /^(?:tokio|futures|serde|rand|parking_lot)(?:_\w+)?$|^(?:anyhow|bincode|byteorder|bytes|hashbrown|mio|postcard|prost)$/

export const rust: Runtime = {
  name: 'rust',
  start:
    /(?:thread '[^']{0,200}' (?:\(\d+\) )?)?panicked at (?:'|.{1,400}?:\d+:\d+:(?:$|\\n))|thread '[^']{0,200}' (?:\(\d+\) )?has overflowed its stack$|memory allocation of \d+ bytes failed$/,
  exitStatuses: [101, 'SIGABRT'],
  open: (line) => new PanicReader(line),
}

class PanicReader implements ReportReader {
  readonly #heading: string
  readonly #place: Pick<Frame, 'file' | 'line'>
  /** Set if the message is in the heading. */
  readonly #inlineMessage: string | undefined
  readonly #messageLines: string[] = []
  #isInMessage: boolean
  readonly #frames: Frame[] = []
  #awaitsPlace = false

  constructor(line: string) {
    const [panic, quoted, quotedPlace, place, escaped] = PANIC.exec(line) ?? []
    this.#heading = line
    this.#place = placeIn(quotedPlace ?? place ?? '')
    this.#inlineMessage =
      panic === undefined ? messageIn(line) : (quoted ?? escaped?.split(/\\n|(?<!\\)"/, 1)[0])
    this.#isInMessage = this.#inlineMessage === undefined
  }

  take(line: string): boolean {
    const text = line.trim()
    const isPart = OTHER_PART.test(text) || this.#takeFrame(text)
    if (isPart || rust.start.test(text)) this.#isInMessage = false
    if (!this.#isInMessage) return isPart
    // Only the first panic of a process ends with a note, so the end of a message cannot always be known.
    if (this.#messageLines.length < MESSAGE_LINES_MAX) this.#messageLines.push(text)
    return this.#messageLines.length === 1
  }

  finish(): Reading {
    const message = this.#inlineMessage ?? this.#messageLines[0] ?? 'panic'
    const messageLines = this.#messageLines.filter(
      (text, index) => index === 0 || !this.#isInMessage || /^(?:left|right): /.test(text),
    )
    return {
      severity: SEQUEL.test(message) ? 'sequel' : 'fatal',
      message,
      frames: this.#locatedFrames(),
      quote: (frameLines) => [this.#heading, ...messageLines, ...frameLines],
    }
  }

  #takeFrame(text: string): boolean {
    if (this.#isInMessage && this.#messageLines.length === 0) return false
    const place = text.startsWith('at ') ? placeIn(text.slice(3)) : {}
    if (place.file !== undefined) {
      const frame = this.#awaitsPlace ? this.#frames.pop() : undefined
      if (frame && !STANDARD_FILE.test(place.file))
        this.#frames.push({ ...frame, ...place, text: [...frame.text, text] })
      this.#awaitsPlace = false
      return true
    }
    const symbol = FRAME.exec(text)?.[1]
    if (symbol === undefined) return false
    const name = functionName(symbol)
    const crate = cratesIn(name).find((one) => !STANDARD_CRATES.includes(one))
    this.#awaitsPlace = crate !== undefined && this.#frames.length < FRAMES_MAX
    if (crate === undefined || !this.#awaitsPlace) return true
    const folder = `/${crate}-`.replaceAll('_', '-')
    const file = this.#place.file?.replaceAll('_', '-') ?? ''
    const isDependency =
      COMMON_CRATE.test(crate) || (file.includes('/registry/src/') && file.includes(folder))
    this.#frames.push({ function: name, package: isDependency ? crate : undefined, text: [text] })
    return true
  }

  /** The heading has the exact place, even without a backtrace or debug information. */
  #locatedFrames(): Frame[] {
    const place = this.#place
    if (place.file === undefined || STANDARD_FILE.test(place.file)) return this.#frames
    const [first, ...callers] = this.#frames
    // The optimizer may merge panics, and the backtrace then starts at a caller, often in another file.
    const isSameFile = first && (first.file === undefined || isSameName(first.file, place.file))
    return isSameFile
      ? [{ ...first, ...place }, ...callers]
      : [{ ...place, text: [] }, ...this.#frames]
  }
}

/** The message of an abort, or the first line of a longer one in the old format. */
function messageIn(heading: string): string {
  if (heading.endsWith('has overflowed its stack')) return 'stack overflow'
  return /panicked at '(.*)/.exec(heading)?.[1] ?? heading
}

/** Leaves out hashes, type arguments and closures, and spells a method alike in both of Rust's symbol formats. */
function functionName(symbol: string): string {
  const plain = symbol.replace(/::h[\da-f]{16}$|\[[\da-f]{8,16}\]|::\{\{?[\w:.#]+\}\}?/g, '')
  return withoutTypeArguments(plain).replace(/^<([\w:]+)>/, '$1')
}

/** The first segment of each path in a name. */
function cratesIn(name: string): string[] {
  return name.match(/(?<![\w:])\w+(?=::)/g) ?? []
}

function isSameName(one: string, other: string): boolean {
  return one.split(/[/\\]/).at(-1) === other.split(/[/\\]/).at(-1)
}
