/** When a comparison ends early: at a verdict, when its time budget is spent, or when blocks keep being lost. */

import { settle } from '../../../analysis/compare/judgement/comparison.ts'
import { compareSides } from '../../../analysis/compare/metrics/compare-sides.ts'
import { DEFAULT_MARGIN } from '../../../analysis/compare/metrics/judge.ts'
import { reachesMargin } from '../../../analysis/compare/metrics/leaning.ts'
import { FIRST_LOOK, sequentialDesign } from '../../../analysis/compare/metrics/sequential.ts'
import type { StageName } from '../../../analysis/compare/sections/checks.ts'
import { judgeMetrics, seemsRegressed } from '../../../analysis/compare/sections/judge-metrics.ts'
import { isStageDecided } from '../../../analysis/compare/sections/judge-sections.ts'
import {
  blamedSide,
  type FailureCounts,
  isSuspected,
} from '../../../analysis/judgement/failures/failed-runs.ts'
import { hasAnyMetric, isMostlySpoiled } from '../../../analysis/judgement/findings/assess-sides.ts'
import type {
  CompareOptions,
  MetricComparison,
  Side,
} from '../../../analysis/records/comparison.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import {
  type BlockSet,
  comparedRuns,
  isComplete,
  type MeasuredBlock,
  primaryMetrics,
  runsOf,
} from './block-set.ts'

/** With the warm-up and the explanation, a comparison then takes about five minutes at most. */
const DEFAULT_BUDGET_MS = 240_000
/** The default budget is exceeded for slow subjects, which would otherwise never get a verdict. */
const DEFAULT_BLOCKS_MIN = FIRST_LOOK + 2
/** Each further look would lower the significance level of all, for a case that is hardly ever decided. */
const DEFAULT_BLOCKS_MAX = 96
/** Allows for starting and stopping the members of a long run. */
const SETUP_FACTOR = 1.5
const BLOCKS_MAX = 1000
/** A stage of `compare --all` that looks worse may exceed its budget by this much of the time that the deadline keeps spare. */
const SPARE_MS = 120_000
/** Two-sided, so about one no-op in ten gets a further look. */
const HINT_P_MAX = 0.2
/** The measurement ends after this many blocks in which only one side has a primary metric. */
const ONE_SIDED_BLOCKS_MAX = 3
/** Limits on consecutive lost blocks: before the first complete block, after it, and while one side may be at fault. */
const LOST_IN_A_ROW_MAX = { atFirst: 2, later: 4, forBlame: 8 }

/**
 * Metrics that only have to be no worse, unless the user names them. The p99 is too noisy to show equivalence within
 * minutes.
 */
const BOUNDED_BY_DEFAULT = { idle: ['rtt.p99'], loaded: ['updates.latency.p99'] }

/**
 * Plans the blocks for a time budget. An A/A test is analyzed only once, at the end, because a noise floor must not
 * depend on where the test happened to stop.
 */
export function planWithin(
  budgetMs: number | undefined,
  blockMs: number,
  isSelf: boolean,
  blocksAtOnce = 1,
): Pick<BlockSet, 'planned' | 'sequential'> {
  const blocksInBudget = 2 * Math.floor((budgetMs ?? DEFAULT_BUDGET_MS) / blockMs / 2)
  const minBlocks = budgetMs === undefined ? DEFAULT_BLOCKS_MIN : 2
  const maxBlocks = budgetMs === undefined ? DEFAULT_BLOCKS_MAX : BLOCKS_MAX
  const planned = Math.min(maxBlocks, Math.max(minBlocks, blocksInBudget))
  const { looks, alpha } = isSelf
    ? { looks: [planned], alpha: undefined }
    : sequentialDesign(planned, blocksAtOnce)
  return { planned, sequential: { looks, alpha, budgetMs } }
}

/**
 * The time that a command's deadline allows for its blocks. A subject with long runs needs more than the default budget.
 * That follows from the plan, and not from the warm-up's duration, which a busy machine would inflate.
 */
