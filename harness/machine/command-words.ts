/** Splits a command string into words. No shell is involved, so quotes are the only special syntax. */

/** Bare text, and text in quotes, up to the next space. */
const WORDS = /(?:[^\s'"]+|'[^']*'|"[^"]*")+/g
const QUOTED = /'([^']*)'|"([^"]*)"/g

export function commandWords(text: string): string[] {
  return text.match(WORDS)?.map((word) => word.replaceAll(QUOTED, '$1$2')) ?? []
}
