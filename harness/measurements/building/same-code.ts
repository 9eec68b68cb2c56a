/**
 * Whether two executables have the same code and data. They do if a commit changes only comments, or code that is not
 * linked. The files still differ, in the path of the checkout and in their line numbers.
 */
import { ElfFile } from '../../machine/elf-file.ts'
import { COMMIT_CHECKOUT } from '../../subjects/building/checkout.ts'

/** Hashes of the whole build, Go's line table, and the structure that has the length of that table. */
const DESCRIPTIVE_SECTION = /^\.note\.|^\.gopclntab$|^\.go\.(?:fipsinfo|module)$/

/** False unless both are ELF files. */
export function haveSameCode(path: string, otherPath: string): boolean {
  const content = loadedContentOf(path)
  return content !== undefined && content === loadedContentOf(otherPath)
}

/** Undefined unless it is an ELF file. */
export function loadedContentOf(path: string): string | undefined {
  using elf = ElfFile.open(path)
  if (elf === undefined || !elf.sections.has('.text')) return undefined
  const loaded = [...elf.sections].filter(
    ([one, { address }]) => address !== 0 && !DESCRIPTIVE_SECTION.test(one),
  )
  return loaded
    .map(([one, { address, size }]) => {
      // A section of zeros takes no room in the file.
      const content = one.includes('bss') ? '' : elf.section(one).toString('latin1')
      return `${one} ${address} ${size} ${content.replace(COMMIT_CHECKOUT, '')}`
    })
    .join('\n')
}
