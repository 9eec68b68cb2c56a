/** `flamegraph --memory`: chooses the profiler of a member's runtime, starts the members for it, and lets it watch one. */
import { basename, join } from 'node:path'
import { formatBytes } from '../../../analysis/formatting/format.ts'
import {
  agreesWithTotal,
  withoutSizes,
} from '../../../analysis/profiles/metrics/memory-profiles.ts'
import { EXIT_CODES } from '../../../analysis/records/exit-codes.ts'
import { summarizeProfile } from '../../../analysis/stacks/hottest.ts'
import { hasSamples } from '../../../analysis/stacks/profile.ts'
import type { CaptureObserver } from '../../capture/capture-progress.ts'
import type { CaptureOptions, Capturing, Watched } from '../../capture/record-capture.ts'
import type { Target } from '../../capture/target/target.ts'
import {
  openTargetOrCluster,
  subjectOf,
  type TargetOrClusterOptions,
} from '../../capture/target/target-or-cluster.ts'
import type { Watch } from '../../cluster/attach-instrument.ts'
import { nodeIndex } from '../../cluster/processes/tool-launch.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { refuse } from '../../machine/option.ts'
import { readTreeUsage } from '../../machine/process-sampler.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { library as serfLibrary } from '../../subjects/serf/library.ts'
import type { Subject } from '../../subjects/subject.ts'
import { type Runtime, runtimeOf } from '../process-runtime.ts'
import { jvmProfiler } from './jvm-heap.ts'
import type { MemoryProfiled, MemoryProfiler } from './memory-profiler.ts'
import { valgrindProfiler } from './native-heap.ts'
import { nodeProfiler } from './node-heap.ts'
import { goProfiler } from './pprof-endpoint.ts'

type Options = CaptureOptions & TargetOrClusterOptions

export type MemoryCapture = Watched<MemoryProfiled> & {
  readonly profiler: MemoryProfiler
  /** The profiled member. It has stopped, unless it was running before the capture. */
  readonly inspected: Target
  readonly residentBytes: number | null
}

export async function profileMemory(
  capture: Capturing,
  given: Options,
  observer: CaptureObserver,
): Promise<MemoryCapture> {
  const note = (text: string): void => observer.note(text)
  // It is opened only once, because that may build it.
  const subject = given.request.subject && (await subjectOf({ ...given, note }, 'profiling'))
  const options = subject ? { ...given, request: { subject } } : given
  await using scratch = await temporaryFolder()
  const profiler = subject
    ? await profilerFor(subject, { ...options, note }, scratch.path)
    : nodeProfiler()
  const first = await watchWith(profiler, capture, options, scratch.path)
  const { coarser, intervalBytes } = first.seen
  if (!coarser || !mayRepeat(first.outcome, capture.head)) return first
  note(`The heap is too large for a sample every ${formatBytes(intervalBytes)}. Starting again.`)
  return await watchWith(coarser, capture, options, scratch.path)
}

/** A second cluster must not hide what went wrong in the first. */
export function mayRepeat(
  outcome: MemoryCapture['outcome'],
  { exits, crashes, violations }: Pick<Capturing['head'], 'exits' | 'crashes' | 'violations'>,
): boolean {
  return outcome === 'complete' && !exits && !crashes && !violations
}

async function watchWith(
  profiler: MemoryProfiler,
  capture: Capturing,
  options: Options,
  scratch: string,
): Promise<MemoryCapture> {
  const launcher = { name: profiler.name, attaches: true, launch: () => profiler.launch }
  try {
    await using target = await capture.open(options, launcher)
    if (!target.isOurs) requireAttachable(target.pid)
    await capture.warmUp(target)
    let residentBytes: number | null = null
    const attach = async (): Promise<Watch<MemoryProfiled>> => {
      const watch = await profiler.watch(target, options)
      return {
        get ended() {
          return watch.ended
        },
        stop() {
          // Reading a profile takes memory too, so this comes first.
          if (!profiler.inflatesResident)
            residentBytes = readTreeUsage([target.pid]).rssBytes || null
          return watch.stop()
        },
        [Symbol.asyncDispose]: () => watch[Symbol.asyncDispose](),
      }
    }
    const watched = await capture.watch('profiling memory', target, attach, undefined)
    if (watched.outcome === 'target-ended' && !hasSamples(watched.seen.profiles)) {
      throw new UserError(`process ${target.pid} exited before its memory could be read`, {
        suggestion: 'Use a shorter --duration.',
      })
    }
    const seen = checkedAgainstTotal(watched.seen)
    const warnings = [...target.warnings(), ...seen.warnings]
    return { ...watched, seen: { ...seen, warnings }, profiler, inspected: target, residentBytes }
  } catch (error) {
    // The profilers fail in many ways if they cannot write their files, and none of them names the cause.
    await refuseFullDisk(join(scratch, 'profile'))
    const advice = profiler.failureAdvice?.()
    const isFailure = error instanceof UserError && error.exitCode === EXIT_CODES.error
    if (!isFailure || !advice || options.signal.aborted) throw error
    throw new UserError(`${error.message}; ${advice}`, {
      suggestion: error.suggestion,
      cause: error,
    })
  }
}

