/** The parts of an adapter that are the same for every library. */
import { join } from 'node:path'
import type { Prepared } from '../../subjects/adapter.ts'
import type { BuiltInAdapter } from '../../subjects/from-adapter.ts'
import { buildMember, examineLibrary } from './build-member.ts'
import type { Library } from './library.ts'
import { resolveSource } from './source.ts'

type Launch = (folder: string) => Promise<Pick<Prepared, 'program' | 'files'>>
type LibraryParts = Required<
  Pick<BuiltInAdapter, 'name' | 'isIn' | 'findVersion' | 'examine' | 'prepare'>
>

/** `launch` says how to start a build. By default it is one executable, named after the library. */
export function libraryAdapter(
  library: Library,
  launch: Launch = async (folder) => {
    const executable = join(folder, library.name)
    return { program: [executable], files: [executable] }
  },
): LibraryParts {
  return {
    name: library.name,
    isIn: library.isIn,
    findVersion: async (machine, at) => (await resolveSource(library, at, machine)).version,
    examine: (machine) => examineLibrary(library, machine),
    async prepare({ at, note, checked }) {
      const { folder, ...built } = await buildMember(library, at, note, checked)
      return { ...(await launch(folder)), ...built }
    },
  }
}
