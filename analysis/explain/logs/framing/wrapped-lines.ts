/**
 * Joins the log lines that a terminal, a mail program or the author of a paste broke. The start of a file decides
 * whether it has any, so other files cost nothing. Empty lines take the place of the joined ones, which keeps the line
 * numbers.
 */
import type { Framer } from './framer.ts'

/** Only a line with a level or a time, or the item of a Go multi-error, is continued. Banners and lists have none. */
const LEVEL =
  /\[(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERR(?:OR)?)\]|\b(?:level|lvl)"?[=:] ?"?\w|\b(?:DEBUG|INFO|WARN|ERROR)\b/
const ERROR_ITEM = /^[\s|]*\* Failed to /
const CLOCK_TIME = /(?:^|[^\w:]|\dT)\d\d:\d\d:\d\d(?![\d:])/
/** The parts of a Go multi-error, headings, prompts, JSON, another container's prefix, last words and a banner. */
const STRUCTURE =
  /^\s*(?:$|[*|#${}]|==|--|\.\.\.|```)|^\t|^\S+ +\| |^(?:panic|fatal error|Error):|^ +[A-Z][\w -]{1,20}: /
/** A line of an agent's banner that has lost its indentation, as it does in `grep -o` or on a web page. */
const BANNER_FIELD = /^(?:[A-Z][a-zA-Z]+ (?:name|ID|[Aa]ddrs?)|Datacenter|Version|Encrypted): /
/** The start of a private key, whose lines the masking of secrets follows. */
const KEY_MARK = '-----'
/** The start of a line, where its structure shows. */
const HEADER_CHARS = 120
const [WIDTH_MIN, WIDTH_MAX] = [60, 300]
const TERMINAL_WIDTHS: readonly number[] = [80, 100, 120, 132]
/** A longer line was not broken. */
const LINE_CHARS_MAX = 4096
/** More than any paste has. Later lines are passed on as they are, so a large log is not slowed down. */
const LINES_MAX = 5000
/** More lines than any wrapped entry has. It bounds the effect of a quotation mark that is never closed. */
const CONTINUATIONS_MAX = 20

/**
 * How a file's lines were broken. `width` is the length of its longest line.
 * - `columns`: by a terminal, exactly at `width`, even inside a word.
 * - `words`: by an editor or mail program, before the first word that did not fit.
 * - `reasons`: by hand, at no fixed width, after a colon or inside a quoted value.
 */
type Wrapping = { readonly width: number; readonly at: 'columns' | 'words' | 'reasons' }

/** Returns `framer` itself if the head of the file has no broken line. */
export function withJoinedLines(head: string, framer: Framer): Framer {
  const wrapping = wrappingOf(head.split('\n'))
  return wrapping === undefined ? framer : new LineJoiner(wrapping, framer)
}

/** Tries the three kinds from the most regular to the least. Undefined if no line looks broken. */
function wrappingOf(lines: readonly string[]): Wrapping | undefined {
  const width = lines.reduce((longest, line) => Math.max(longest, line.length), 0)
  const breaks = breaksIn(lines, width)
  const full = breaks.filter(({ line, next }) => isFull(line, next, width))
  // Different lines of exactly one length are a terminal's work. Repetitions of one message prove nothing, so endings are counted.
  const endingsAtWidth = new Set(
    full.flatMap(({ line }) => (line.length === width ? line.slice(-8) : [])),
  )
  const isTerminal = TERMINAL_WIDTHS.includes(width) && endingsAtWidth.size > 0
  // A copy from a terminal loses a space in the last column.
  if ((endingsAtWidth.size > 1 || isTerminal) && full.every(({ line }) => line.length >= width - 1))
    return { width, at: 'columns' }
  if (full.length > 1) return { width, at: 'words' }
  const isBroken = breaks.some(({ line, next }) => awaitsMore(line, hasOpenQuote(line), next))
  return isBroken ? { width, at: 'reasons' } : undefined
}

/** The lines that may have been broken, each with the line that follows it. */
function breaksIn(
  lines: readonly string[],
  width: number,
): { readonly line: string; readonly next: string }[] {
  let entry = ''
  return lines.flatMap((line, at) => {
    const next = lines[at + 1] ?? ''
    if (entry === '' && !startsEntry(line)) return []
    entry = entry.slice(0, LINE_CHARS_MAX) + line
    const isBreak = mayContinue(entry, next)
    if (!isBreak || !isFull(line, next, width)) entry = ''
    return isBreak ? { line, next } : []
  })
}

class LineJoiner implements Framer {
  readonly #wrapping: Wrapping
  readonly #framer: Framer
  #unfinished = ''
  /** The entry that the next line may continue. Empty if there is none. */
  #entry = ''
  #lastLine = ''
  #isInQuote = false
  #continuations = 0
  #lineCount = 0
  /** Whether a line was too long to be part of an entry, and is being passed on in pieces. */
  #isInLongLine = false

  constructor(wrapping: Wrapping, framer: Framer) {
    this.#wrapping = wrapping
    this.#framer = framer
  }

  push(text: string): void {
    let from = 0
    for (; this.#lineCount < LINES_MAX; this.#lineCount++) {
      const to = text.indexOf('\n', from)
      if (to < 0) {
        this.#extend(text.slice(from))
        return
      }
      this.#extend(text.slice(from, to))
      from = to + 1
      if (this.#isInLongLine) this.#framer.push('\n')
      else this.#take(this.#unfinished)
      this.#unfinished = ''
      this.#isInLongLine = false
    }
    this.#flush()
    this.#framer.push(text.slice(from))
  }

  end(): void {
    if (this.#unfinished !== '') this.#take(this.#unfinished)
    this.#flush()
    this.#framer.end()
  }

  #extend(piece: string): void {
    this.#unfinished += piece
    if (!this.#isInLongLine && this.#unfinished.length <= LINE_CHARS_MAX) return
    this.#flush()
    this.#framer.push(this.#unfinished)
    this.#unfinished = ''
    this.#isInLongLine = true
  }

  #take(line: string): void {
    if (this.#entry !== '' && this.#isContinuedBy(line)) {
      this.#entry = this.#joinedWith(line)
      this.#continuations += 1
    } else {
      this.#flush()
      if (startsEntry(line)) this.#entry = line
      else this.#framer.push(`${line}\n`)
    }
    this.#lastLine = line
    if (this.#entry !== '' && hasOpenQuote(line)) this.#isInQuote = !this.#isInQuote
  }

  #isContinuedBy(line: string): boolean {
    const { width, at } = this.#wrapping
    const last = this.#lastLine
    if (this.#continuations >= CONTINUATIONS_MAX || last.includes(KEY_MARK)) return false
    // A column can fall anywhere, also before what looks like a line of its own.
    if (at === 'columns' && last.length === width)
      return line !== '' && !isNextEntry(this.#entry, line)
    if (!mayContinue(this.#entry, line)) return false
    return (
      awaitsMore(last, this.#isInQuote, line) || (at !== 'reasons' && isFull(last, line, width))
    )
  }

  #joinedWith(line: string): string {
    const { width, at } = this.#wrapping
    const isReason = this.#lastLine.endsWith(':') && /^[a-z]{3}/i.test(line)
    const isInWord = at === 'columns' && this.#lastLine.length === width && !isReason
    return isInWord ? this.#entry + line : `${this.#entry.trimEnd()} ${line.trimStart()}`
  }

  #flush(): void {
    if (this.#entry !== '') this.#framer.push(this.#entry + '\n'.repeat(1 + this.#continuations))
    this.#entry = ''
    this.#continuations = 0
    this.#isInQuote = false
  }
}

function startsEntry(line: string): boolean {
  return hasHeader(line) || ERROR_ITEM.test(line.slice(0, HEADER_CHARS))
}

function hasHeader(line: string): boolean {
  // logfmt can have both after the message.
  return LEVEL.test(line) || CLOCK_TIME.test(line)
}

/** JSON may have its time and level in any field, so a line with further fields continues an open object. */
function isNextEntry(entry: string, line: string): boolean {
  const isInObject = entry.includes('{"') && !entry.includes('}')
  if (isInObject && line.includes('"'))
    return line.includes('{"') || (hasHeader(line) && !/"[:,}]/.test(line))
  return hasHeader(line)
}

function mayContinue(entry: string, line: string): boolean {
  const start = line.slice(0, HEADER_CHARS)
  return !isNextEntry(entry, line) && !STRUCTURE.test(start) && !BANNER_FIELD.test(start)
}

/** Whether the line ends inside a quoted value, or before the reason of an error. Consul lists that below `error=`. */
function awaitsMore(line: string, isInQuote: boolean, next: string): boolean {
  return (
    !line.includes(KEY_MARK) &&
    (isInQuote || (line.trimEnd().endsWith(':') && !/^\s*error=/.test(next)))
  )
}

/** Whether the first word of the next line did not fit. */
function isFull(line: string, next: string, width: number): boolean {
  if (width < WIDTH_MIN || width > WIDTH_MAX) return false
  const [word = ''] = next.trimStart().split(' ', 1)
  return line.length === width || line.trimEnd().length + 1 + word.length >= width
}

function hasOpenQuote(line: string): boolean {
  return (line.replace(/\\./g, '').match(/"/g)?.length ?? 0) % 2 === 1
}
