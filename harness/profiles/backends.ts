/** The registry of profilers, and the choice between them. */

import { PRESETS } from '../../agent/protocol/presets.ts'
import type { MemberLauncher } from '../capture/target/target-or-cluster.ts'
import { nodeIndex } from '../cluster/processes/tool-launch.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { messageOf } from '../machine/errors.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { requireAvailable } from '../machine/tools/tool.ts'
import { sampleCommand } from '../subjects/sample-command.ts'
import type { Backend, BackendName } from './backend.ts'
import { inspector } from './inspector/inspector.ts'
import { requireNode } from './inspector/node-process.ts'
import { asyncProfiler } from './jvm/async-profiler.ts'
import { askJvm } from './jvm/attach.ts'
import { perf } from './perf/perf.ts'
import { runtimeOf } from './process-runtime.ts'
import { pythonLaunch } from './python/hook-launch.ts'
import { fallsShort, pySpy, whyUnreadable } from './python/py-spy.ts'
import { MAP_FOLDER_VARIABLE, perfMapPath } from './symbols/perf-map.ts'
import { zeroX } from './zero-x/zero-x.ts'

export const BACKENDS: Readonly<Record<BackendName, Backend>> = {
  inspector,
  perf,
  '0x': zeroX,
  'async-profiler': asyncProfiler,
  'py-spy': pySpy,
}

/** Starts members for whichever profiler `chooseProfiler` will take. Node behind a wrapper needs no options. */
export const FOR_ANY_PROFILER: MemberLauncher = {
  name: 'the profiler',
  attaches: true,
  launch(folder, program) {
    const command = program && sampleCommand(program, PRESETS.default)
    const isNode = command === undefined || nodeIndex([command.file, ...command.args]) >= 0
    const isInspectable = isNode && !command?.args.includes('--disable-sigusr1')
    return (isInspectable ? inspector : perf).launch(folder, program)
  },
}

/**
 * Eight seconds after an idle Node.js process starts, V8's memory reducer collects the garbage of its start-up. That is no
 * steady work, but falls into the capture, and outweighs its probes. The built-in agent turns the reducer off itself.
 */
export function withoutMemoryReducer(launcher: MemberLauncher): MemberLauncher {
  return {
    name: launcher.name,
    attaches: launcher.attaches,
    async launch(folder, program) {
      const launch = await launcher.launch(folder, program)
      if (program?.isOurs !== false) return launch
      return { ...launch, nodeOptions: [...(launch.nodeOptions ?? []), '--no-memory-reducer'] }
    },
  }
}

/** Keeps the members' perf maps in a temporary folder. Python writes its map to /tmp, and needs our hook to move it. */
export function withMapsIn(mapFolder: string, launcher: MemberLauncher): MemberLauncher {
  if (!launcher.attaches) return launcher
  return {
    name: launcher.name,
    attaches: true,
    async launch(_, program) {
      const launch = await launcher.launch(mapFolder, program)
      if (program === undefined || !launch.environment?.[MAP_FOLDER_VARIABLE]) return launch
      return { ...launch, ...(await pythonLaunch(mapFolder, program, { hasSampler: false })) }
    },
  }
}

/**
 * Chooses the profiler for a member that is already running, because only then is its language runtime known. Node.js
 * gets the inspector and a JVM async-profiler, if that can attach. Any other member keeps `defaultProfiler`. The JVM
 * options that are set for perf suit async-profiler too.
 */
export async function chooseProfiler(
  pid: number,
  defaultProfiler: Backend,
  note: (text: string) => void,
): Promise<Backend> {
  const runtime = runtimeOf(pid)
  if (runtime === 'node')
    return requireNode(pid).opensOnSignal === false ? defaultProfiler : inspector
  if (runtime !== 'jvm') return defaultProfiler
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

/** py-spy, if it is installed, can do what was asked, and perf would name no Python function. Otherwise perf, which also sees native code. */
export async function choosePythonProfiler(
  pid: number,
  note: (text: string) => void,
  frequencyHz?: number,
): Promise<Backend> {
  const machine = thisMachine()
  if (!(await pySpy.availability(machine)).ok) return perf
  const prefersPerf = perfMapPath(pid) !== undefined || fallsShort(pidsOfTree(pid), frequencyHz)
  if (prefersPerf && (await perf.availability(machine)).ok) return perf
  const problem = await whyUnreadable(pid, machine)
  if (problem === undefined) return pySpy
  note(`Using perf instead of py-spy: ${problem}.`)
  return perf
}
