/** Measures one round: the blocks that start together, measure in the same window, and share one network process. */
import { mean, sum } from 'simple-statistics'
import { gapFactors, type ProbedRun } from '../../../analysis/compare/metrics/probe-gaps.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { NEVER, onAbort } from '../../machine/wait.ts'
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
import { type BlockSet, commandOf } from './block-set.ts'
import { type BlockTrial, blockTrials, type Sides } from './block-trials.ts'
import { watchOverload } from './overload.ts'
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
}

/** The blocks of a later stage, which start with the first round if there is room for them. */
export interface Bystander {
  readonly blocks: number
  /** Resolves when their members listen. */
  start(pairing: Pairing): Promise<void>
  dismiss(): Promise<void>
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
  /** The answer of the earlier blocks, for the status line. */
  readonly soFar?: string | undefined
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
  /** What ended it before its time. After an overload it has no blocks. */
  readonly endedBy?: 'interruption' | 'overload' | undefined
}

/** After an interruption, the runs have this long to stop and store what they have timed. */
const STORING_MS = 3500

export async function measureRound(
  pairing: Pairing,
  round: Round,
  context: Context & { readonly executor: Executor },
): Promise<MeasuredRound> {
  const { set, folder, tracesDir, runOptions } = pairing
  const { from, to, goal, shortages } = round
  const startedAtMs = performance.now()
  const overlaps = !isParallel(runOptions) && to - from > 1
  using timers = new DisposableStack()
  const watch = new RoundWatch(round.earlier ?? [], context.signal)
  const overload = overlaps ? timers.use(watchOverload()).signal : NEVER
  const stop = new AbortController()
  timers.use(
    onAbort(context.signal, () => {
      if (watch.hasTimed) timers.use(setTimeout(() => stop.abort(), STORING_MS))
      else stop.abort()
    }),
  )
  const groups = blockTrials(pairing, to, set.seed).slice(from)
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
    ...(!isParallel(runOptions) && { status: (running) => statusOf(running, round.soFar) }),
    observe(trial, turn) {
      const { arm: side, block } = trial
      const { name, partner } = turn
      return {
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
    signal: AbortSignal.any([stop.signal, overload]),
    executor: overlaps ? formingAsCpuAllows(executor, SIDES.length) : executor,
  })
  const factors = gapFactors([...probed.values()])
  const timedMs = recordsOf({ blocks }).map(({ durationS }) => 1000 * durationS)
  const windowMs = goal && timedMs.length > 0 ? mean(timedMs) : runOptions.durationMs
  const isOverloaded = overload.aborted && blocks.length === 0
  return {
    shortages,
    blocks,
    endedBy: context.signal.aborted ? 'interruption' : isOverloaded ? 'overload' : undefined,
    gapFactors: new Map([...probed].map(([id, run]) => [id, factors.get(run) ?? 1])),
    windowMs,
    overheadMs: Math.max(0, performance.now() - startedAtMs - runsMsOf(runOptions, windowMs)),
  }
}

/** The runs of the complete blocks. */
export function recordsOf({ blocks }: Pick<MeasuredRound, 'blocks'>): RunRecord[] {
  const complete = blocks.filter((block) => block.every(({ problem }) => !problem))
  return complete.flat().flatMap(({ record }) => record ?? [])
}

/** The clusters wait for each other, so the earliest phase among them describes all. */
function statusOf(running: Running<BlockTrial>, answer: string | undefined): string {
  const states = [...running.values()]
  const isIn = (phase: RunProgress['phase']): boolean => states.some((one) => one.phase === phase)
  const members = plural(sum(states.map(({ agents }) => agents)), 'member')
  const soFar = answer ? `; so far, ${answer}` : ''
  if (isIn('starting')) return `Starting ${members}${soFar}.`
  if (isIn('converging')) return `Waiting for ${members} to find each other${soFar}.`
  if (isIn('warming-up')) return `Warming up ${members}${soFar}.`
  if (isIn('measuring')) return `Timing ${members}${soFar}.`
  return `Collecting the results${soFar}.`
}
