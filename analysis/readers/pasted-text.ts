/**
 * Undoes what web pages, mail and chat do to a tool's output. The first lines decide what needs repair, and text that
 * shows no sign of it is passed on unchanged, so large captures cost nothing and their data is never rewritten. A tool's
 * own output can look pasted, as the ` > ` before each frame of `strace -k` does, so the reader has the last word.
 */

const HEAD_SIZE = 16 * 1024
/** A longer line, such as a whole JSON profile, is repaired in pieces. */
const PIECE_CHARS = 2 ** 20
const EMPTY: Uint8Array = new Uint8Array(0)

const SPACES = /[\u00a0\u2000-\u200a\u202f\u3000]/g
const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g
const CURLY_QUOTES = /[“”„″]/g
/** Blogs also set `--`, `---`, `...` and the x of `0x10` as one character each. */
const TYPOGRAPHY = /[‘’′−–—…×]/g
const PLAIN: Readonly<Record<string, string>> = {
  '‘': "'",
  '’': "'",
  '′': "'",
  '−': '-',
  '–': '--',
  '—': '---',
  '…': '...',
  '×': 'x',
}
const ENTITY = /&(lt|gt|amp|quot|apos|nbsp|#\d{2,3}|#x[\da-f]{2});/gi
const NAMED_ENTITIES: Readonly<Record<string, string>> = {
  lt: '<',
  gt: '>',
  amp: '&',
  quot: '"',
  apos: "'",
  nbsp: ' ',
}
/** A Markdown fence, or the HTML around a listing. Tags count only at the ends of a line. */
const MARKUP =
  /^ {0,8}(?:```|~~~)[\w-]{0,20} {0,8}$|^(?:<\/?(?:pre|code)(?: [^<>]{0,200})?>){1,2}|(?:<\/(?:pre|code)>){1,2}$|<br ?\/?>$/g
const QUOTE_MARKS = /^(?: ?>){1,8} ?/

/** Markdown's indent for code. Tracers indent only to align a short time, which has a fraction. */
const INDENT = /^(?: {2}| {4}| {8})(?=\S| > )(?!\d{1,6}[.,])/
/** One of this many lines must have typography. Fewer are a program's own text. */
const LINES_PER_MARK_MAX = 20

type Repair = (line: string) => string

export type PasteOptions = {
  /** Leave empty lines and indents, for a reader that cites line numbers and does not mind either. */
  readonly keepsLayout?: boolean
  /** How many lines of a text's beginning the reader cannot use. A repair that adds to them is not made. */
  readonly countUnrecognized?: (head: string) => number
}

/** Repairs a whole text. */
export function unpasted(text: string, options: PasteOptions = {}): string {
  const repair = repairFor(text.slice(0, HEAD_SIZE), options)
  return repair === undefined ? text : repair(text.split('\n')).join('\n')
}

/** Repairs a stream of UTF-8 with LF line ends. The result does not depend on the chunk sizes. */
export class PastedText {
  /** Undefined once the repairs are chosen. */
  #head: Uint8Array | undefined = EMPTY
  #repair: ((lines: readonly string[]) => string[]) | undefined
  readonly #decoder = new TextDecoder()
  readonly #options: PasteOptions
  #unfinished = ''

  constructor(options: PasteOptions = {}) {
    this.#options = options
  }

  push(chunk: Uint8Array): Uint8Array {
    if (this.#head === undefined) return this.#convert(chunk, false)
    const head = new Uint8Array(this.#head.length + chunk.length)
    head.set(this.#head)
    head.set(chunk, this.#head.length)
    this.#head = head
    return head.length < HEAD_SIZE ? EMPTY : this.#convert(this.#start(head), false)
  }

  end(): Uint8Array {
    return this.#convert(this.#head === undefined ? EMPTY : this.#start(this.#head), true)
  }

  #start(head: Uint8Array): Uint8Array {
    this.#head = undefined
    const text = new TextDecoder().decode(head.subarray(0, HEAD_SIZE))
    // A binary file is left for the caller to recognize.
    this.#repair = text.includes('\0') ? undefined : repairFor(text, this.#options)
    return head
  }

  #convert(bytes: Uint8Array, isLast: boolean): Uint8Array {
    if (this.#repair === undefined) return bytes
    const lines = this.#decoder.decode(bytes, { stream: !isLast }).split('\n')
    lines[0] = this.#unfinished + lines[0]
    this.#unfinished = lines.pop() ?? ''
    const pieces = this.#repair(lines).map((line) => `${line}\n`)
    if (isLast || this.#unfinished.length > PIECE_CHARS) {
      pieces.push(...this.#repair([this.#unfinished]))
      this.#unfinished = ''
    }
    return new TextEncoder().encode(pieces.join(''))
  }
}

/** Replaces the spaces that a web page uses to keep a layout, and removes characters without width. */
function withPlainSpaces(text: string): string {
  return text.replace(SPACES, ' ').replace(INVISIBLE, '')
}

/** Undefined if the text needs no repair. The function takes the lines in order, in any number of calls. */
function repairFor(
  head: string,
  { keepsLayout, countUnrecognized = () => 0 }: PasteOptions,
): ((lines: readonly string[]) => string[]) | undefined {
  if (isCleanJson(head)) return undefined
  const repairs: Repair[] = []
  let lines = head.split('\n')
  const isHarmless = (repaired: readonly string[]) =>
    countUnrecognized(repaired.join('\n')) <= countUnrecognized(lines.join('\n'))
  // Each test sees the result of the earlier repairs.
  const repairIf = (isNeeded: (text: string) => boolean, repair: Repair) => {
    if (!isNeeded(lines.join('\n'))) return
    const repaired = lines.map(repair)
    if (!isHarmless(repaired)) return
    repairs.push(repair)
    lines = repaired
  }
  const withoutMarkup: Repair = (line) => line.replace(MARKUP, '')
  const hasMarkup = () => lines.some((line) => withoutMarkup(line) !== line)
  repairIf((text) => withPlainSpaces(text) !== text, withPlainSpaces)
  repairIf(hasMarkup, withoutMarkup)
  repairIf(isEscaped, withoutEntities)
  repairIf(
    () => isMost(lines, QUOTE_MARKS),
    (line) => withoutMarkup(line.replace(QUOTE_MARKS, '')),
  )
  repairIf(
    (text) => count(text, CURLY_QUOTES) > count(text, /"/g),
    (line) => line.replace(CURLY_QUOTES, '"'),
  )
  repairIf((text) => count(text, TYPOGRAPHY) > lines.length / LINES_PER_MARK_MAX, withoutTypography)
  repairIf(
    () => !keepsLayout && isMost(lines, INDENT),
    (line) => line.replace(INDENT, ''),
  )
  const dropsBlanks =
    !keepsLayout && isDoubleSpaced(lines) && isHarmless(lines.filter((line) => line.trim() !== ''))
  if (repairs.length === 0 && !dropsBlanks) return undefined
  let isAfterLine = false
  return (next) => {
    const repaired = next.map((line) => repairs.reduce((text, repair) => repair(text), line))
    return repaired.filter((line) => {
      const isAdded = dropsBlanks && isAfterLine && line.trim() === ''
      isAfterLine = !isAdded
      return !isAdded
    })
  }
}

/** Whether the text starts JSON, or lines of JSON, with nothing foreign outside its strings. All inside them is data. */
function isCleanJson(head: string): boolean {
  if (!/^\s*[[{]/.test(head) || !head.includes('"')) return false
  // The last string may be cut off.
  const outside = head.replace(/"(?:[^"\\\n]|\\.)*(?:"|\\?$)/g, '')
  return /^[\w \t\r\n[\]{}:,.+-]*$/.test(outside)
}

/** Escaped text has no angle brackets of its own, and escapes all its quotes or none. In any other, an entity is data. */
function isEscaped(text: string): boolean {
  const hasMixedQuotes = text.includes('&quot;') && count(text, /"/g) > count(text, /&quot;/g)
  return count(text, ENTITY) > 0 && !text.includes('<') && !hasMixedQuotes
}

function withoutEntities(line: string): string {
  const decoded = line.replace(ENTITY, (entity, name: string) => {
    if (!name.startsWith('#')) return NAMED_ENTITIES[name.toLowerCase()] ?? entity
    const code = Number(name.replace('#', '0'))
    return code < 0x20 ? entity : String.fromCharCode(code)
  })
  return withPlainSpaces(decoded)
}

function withoutTypography(line: string): string {
  // Before a digit, a dash is a minus sign.
  return line.replace(/–(?=\d)/g, '-').replace(TYPOGRAPHY, (mark) => PLAIN[mark] ?? mark)
}

/** Whether an empty line follows every line, as when each was a paragraph of the page. */
function isDoubleSpaced(lines: readonly string[]): boolean {
  const filled = lines.flatMap((line, at) => (line.trim() === '' ? [] : [at]))
  return filled.length > 2 && filled.every((at, index) => at - 1 !== filled[index - 1])
}

function isMost(lines: readonly string[], pattern: RegExp): boolean {
  const filled = lines.filter((line) => line.trim() !== '')
  return filled.filter((line) => pattern.test(line)).length > filled.length / 2
}

function count(text: string, pattern: RegExp): number {
  return text.match(pattern)?.length ?? 0
}
