/** Reads the build information that Go embeds in an executable. */
import type { ElfFile } from './elf-file.ts'

export type GoBuildInfo = {
  /** The import path of the main package. */
  readonly path: string | undefined
  /** The path of the main module. A program that was built outside a module has none. */
  readonly module: string | undefined
  /** All of it, as `go version -m` prints it, without the indentation. */
  readonly lines: readonly string[]
}

export function readGoBuildInfo(elf: ElfFile): GoBuildInfo {
  const text = elf.section('.go.buildinfo').toString()
  const lines = text.match(/(?<=\n)(?:mod|dep|=>|build)\t.*/g) ?? []
  return { path: /path\t(\S+)/.exec(text)?.[1], module: /\nmod\t(\S+)/.exec(text)?.[1], lines }
}
