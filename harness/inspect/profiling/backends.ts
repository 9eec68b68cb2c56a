/** The registry of profilers, and the choice between them. */
import { thisMachine } from '../../machine/doctor/examine.ts'
import { messageOf } from '../../machine/errors.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import type { Backend, BackendName } from './backend.ts'
import { inspector } from './inspector/inspector.ts'
import { asyncProfiler } from './jvm/async-profiler.ts'
import { askJvm } from './jvm/attach.ts'
import { perf } from './perf/perf.ts'
import { runtimeOf } from './process-runtime.ts'
import { zeroX } from './zero-x/zero-x.ts'

export const BACKENDS: Readonly<Record<BackendName, Backend>> = {
  inspector,
  perf,
  '0x': zeroX,
  'async-profiler': asyncProfiler,
}

/**
 * Chooses the profiler for a member that swimbench has started for `planned`, because its runtime is known only then.
 * A JVM gets async-profiler if that works. A member that was started for perf suits async-profiler too.
 */
export async function chooseProfiler(
  pid: number,
  planned: Backend,
  note: (text: string) => void,
): Promise<Backend> {
  if (runtimeOf(pid) !== 'jvm') return planned
  try {
    requireAvailable(await asyncProfiler.availability(thisMachine()))
    await asyncProfiler.prepare?.(note)
    await askJvm(pid, 'properties', [])
    return asyncProfiler
  } catch (error) {
    note(`Using ${planned.name} instead of async-profiler: ${messageOf(error)}.`)
    return planned
  }
}
