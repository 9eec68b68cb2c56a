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
 * Chooses the profiler for a member that is already running, because only then is its language runtime known. A JVM
 * gets async-profiler if that can attach; any other member keeps `defaultProfiler`, for which it was started. The JVM
 * options that are set for perf suit async-profiler too.
 */
export async function chooseProfiler(
  pid: number,
  defaultProfiler: Backend,
  note: (text: string) => void,
): Promise<Backend> {
  if (runtimeOf(pid) !== 'jvm') return defaultProfiler
  try {
    requireAvailable(await asyncProfiler.availability(thisMachine()))
    await asyncProfiler.prepare?.(note)
    await askJvm(pid, 'properties', [])
    return asyncProfiler
  } catch (error) {
    note(`Using ${defaultProfiler.name} instead of async-profiler: ${messageOf(error)}.`)
    return defaultProfiler
  }
}
