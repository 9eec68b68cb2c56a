/**
 * Whether two builds of a built-in library's member have the same code and data. They do if a commit changes only comments,
 * or code that the member does not link. The files still differ, in the path of the checkout and in their line numbers.
 */
import { ElfFile } from '../../inspect/profiling/symbols/elf-file.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { SIDES } from '../blocks/block-set.ts'
import { type CostSetup, protocolOf } from './cost-trials.ts'

/** Hashes of the whole build, Go's line table, and the structure that has the length of that table. */
const DESCRIPTIVE_SECTION = /^\.note\.|^\.gopclntab$|^\.go\.(?:fipsinfo|module)$/
const CHECKOUT = /swimbench-\w{6}\/tree/g

export function haveSameCode(setup: CostSetup): boolean {
  const [base, candidate] = SIDES.map((side) => {
    const { program, revision, source } = setup.builds[side]
    // A binary that the user's own command builds may be stale.
    const isOurBuild = program.isBuiltIn && revision.commit !== null && source?.tree === undefined
    if (!isOurBuild || program.isServer) return undefined
    return loadedContentOf(sampleCommand(program, protocolOf(setup, side)).file, program.name)
  })
  return base !== undefined && base === candidate
}

/** Undefined for an interpreter or a virtual machine, whose own code says nothing about the member's. */
function loadedContentOf(path: string, name: string): string | undefined {
  using elf = path.endsWith(`/${name}`) ? ElfFile.open(path) : undefined
  if (elf === undefined || !elf.sections.has('.text')) return undefined
  const loaded = [...elf.sections].filter(
    ([one, { address }]) => address !== 0 && !DESCRIPTIVE_SECTION.test(one),
  )
  return loaded
    .map(([one, { address, size }]) => {
      // A section of zeros takes no room in the file.
      const content = one.includes('bss') ? '' : elf.section(one).toString('latin1')
      return `${one} ${address} ${size} ${content.replace(CHECKOUT, '')}`
    })
    .join('\n')
}
