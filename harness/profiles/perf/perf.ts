/**
 * perf as a profiler: native code, JIT-compiled code and the kernel of any process in one stack, on the CPU and
 * off it. JIT-compiled functions have names only if the process writes a perf map.
 */

import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { presentOf } from '../../../analysis/documents/document.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { Target } from '../../capture/target/target.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { perfSeesKernel } from '../../machine/doctor/perf-access.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { executableOf, readVariable } from '../../machine/process-info.ts'
import { isUnconfinedRoot } from '../../machine/rights/restrictions.ts'
import { remedyIfLacking, rootAdvice } from '../../machine/rights/this-process.ts'
import {
  attachPerfRecord,
  perfAvailability,
  perfFrequencyHzMax,
  perfStackCopies,
  perfTracingMissing,
  STACK_BYTES_MAX,
} from '../../machine/tools/perf.ts'
import { hasTracepoint } from '../../machine/tools/requirements.ts'
import { type Attachment, requireAvailable } from '../../machine/tools/tool.ts'
import { onDisk, type View, viewOf } from '../../machine/views/view.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled, ProfilerOptions, RawData } from '../backend.ts'
import { askJvm, attachSocket, leftoverSocket } from '../jvm/attach.ts'
import { jvmLaunch } from '../jvm/jvm-launch.ts'
import { inTmpOf, type Runtime, runtimeOf } from '../process-runtime.ts'
import { sourceLocator } from '../source-maps.ts'
import { MAP_FOLDER_VARIABLE, mapInTmp, PerfMaps, perfMapName } from '../symbols/perf-map.ts'
import { cutStacksWarning, kernelNamesWarning, strippedWarning } from './cut-stacks.ts'
import { mapStackPages } from './map-stacks.ts'
import { NAMES_OPTIONS, nodeOptionsForPerf } from './node-options.ts'
import { type PerfFile, readPerfData } from './read-samples.ts'

const CAPTURE = 'perf.data'
/**
 * `perf script` keeps all that it has decompressed from a file, which is 64 KiB for each sample with a full stack copy.
 * A large recording is therefore divided among this many recorders, whose files are read one after the other.
 * (perf cannot decompress the later files of `--switch-output`.)
 */
const RECORDERS = 4

