/**
 * Whether two executables have the same code and data. They do if a commit changes only comments, or code that is not
 * linked. The files still differ, in the path of the checkout and in their line numbers.
 */
import { readFile } from 'node:fs/promises'
import { ElfFile } from '../../machine/elf-file.ts'
import { isRegular } from '../../machine/files/read.ts'
import { COMMIT_CHECKOUT } from '../libraries/checkout.ts'

/** Hashes of the whole build, Go's line table, and the structure that has the length of that table. */
const DESCRIPTIVE_SECTION = /^\.note\.|^\.gopclntab$|^\.go\.(?:fipsinfo|module)$/
const ZIP_ENTRY = 'PK\x01\x02'
/** Maven writes the time of the build into this. */
const DATED_ENTRY = /\/pom\.properties$/

/** False unless both are ELF files. */
export function haveSameCode(path: string, otherPath: string): boolean {
  const content = loadedContentOf(path)
  return content !== undefined && content === loadedContentOf(otherPath)
}

/** Undefined unless it is an ELF file. */
function loadedContentOf(path: string): string | undefined {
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

/** A file's content without what differs between two builds of one program. Empty if it is missing. */
export async function essenceOf(path: string): Promise<string> {
  if (!isRegular(path)) return ''
  const loaded = loadedContentOf(path)
  if (loaded !== undefined) return loaded
  const bytes = await readFile(path).catch(() => Buffer.alloc(0))
  return (bytes.toString('latin1', 0, 2) === 'PK' && zipListing(bytes)) || bytes.toString('latin1')
}

/** The names and checksums in the central directory of a jar, without their times. */
function zipListing(bytes: Buffer): string {
  const entries: string[] = []
  const headerBytes = 46
  let at = bytes.indexOf(ZIP_ENTRY, 0, 'latin1')
  while (at >= 0 && at + headerBytes <= bytes.length) {
    const nameAt = at + headerBytes
    const name = bytes.toString('latin1', nameAt, nameAt + bytes.readUInt16LE(at + 28))
    if (!DATED_ENTRY.test(name)) entries.push(`${name} ${bytes.readUInt32LE(at + 16)}`)
    at = bytes.indexOf(ZIP_ENTRY, at + 1, 'latin1')
  }
  return entries.sort().join('\n')
}
