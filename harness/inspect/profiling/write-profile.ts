/** Stores a profile as the profiler wrote it, and in the formats that other tools read. */
import { gzipSync } from 'node:zlib'
import { foldedStacks } from '../../../analysis/readers/profiles/folded.ts'
import { encodePprof } from '../../../analysis/readers/profiles/pprof.ts'
import { speedscopeJson } from '../../../analysis/readers/profiles/speedscope.ts'
import { writeWhole } from '../../machine/files/write.ts'
import type { Profiled } from './backend.ts'

export async function writeProfile(
  traces: string,
  title: string,
  { profiles, raw }: Pick<Profiled, 'profiles' | 'raw'>,
): Promise<void> {
  for (const { name, content } of raw) await writeWhole(traces, name, content)
  for (const profile of profiles) {
    await writeWhole(traces, foldedName(profile.kind), foldedStacks(profile))
    await writeWhole(traces, `${profile.kind}.pb.gz`, gzipSync(encodePprof(profile)))
  }
  await writeWhole(traces, 'profile.speedscope.json', speedscopeJson(title, profiles))
}

/** The name of the file with a profile's folded stacks, which `stored-profile.ts` reads back. */
export function foldedName(kind: string): string {
  return `${kind}.folded`
}
