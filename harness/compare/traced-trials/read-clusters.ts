/** Applies the instruments to running clusters. Two that would disturb each other take turns. */

import type { TracedProbes } from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Tail } from '../../../analysis/records/tail.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { UserError } from '../../machine/errors.ts'
import { allEnded, waitFor } from '../../machine/wait.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { inProcess } from '../../profiles/python/in-process.ts'
import type { MeasuredProgram } from '../../run/run-options.ts'
import type { HeldCluster } from './held-cluster.ts'
import {
  chooseProfilers,
  countInstructions,
  countSyscalls,
  profile,
  type Reading,
  type StackTable,
} from './instruments.ts'
import { traceSlowProbes, traceTypicalProbes, typicalProbesMs } from './probe-activities.ts'

/** What the timing leaves to be explained, besides changes that it cannot see. */
export type Question = {
  /** A regression in the slow probes. What the members do during those is then recorded, and no profile. */
  readonly tail?: Tail | undefined
  /** The rise of the median RTT. The profile then has the typical round trips too. */
  readonly delayS?: number | undefined
  /** The timing has shown no change, so no function needs naming, and there is no profile. */
  readonly isUnchanged?: boolean | undefined
  /** A timed regression stands whether or not a side leaks, so no further cluster starts for that. */
  readonly ignoresGrowth?: boolean | undefined
}

export type Session = Question & {
  /** The members' CPU use rose by about `delayS`, so that is no wait. */
  readonly isWork: boolean
  /** `delayS` is as long as the base's RTT. */
  readonly isDoubled: boolean
  /** A JIT compiler may still be busy. */
  readonly isYoung: boolean
  readonly programs: readonly MeasuredProgram[]
  readonly table: StackTable
  readonly warnings: Finding[]
  /** The CPU use of one cluster, where 1 is one busy core. */
  readonly cores: number
  /** The probes of one side's clusters together. 0 if that is unknown. */
  readonly probesPerS: number
  readonly note: (text: string) => void
  readonly signal: AbortSignal
}

/** `probes` is in the order of the clusters. */
export type Readings = {
  readonly tools: readonly Reading[]
  readonly probes?: readonly TracedProbes[] | undefined
}

export const REPEAT_ADVICE = 'To repeat the untimed trials, resume the measurement with --resume.'
/** A tool watches this many probe cycles of a side, within these times. Counts need fewer beside a doubled RTT, which they only explain. */
const WATCH = {
  profile: { cycles: 320, ms: { min: 3000, max: 7000 } },
  counts: { cycles: 320, ms: { min: 2000, max: 7000 } },
  unchanged: { cycles: 320, ms: { min: 2000, max: 3000 } },
  doubled: { cycles: 80, ms: { min: 500, max: 3000 } },
}
/** A profiler has stopped sampling this long after it was told to. */
const PROFILER_STOP_MS = 300

export async function readClusters(
  session: Session,
  clusters: readonly HeldCluster[],
): Promise<Readings> {
  const { tail, delayS, isUnchanged, isWork, isDoubled, isYoung, probesPerS, signal } = session
  const members = clusters.flatMap((cluster) => cluster.members)
  const msFor = ({ cycles, ms }: typeof WATCH.counts): number =>
    clamp((1000 * cycles) / probesPerS, ms)
  const tripsMs = delayS ? typicalProbesMs(delayS, probesPerS, isWork) : undefined
  const ofCounts = isUnchanged ? WATCH.unchanged : isDoubled ? WATCH.doubled : WATCH.counts
  const durationMs = Math.min(msFor(ofCounts), tripsMs ?? Infinity)
  const count = async (): Promise<Reading> => {
    const reading = countSyscalls({ members, durationMs, signal })
    const calls = await readOrWarn(session, 'system calls', reading)
    await Promise.all(clusters.map((cluster) => cluster.settle(signal)))
    return calls
  }
  if (isUnchanged) {
    const messages = clusters.map((cluster) => countMessages(cluster, durationMs, signal))
    return { tools: await allEnded([count(), ...messages]) }
  }
  if (tail !== undefined) {
    const tools = [await count()]
    const probes = await traceSlowProbes(clusters, tail, session).catch((error: unknown) =>
      warnOfInstrument(session, 'the stacks of slow probes', error),
    )
    return { tools, probes }
  }
  const sample = (onSampled?: () => void): Promise<Readings> =>
    sampleWork(session, clusters, tripsMs ?? msFor(WATCH.profile), onSampled)
  let calls: Promise<Reading>
  let work: Promise<Readings>
  if (isYoung && hasJit(clusters)) {
    // The compiler has this time to finish before the profile.
    calls = count()
    work = calls.then(() => sample())
  } else {
    // Reading the samples keeps a core busy, which does not change a count of system calls.
    const sampling = Promise.withResolvers<void>()
    work = sample(sampling.resolve).finally(sampling.resolve)
    calls = sampling.promise.then(() => waitFor(PROFILER_STOP_MS, signal)).then(count)
  }
  await Promise.allSettled([calls, work])
  const { tools, probes } = await work
  return { tools: [await calls, ...tools], probes }
}

