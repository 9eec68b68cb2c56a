/** Stores a profile as the profiler wrote it, and in the formats that other tools read. */
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { foldedStacks } from '../../analysis/profiles/readers/folded.ts'
import { encodePprof } from '../../analysis/profiles/readers/pprof.ts'
import { speedscopeJson } from '../../analysis/profiles/readers/speedscope.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import type { Profiled, RawData } from './backend.ts'

/** If a file cannot be written, the earlier ones are removed, which leaves room on a full disk for the record. */
export async function writeProfile(
  traces: string,
  title: string,
  { profiles, raw }: Pick<Profiled, 'profiles' | 'raw'>,
): Promise<void> {
  const written: string[] = []
  const write = async (name: string, content: RawData['content']): Promise<void> => {
    await writeWhole(traces, name, content)
    written.push(join(traces, name))
  }
  try {
    for (const { name, content } of raw) await write(name, content)
    for (const profile of profiles) {
      await write(foldedName(profile.kind), foldedStacks(profile))
      await write(`${profile.kind}.pb.gz`, gzipSync(encodePprof(profile)))
    }
    await write('profile.speedscope.json', speedscopeJson(title, profiles))
  } catch (error) {
    await removeLeftovers(written)
    throw error
  }
}

/** The name of the file with a profile's folded stacks, which `stored-profile.ts` reads back. */
export function foldedName(kind: string): string {
  return `${kind}.folded`
}
