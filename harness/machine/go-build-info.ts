/** Reads the build information that Go embeds in an executable. */
import { type ElfFile, word } from './elf-file.ts'

export type GoBuildInfo = {
  /** The import path of the main package. */
  readonly path: string | undefined
  /** The path of the main module. A program that was built outside a module has none. */
  readonly module: string | undefined
  /** All of it, as `go version -m` prints it, without the indentation. */
  readonly lines: readonly string[]
}

/** With this line, the information lacks `-ldflags`. */
export const TRIMPATH = 'build\t-trimpath=true'
const SHORT_CONSTANTS_BYTES = 4096

export function readGoBuildInfo(elf: ElfFile): GoBuildInfo {
  const text = elf.section('.go.buildinfo').toString()
  const lines = text.match(/(?<=\n)(?:mod|dep|=>|build)\t.*/g) ?? []
  return { path: /path\t(\S+)/.exec(text)?.[1], module: /\nmod\t(\S+)/.exec(text)?.[1], lines }
}

/**
 * The values that `-ldflags -X` has given to variables, also in a stripped program. Those of one character may be other data.
 * The linker ends each with a zero byte, and sorts them by size around Go's version, which it sets in the same way.
 */
export function linkedStrings(elf: ElfFile): string[] {
  const [data, constants] = [elf.section('.data'), elf.section('.rodata')]
  const start = elf.sections.get('.rodata')?.address ?? 0
  const found: { from: number; text: string }[] = []
  for (let at = 0; at + 16 <= data.length; at += 8) {
    const from = word(data, at) - start
    const end = from + word(data, at + 8)
    if (from >= 0 && end > from && constants.indexOf(0, from) === end)
      found.push({ from, text: constants.toString('utf8', from, end) })
  }
  const version = found.findLast(({ text }) => text.startsWith('go1.'))
  const information = elf.section('.go.buildinfo').toString()
  const isOfGo = (text: string): boolean =>
    text === version?.text ||
    text.includes('\nbuild\t') ||
    information.includes(`DefaultGODEBUG=${text}\n`)
  const isNear = (from: number, text: string): boolean =>
    version !== undefined &&
    from > version.from - (text.length > version.text.length ? 0 : SHORT_CONSTANTS_BYTES)
  return found.flatMap(({ from, text }) => (isNear(from, text) && !isOfGo(text) ? text : [])).sort()
}
