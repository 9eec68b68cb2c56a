/** Collects one metric's values from both sides and estimates the effect between them. `judge.ts` gives the verdict. */

import { mean, median } from 'simple-statistics'
import { includesBacklog, isFrom } from '../../metrics/catalogue.ts'
import {
  backlogConflict,
  lacksBacklog,
  rttSourceConflict,
} from '../../metrics/measurement-methods.ts'
import { meanOnScale, type ScaleTransform, scaleTransformOf } from '../../metrics/scale.ts'
import type {
  CompareOptions,
  MetricComparison,
  RunValues,
  Side,
  Spread,
} from '../../records/comparison.ts'
import type { Quantity } from '../../records/quantity.ts'
import { type Effect, pairedEffect, unseenEffect } from '../../statistics/effect.ts'
import { blockWeights } from './block-weights.ts'
import { seriesEffect } from './series-effect.ts'

/** The default two-sided significance level. */
export const ALPHA = 0.05

export type MetricEffect = {
  readonly quantity: Quantity
  readonly unit: MetricComparison['unit']
  readonly transform: ScaleTransform
  readonly base: Spread
  readonly candidate: Spread
  /** The mean of each side. The effect is the difference between these. */
  readonly levels: { readonly base: number | null; readonly candidate: number | null }
  /** Undefined if a side has no values, or no block has a value on both sides. */
  readonly effect: Effect | undefined
  /** Why there is no effect although both sides have values. */
  readonly conflict?: string
  readonly blocks: MetricComparison['blocks']
}

/**
 * An unfinished cost is a lower bound, so it cannot show that its side is the cheaper one. Those runs are then left out,
 * unless the other side was cut short as often, as by one `--duration`.
 */
export function effectOf(
  quantity: Quantity,
  base: Side,
  candidate: Side,
  options: CompareOptions,
): MetricEffect {
  const ofAll = estimateEffect(quantity, base, candidate, options)
  if (ofAll.effect === undefined || !includesBacklog(quantity.id)) return ofAll
  const isBaseCheaper = ofAll.effect.estimate > 0
  const [cheaper, dearer] = isBaseCheaper ? [base, candidate] : [candidate, base]
  const unfinishedIn = ({ runs }: Side): number => runs.filter(lacksBacklog).length
  if (unfinishedIn(cheaper) <= unfinishedIn(dearer)) return ofAll

  const finished = { ...cheaper, runs: cheaper.runs.filter((run) => !lacksBacklog(run)) }
  if (finished.runs.length === 0) {
    const conflict = `the ${isBaseCheaper ? 'base' : 'candidate'}'s cost is only a lower bound`
    return { ...ofAll, conflict, effect: undefined, blocks: [] }
  }
  return isBaseCheaper
    ? estimateEffect(quantity, finished, candidate, options)
    : estimateEffect(quantity, base, finished, options)
}

function conflictIn(runs: Side['runs'], metric: string): string | undefined {
  if (isFrom(metric, 'rtt')) return rttSourceConflict(runs)
  return metric === 'peers.backlog' ? backlogConflict(runs) : undefined
}

function estimateEffect(
  quantity: Quantity,
  base: Side,
  candidate: Side,
  options: CompareOptions,
): MetricEffect {
  const isNormalized = options.normalizeBy === 'bare-rtt' && quantity.scalesWithBareRtt
  const unit = isNormalized ? 'bare-rtts' : quantity.unit
  const read = valueReader(quantity.id, unit)
  const bases = valuesOf(base.runs, read)
  const candidates = valuesOf(candidate.runs, read)
  const transform = scaleTransformOf(quantity, bases, candidates, options.margin)
  const alpha = options.alpha ?? ALPHA
  const isPaired = options.design === 'interleaved'
  const blocksBy = (reader: ValueReader): Block[] =>
    isPaired ? blocksOf(base, candidate, reader, transform.toScale) : []
  // The levels are as measured. The change is free of the gaps to other clusters' probes.
  const measured = blocksBy(read)
  const blocks = quantity.id === 'rtt.p50' ? blocksBy(withoutGaps(read)) : measured
  const isRtt = isFrom(quantity.id, 'rtt')
  const weights = isRtt && isPaired ? blockWeights(blocks.map(({ runs }) => runs)) : undefined
  // An unpaired run is excluded from both the change and the levels that are reported with it.
  const [before, after] =
    blocks.length > 0
      ? [measured.map((each) => each.base), measured.map((each) => each.candidate)]
      : [bases.map(transform.toScale), candidates.map(transform.toScale)]
  const effect = isPaired
    ? pairedEffect(blocks.map(differenceIn), alpha, options.seed, weights)
    : seriesEffect(before, after, alpha, quantity, transform)
  const hasNoEvents =
    quantity.marginAbsolute !== null && [...bases, ...candidates].every((value) => value === 0)
  const levelOf = (values: readonly number[], scaled: readonly number[]): number | null => {
    // By way of logarithms, 400 allocations in every run would come out as 399.99999999999994.
    if (quantity.series && new Set(values).size === 1) return values[0] ?? null
    if (effect?.test === 'rank-sum') return transform.fromScale(median([...scaled]))
    return meanOnScale(scaled, transform, weights)
  }
  const conflict = conflictIn([...base.runs, ...candidate.runs], quantity.id)
  return {
    quantity,
    unit,
    transform,
    base: spreadOf(bases),
    candidate: spreadOf(candidates),
    levels: {
      base: levelOf(bases, before),
      candidate: levelOf(candidates, after),
    },
    effect:
      hasNoEvents && effect !== undefined
        ? unseenEffect(effect, exposureOf(quantity, base, candidate), alpha)
        : effect,
    blocks: blocks.map((each, index) => ({
      block: each.block,
      change: transform.toChange(differenceIn(each)),
      ...(weights && { weight: weights[index] }),
    })),
    ...(conflict !== undefined && { conflict, effect: undefined, blocks: [] }),
  }
}

