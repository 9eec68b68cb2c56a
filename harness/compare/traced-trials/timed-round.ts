/** Has the clusters of a timed round traced after their window. */
import { mean } from 'simple-statistics'
import { LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import { MARGINS } from '../../../analysis/judgement/margins.ts'
import { estimateMean } from '../../../analysis/statistics/student-t.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import type { Context, Plan } from '../../measurements/experiment/engine.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { hasNodeOptions } from '../../profiles/perf/node-options.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import type { BlockTrial } from '../blocks/block-trials.ts'
import type { RoundWatch } from '../blocks/window.ts'
import { type Launches, openLaunches } from './launches.ts'
import type { Question } from './read-clusters.ts'
import { readSmallHeaps } from './small-heaps.ts'
import type { Lent, Tracing } from './tracing.ts'
import { type TracedSides, trialOf } from './untimed-round.ts'

export type TracedRound = AsyncDisposable & {
  readonly launches: Launches
  /** Takes a cluster whose members listen, or nothing when a run has ended. */
  watch(members?: StartedMembers): void
  readonly observerOf: NonNullable<Plan<BlockTrial>['observe']>
}

/** Once so many clusters have been admitted, the members are light enough for Go's further ones to idle beside them. */
const CLUSTERS_OF_LIGHT_ROUND = 8
/** The added CPU time for each probe, as a multiple of the delay. A wait costs a little too, and much more is work beside the probes. */
const WORK = { min: 0.75, max: 2 }

export async function traceRound(
  tracing: Tracing,
  sides: TracedSides,
  watch: RoundWatch,
  { signal, observer }: Pick<Context, 'signal' | 'observer'>,
): Promise<TracedRound> {
  await using resources = new AsyncDisposableStack()
  const launches = await openLaunches(sides, 'timed', resources)
  const owned = resources.move()
  const toolsDone = Promise.withResolvers<void>()
  const unwanted = new AbortController()
  let smallHeaps: Promise<void> | undefined
  let listening = 0
  return {
    launches,
    watch(members) {
      listening = members ? listening + 1 : 0
      if (smallHeaps || listening < CLUSTERS_OF_LIGHT_ROUND) return
      if (!members?.pids.flatMap(pidsOfTree).some((pid) => runtimeOf(pid) === 'go')) return
      const context = { observer, signal: AbortSignal.any([signal, unwanted.signal]) }
      // They may fail only because they run beside the timed clusters, so they are then started again later.
      const round = { isSerial: false, trials: [], warnings: [], notBefore: toolsDone.promise }
      smallHeaps = readSmallHeaps(tracing, sides, round, context).catch(() => {})
    },
    observerOf(trial, { name, partner }) {
      let lent: Lent | undefined
      return {
        opened(window) {
          lent = tracing.open(trial, window)
        },
        async hold({ members }) {
          if (lent && tracing.needsClusters) {
            const before = trialOf(name, trial, members.conduct())
            await tracing.read(lent, partner, (all) => questionOf(all, watch))
            const after = trialOf(name, trial, members.conduct())
            // The run itself records an exit, and whatever went wrong before its window ended.
            if (!before.failure && !before.dropped && after.exits.length === 0)
              tracing.trials.push(after)
          }
          toolsDone.resolve()
        },
      }
    },
    async [Symbol.asyncDispose]() {
      // A slower side is a regression whether or not it leaks.
      if (tracing.needsClusters || tracing.question?.delayS) unwanted.abort()
      toolsDone.resolve()
      await smallHeaps
      await owned.disposeAsync()
    },
  }
}

/**
 * The round trips are traced if the median will probably be a regression. For Node.js that is left to an untimed round, because
 * timed members inline a function that has become hot, and its caller would be named.
 */
function questionOf(all: readonly Lent[], watch: RoundWatch): Question | undefined {
  const seen = all.map((lent) => ({ ...watch.take(lent), cores: lent.meter.cores ?? 0 }))
  const [base, candidate] = SIDES.map((side) => seen.filter((run) => run.side === side))
  const baseS = base?.flatMap(({ medianS }) => medianS ?? []) ?? []
  const { logRatios } = watch
  const { mean: estimate = 0, interval } = estimateMean(logRatios) ?? {}
  const isSlower =
    logRatios.length < LARGE_CHANGE.blocks
      ? estimate > LARGE_CHANGE.bound
      : estimate > Math.log1p(MARGINS.usual) && (interval?.[0] ?? 0) > 0
  if (!isSlower || !base || !candidate?.length || baseS.length === 0) return {}
  const pids = all.flatMap(({ window }) => window.members.cluster.pids.flatMap(pidsOfTree))
  if (pids.some(hasNodeOptions)) return undefined
  const delayS = mean(baseS) * Math.expm1(estimate)
  const addedCores =
    mean(candidate.map(({ cores }) => cores)) - mean(base.map(({ cores }) => cores))
  const ratio = addedCores / mean(candidate.map(({ samplesPerS }) => samplesPerS)) / delayS
  return { delayS, isWork: ratio > WORK.min && ratio < WORK.max }
}
