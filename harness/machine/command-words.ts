/** Splits a command string into words. No shell is involved, so quotes are the only special syntax. */

/** Bare text, and text in quotes, up to the next space. */
const WORDS = /(?:[^\s'"]+|'[^']*'|"[^"]*")+/g
const QUOTED = /'([^']*)'|"([^"]*)"/g

export function commandWords(text: string): string[] {
  return text.match(WORDS)?.map((word) => word.replaceAll(QUOTED, '$1$2')) ?? []
}

const LEADING_VARIABLES = /^\s*(?:env\s+)?(?:[A-Za-z_]\w*=(?:[^\s'"]|'[^']*'|"[^"]*")*\s+)+/

/** Divides `A=b ./mine` or `env A=b ./mine` before its program. The prefix is empty, or starts with `env`, which needs no shell. */
export function splitVariables(text: string): { prefix: string; command: string } {
  const [variables = ''] = LEADING_VARIABLES.exec(text) ?? []
  const prefix = variables === '' ? '' : variables.replace(/^\s*(?:env\s+)?/, 'env ')
  return { prefix, command: text.slice(variables.length) }
}
