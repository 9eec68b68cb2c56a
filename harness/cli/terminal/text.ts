/** Measures and wraps text as a terminal shows it: escape sequences take no columns, and wide characters take two. */
import { stripVTControlCharacters } from 'node:util'
import measure from 'fast-string-truncated-width'
import { wrapAnsi } from 'fast-wrap-ansi'

export function widthOf(text: string): number {
  return measure(stripVTControlCharacters(text)).width
}

/** Matches the space between a number and its unit, even if the unit is coloured. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal escape sequences
const BEFORE_UNIT = / (?=(?:ns|µs|ms|s|B|KiB|MiB|GiB|%)(?!(?:\u001b\[\d+m)*[\p{L}\d]))/gu
const PATH_OR_URL = /(?<!\S)[("'`]?\/|:\/\//
/** Stands for a space at which no line may break. */
const FIXED_SPACE = '\ue000'

/**
 * Breaks `text` between words; the first line begins with `indent`, the others with `hanging`. With `hard`, a word that
 * is longer than its line breaks too.
 */
export function wrap(
  text: string,
  columns: number,
  indent = '',
  hanging = indent,
  hard = false,
): string[] {
  const room = Math.max(1, columns - Math.max(widthOf(indent), widthOf(hanging)))
  return wrapAnsi(text.replace(BEFORE_UNIT, FIXED_SPACE), room, { hard })
    .split('\n')
    .map((line, at) => (at === 0 ? indent : hanging) + line.replaceAll(FIXED_SPACE, ' '))
}

/** Like `wrap`, but a name that is longer than its line breaks too, unless the text has an absolute path or a URL, which must stay whole. */
export function wrapNames(text: string, columns: number, indent = '', hanging = indent): string[] {
  return wrap(text, columns, indent, hanging, !PATH_OR_URL.test(stripVTControlCharacters(text)))
}

/**
 * Like `wrap`, but leaves text unbroken if the user may paste it: a compound or commented shell command, and all lines
 * after the first, which hold code or quoted output.
 */
export function wrapAdvice(
  text: string,
  columns: number,
  indent: string,
  hanging = indent,
): string[] {
  const [first = '', ...rest] = text.split('\n')
  const lines = / (?:&&|#) /.test(first) ? [indent + first] : wrap(first, columns, indent, hanging)
  return [...lines, ...rest]
}

/** Cuts unpainted text to `columns`, marking the cut. */
export function truncate(text: string, columns: number): string {
  const { truncated, index } = measure(text, { limit: columns, ellipsis: '…' })
  if (!truncated) return text
  // The library's index can be too late after a character that is not Latin.
  const kept = [...text.slice(0, index)]
  while (kept.length > 0 && widthOf(kept.join('')) >= columns) kept.pop()
  return `${kept.join('').trimEnd()}…`
}

/** Like `truncate`, but keeps the end. */
export function truncateStart(text: string, columns: number): string {
  const reversed = (one: string): string => [...one].reverse().join('')
  return reversed(truncate(reversed(text), columns))
}

/** Like `truncate`, but keeps the beginning in a third of the room, and the end in the rest. */
export function truncateMiddle(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text
  const start = truncate(text, Math.ceil(columns / 3)).slice(0, -1)
  return start + truncateStart(text, columns - widthOf(start))
}

/** Joins as many of `parts` as fit, in order, leaving out those that do not. */
export function joinFitting(parts: readonly string[], separator: string, columns: number): string {
  let joined = ''
  for (const part of parts) {
    if (part === '') continue
    const candidate = joined === '' ? part : joined + separator + part
    if (widthOf(candidate) <= columns) joined = candidate
  }
  return joined
}
