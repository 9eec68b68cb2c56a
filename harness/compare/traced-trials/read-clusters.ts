/** Applies the instruments to the running clusters, in an order in which they do not disturb each other. */

import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { UserError } from '../../machine/errors.ts'
import { allEnded, waitFor } from '../../machine/wait.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { inProcess } from '../../profiles/python/in-process.ts'
import { CpuMeter } from '../../profiles/sampling-plan.ts'
import {
  chooseProfilers,
  countInstructions,
  countSyscalls,
  profile,
  type Reading,
  sampleMemory,
} from './instruments.ts'
import { traceSlowProbes, traceTypicalProbes } from './probe-activities.ts'
import {
  isForTail,
  notComparedWarning,
  type OpenQuestion,
  REPEAT_ADVICE,
  type Readings,
  type Session,
  type Watch,
} from './session.ts'
import type { SteadyCluster } from './steady-cluster.ts'

const WARM_UP_MS = { min: 2000, max: 5000 } as const
/** A profiler has stopped sampling this long after it was told to. */
const PROFILER_STOP_MS = 300
/** Of a cluster. In five seconds, each of four members then answers 50 probes. */
const FREQUENT_PROBES_PER_S = 40

export function memoryOf(
  { phases, signal }: Session,
  clusters: readonly SteadyCluster[],
): Promise<Reading> {
  const members = clusters.flatMap((cluster) => cluster.members)
  return sampleMemory({ members, durationMs: phases.tracingMs + phases.profilingMs, signal })
}

export function warmUp({ sides, signal }: Session): Promise<void> {
  const { warmupMs } = sides.runOptions
  return waitFor(Math.min(WARM_UP_MS.max, Math.max(WARM_UP_MS.min, warmupMs)), signal)
}

/** After a warm-up, samples the memory of `sampled`. Once the question is known, it traces and profiles `watched`. */
export async function readInstruments(
  session: Session,
  { watched, sampled }: Watch,
): Promise<Readings> {
  const meter = new CpuMeter(watched.flatMap(({ members }) => members.flatMap((one) => one.pids())))
  await warmUp(session)
  const warmAtMs = performance.now()
  const unwanted = new AbortController()
  const signal = AbortSignal.any([session.signal, unwanted.signal])
  const memory = memoryOf({ ...session, signal }, sampled)
  try {
    const question = await session.question
    signal.throwIfAborted()
    if (watched.every(({ members }) => members.length === 0)) return { tools: [] }
    if (question.isMemoryOnly) return { memory: await memory, tools: [] }
    session.cores ??= (meter.cores ?? 0) / watched.length
    const tools = await readTools(session, watched, question, performance.now() - warmAtMs)
    const probes = await readProbes(session, watched, question)
    return { memory: isForTail(question) ? undefined : await memory, tools, probes }
  } finally {
    unwanted.abort()
  }
}