export type ValueReader = (run: RunValues) => number | null

/** Reads a run's value of a metric in its unit; null where it was not measured, or cannot be normalized. */
export function valueReader(metric: string, unit: MetricComparison['unit']): ValueReader {
  return (run) => {
    const value = run.values[metric] ?? null
    if (value === null || !Number.isFinite(value)) return null
    if (unit !== 'bare-rtts') return value
    return run.bareRttP50S !== null && run.bareRttP50S > 0 ? value / run.bareRttP50S : null
  }
}

function withoutGaps(read: ValueReader): ValueReader {
  return (run) => {
    const value = read(run)
    return value && value / (run.gapFactor ?? 1)
  }
}

/** The values of both sides in one block, on the comparison scale. */
type Block = {
  readonly block: number
  readonly base: number
  readonly candidate: number
  readonly runs: readonly RunValues[]
}

function differenceIn({ base, candidate }: Block): number {
  return candidate - base
}

/** The blocks that have a value on both sides. Several runs of a side in one block count as their mean. */
export function blocksOf(
  base: Side,
  candidate: Side,
  read: ValueReader,
  toScale: ScaleTransform['toScale'] = (value) => value,
): Block[] {
  const blockMean = (runs: Pair['base']) => {
    const values = valuesOf(runs, read).map(toScale)
    return values.length === 0 ? undefined : mean(values)
  }
  return pairUp(base.runs, candidate.runs).pairs.flatMap((pair) => {
    const [before, after] = [blockMean(pair.base), blockMean(pair.candidate)]
    if (before === undefined || after === undefined) return []
    const runs = [...pair.base, ...pair.candidate]
    return [{ block: pair.block, base: before, candidate: after, runs }]
  })
}

export function valuesOf(runs: readonly RunValues[], read: ValueReader): number[] {
  return runs.map(read).filter((value) => value !== null)
}

/**
 * The number of opportunities for a rare event in one run: one for an event count, and one per probe for a share of
 * probes. Null if a run does not report how many probes it sent.
 */
function exposureOf({ unit }: Quantity, base: Side, candidate: Side): number | null {
  if (unit !== 'share') return 1
  const probes = [...base.runs, ...candidate.runs].map((run) => run.probes ?? null)
  const known = probes.filter((count) => count !== null)
  return known.length < probes.length || known.length === 0 ? null : mean(known)
}

export function spreadOf(values: readonly number[]): Spread {
  if (values.length === 0) return { runs: 0, median: null, low: null, high: null, values }
  return {
    runs: values.length,
    median: median([...values]),
    low: Math.min(...values),
    high: Math.max(...values),
    values,
  }
}

type Pair = {
  readonly block: number
  readonly base: readonly RunValues[]
  readonly candidate: readonly RunValues[]
}

type Pairs = {
  /** In the order of the blocks. */
  readonly pairs: readonly Pair[]
  /** Runs that have no block, or whose block has no run of the other side. */
  readonly unpaired: readonly RunValues[]
}

/** Finds the runs of two sides that were measured together, in one block. */
export function pairUp(base: readonly RunValues[], candidate: readonly RunValues[]): Pairs {
  const bases = Map.groupBy(base, ({ block }) => block)
  const candidates = Map.groupBy(candidate, ({ block }) => block)
  const pairs = [...bases].flatMap(([block, runs]) => {
    const partners = candidates.get(block)
    return block !== undefined && partners ? { block, base: runs, candidate: partners } : []
  })
  pairs.sort((a, b) => a.block - b.block)
  const paired = new Set(pairs.map(({ block }) => block))
  const isUnpaired = ({ block }: RunValues) => block === undefined || !paired.has(block)
  return { pairs, unpaired: [...base, ...candidate].filter(isUnpaired) }
}