export function hasJit(clusters: readonly HeldCluster[]): boolean {
  const members = clusters.flatMap((cluster) => cluster.members)
  return members.some(({ pid }) => ['node', 'jvm'].includes(runtimeOf(pid)))
}

/** The functions, instructions and messages of the same members, none of which needs to stop them. */
async function sampleWork(
  session: Session,
  clusters: readonly HeldCluster[],
  durationMs: number,
  onSampled: (() => void) | undefined,
): Promise<Readings> {
  const { delayS, table, cores, programs, warnings, note, signal } = session
  const members = clusters.flatMap((cluster) => cluster.members)
  const watching = { members, durationMs, signal }
  const profilers = await chooseProfilers(members, note)
  let probes: Readings['probes']
  const sampleFunctions = async (): Promise<Reading> => {
    const isOneRuntime = profilers.size === 1
    if (delayS && isOneRuntime) {
      // Without the typical round trips, a profile and the times of system calls still explain a slowdown.
      const traced = await traceTypicalProbes(clusters, delayS, durationMs, {
        ...session,
        onSampled,
      }).catch((error: unknown) => {
        if (signal.aborted || !(error instanceof UserError)) throw error
      })
      probes = traced?.probes
      if (traced?.work) return traced.work
    }
    const isBuiltIn = programs.every((program) => program.isBuiltIn)
    const profiling = { cores, isBuiltIn, table, warn: (one: Finding) => warnings.push(one) }
    return await profile(watching, profilers, { ...profiling, ...(onSampled && { onSampled }) })
  }
  // Python's hook would be counted with the program.
  const isHooked = [...profilers.values()].includes(inProcess)
  const tools = await allEnded([
    readOrWarn(session, 'functions', sampleFunctions()),
    ...(isHooked ? [] : [readOrWarn(session, 'instructions', countInstructions(watching))]),
    ...clusters.map((cluster) => countMessages(cluster, durationMs, signal)),
  ])
  // The tracer of round trips has already waited for their cycles.
  if (probes === undefined) await Promise.all(clusters.map((cluster) => cluster.settle(signal)))
  return { tools, probes }
}

function readOrWarn(session: Session, what: string, reading: Promise<Reading>): Promise<Reading> {
  return reading.catch((error: unknown) => warnOfInstrument(session, what, error) ?? (() => ({})))
}

/** Throws the error again unless it is that of a tool. */
function warnOfInstrument({ warnings, signal }: Session, what: string, error: unknown): undefined {
  if (signal.aborted || !(error instanceof UserError)) throw error
  const { suggestion = '' } = error
  // Advice of several lines ends in a command, to which nothing may be added.
  const advice = suggestion.includes('\n') ? suggestion : `${suggestion} ${REPEAT_ADVICE}`.trim()
  warnings.push(notComparedWarning(what, error.message, advice))
}

export function notComparedWarning(what: string, reason: string, advice: string | null): Finding {
  return { code: 'not-explained', message: `${what} were not compared: ${reason}`, advice }
}

async function countMessages(
  cluster: HeldCluster,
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
