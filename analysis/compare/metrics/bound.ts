/**
 * A metric's *margin* is the smallest change that is reported, and its *bound* the slowdown that a ✓ must rule out. Identical clusters
 * differ so much that ruling out the margin takes minutes, so RTT p50 has a wider bound unless `--margin` or a gate sets it.
 */
import { probit } from 'simple-statistics'
import { MARGINS } from '../../judgement/margins.ts'
import type { CompareOptions, MetricComparison } from '../../records/comparison.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { meanOfBlocks } from './block-weights.ts'
import { ALPHA } from './compare-metric.ts'
import type { MetricEstimate } from './judge.ts'

/** An estimate of this many margins is a hint, if its interval of this coverage excludes zero. */
const HINT = { margins: 0.7, coverage: 0.8 }
/**
 * The bound is one-sided, at the level that each look has for a change. A short measurement seldom has more than two looks, so those
 * get this level. A slowdown as large as the bound then gets a ✓ at any look in at most 5 % of the tries.
 */
const EARLY_ALPHA = 0.02
/** For the blocks that would decide: the one-sided level of a long measurement's looks, and the chance of a ✓. */
const LONG = { alpha: 0.01, power: 0.8 }

/** Undefined for a metric whose bound is its margin. */
export function boundOf(
  metric: Pick<MetricEstimate, 'metric' | 'role' | 'scale' | 'unit' | 'baseLevel' | 'blocks'>,
  { bound, sequential, alpha = ALPHA }: CompareOptions,
): MetricComparison['bound'] {
  const { role, scale, unit, baseLevel, blocks } = metric
  const isBounded = metric.metric === 'rtt.p50' && role === 'primary' && scale === 'ratio'
  if (bound === undefined || !isBounded || blocks.length < 2) return undefined
  const { mean, error, degrees } = meanOfBlocks(metric)
  const ofAmount = unit === 'seconds' && baseLevel ? MARGINS.rttBound.amountS / baseLevel : 0
  const limit = Math.max(bound.share, ofAmount)
  const isEarly = bound.isShort && blocks.length <= (sequential?.looks[1] ?? Infinity)
  const level = isEarly ? EARLY_ALPHA : alpha
  // A new measurement owes nothing to this estimate, so it is planned for no change.
  const errors = probit(1 - LONG.alpha) + probit(LONG.power)
  return {
    limit,
    share: bound.share,
    reached: Math.expm1(mean + studentTQuantile(1 - 2 * level, degrees) * error),
    blocksNeeded: Math.ceil(blocks.length * ((errors * error) / Math.log1p(limit)) ** 2),
  }
}

/** The flag that gives a measurement the time for so many blocks. Undefined if its pace is unknown. */
export function budgetFor(blocks: number, { bound }: CompareOptions): string | undefined {
  return bound?.blockS ? `--budget ${Math.ceil((blocks * bound.blockS) / 60)}m` : undefined
}

/** Whether an open metric may well have changed, in either direction. A single block has no error, so only its size counts. */
export function hintsAtChange(metric: MetricComparison): boolean {
  if (metric.verdict !== 'inconclusive' || metric.scale !== 'ratio' || metric.blocks.length === 0)
    return false
  const { mean, error, degrees } = meanOfBlocks(metric)
  const reach = studentTQuantile(HINT.coverage, degrees) * error
  return Math.abs(mean) > Math.max(HINT.margins * Math.log1p(metric.margin), reach)
}
