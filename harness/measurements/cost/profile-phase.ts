/** Samples the measured member during one phase, with the profiler that `flamegraph` would choose. */
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'
import { attachInstrument } from '../../cluster/attach-instrument.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import type { Slot } from '../../cluster/processes/slot.ts'
import { chooseProfiler } from '../../inspect/profiling/backends.ts'
import { perf } from '../../inspect/profiling/perf/perf.ts'
import { withSubjectAsOwn } from '../../inspect/profiling/symbols/own-code.ts'
import { targetOf } from '../../inspect/target/target.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { readProcess } from '../../machine/process-info.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'

/** A phase takes a fraction of a second of CPU time. */
const FREQUENCY_HZ = 9973

export interface PhaseProfiler extends AsyncDisposable {
  stop(): Promise<Profile | undefined>
}

export async function profilerFor(slot: Slot, signal: AbortSignal): Promise<PhaseProfiler> {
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