export function measuringMs(
  budgetMs: number | undefined,
  { warmupMs, durationMs, isDuet }: Pick<BlockRunOptions, 'warmupMs' | 'durationMs' | 'isDuet'>,
): number {
  const blockMs = (isDuet ? 1 : 2) * (warmupMs + durationMs) * SETUP_FACTOR
  return budgetMs ?? Math.max(DEFAULT_BUDGET_MS, DEFAULT_BLOCKS_MIN * blockMs)
}

/** The number of blocks to overlap from index `from` on. They end at the next look, so that a verdict wastes none of them. */
export function nextBatchSize(
  { blocks, sequential }: Pick<BlockSet, 'blocks' | 'sequential'>,
  from: number,
  blocksAtOnce: number,
): number {
  const complete = blocks.filter((one) => one.block <= from && isComplete(one)).length
  const look = sequential?.looks.find((count) => count > complete)
  if (look === undefined) return blocksAtOnce
  const batches = Math.ceil((look - complete) / blocksAtOnce)
  return Math.ceil((look - complete) / batches)
}

/** Returns the comparison options that follow from the measurement's design, such as its significance level. */
export function designOptions(
  { sequential, options }: Partial<Pick<BlockSet, 'sequential' | 'options'>>,
  primary: readonly string[] | undefined,
): Pick<CompareOptions, 'alpha' | 'sequential' | 'bounded'> {
  return {
    ...(sequential?.alpha !== undefined && {
      alpha: sequential.alpha,
      sequential: { looks: sequential.looks },
    }),
    ...(options?.['isSized'] === true &&
      primary === undefined && {
        bounded: BOUNDED_BY_DEFAULT[options['updates'] ? 'loaded' : 'idle'],
      }),
  }
}

/** What the user needs from the timings, whatever the counts show. */
export type Demands = {
  /** Equivalence must be shown within the margin: with `--fail-on inconclusive`, `--margin` or `--budget`. */
  readonly needsProof?: boolean | undefined
  /** `--fail-on regression` reads only the primary metrics, so a counted regression does not settle it. */
  readonly gatesOnTimings?: boolean | undefined
}

/** Whether stored blocks were measured for as long as this request would measure them. */
export function answersRequest(
  { criteria }: Pick<BlockSet, 'criteria'>,
  demands: Demands,
): boolean {
  if (criteria?.settlesFor === undefined) return true
  return !demands.needsProof && (criteria.settlesFor === 'bound' || !demands.gatesOnTimings)
}

export type Progress = {
  readonly blocks: readonly MeasuredBlock[]
  readonly failures: FailureCounts
  /** The time since the measurement was started or resumed. `blockMs` is the mean duration of a block, or of those that overlap. */
  readonly elapsedMs: number
  readonly blockMs: number
}

/** Returns why the measurement should stop, or undefined while more blocks are needed. */
export function reasonToStop(set: BlockSet, progress: Progress): BlockSet['stopped'] {
  const { sequential, criteria, seed } = set
  const { blocks, failures, elapsedMs, blockMs } = progress
  if (blamedSide(failures) === 'candidate') return 'decided'
  if (sequential === undefined) return undefined
  if (criteria?.stage) return reasonToEndStage(set, criteria.stage, progress)
  const complete = blocks.filter(isComplete)
  const records = complete.flatMap((block) => SIDES.flatMap((side) => block[side] ?? []))
  const primary = primaryMetrics(set, complete)
  const hasPrimaryMetric = (run: RunRecord | undefined): boolean => hasAnyMetric(run, primary)
  const isMeasured = complete.some(
    ({ base, candidate }) => hasPrimaryMetric(base) && hasPrimaryMetric(candidate),
  )
  // RTTs that are inferred from packets can be missing from a single run.
  const blocksBeforeGivingUp = records.some(hasPrimaryMetric) ? ONE_SIDED_BLOCKS_MAX : 1
  if (complete.length >= blocksBeforeGivingUp && !isMeasured && !isSuspected(failures))
    return 'unmeasurable'
  if (sequential.looks.includes(complete.length)) {
    // More blocks will not decide a metric that swimbench failed to measure in most runs of a side.
    const measurable = primary.filter((id) => !isMostlySpoiled(comparedRuns(complete), id))
    const base = sideOf('base', complete, measurable)
    const timings = compareSides(base, sideOf('candidate', complete, measurable), {
      margin: criteria?.margin ?? DEFAULT_MARGIN,
      normalizeBy: criteria?.normalizeBy ?? 'none',
      primary: measurable,
      seed,
      design: 'interleaved',
      ...designOptions(set, criteria?.primary),
    })
    const settled = settle(timings, { failures })
    // More blocks cannot help once the failures have been attributed.
    const isAttributed = timings.verdict !== 'inconclusive' && settled.failures?.blamed
    const isPassing = settled.verdict === 'equivalent' || settled.verdict === 'improvement'
    const isSettled = isPassing
      ? !timings.metrics.some(mayBeWorse)
      : settled.verdict === 'regression'
    if (isSettled || isAttributed) return 'decided'
  }
  const isBudgetSpent = elapsedMs + blockMs > (sequential.budgetMs ?? DEFAULT_BUDGET_MS)
  const hasEnough = sequential.budgetMs !== undefined || complete.length >= DEFAULT_BLOCKS_MIN
  return blocks.length >= set.planned || (isBudgetSpent && hasEnough) ? 'budget' : undefined
}

