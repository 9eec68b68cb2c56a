/** Finds what to change in a run's typical round trip. The members are traced as they are, after the timed window. */
import { isAbsolute, relative } from 'node:path'
import { typicalSites } from '../../../analysis/profiles/round-trips/typical-sites.ts'
import { typicalWork } from '../../../analysis/profiles/round-trips/typical-work.ts'
import type {
  TracedSites,
  TypicalRoundTrip,
  WorkCost,
} from '../../../analysis/records/round-trip-steps.ts'
import { largeStates } from '../../../analysis/round-trips/typical.ts'
import type { ClusterTraffic } from '../../capture/target/replay/cluster-traffic.ts'
import { isWithin } from '../../machine/files/read.ts'
import { readProcess } from '../../machine/process-info.ts'
import { runtimeOf } from '../process-runtime.ts'
import { findDefinitions } from '../symbols/find-definitions.ts'
import { withSubjectAsOwn } from '../symbols/own-code.ts'
import { obstacleOf } from './profilers.ts'
import { type TracedCluster, type TraceOptions, traceRoundTrips, withReplay } from './tracer.ts'

type RunTracing = Required<Pick<TraceOptions, 'earlier' | 'note'>> & {
  readonly program: NonNullable<TraceOptions['program']>
  readonly typical: TypicalRoundTrip
  /** See `TypicalTrip.waitsAlone`. */
  readonly waitsAlone: boolean
  readonly traffic: ClusterTraffic | undefined
  readonly signal: AbortSignal
}

/** Attaching takes time for each member. */
const MEMBERS_MAX = 4
/** Attaching and reading take up to five seconds more. To check: `npm run bench -- causes`. */
const DURATION_MS = 3000
/** On a busy machine the tools take longer, and one may hang. */
const DEADLINE_MS = 30_000
const TOO_SLOW = { reason: 'tracing took too long', advice: 'Use flamegraph in place of run.' }
const EXITED = { reason: 'a member exited while it was traced', advice: null }

/** Undefined after Ctrl-C. It never throws, because a failure costs only this explanation. */
export async function traceTypicalTrip(
  cluster: TracedCluster,
  options: RunTracing,
): Promise<TracedSites | undefined> {
  const signal = AbortSignal.any([options.signal, AbortSignal.timeout(DEADLINE_MS)])
  const traced = await trace(cluster, { ...options, signal }).catch((error: unknown) => {
    if (options.signal.aborted) return undefined
    return { roundTrips: 0, sites: [], unnamed: signal.aborted ? TOO_SLOW : obstacleOf(error) }
  })
  const hasExit = cluster.members.some(({ pid }) => readProcess(pid)?.isZombie ?? true)
  return traced?.roundTrips === 0 && hasExit ? { ...traced, unnamed: EXITED } : traced
}

async function trace(whole: TracedCluster, options: RunTracing): Promise<TracedSites> {
  const { typical, traffic, program, signal } = options
  const states = largeStates(typical)
  await using resources = new AsyncDisposableStack()
  const cluster = await withReplay(whole, traffic, resources, signal)
  const members = cluster.members.slice(0, MEMBERS_MAX)
  const hasGoroutines = members.some(({ pid }) => runtimeOf(pid) === 'go')
  const result = await traceRoundTrips([{ ...cluster, members }], {
    ...options,
    durationMs: DURATION_MS,
    // Long work may be that of a lock's holder.
    hasWaits: states.length > 0,
    withOwners: (profile) => withSubjectAsOwn(profile, program.name),
  })
  const trips = (result.clusters[0]?.trips ?? []).filter(({ steps }) => steps.length > 0)
  const unnamed = result.unnamed ?? result.undivided
  const sites = typicalSites(trips, { states, waitsAlone: options.waitsAlone, hasGoroutines })
  const work = unnamed === undefined ? typicalWork(trips, result.missesKernel === true) : undefined
  const names = [
    ...sites.flatMap(({ cause }) => cause.function ?? []),
    ...(work?.costs ?? []).flatMap((cost) => cost.function?.name ?? []),
  ]
  return {
    roundTrips: trips.length,
    isReplayed: cluster.replay !== undefined,
    sites,
    ...(work && { work: { ...work, costs: work.costs.map(withRelativeFile) } }),
    ...(!program.isBuiltIn && { sources: findDefinitions(names, process.cwd()) }),
    ...(unnamed && { unnamed }),
  }
}

/** A script's frames have its whole path. */
function withRelativeFile(cost: WorkCost): WorkCost {
  const { function: own } = cost
  if (own === undefined || !isAbsolute(own.file) || !isWithin('.', own.file)) return cost
  return { ...cost, function: { ...own, file: relative('.', own.file) } }
}
