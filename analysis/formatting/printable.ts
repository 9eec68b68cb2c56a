/** Makes untrusted text safe to print, so that it can neither control a terminal nor pass for different text. */

/** Control characters, and the bidirectional formatting characters that can make text display as different text. */
const DECEPTIVE = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu

/** Escapes control characters so that the text is safe for a terminal. Line breaks become spaces. */
export function printable(text: string): string {
  return text.replace(/\r?\n|\t/g, ' ').replace(DECEPTIVE, (character) => {
    const code = character.codePointAt(0) ?? 0
    return `\\u${code.toString(16).padStart(4, '0')}`
  })
}

/** Like `printable`, but keeps line breaks. */
export function printableLines(text: string): string {
  return text.split(/\r?\n/).map(printable).join('\n')
}

/** Applies `printable` to every string in a plain data value. */
export function printableStrings<T>(value: T): T {
  if (typeof value === 'string') return printable(value) as T
  if (Array.isArray(value)) return value.map(printableStrings) as T
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([key, one]) => [printable(key), printableStrings(one)])
  return Object.fromEntries(entries) as T
}