/**
 * A p99 need not be shown equivalent, and the median is often settled before a slower tail is significant. A hint of one
 * therefore earns another look. The significance level already allows for every look, so that adds no false claims.
 */
function mayBeWorse(metric: MetricComparison): boolean {
  const { verdict, better, change, p } = metric
  const isWorse = (change ?? 0) > 0 === (better === 'lower')
  return verdict === 'inconclusive' && isWorse && reachesMargin(metric) && (p ?? 1) <= HINT_P_MAX
}

/** A stage of `compare --all` always gets the blocks that a verdict needs. */
function reasonToEndStage(
  { sequential, criteria, planned }: BlockSet,
  stage: StageName,
  progress: Progress,
): BlockSet['stopped'] {
  const { blocks, failures, elapsedMs, blockMs } = progress
  const runs = comparedRuns(blocks)
  const count = runs.base.length
  const isLook = sequential?.looks.includes(count)
  const margin = criteria?.margin ?? DEFAULT_MARGIN
  if (isLook && isStageDecided(stage, { ...runs, failures }, margin)) return 'decided'
  const overrunMs = elapsedMs + blockMs - (sequential?.budgetMs ?? Number.POSITIVE_INFINITY)
  const isBudgetSpent =
    overrunMs > SPARE_MS ||
    (overrunMs > 0 && !judgeMetrics(stage, runs, margin).some(seemsRegressed))
  const hasEnough = count >= (sequential?.looks[0] ?? planned)
  return blocks.length >= planned || (isBudgetSpent && hasEnough) ? 'budget' : undefined
}

/**
 * Whether to give up after consecutive lost blocks. If one side seems to be at fault, the measurement continues longer,
 * to collect enough evidence to attribute the failures to that side.
 */
export function shouldAbandon({ blocks, failures }: Progress, lostInARow: number): boolean {
  const { atFirst, later, forBlame } = LOST_IN_A_ROW_MAX
  const [better, worse] = [failures.base, failures.candidate].sort((a, b) => a.failed - b.failed)
  const isOneSided =
    better && worse && worse.failed >= lostInARow && 2 * better.failed <= worse.failed
  if (isOneSided && !blamedSide(failures)) return lostInARow >= forBlame
  return lostInARow >= (blocks.some(isComplete) ? later : atFirst)
}

/** Returns a side with only the primary metrics, because judging the other metrics would delay the next block. */
function sideOf(
  label: SideName,
  blocks: readonly MeasuredBlock[],
  primary: readonly string[],
): Side {
  const runs = runsOf(blocks, label).map(({ values: run }) => ({
    ...run,
    values: Object.fromEntries(primary.map((id) => [id, run.values[id] ?? null])),
  }))
  return { label, runs }
}
