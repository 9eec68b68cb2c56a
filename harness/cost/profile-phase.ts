/** Profiles the measured member during one phase, with the profiler that `flamegraph` would choose. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { growthBetween } from '../../analysis/profiles/metrics/memory-profiles.ts'
import type { CostPhaseName } from '../../analysis/records/cost.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { targetOf } from '../capture/target/target.ts'
import { attachInstrument } from '../cluster/attach-instrument.ts'
import { memberPid } from '../cluster/processes/member-pid.ts'
import type { Slot } from '../cluster/processes/slot.ts'
import { nodeIndex } from '../cluster/processes/tool-launch.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { UserError } from '../machine/errors.ts'
import { temporaryFolder } from '../machine/files/temporary-folder.ts'
import { readProcess } from '../machine/process-info.ts'
import { requireAvailable } from '../machine/tools/tool.ts'
import { chooseProfiler } from '../profiles/backends.ts'
import { readValgrind } from '../profiles/memory/native-heap.ts'
import { readMemoryProfiles } from '../profiles/memory/read-memory.ts'
import { EVERY_ALLOCATION, samplingEnvironment } from '../profiles/memory/sampling-environment.ts'
import { perf } from '../profiles/perf/perf.ts'
import { withSubjectAsOwn } from '../profiles/symbols/own-code.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { sampleCommand } from '../subjects/sample-command.ts'

export type Profiled = {
  readonly phase: CostPhaseName
  readonly view: 'cpu' | 'allocations' | 'heap' | 'goroutines'
}

/** A phase takes a fraction of a second of CPU time. */
const FREQUENCY_HZ = 9973

export interface PhaseProfiler extends AsyncDisposable {
  stop(): Promise<Profile | undefined>
}

/** Go and Node.js can be asked for them while they run. */
export function hasMemoryProfiles(program: MemberProgram, protocol: ProtocolConfig): boolean {
  if (program.isOurs || program.adapted?.adapter.pprof !== undefined) return true
  const { file, args } = sampleCommand(program, protocol)
  return nodeIndex([file, ...args]) >= 0
}

/** What a member must be started with. */
export function environmentFor({ view }: Profiled): Record<string, string> {
  if (view === 'cpu') return {}
  return samplingEnvironment({
    ...EVERY_ALLOCATION,
    nodeView: view === 'heap' ? view : 'allocations',
  })
}

/** Live memory is that at the end of the phase. The other views have what the phase added. */
export async function profilerFor(
  slot: Slot,
  { view }: Profiled,
  signal: AbortSignal,
): Promise<PhaseProfiler> {
  if (view === 'cpu') return await cpuProfilerFor(slot, signal)
  const read = async (): Promise<Profile | undefined> =>
    (await readMemoryProfiles(slot, signal)).find(({ kind }) => kind === view)
  const before = view === 'heap' ? undefined : await read()
  return {
    async stop() {
      const after = await read()
      return after && growthBetween(before, after)
    },
    [Symbol.asyncDispose]: async () => {},
  }
}

/** The live memory now, from the runtime's own profiler, or else from Valgrind's. */
export async function heapOf(
  slot: Slot,
  massifFolder: string | undefined,
  signal: AbortSignal,
): Promise<Profile | undefined> {
  const isHeap = ({ kind }: Profile): boolean => kind === 'heap'
  if (massifFolder === undefined) return (await readMemoryProfiles(slot, signal)).find(isHeap)
  const { profiles } = await readValgrind(
    (await memberPid(slot)) ?? slot.process.pid,
    massifFolder,
    false,
  )
  const heap = profiles.find(isHeap)
  return heap && withSubjectAsOwn(heap, slot.process.program.name)
}

async function cpuProfilerFor(slot: Slot, signal: AbortSignal): Promise<PhaseProfiler> {
  const pid = (await memberPid(slot)) ?? slot.process.pid
  const backend = await chooseProfiler(pid, perf, () => {})
  requireAvailable(await backend.availability(thisMachine()))
  const info = readProcess(pid)
  if (info === undefined) throw new UserError('the member exited before it could be profiled')
  const target = { ...(await targetOf({ ...info, address: undefined })), isOurs: true }
  await using resources = new AsyncDisposableStack()
  const { path: folder } = resources.use(await temporaryFolder())
  const frequencyHz = Math.min(FREQUENCY_HZ, backend.frequencyHzMax ?? FREQUENCY_HZ)
  const options = { frequencyHz, isOffCpu: false, folder, signal }
  const attached = resources.use(
    await attachInstrument(target, () => backend.watch(target, options)),
  )
  const owned = resources.move()
  return {
    async stop() {
      const {
        profiles: [profile],
        warnings,
      } = (await attached.detach()).seen
      const isUserOnly = warnings.some(({ code }) => code === 'kernel-unseen')
      return profile && { ...withSubjectAsOwn(profile, slot.process.program.name), isUserOnly }
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}
