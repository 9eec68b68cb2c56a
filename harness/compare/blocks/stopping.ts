/**
 * When timing ends: at a verdict, when its time budget is spent, or when blocks keep being lost. A short measurement also ends when
 * nothing hints at a change. The calibration tests of this file check the error rates.
 */

import { hasLargeChange } from '../../../analysis/compare/metrics/compare-sides.ts'
import { BLOCKS_MIN, DEFAULT_MARGIN } from '../../../analysis/compare/metrics/judge.ts'
import {
  everyRoundDesign,
  FIRST_LOOK,
  sequentialDesign,
} from '../../../analysis/compare/metrics/sequential.ts'
import type { StageName } from '../../../analysis/compare/sections/checks.ts'
import { judgeMetrics, seemsRegressed } from '../../../analysis/compare/sections/judge-metrics.ts'
import { isStageDecided } from '../../../analysis/compare/sections/judge-sections.ts'
import {
  blamedSide,
  type FailureCounts,
  isSuspected,
} from '../../../analysis/judgement/failures/failed-runs.ts'
import { hasAnyMetric } from '../../../analysis/judgement/findings/assess-sides.ts'
import { missesChangedCode } from '../../../analysis/metrics/program-relation.ts'
import type { CompareOptions } from '../../../analysis/records/comparison.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { SIDES } from '../../measurements/side-names.ts'
import {
  type BlockSet,
  comparedRuns,
  isComplete,
  isShort,
  type MeasuredBlock,
  primaryMetrics,
} from './block-set.ts'
import { hintsAtGain, isDecided, type Look, mayDecideWith, rulesOutWorse } from './look.ts'
import { runsMsOf, type TimingState } from './sizing.ts'

/** With the warm-up and the explanation, a comparison then takes about five minutes at most. */
const DEFAULT_BUDGET_MS = 240_000
/** The default budget is exceeded for slow subjects, which would otherwise never get a verdict. */
const DEFAULT_BLOCKS_MIN = FIRST_LOOK + 2
/** Allows for starting and stopping the members of a long run. */
const SETUP_FACTOR = 1.5
const BLOCKS_MAX = 1000
/** A short measurement has two looks, and four while a median hints at a change. It begins no round that would end after these times. */
const SHORT = {
  unhinted: { looks: 2, ms: 50_000 },
  hinted: { looks: 4, ms: 70_000 },
}
/** A stage of `compare --all` that looks worse may exceed its budget by this much of the time that the deadline keeps spare. */
const SPARE_MS = 120_000
/** The measurement ends after this many blocks in which only one side has a primary metric. */
const ONE_SIDED_BLOCKS_MAX = 3
/** Limits on consecutive lost blocks: before the first complete block, after it, and while one side may be at fault. */
const LOST_IN_A_ROW_MAX = { atFirst: 2, later: 4, forBlame: 8 }

/**
 * Metrics that only have to be no worse, unless the user names them. The p99 is too noisy to show equivalence within
 * minutes.
 */
const BOUNDED_BY_DEFAULT = { idle: ['rtt.p99'], loaded: ['updates.latency.p99'] }

/** Where the looks are. An A/A test has one, because a noise floor must not depend on where the test happened to stop. */
const DESIGNS = {
  atTheEnd: (planned: number) => ({ looks: [planned], alpha: undefined }),
  growing: sequentialDesign,
  everyRound: everyRoundDesign,
} as const

export type Spacing = keyof typeof DESIGNS

/** Plans the blocks for a time budget. `firstRound` is the number of complete blocks that the first round gave. */
export function planWithin(
  budgetMs: number | undefined,
  blockMs: number,
  spacing: Spacing,
  blocksAtOnce = 1,
  firstRound = blocksAtOnce,
): Pick<BlockSet, 'planned' | 'sequential'> {
  const blocksInBudget = 2 * Math.floor((budgetMs ?? DEFAULT_BUDGET_MS) / blockMs / 2)
  const minBlocks = budgetMs === undefined ? DEFAULT_BLOCKS_MIN : 2
  const planned = Math.min(
    BLOCKS_MAX,
    Math.max(minBlocks, blocksInBudget, blocksAtOnce, firstRound),
  )
  const { looks, alpha } = DESIGNS[spacing](planned, blocksAtOnce, firstRound)
  return { planned, sequential: { looks, alpha, budgetMs } }
}

