/** Measures one round: the blocks that start together, measure in the same window, and share one network process. */
import { mean, sum } from 'simple-statistics'
import { gapFactors, type ProbedRun } from '../../../analysis/compare/metrics/probe-gaps.ts'
import { LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { estimateMean } from '../../../analysis/statistics/student-t.ts'
import { isParallel } from '../../measurements/block-run-options.ts'
import {
  type Context,
  type Plan,
  type Running,
  runPlan,
  usualProblem,
} from '../../measurements/experiment/engine.ts'
import type { Executor } from '../../measurements/experiment/executors.ts'
import { formingAsCpuAllows } from '../../measurements/experiment/forming.ts'
import type { TrialResult } from '../../measurements/experiment/trial.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { RunProgress } from '../../run/run-options.ts'
import { traceRound } from '../traced-trials/timed-round.ts'
import { TRACING_ACTIVITY, type Tracing } from '../traced-trials/tracing.ts'
import { type BlockSet, commandOf } from './block-set.ts'
import { type BlockTrial, blockTrials, type Sides } from './block-trials.ts'
import { signedPercent } from './round-row.ts'
import type { Shortages } from './shortage.ts'
import { runsMsOf } from './sizing.ts'
import { RoundWatch, type WindowGoal } from './window.ts'

/** Two sides, and where their blocks are stored. */
export type Pairing = Sides & {
  readonly set: BlockSet
  readonly folder: string
  readonly tracesDir: string
  /** The id to pass to --resume. */
  readonly id: string
  /** It gets the timed clusters after their window, until it has read enough of them. */
  readonly tracing?: Tracing | undefined
}

/** The two runs of one block. */
export type BlockResults = readonly TrialResult<BlockTrial>[]

/** The blocks from index `from` up to `to`. */
export type Round = Pick<Plan<BlockTrial>, 'admits' | 'attempted' | 'watch'> & {
  readonly from: number
  readonly to: number
  /** Undefined if every run has the length of the options. */
  readonly goal: WindowGoal | undefined
  /** The logarithm of each earlier block's ratio of the median RTTs. */
  readonly earlier?: readonly number[]
  readonly shortages: Shortages
  /** With `--jobs`, blocks end one by one. */
  readonly finished?: Plan<BlockTrial>['finished']
}

export type MeasuredRound = Pick<Round, 'shortages'> & {
  /** In the order in which they ended. Those that were interrupted or not admitted are missing. */
  readonly blocks: readonly BlockResults[]
  /** By run id; see `probe-gaps.ts`. */
  readonly gapFactors: ReadonlyMap<string, number>
  readonly windowMs: number
  /** The time for starting and stopping. */
  readonly overheadMs: number
}

export async function measureRound(
  pairing: Pairing,
  round: Round,
  context: Context & { readonly executor: Executor },
): Promise<MeasuredRound> {
  const { set, folder, tracesDir, runOptions } = pairing
  const { from, to, goal, shortages } = round
  const startedAtMs = performance.now()
  const overlaps = !isParallel(runOptions) && to - from > 1
  // Sides that take turns are traced later, when it is known what to look for.
  const tracing = runOptions.isDuet && pairing.tracing?.needsClusters ? pairing.tracing : undefined
  const watch = new RoundWatch(round.earlier ?? [])
  await using traced = tracing && (await traceRound(tracing, pairing, watch, context))
  const groups = blockTrials(pairing, to, set.seed, traced?.launches).slice(from)
  const tracedBeforeMs = tracing?.spentMs ?? 0
  const blocks: BlockResults[] = []
  const probed = new Map<string, ProbedRun>()
  const plan: Plan<BlockTrial> = {
    groups,
    isTogether: runOptions.isDuet,
    overlapsGroups: overlaps,
    resultsDir: folder,
    tracesDir,
    reuses: true,
    neverGivesUp: true,
    admits: round.admits,
    watch(members) {
      round.watch?.(members)
      traced?.watch(members)
    },
    attempted(attempts) {
      shortages.take(attempts)
      round.attempted?.(attempts)
    },
    problemOf: (attempt) =>
      usualProblem(
        attempt,
        commandOf(set),
        shortages.accepts(attempt.record) ? ['short-of-cpu'] : [],
      ),
    ...(!isParallel(runOptions) && { status: (running) => statusOf(running, watch, tracing) }),
    observe(trial, turn) {
      const { arm: side, block } = trial
      const { name, partner } = turn
      return {
        ...traced?.observerOf(trial, turn),
        ...(overlaps && { probed: (probes) => void probed.set(name, { side, block, probes }) }),
        ...(goal && {
          timing: (window) => watch.time({ trial, window }, partner?.neighbourhood ?? window, goal),
        }),
      }
    },
    finished(results, position) {
      blocks.push(results)
      return round.finished?.(results, position)
    },
  }
  const { executor } = context
  await runPlan(plan, {
    ...context,
    executor: overlaps ? formingAsCpuAllows(executor, SIDES.length) : executor,
  })
  const factors = gapFactors([...probed.values()])
  const timedMs = recordsOf({ blocks }).map(({ durationS }) => 1000 * durationS)
  const windowMs = goal && timedMs.length > 0 ? mean(timedMs) : runOptions.durationMs
  const tracedMs = (tracing?.spentMs ?? 0) - tracedBeforeMs
  return {
    shortages,
    blocks,
    gapFactors: new Map([...probed].map(([id, run]) => [id, factors.get(run) ?? 1])),
    windowMs,
    overheadMs: Math.max(
      0,
      performance.now() - startedAtMs - tracedMs - runsMsOf(runOptions, windowMs),
    ),
  }
}

/** The runs of the complete blocks. */
export function recordsOf({ blocks }: Pick<MeasuredRound, 'blocks'>): RunRecord[] {
  const complete = blocks.filter((block) => block.every(({ problem }) => !problem))
  return complete.flat().flatMap(({ record }) => record ?? [])
}

/** The clusters wait for each other, so the earliest phase among them describes all. */
function statusOf(running: Running<BlockTrial>, watch: RoundWatch, tracing?: Tracing): string {
  const states = [...running.values()]
  const isIn = (phase: RunProgress['phase']): boolean => states.some((one) => one.phase === phase)
  const members = plural(sum(states.map(({ agents }) => agents)), 'member')
  const soFar = changeText(watch.logRatios)
  if (isIn('starting')) return `Starting ${members}${soFar}.`
  if (isIn('converging')) return `Waiting for ${members} to find each other${soFar}.`
  if (isIn('warming-up')) return `Warming up ${members}${soFar}.`
  if (isIn('measuring')) return `Timing ${members}${soFar}.`
  return `${tracing?.isReading ? TRACING_ACTIVITY : 'Collecting the results'}${soFar}.`
}

/**
 * Gives no verdict, because stopping manually at a favourable interim result would produce false positives. Each run's progress calls it
 * beside the timed members, so it must stay cheap.
 */
function changeText(logRatios: readonly number[]): string {
  if (logRatios.length < LARGE_CHANGE.blocks) return ''
  const { mean: estimate = 0, interval } = estimateMean(logRatios) ?? {}
  const [change, low, high] = [estimate, ...(interval ?? [])].map((one) =>
    signedPercent(Math.expm1(one)),
  )
  return `; RTT p50 so far ${change} (${low} to ${high})`
}