/** Withholds the sizes of the memory in use if their sum is not the runtime's own total. */
export function checkedAgainstTotal(seen: MemoryProfiled): MemoryProfiled {
  const { profiles, heapTotal, intervalBytes, mayCountGarbage } = seen
  const heap = profiles.find(({ kind }) => kind === 'heap')
  if (heap === undefined || heapTotal === undefined) return seen
  const { busy } = summarizeProfile(heap)
  if (agreesWithTotal(busy, heapTotal, intervalBytes)) return seen
  const message = `the runtime has ${formatBytes(heapTotal.bytes)} in use, but the samples stand for ${formatBytes(busy)}, so ${mayCountGarbage ? 'the memory in use is not shown' : 'their sizes are withheld and their shares may be wrong'}`
  return {
    ...seen,
    profiles: profiles.flatMap((one) =>
      one !== heap ? one : mayCountGarbage ? [] : withoutSizes(one),
    ),
    warnings: [...seen.warnings, { code: 'sizes-withheld', message, advice: null }],
  }
}

async function profilerFor(
  subject: Subject,
  options: Options & { readonly note: (text: string) => void },
  scratch: string,
): Promise<MemoryProfiler> {
  const { name, adapted, isBuiltIn } = subject.program
  if (adapted?.adapter.pprof !== undefined) return goProfiler(adapted.adapter)
  const runtime = await runtimeOfSubject(subject, options.signal)
  if (runtime === 'node') return nodeProfiler()
  if (runtime === 'jvm') return await jvmProfiler(scratch, options.note)
  if (runtime === 'native') return await valgrindProfiler(scratch)
  if (runtime === 'python') {
    refuse(
      `cannot profile the memory of ${name}: Python has no profiler that swimbench can read`,
      'Use tracemalloc or memray in the program. swimbench run shows how much memory the members use.',
    )
  }
  refuse(
    `cannot profile the memory of ${name}: it is a Go program without a known pprof endpoint`,
    isBuiltIn && name === serfLibrary.name
      ? `The Serf agent has none. Profile the library instead: swimbench flamegraph serf@${serfLibrary.pinned} --memory`
      : 'Serve net/http/pprof in the program, and name its port in an adapter, as in `pprof: 6060`. See docs/reference/adapters.md.',
  )
}

/** A wrapper hides the runtime, so unless the command names it, one member is started to find out. */
async function runtimeOfSubject(subject: Subject, signal: AbortSignal): Promise<Runtime> {
  const { file, args } = sampleCommand(subject.program, subject.protocol)
  if (subject.program.isOurs || nodeIndex([file, ...args]) >= 0) return 'node'
  if (basename(file) === 'java') return 'jvm'
  const alone = { request: { subject }, nodes: 1, join: [], probeIntervalMs: undefined, signal }
  await using member = await openTargetOrCluster(alone)
  return runtimeOf(member.pid)
}

const RUNNING_REMEDIES: Readonly<Record<Exclude<Runtime, 'node'>, string>> = {
  go: 'If it serves pprof: curl -o heap.pprof http://HOST:PORT/debug/pprof/heap && swimbench flamegraph heap.pprof',
  jvm: 'Let swimbench start it: pass its command or adapter instead of an address or --pid.',
  native: 'Let swimbench start it: pass its command or adapter instead of an address or --pid.',
  python: 'Use tracemalloc or memray in the program.',
}

function requireAttachable(pid: number): void {
  const runtime = runtimeOf(pid)
  if (runtime === 'node') return
  refuse(
    `cannot profile the memory of process ${pid}: --memory attaches to a running process only if it is Node.js`,
    RUNNING_REMEDIES[runtime],
  )
}
