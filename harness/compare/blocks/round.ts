/** Measures one round: the blocks that start together, measure in the same window, and share one network process. */
import { sum } from 'simple-statistics'
import { gapFactors, type ProbedRun } from '../../../analysis/compare/metrics/probe-gaps.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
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
import { roughly } from '../../measurements/experiment/progress.ts'
import type { TrialResult } from '../../measurements/experiment/trial.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { RunProgress } from '../../run/run-options.ts'
import { type BlockSet, commandOf } from './block-set.ts'
import { type BlockTrial, blockTrials, type Sides } from './block-trials.ts'
import type { Shortages } from './shortage.ts'
import { runsMsOf } from './sizing.ts'

/** Two sides, and where their blocks are stored. */
export type Pairing = Sides & {
  readonly set: BlockSet
  readonly folder: string
  readonly tracesDir: string
  /** The id to pass to --resume. */
  readonly id: string
}

/** The two runs of one block. */
export type BlockResults = readonly TrialResult<BlockTrial>[]

/** The blocks from index `from` up to `to`. */
export type Round = Pick<Plan<BlockTrial>, 'admits' | 'attempted' | 'watch'> & {
  readonly from: number
  readonly to: number
  readonly durationMs: number
  readonly shortages: Shortages
  /** With `--jobs`, blocks end one by one. */
  readonly finished?: Plan<BlockTrial>['finished']
}

export type MeasuredRound = Pick<Round, 'shortages'> & {
  /** In the order in which they ended. Those that were interrupted or not admitted are missing. */
  readonly blocks: readonly BlockResults[]
  /** By run id; see `probe-gaps.ts`. */
  readonly gapFactors: ReadonlyMap<string, number>
  /** The time for starting and stopping. */
  readonly overheadMs: number
}

export async function measureRound(
  pairing: Pairing,
  round: Round,
  context: Context & { readonly executor: Executor },
): Promise<MeasuredRound> {
  const { set, folder, tracesDir, runOptions, builds } = pairing
  const { from, to, durationMs, shortages } = round
  const startedAtMs = performance.now()
  const overlaps = !isParallel(runOptions) && to - from > 1
  const sides = { builds, runOptions: { ...runOptions, durationMs } }
  const groups = blockTrials(sides, to, set.seed).slice(from)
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
    watch: round.watch,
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
    ...(!isParallel(runOptions) && { status: statusOf }),
    ...(overlaps && {
      probed: ({ arm, block }, id, probes) => void probed.set(id, { side: arm, block, probes }),
    }),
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
  return {
    shortages,
    blocks,
    gapFactors: new Map([...probed].map(([id, run]) => [id, factors.get(run) ?? 1])),
    overheadMs: Math.max(0, performance.now() - startedAtMs - runsMsOf(runOptions, durationMs)),
  }
}

/** The runs of the complete blocks. */
export function recordsOf({ blocks }: Pick<MeasuredRound, 'blocks'>): RunRecord[] {
  const complete = blocks.filter((block) => block.every(({ problem }) => !problem))
  return complete.flat().flatMap(({ record }) => record ?? [])
}

/** The clusters wait for each other, so the earliest phase among them describes all. */
function statusOf(running: Running<BlockTrial>): string {
  const states = [...running.values()]
  const inPhase = (phase: RunProgress['phase']): RunProgress | undefined =>
    states.find((state) => state.phase === phase)
  const durationMs = [...running.keys()][0]?.options.durationMs ?? 0
  const next = `then ${roughly(durationMs)} of timing`
  const members = plural(sum(states.map(({ agents }) => agents)), 'member')
  if (inPhase('starting')) return `Starting ${members}; ${next}.`
  if (inPhase('converging')) return `Waiting for ${members} to find each other; ${next}.`
  if (inPhase('warming-up')) return `Warming up ${members}; ${next}.`
  const leftMs = durationMs - (inPhase('measuring')?.elapsedMs ?? durationMs)
  if (leftMs <= 0) return 'Collecting the results.'
  return `Timing ${members}; ${roughly(Math.max(1000, leftMs))} left.`
}
