/**
 * Undoes what web pages, mail and chat do to a tool's output. The first lines decide what needs repair, and text that
 * shows no sign of it is passed on unchanged, so large captures cost nothing and their data is never rewritten. A tool's
 * own output can look pasted, as the ` > ` before each frame of `strace -k` does, so the reader has the last word.
 */
import { ENTITY, withoutEntities } from './entities.ts'

export const PASTE_HEAD_CHARS = 16 * 1024

const LINE = /(?!$)([^\n]*)(\n?)/g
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
  return repairFor(text.slice(0, PASTE_HEAD_CHARS), options)(text)
}

/** Replaces the spaces that a web page uses to keep a layout, and removes characters without width. */
function withPlainSpaces(text: string): string {
  return text.replace(SPACES, ' ').replace(INVISIBLE, '')
}

/** The function takes the text in order, in any number of pieces that end with a line. */
export function repairFor(
  head: string,
  { keepsLayout, countUnrecognized = () => 0 }: PasteOptions,
): (text: string) => string {
  // A binary file is left for the caller to recognize.
  if (head.includes('\0') || isCleanJson(head)) return (text) => text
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
  repairIf(isEscaped, (line) => withPlainSpaces(withoutEntities(line)))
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
  if (repairs.length === 0 && !dropsBlanks) return (text) => text
  let isAfterLine = false
  return (text) =>
    text.replace(LINE, (_, line: string, end: string) => {
      const repaired = repairs.reduce((result, repair) => repair(result), line)
      const isAdded = dropsBlanks && isAfterLine && repaired.trim() === ''
      isAfterLine = !isAdded
      return isAdded ? '' : repaired + end
    })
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
