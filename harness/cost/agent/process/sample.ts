/** Takes a V8 profile of one phase. For CPU time, a short phase is repeated, each time by a new member that has just joined. */
import { Session } from 'node:inspector/promises'
import type { CostPhaseName } from '../../../../analysis/records/cost.ts'
import { cpuSeconds } from './cpu-seconds.ts'
import type { Job, RecordedPhase, Sampled, Setup, Step } from './job.ts'
import type { Build } from './load-build.ts'
import { record } from './record.ts'
import { replay, stopCompilers } from './replay.ts'
import { VirtualMember } from './virtual-member.ts'

const INTERVAL_US = 250
const INTERVAL_BYTES = 128
/** The CPU time to sample. */
const SAMPLED_S = 0.125

/** Spends about `cpuSMax` on the recording, and at most twice as much on the replays. */
export async function sample(
  build: Build,
  setup: Setup,
  phase: CostPhaseName,
  cpuSMax: number,
): Promise<Sampled> {
  const recorded = await record(
    build,
    setup,
    { phases: [...new Set(['join', phase] as const)] },
    cpuSMax,
  )
  const profiled = recorded.pop()
  if (profiled?.name !== phase) throw new Error('it takes too long to learn its peers')
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.setSamplingInterval', { interval: INTERVAL_US })
  await session.post('Profiler.start')
  const untilS = cpuSeconds() + cpuSMax
  let sampledS = 0
  let passes = 0
  do {
    const member = await VirtualMember.open(build, setup)
    for (const { steps } of recorded) replay(member, steps)
    globalThis.gc?.({ type: 'minor' })
    const startS = cpuSeconds()
    profiledPass(member, profiled.steps)
    sampledS += cpuSeconds() - startS
    passes++
  } while (sampledS < SAMPLED_S && cpuSeconds() < untilS)
  const { profile } = await session.post('Profiler.stop')
  session.disconnect()
  return { cpuProfile: JSON.stringify(profile), passS: sampledS / passes / profiled.share }
}

/** Without compilers, as for the live memory, so that no function is lost by inlining. */
export async function sampleMemory(
  build: Build,
  job: Extract<Job, { kind: 'profile-memory' }>,
  recorded: readonly RecordedPhase[],
): Promise<object> {
  const { firstSampled, isLive } = job
  stopCompilers()
  const session = new Session()
  session.connect()
  const member = await VirtualMember.open(build, job)
  for (const { steps } of recorded.slice(0, firstSampled)) replay(member, steps)
  const options = {
    samplingInterval: INTERVAL_BYTES,
    includeObjectsCollectedByMajorGC: !isLive,
    includeObjectsCollectedByMinorGC: !isLive,
  }
  await session.post('HeapProfiler.startSampling', options)
  for (const { steps } of recorded.slice(firstSampled)) profiledPass(member, steps)
  globalThis.gc?.()
  const { profile } = await session.post('HeapProfiler.stopSampling')
  // This keeps the member alive until the profile has been taken.
  replay(member, [])
  return profile
}

/** Its name, `PROFILED_FUNCTION`, marks the samples of the phase. */
function profiledPass(member: VirtualMember, steps: readonly Step[]): void {
  replay(member, steps)
}
