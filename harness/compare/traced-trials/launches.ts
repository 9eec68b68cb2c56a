/** How members start, so that the tools can attach to them and name their functions. */
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import type { SideName } from '../../measurements/side-names.ts'
import { nodeOptionsForPerf } from '../../profiles/perf/node-options.ts'
import { perf } from '../../profiles/perf/perf.ts'
import { pythonLaunch } from '../../profiles/python/hook-launch.ts'
import type { Sides } from '../blocks/block-trials.ts'

export type Launches = Readonly<Record<SideName, ToolLaunch>>

/** The members give up inlining, and keep their frame pointers. The launches can be used until `resources` is disposed of. */
export async function openLaunches(
  { builds }: Pick<Sides, 'builds'>,
  resources: AsyncDisposableStack,
): Promise<Launches> {
  const launchOf = async (side: SideName): Promise<ToolLaunch> => {
    const { program } = builds[side]
    const { path } = resources.use(await temporaryFolder())
    const nodeOptions = await nodeOptionsForPerf(path, program)
    return { ...(await perf.launch(path)), nodeOptions, ...(await pythonLaunch(path, program)) }
  }
  return { base: await launchOf('base'), candidate: await launchOf('candidate') }
}

/** Go fills 4 MiB before its first collection, which hides a leak. Frequent collections would distort a timing and a profile. */
const SMALL_HEAP = { environment: { GOGC: '10' } }
export const SMALL_HEAPS: Launches = { base: SMALL_HEAP, candidate: SMALL_HEAP }