/** `warmMs` is the time since the warm-up. */
async function readTools(
  session: Session,
  watched: readonly SteadyCluster[],
  question: OpenQuestion,
  warmMs: number,
): Promise<Reading[]> {
  const { phases, table, warnings, signal, observer, cores = 0 } = session
  const { tracingMs, profilingMs } = phasesFor(question, phases)
  const members = watched.flatMap((cluster) => cluster.members)
  const readOrWarn = (what: string, reading: Promise<Reading>): Promise<Reading> =>
    reading.catch((error: unknown) => {
      warnOfInstrument(session, what, error)
      return () => ({})
    })
  const during = (durationMs: number) => ({ members, durationMs, signal })
  const trace = (): Promise<Reading> => readOrWarn('system calls', countSyscalls(during(tracingMs)))
  if (isForTail(question)) {
    // The first report marks the end of the warm-up for inferred cycles.
    await Promise.all(watched.map((cluster) => cluster.report()))
    return [await trace()]
  }
  const profilers = await chooseProfilers(members, (text) => observer.note(text))
  const { isBuiltIn = false } = session.sides.builds.base.program
  const profiling = { cores, isBuiltIn, table, warn: (one: Finding) => warnings.push(one) }
  // Python's hook would be counted with the program.
  const isHooked = [...profilers.values()].includes(inProcess)
  const sample = (onSampled?: () => void): Promise<Reading[]> =>
    allEnded([
      readOrWarn(
        'functions',
        profile(during(profilingMs), profilers, { ...profiling, ...(onSampled && { onSampled }) }),
      ),
      ...(isHooked ? [] : [readOrWarn('instructions', countInstructions(during(profilingMs)))]),
      ...watched.map((cluster) => countMessages(cluster, profilingMs, signal)),
    ])
  // A JIT compiler needs this time to finish, so the whole tracing phase passes even if no tracer is available.
  const traceThenProfile = async (): Promise<Reading[]> => {
    const [syscalls] = await Promise.all([trace(), waitFor(tracingMs, signal)])
    return [syscalls, ...(await sample())]
  }
  // Reading the samples keeps a core busy, which does not change a count of system calls.
  const profileThenTrace = async (): Promise<Reading[]> => {
    const sampling = Promise.withResolvers<void>()
    const readings = sample(sampling.resolve).finally(sampling.resolve)
    const syscalls = sampling.promise.then(() => waitFor(PROFILER_STOP_MS, signal)).then(trace)
    return (await allEnded([syscalls.then((reading) => [reading]), readings])).flat()
  }
  const hasJit =
    members.some(({ pid }) => ['node', 'jvm'].includes(runtimeOf(pid))) ||
    session.sides.runOptions.warmupMs > WARM_UP_MS.min
  return await (hasJit && warmMs < tracingMs ? traceThenProfile() : profileThenTrace())
}

/** A slowdown that is worth tracing stands out in a shorter profile, if there are many probes. That pays for its round trips. */
function phasesFor({ slowdown }: OpenQuestion, phases: Session['phases']): Session['phases'] {
  if (slowdown === undefined || slowdown.probesPerS < FREQUENT_PROBES_PER_S) return phases
  return { ...phases, profilingMs: phases.profilingMs / 2 }
}

async function readProbes(
  session: Session,
  watched: readonly SteadyCluster[],
  question: OpenQuestion,
): Promise<Readings['probes']> {
  const { slowdown } = question
  try {
    if (isForTail(question)) return await traceSlowProbes(watched, question.tail, session)
    return slowdown && (await traceTypicalProbes(watched, slowdown, session))
  } catch (error) {
    // Without the typical round trips, the profile and the times of system calls still explain a slowdown.
    const isDispensable = !isForTail(question) && error instanceof UserError
    if (!isDispensable || session.signal.aborted)
      warnOfInstrument(session, 'the stacks of slow probes', error)
    return undefined
  }
}

/** Throws the error again unless it is that of a tool. */
function warnOfInstrument({ warnings, signal }: Session, what: string, error: unknown): void {
  if (signal.aborted || !(error instanceof UserError)) throw error
  const { suggestion = '' } = error
  // Advice of several lines ends in a command, to which nothing may be added.
  const advice = suggestion.includes('\n') ? suggestion : `${suggestion} ${REPEAT_ADVICE}`.trim()
  warnings.push(notComparedWarning(what, error.message, advice))
}

async function countMessages(
  cluster: SteadyCluster,
  durationMs: number,
  signal: AbortSignal,
): Promise<Reading> {
  const read = async () => {
    await cluster.report()
    return new Map(cluster.members.map((member) => [member, member.sent()]))
  }
  const first = await read()
  await waitFor(durationMs, signal)
  const last = await read()
  return (member) => {
    const [before, after] = [first.get(member), last.get(member)]
    if (before === undefined || after === undefined || after.atNs <= before.atNs) return {}
    const sent = Object.entries(after.totals).map(([type, { count, bytes }]) => {
      const earlier = before.totals[type] ?? { count: 0, bytes: 0 }
      const since = (now: number, then: number): number => Math.max(0, now - then)
      return [type, { count: since(count, earlier.count), bytes: since(bytes, earlier.bytes) }]
    })
    const period = member.period({ fromNs: before.atNs, toNs: after.atNs })
    return { messages: { ...period, sent: Object.fromEntries(sent) } }
  }
}
