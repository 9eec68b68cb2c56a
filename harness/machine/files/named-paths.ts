/** Finds the files that an argument or an option's value may name, without knowing how its command reads it. */
import { existsSync, statSync } from 'node:fs'
import { glob } from 'node:fs/promises'
import { commandWords } from '../command-words.ts'

/**
 * The existing paths in any spelling of `text`: itself, `LABEL=FILE`, `FILE#COLUMN`, a quoted pattern, a word of a command, and `-`
 * for the file that was redirected to standard input.
 */
export async function namedPaths(text: string): Promise<string[]> {
  const spellings = [text, ...wordsIfCommand(text)]
    .flatMap((word) => [word, word.slice(word.indexOf('=') + 1)])
    .flatMap((word) => [word, word.replace(/#[^#]*$/, '')])
    .map((word) => (word === '-' ? '/dev/stdin' : word))
  const paths: string[] = []
  for (const spelling of new Set(spellings)) {
    if (existsSync(spelling)) paths.push(spelling)
    else if (/[*?[{]/.test(spelling)) for await (const path of glob(spelling)) paths.push(path)
  }
  return paths
}

/** A file name or a label, such as `Ann's run.csv`, need not be a valid command. */
function wordsIfCommand(text: string): string[] {
  try {
    return commandWords(text)
  } catch {
    return []
  }
}

/** Whether both paths lead to one file or folder, also through symbolic or hard links. */
export function isSameFile(one: string, other: string): boolean {
  try {
    const [a, b] = [statSync(one, { bigint: true }), statSync(other, { bigint: true })]
    return a.dev === b.dev && a.ino === b.ino
  } catch {
    return false
  }
}
