/**
 * Resident memory includes pages of the program's file, and how many the kernel maps depends on how the file came into the page
 * cache. A build from earlier and one that was just linked would differ by several percent in every block.
 */
import { isAbsolute, join } from 'node:path'
import { reloadIntoCache } from '../../machine/files/page-cache.ts'
import { isCompiledFile, isRegular } from '../../machine/files/read.ts'
import type { Build } from '../../measurements/sides/side.ts'

type Located = Pick<Build, 'executed' | 'source'>

/** Each takes three short processes. A member's executable is listed before its libraries. */
const FILES_MAX = 8

export async function levelCaches(base: Located, candidate: Located): Promise<void> {
  for (const path of await unsharedBinaries(base, candidate)) await reloadIntoCache(path)
}

/** A file that both sides run, such as an interpreter, already counts the same for both. */
export async function unsharedBinaries(base: Located, candidate: Located): Promise<string[]> {
  const [ofBase, ofCandidate] = [await binariesOf(base), await binariesOf(candidate)]
  const onlyIn = (own: string[], other: string[]): string[] =>
    own.filter((path) => !other.includes(path)).slice(0, FILES_MAX)
  return [...onlyIn(ofBase, ofCandidate), ...onlyIn(ofCandidate, ofBase)]
}

async function binariesOf({ executed, source }: Located): Promise<string[]> {
  const binaries: string[] = []
  for (const file of executed?.files ?? []) {
    const path = isAbsolute(file.path) ? file.path : join(source?.tree ?? '', file.path)
    if (isAbsolute(path) && isRegular(path) && (await isCompiledFile(path))) binaries.push(path)
  }
  return binaries
}
