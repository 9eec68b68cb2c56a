/** Replays the inputs under V8's coverage of blocks, which must be on before the build is loaded. */
import { Session } from 'node:inspector/promises'
import type { Covered, RecordedPhase, Setup } from './job.ts'
import { loadBuild } from './load-build.ts'
import { replay } from './replay.ts'
import { VirtualMember } from './virtual-member.ts'

export async function cover(setup: Setup, phases: readonly RecordedPhase[]): Promise<Covered> {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  const take = async (): Promise<Covered['inPhases']> => {
    const { result } = await session.post('Profiler.takePreciseCoverage')
    return result.filter(({ url }) => url.includes('/dist/agent/'))
  }
  const member = await VirtualMember.open(await loadBuild(setup.build), setup)
  const atStartUp = await take()
  for (const { steps } of phases) replay(member, steps)
  return { atStartUp, inPhases: await take() }
}
