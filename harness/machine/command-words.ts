/** Splits a command string into words. No shell is involved, so quotes and backslashes are the only special syntax. */
import { split } from 'shlex'
import { refuse } from './option.ts'

export function commandWords(text: string): string[] {
  try {
    return split(text)
  } catch {
    return refuse(
      `a quote is not closed, or a backslash escapes nothing, in the command: ${text}`,
      `Write it as in a shell: "it's" or it\\'s for an apostrophe, and \\\\ for a backslash.`,
    )
  }
}

const LEADING_VARIABLES =
  /^\s*(?:env\s+)?(?:[A-Za-z_]\w*=(?:[^\s'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*\s+)+/

/** Divides `A=b ./mine` or `env A=b ./mine` before its program. The prefix is empty, or starts with `env`, which needs no shell. */
export function splitVariables(text: string): { prefix: string; command: string } {
  const [variables = ''] = LEADING_VARIABLES.exec(text) ?? []
  const prefix = variables === '' ? '' : variables.replace(/^\s*(?:env\s+)?/, 'env ')
  return { prefix, command: text.slice(variables.length) }
}