/**
 * The time that a command's deadline allows for its blocks. A subject with long runs needs more than the default budget.
 * That follows from the plan, and not from the warm-up's duration, which a busy machine would inflate.
 */
export function measuringMs(
  budgetMs: number | undefined,
  { warmupMs, durationMs, isDuet }: Pick<BlockRunOptions, 'warmupMs' | 'durationMs' | 'isDuet'>,
  blocksAtOnce = 1,
): number {
  const blockMs = runsMsOf({ isDuet }, (warmupMs + durationMs) * SETUP_FACTOR)
  return (
    budgetMs ?? Math.max(DEFAULT_BUDGET_MS, Math.ceil(DEFAULT_BLOCKS_MIN / blocksAtOnce) * blockMs)
  )
}

/** The number of blocks to overlap from index `from` on. They end at the next look, so that a verdict wastes none of them. */
export function nextRoundSize(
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
  set: Partial<Pick<BlockSet, 'sequential' | 'options' | 'criteria' | 'msPerBlock'>>,
  primary: readonly string[] | undefined,
  bound?: number,
): Pick<CompareOptions, 'alpha' | 'sequential' | 'bounded' | 'bound'> {
  const { sequential, options, criteria, msPerBlock } = set
  const share = bound && criteria?.bound
  return {
    ...(share && {
      bound: { share, isShort: isShort(set), ...(msPerBlock && { blockS: msPerBlock / 1000 }) },
    }),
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

export type Progress = {
  readonly blocks: readonly MeasuredBlock[]
  readonly failures: FailureCounts
  /** Undefined for the later stages of `--all`, and without a complete block. */
  readonly look: Look | undefined
  /** The time since the measurement was started or resumed. `blockMs` is the mean duration of a block, or of those that overlap. */
  readonly elapsedMs: number
  readonly blockMs: number
}

/** Returns why the measurement should stop, or undefined while more blocks are needed. */
export function reasonToStop(set: BlockSet, progress: Progress): BlockSet['stopped'] {
  const { sequential, criteria } = set
  const { blocks, failures, look, elapsedMs, blockMs } = progress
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
  const ofLook = look && reasonOfLook(set, look, progress)
  if (ofLook) return ofLook
  const isBudgetSpent = elapsedMs + blockMs > (sequential.budgetMs ?? DEFAULT_BUDGET_MS)
  const hasEnough = sequential.budgetMs !== undefined || complete.length >= DEFAULT_BLOCKS_MIN
  return blocks.length >= set.planned || (isBudgetSpent && hasEnough) ? 'budget' : undefined
}

function reasonOfLook(set: BlockSet, look: Look, progress: Progress): BlockSet['stopped'] {
  const { looks = [], alpha, budgetMs } = set.sequential ?? {}
  const { failures } = progress
  const count = progress.blocks.filter(isComplete).length
  const isLook = looks.includes(count)
  const isLarge =
    alpha !== undefined && count < FIRST_LOOK && look.timings.metrics.some(hasLargeChange)
  if ((isLook || isLarge) && isDecided(look, failures)) return 'decided'
  // The changed code is not in the program, so no further block can measure it.
  if (isLook && missesChangedCode(set.executed?.base, set.executed?.candidate)) return 'decided'
  if (isSuspected(failures)) return undefined
  if (isShort(set)) return reasonToEndShort(set, count, look, progress)
  if (!isLook) return undefined
  // A gain is awaited only if there is a hint of one, and never on a machine that allows no RTT.
  const awaitsGain = hintsAtGain(look) && look.timings.rttPreventedBy !== 'machine'
  if (rulesOutWorse(look) && !awaitsGain) return 'decided'
  // A slow subject's last blocks are beyond the budget, and so must have a prospect.
  const isSlow = budgetMs === undefined && set.planned === DEFAULT_BLOCKS_MIN
  return isSlow && !mayDecideWith(look, 2 * set.planned) ? 'budget' : undefined
}

/** Undefined while a tail or a leak denies the ✓, which gets all the time of a gate. On a machine that is short of CPU, tails are noise. */
function shortLimitOf(
  look: Look,
  blocks: readonly Pick<MeasuredBlock, 'isShortOfCpu'>[],
): typeof SHORT.hinted | undefined {
  const isStarved = 2 * blocks.filter(({ isShortOfCpu }) => isShortOfCpu).length > blocks.length
  if (look.blamesMoreThanMedian) return isStarved ? SHORT.hinted : undefined
  return look.hasHint || look.hasSuspicion ? SHORT.hinted : SHORT.unhinted
}

/** The longest time for which blocks will be measured, as far as `look` tells. */
export function shortMs(set: BlockSet, look: Look | undefined): number | undefined {
  return isShort(set) && look && shortLimitOf(look, set.blocks) ? SHORT.hinted.ms : undefined
}

function reasonToEndShort(
  { sequential, blocksAtOnce = 1 }: BlockSet,
  count: number,
  look: Look,
  { blocks, elapsedMs, blockMs }: Progress,
): BlockSet['stopped'] {
  if (rulesOutWorse(look)) return 'decided'
  const limit = shortLimitOf(look, blocks)
  if (limit === undefined) return undefined
  const isHinted = limit === SHORT.hinted
  const isHopeless = !look.mayPass && !isHinted && count > 1
  if (isHopeless) return 'decided'
  const { looks = [] } = sequential ?? {}
  // Before the first look there can be no verdict, so that is worth a longer wait, and any wait after a hint.
  const roundsToLook = Math.ceil(((looks[0] ?? 0) - count) / blocksAtOnce)
  const isTimeUp =
    roundsToLook > 0
      ? !isHinted && count > 1 && elapsedMs + roundsToLook * blockMs > SHORT.hinted.ms
      : elapsedMs + blockMs > limit.ms
  return isTimeUp || count >= (looks[limit.looks - 1] ?? Infinity) ? 'budget' : undefined
}

/** What the `complete` blocks leave open. A bisection has looks of its own. */
export function stateOfTiming(
  set: BlockSet,
  complete: readonly MeasuredBlock[],
  look: Look | undefined,
  hasOwnLooks: boolean,
): TimingState {
  if (hasOwnLooks) return complete.length < BLOCKS_MIN ? 'undecided' : 'suspect'
  if (set.sequential?.alpha === undefined || set.criteria?.stage) return 'fixed-count'
  if (complete.length < FIRST_LOOK || look === undefined) return 'undecided'
  return look.suspectsMoreThanMedian ? 'suspect' : 'median'
}

/** A stage of `compare --all` always gets the blocks that a verdict needs. */
function reasonToEndStage(
  set: BlockSet,
  stage: StageName,
  progress: Progress,
): BlockSet['stopped'] {
  const { blocks, failures, look, elapsedMs, blockMs } = progress
  const { sequential, criteria, planned } = set
  const runs = comparedRuns(blocks)
  const count = runs.base.length
  const isLook = sequential?.looks.includes(count)
  const margin = criteria?.margin ?? DEFAULT_MARGIN
  // The plain command would go on, because a row looks worse.
  const isSuspect = look?.hasSuspicion && !look.hasRegression
  if (isLook && isStageDecided(stage, { ...runs, failures }, margin) && !isSuspect) return 'decided'
  const overrunMs = elapsedMs + blockMs - (sequential?.budgetMs ?? Number.POSITIVE_INFINITY)
  const isBudgetSpent =
    overrunMs > SPARE_MS ||
    (overrunMs > 0 && !judgeMetrics(stage, runs, margin).some(seemsRegressed) && !isSuspect)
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