export const perf: Backend = {
  name: 'perf',
  attaches: true,
  supportsOffCpu: true,
  get frequencyHzMax() {
    return perfFrequencyHzMax(thisMachine())
  },
  members: membersOf,
  launch: async (folder, program) => ({
    ...jvmLaunch(program, { PYTHONPERFSUPPORT: '1', [MAP_FOLDER_VARIABLE]: resolve(folder) }),
    nodeOptions: await nodeOptionsForPerf(folder, program),
    withoutInlining: true,
    leftovers: (pid) => [...mapInTmp(pid), leftoverSocket(pid)],
  }),
  availability: perfAvailability,

  async watch(target, options) {
    const { frequencyHz, isOffCpu, signal, folder } = options
    const tracingProblem = isOffCpu ? await perfTracingMissing(thisMachine()) : undefined
    if (tracingProblem !== undefined) requireAvailable(tracingProblem)
    const seesKernel = await perfSeesKernel(thisMachine())
    if (isOffCpu && !(seesKernel && hasTracepoint(thisMachine(), 'sched/sched_switch'))) {
      throw new UserError('perf cannot access the context switch tracepoint', {
        suggestion: isUnconfinedRoot(thisMachine())
          ? 'Mount tracefs: mount -t tracefs tracefs /sys/kernel/tracing'
          : rootAdvice(),
      })
    }
    await using resources = new AsyncDisposableStack()
    const runtime = runtimeOf(target.pid)
    // V8, HotSpot and Go keep frame pointers, and their code has no .eh_frame.
    const hasFramePointers = runtime === 'node' || runtime === 'jvm' || runtime === 'go'
    const stackCopies = hasFramePointers
      ? undefined
      : await perfStackCopies(thisMachine(), isOffCpu)
    // Stack copies can contain secret keys, so they go to a temporary folder and are not kept with the capture.
    const recordingFolder =
      stackCopies === undefined ? folder : resources.use(await temporaryFolder()).path
    const recorders = options.isLarge && stackCopies?.bytes === STACK_BYTES_MAX ? RECORDERS : 1
    const parts = partsOf(membersOf(target), recorders, recordingFolder)
    const recording = {
      runtime,
      seesKernel,
      frequencyHz,
      files: parts.map(({ capturePath, view }) => ({ path: capturePath, view })),
      pids: membersOf(target).flat(),
      maps: resources.use(new PerfMaps()),
      executable: executableOf(target.pid),
      hasUnwinder: hasFramePointers || stackCopies !== undefined,
    }
    recording.maps.hold(recording.pids)
    if (target.isOurs) await removeLeftovers(recording.pids.flatMap(mapInTmp))
    if (stackCopies !== undefined) recording.pids.forEach(mapStackPages)
    const share = stackCopies && {
      ...stackCopies,
      bufferKiB:
        stackCopies.bufferKiB / Math.max(recorders, 2 ** Math.ceil(Math.log2(parts.length))),
    }
    const attaching = parts.map(async (part) =>
      resources.use(
        await attachPerfRecord({
          ...part,
          frequencyHz,
          isOffCpu,
          seesKernel,
          stackCopies: share,
          isMonotonic: options.periods !== undefined,
          breakpoints: options.waitAddresses,
          signal,
        }),
      ),
    )
    // If one fails, the others must be in `resources` before those are released.
    await Promise.allSettled(attaching)
    const attachments = await Promise.all(attaching)
    const cleanup = resources.move()
    const halt = onlyOnce(() => endRecording(attachments, target, recording))
    return {
      get ended() {
        return attachments.find(({ ended }) => ended)?.ended
      },
      halt: async () => void (await halt()),
      stop: onlyOnce(async () => read(await halt(), target, recording, options)),
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}

type Recording = {
  readonly runtime: Runtime
  readonly executable: string | undefined
  readonly pids: readonly number[]
  readonly maps: PerfMaps
  readonly files: readonly PerfFile[]
  readonly frequencyHz: number
  readonly hasUnwinder: boolean
  readonly seesKernel: boolean
}

/** With the built-in agent, only the inspected member is profiled, because its peers write no perf map. */
function membersOf(target: Target): readonly (readonly number[])[] {
  return target.program?.isOurs ? [target.pids()] : target.memberPids()
}

/**
 * Deals the members out in turn, so that a recorder that starts late affects every cluster alike. Two views have different
 * programs at one path, so they never share a recorder.
 */
function partsOf(
  members: readonly (readonly number[])[],
  recorders: number,
  folder: string,
): { readonly pids: number[]; readonly capturePath: string; readonly view: View | undefined }[] {
  const byView = Map.groupBy(members, ([pid = 0]) => viewOf(pid))
  const perView = Math.ceil(recorders / byView.size)
  const groups = [...byView].flatMap(([view, all]) =>
    [...Map.groupBy(all, (_, index) => index % perView).values()].map((group) => ({ view, group })),
  )
  return groups.map(({ view, group }, index) => ({
    view,
    pids: group.flat(),
    capturePath: join(folder, index === 0 ? CAPTURE : `${CAPTURE}.${index}`),
  }))
}

type Ended = {
  readonly warnings: readonly Finding[]
  readonly hasJvms: boolean
  /** Why a JVM wrote no perf map. */
  readonly refusal: string | undefined
}

/** Does all that needs running members. */
async function endRecording(
  attachments: readonly Attachment[],
  target: Target,
  { pids, maps }: Recording,
): Promise<Ended> {
  const problems = (await Promise.all(attachments.map((one) => one.stop()))).flat()
  const warnings: Finding[] = problems.map((message) => ({ code: 'perf', message, advice: null }))
  // Opening a JVM's attach socket needs a signal and leaves a thread running in the JVM, so swimbench opens it only in
  // members that it started.
  const jvms = pids.filter(
    (pid) => runtimeOf(pid) === 'jvm' && (target.isOurs || existsSync(attachSocket(pid))),
  )
  const mapRequests = await Promise.allSettled(jvms.map((pid) => takeJvmMap(pid, maps)))
  maps.hold(pids)
  const rejected = mapRequests.find((one) => one.status === 'rejected')
  return { warnings, hasJvms: jvms.length > 0, refusal: rejected && messageOf(rejected.reason) }
}

/** An existing map is rewritten too: methods move when they are recompiled. */
async function takeJvmMap(pid: number, maps: PerfMaps): Promise<void> {
  const folder = readVariable(pid, MAP_FOLDER_VARIABLE)
  if (folder) {
    // A JDK before 23 takes no path, and writes only to /tmp.
    const path = join(folder, perfMapName(pid))
    await askJvm(pid, 'jcmd', [`Compiler.perfmap "${path}"`]).catch(() => {})
    if (existsSync(path)) return
  }
  const inTmp = inTmpOf(pid, perfMapName(pid))
  const isNew = !existsSync(inTmp)
  await askJvm(pid, 'jcmd', ['Compiler.perfmap'])
  maps.hold([pid])
  if (isNew) await removeLeftovers([inTmp])
}

async function read(
  { warnings, hasJvms, refusal }: Ended,
  target: Target,
  recording: Recording,
  { discard, periods }: ProfilerOptions,
): Promise<Profiled> {
  const { runtime, frequencyHz } = recording
  const map = recording.maps.textOf(target.pid) || undefined
  // The process may see other files at the same paths, as in a container.
  const root =
    target.isAlive() && !recording.files.some(({ view }) => view) ? `/proc/${target.pid}/root` : ''
  const findBinary = (object: string) => onDisk(`${root}${object}`)
  const options = {
    title: '',
    frequencyHz,
    locate: sourceLocator(),
    findBinary,
    findMap: recording.maps.find,
    pids: recording.pids,
    discard,
    periods: periods?.(),
  }
  const files = recording.files.filter(({ path }) => existsSync(path))
  const profiles = files.length > 0 ? await readPerfData(files, options) : []
  const raw: RawData[] = map === undefined ? [] : [{ name: perfMapName(target.pid), content: map }]
  const ownWarnings = presentOf([
    runtime === 'jvm' && !hasJvms && map === undefined
      ? noJvmMapWarning(target.pid)
      : namesWarning(runtime, map !== undefined, refusal),
    runtime === 'python' ? undefined : strippedWarning(profiles, recording.executable),
    recording.seesKernel ? await unnamedKernelWarning(profiles) : await noKernelWarning(),
    recording.hasUnwinder ? cutStacksWarning(profiles, runtime) : NO_UNWINDER,
  ])
  return { profiles, raw, warnings: [...warnings, ...ownWarnings] }
}

async function unnamedKernelWarning(profiles: readonly Profile[]): Promise<Finding | undefined> {
  const warning = kernelNamesWarning(profiles)
  return warning && { ...warning, advice: (await remedyIfLacking('kernelNames')) ?? warning.advice }
}

async function noKernelWarning(): Promise<Finding> {
  return {
    code: 'kernel-unseen',
    message:
      'the profile covers user space only: time in the kernel, such as sending and receiving packets, is left out',
    advice: (await remedyIfLacking('kernelStacks')) ?? null,
  }
}

const NO_UNWINDER: Finding = {
  code: 'stacks-cut',
  message: 'this perf was built without an unwinder, so stacks end at code without frame pointers',
  advice:
    'Build with -fno-omit-frame-pointer (Rust: -C force-frame-pointers=yes), or install a perf with libunwind or libdw.',
}

function noJvmMapWarning(pid: number): Finding {
  return {
    code: 'java-unnamed',
    message: 'Java method names are missing, because the JVM has written no perf map',
    advice: `Run jcmd ${pid} Compiler.perfmap once and profile again, or use --backend async-profiler, which loads a library into the JVM.`,
  }
}

function namesWarning(
  runtime: Runtime,
  hasMap: boolean,
  refusal: string | undefined,
): Finding | undefined {
  if (hasMap) return undefined
  if (runtime === 'jvm') {
    return {
      code: 'java-unnamed',
      message: `Java method names are missing: ${refusal ?? 'the JVM wrote no perf map, which needs JDK 17'}`,
      advice: 'Use --backend async-profiler, which loads a library into the JVM.',
    }
  }
  if (runtime === 'python') {
    return {
      code: 'python-unnamed',
      message: "Python's own functions are not shown: pip install py-spy, or use Python 3.12",
      advice:
        'For a running process, pass --backend py-spy, or start Python 3.12 or later with -X perf.',
    }
  }
  if (runtime !== 'node') return undefined
  return {
    code: 'javascript-unnamed',
    message: 'JavaScript function names are missing because the process did not write a perf map',
    advice: `Start it with NODE_OPTIONS="${NAMES_OPTIONS.join(' ')}", or use --backend inspector.`,
  }
}
