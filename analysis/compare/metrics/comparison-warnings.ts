/** The warnings about a comparison, each with advice. */

import { linearRegression, mean } from 'simple-statistics'
import { firstFew, formatDuration, formatPercent, plural } from '../../formatting/format.ts'
import { isChange } from '../../judgement/rule.ts'
import { METRICS } from '../../metrics/catalogue.ts'
import { circumstanceName, circumstanceText } from '../../metrics/circumstances.ts'
import { BARE_RTT_MOVED_RATIO } from '../../metrics/latency/bare-rtt.ts'
import { methodWarnings } from '../../metrics/measurement-methods.ts'
import { when } from '../../metrics/record-warnings.ts'
import type {
  Circumstances,
  CompareOptions,
  MetricComparison,
  RunValues,
  Side,
} from '../../records/comparison.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { outliersOf } from '../../statistics/outliers.ts'
import { trendOf } from '../../statistics/trend.ts'
import { budgetFor } from './bound.ts'
import { pairUp, valueReader } from './compare-metric.ts'
import { MACHINE_CHANGED } from './judge-metric.ts'
import { hasPercentiles, isSuite, runsNeeded, seriesCount } from './series-rules.ts'
import { dependenceWarnings, directionWarnings } from './series-warnings.ts'

type Rule = (input: ComparisonInput) => readonly Finding[]

/** In the order in which the warnings are shown. */
const RULES: readonly Rule[] = [
  nothingMeasured,
  ({ base, candidate }) => methodWarnings([base, candidate]),
  tooFewRuns,
  ({ metrics }) => [...directionWarnings(metrics), ...dependenceWarnings(metrics)],
  notAllBlocks,
  differingConditions,
  dirtyTrees,
  notInterleaved,
  (input) => primaryOf(input).flatMap((one) => [...drift(input, one), ...effectDrift(one)]),
  bareRttMoved,
  bareRttDiffers,
  withoutBareRtt,
  unpairedRuns,
  unbalancedOrder,
  missingValues,
  zeros,
  noisyBlocks,
  outliers,
  normalized,
]

export function comparisonWarnings(input: ComparisonInput): Finding[] {
  return RULES.flatMap((rule) => rule(input))
}

function nothingMeasured({ metrics, options }: ComparisonInput): Finding[] {
  const measured = new Set(metrics.map(({ metric }) => metric))
  return options.primary
    .filter((id) => !measured.has(id))
    .map((id) => ({
      code: 'primary-not-measured',
      message: `no run of either side has ${id}: it is excluded from the verdict`,
      advice:
        'Use a longer --duration or a shorter --probe-interval, or choose other metrics with --primary.',
    }))
}

function tooFewRuns({ base, candidate, metrics, options }: ComparisonInput): Finding[] {
  const isPaired = options.design === 'interleaved'
  const count = isPaired
    ? pairUp(base.runs, candidate.runs).pairs.length
    : Math.min(base.runs.length, candidate.runs.length)
  const needed = runsNeeded(metrics[0])
  const more = budgetFor(2 * needed, options) ?? '--blocks 10'
  return when(
    count < needed && !metrics.some(({ role, verdict }) => role === 'primary' && isChange(verdict)),
    'too-few-runs',
    `${isPaired ? plural(count, 'block') : `${plural(count, 'run')} on the smaller side`}: a verdict needs at least ${needed}`,
    metrics[0]?.series ? 'Measure more runs.' : `Measure more: ${more}.`,
  )
}

/** Stopping as soon as the numbers look good can turn noise into a finding. */
function notAllBlocks({ base, candidate, options }: ComparisonInput): Finding[] {
  const { plannedBlocks = 0 } = options
  const { length } = pairUp(base.runs, candidate.runs).pairs
  return when(
    length < plannedBlocks,
    'before-the-end',
    `${length} of ${plural(plannedBlocks, 'planned block')} were measured: stopping early makes a false verdict more likely`,
    'Finish the planned blocks with --resume.',
  )
}

function unpairedRuns({ base, candidate, options }: ComparisonInput): Finding[] {
  if (options.design !== 'interleaved') return []
  const { unpaired } = pairUp(base.runs, candidate.runs)
  return when(
    unpaired.length > 0,
    'unpaired-runs',
    `${plural(unpaired.length, 'run')} excluded because the other run of the block is missing (${runIdsText(unpaired)})`,
    'Check why the missing runs failed.',
  )
}

/** If the base runs first in as many blocks as the candidate, a drift within blocks slows both alike. */
function unbalancedOrder({ base, candidate, options }: ComparisonInput): Finding[] {
  if (options.design !== 'interleaved') return []
  const { pairs } = pairUp(base.runs, candidate.runs)
  const first = pairs.filter((pair) => pair.base.some(({ order }) => order === 'first')).length
  const second = pairs.filter((pair) => pair.base.some(({ order }) => order === 'second')).length
  return when(
    Math.abs(first - second) > Math.max(1, 0.2 * pairs.length),
    'unbalanced-order',
    `the base ran first in ${plural(first, 'block')} and second in ${second}: a drift within blocks does not cancel out`,
    'Finish the blocks that were planned: their order is balanced.',
  )
}

function missingValues(input: ComparisonInput): Finding[] {
  // Each series of a suite has its own number of runs.
  if (isSuite(input.metrics) || hasPercentiles(input.metrics)) return []
  const runs = input.base.runs.length + input.candidate.runs.length
  return primaryOf(input).flatMap(({ title, base, candidate }) =>
    when(
      base.runs + candidate.runs < runs,
      'missing-values',
      `${plural(runs - base.runs - candidate.runs, 'run')} of ${runs} had no ${title} and did not count for that metric`,
      'Use a longer --duration or a shorter --probe-interval for more samples.',
    ),
  )
}

function zeros({ metrics }: ComparisonInput): Finding[] {
  const absoluteMetrics = metrics.filter(
    ({ scale, metric }) =>
      scale === 'difference' && METRICS.some((m) => m.id === metric && m.marginAbsolute === null),
  )
  return when(
    absoluteMetrics.length > 0,
    'zeros',
    `${titlesText(absoluteMetrics)}: some runs measured zero, so the change is absolute, not a percentage`,
    'The margin is relative to the median of the base.',
  )
}

/** A block with less than this weight was clearly disturbed. */
const NOISY_WEIGHT = 0.25

function isNoisy({ weight = 1 }: MetricComparison['blocks'][number]): boolean {
  return weight < NOISY_WEIGHT
}

function noisyBlocks(input: ComparisonInput): Finding[] {
  const { blocks = [] } = primaryOf(input).find((metric) => metric.blocks.some(isNoisy)) ?? {}
  return when(
    blocks.length > 0,
    'noisy-blocks',
    `RTT varied widely on both sides in ${blocks.filter(isNoisy).length} of ${plural(blocks.length, 'block')}, which count less`,
    'The result describes the quieter blocks. A quiet machine needs fewer.',
  )
}

function outliers(input: ComparisonInput): Finding[] {
  if (hasPercentiles(input.metrics)) return []
  const affected = primaryOf(input)
    .map((metric) => ({ metric, runs: outlyingRuns(metric, input) }))
    .filter(({ runs }) => runs.length > 0)
  const metrics = affected.map(({ metric }) => metric)
  const messages = isSuite(metrics)
    ? [`${seriesCount(metrics)} have outliers (${titlesText(metrics, 2)})`]
    : affected.map(
        ({ metric, runs }) =>
          `${metric.title} is an outlier in ${plural(runs.length, 'run')} (${firstFew(runs, 3)})`,
      )
  return messages.map((message) => ({
    code: 'outliers',
    message: `${message}; no run was excluded`,
    advice: 'If machine load was the cause, measure again on a quiet machine.',
  }))
}

/** The names of the runs. Both sides number their samples alike, so those get their side's label. */
function outlyingRuns(metric: MetricComparison, input: ComparisonInput): string[] {
  const noisy = metric.blocks.filter(isNoisy).map(({ block }) => block)
  const read = valueReader(metric.metric, metric.unit)
  return [input.base, input.candidate].flatMap(({ label, runs }) => {
    const measuredRuns = runs.filter(
      (run) => read(run) !== null && !noisy.some((one) => one === run.block),
    )
    const values = measuredRuns.map((run) => read(run) ?? 0)
    const scaled = metric.scale === 'ratio' ? values.map(Math.log) : values
    return outliersOf(scaled)
      .flatMap((index) => measuredRuns[index] ?? [])
      .map(({ id }) => (metric.series ? `${id} of ${label}` : id))
  })
}

function normalized({ options, metrics }: ComparisonInput): Finding[] {
  const divided = metrics.filter(({ unit }) => unit === 'bare-rtts')
  return when(
    options.normalizeBy === 'bare-rtt',
    'normalized',
    `RTT metrics were divided by the baseline RTT of their run (${titlesText(divided)})`,
    `Changes of ${formatPercent(options.margin)} refer to multiples of the baseline RTT, not to seconds, and include its noise.`,
  )
}

type Value = Circumstances[string]

/** These change the speed. The host and its memory differ between equal CI runners, and the cores may be what is compared. */
const MACHINE_KEYS = ['cpuModel', 'platform', 'arch']

/** Warns about conditions that differ between the sides or within one side, since either can distort the result. */
function differingConditions({ base, candidate, options }: ComparisonInput): Finding[] {
  const isInterleaved = options.design === 'interleaved'
  const keys = new Set(
    [...base.runs, ...candidate.runs].flatMap(({ circumstances }) =>
      Object.keys(circumstances ?? {}),
    ),
  )
  return [...keys].flatMap((key) => {
    const [baseValues, candidateValues] = [valuesOf(key, base.runs), valuesOf(key, candidate.runs)]
    const isOneEach = baseValues.length === 1 && candidateValues.length === 1
    // Interleaved runs get the same options, so their programs are what is compared. Releases name them differently.
    if (isInterleaved && (key === 'implementation' || (key === 'transport' && isOneEach))) return []
    // A busy block loses the priority on both sides, and rounds differ in length. Neither can explain a change.
    const mayVary = key === 'realtime' || key === 'requestedDurationS'
    if (isInterleaved && mayVary && isEqualWithinBlocks(key, base, candidate)) return []
    const valuesText = (values: readonly Value[]) =>
      values.map((value) => circumstanceText(key, value)).join(' and ') || 'nothing'
    return when(
      new Set([...baseValues, ...candidateValues]).size > 1,
      MACHINE_KEYS.includes(key) ? 'different-machines' : `different-${kebabCase(key)}`,
      `${circumstanceName(key)} differs: ${base.label} has ${valuesText(baseValues)}, ${candidate.label} has ${valuesText(candidateValues)}`,
      'This may explain the change. Compare runs that differ only in the build.',
    )
  })
}

function isEqualWithinBlocks(key: string, base: Side, candidate: Side): boolean {
  const { pairs } = pairUp(base.runs, candidate.runs)
  return pairs.every((pair) => valuesOf(key, [...pair.base, ...pair.candidate]).length <= 1)
}

/** The distinct values of one condition. */
function valuesOf(key: string, runs: readonly RunValues[]): Value[] {
  return [...new Set(runs.flatMap(({ circumstances }) => circumstances?.[key] ?? []))]
}

/** `settings.probeIntervalS` → `settings-probe-interval-s`. */
function kebabCase(key: string): string {
  return key
    .replace('.', '-')
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .toLowerCase()
}

function dirtyTrees({ base, candidate, options }: ComparisonInput): Finding[] {
  // In a measurement, the uncommitted changes are what the user asked to measure.
  if (options.design === 'interleaved') return []
  return [base, candidate].flatMap(({ label, runs }) => {
    const dirty = runs.filter((run) => run.dirty === true)
    return when(
      dirty.length > 0,
      'dirty-tree',
      `${plural(dirty.length, 'run')} of ${label} had uncommitted changes (${runIdsText(dirty)})`,
      'Commit first, so that the result can be reproduced.',
    )
  })
}

/**
 * The significance level of the trend tests. Each metric gets up to three tests, so at 5 % noise alone would often
 * raise a warning.
 */
const P_MAX = 0.01

function notInterleaved({ metrics, options }: ComparisonInput): Finding[] {
  return when(
    options.design === 'recorded',
    'drift-not-excluded',
    'the runs were not interleaved, so a change in machine load can look like a change in the build',
    metrics[0]?.series
      ? 'Let the two sides take turns when you measure them.'
      : 'Measure two commits with swimbench compare, which interleaves their runs.',
  )
}

/** Tests for a trend over time: across blocks with both sides together, or within each side if there are no blocks. */
function drift({ base, candidate, options }: ComparisonInput, metric: MetricComparison): Finding[] {
  const read = valueReader(metric.metric, metric.unit)
  const levels =
    options.design === 'interleaved'
      ? [pairUp(base.runs, candidate.runs).pairs.map((pair) => [...pair.base, ...pair.candidate])]
      : [base, candidate].map(({ runs }) => byTime(runs).map((run) => [run]))
  return levels.flatMap((blocks) => {
    const series = blocks.flatMap((runs) => {
      const values = runs.flatMap((run) => read(run) ?? []).filter((value) => value > 0)
      return values.length === runs.length ? mean(values.map(Math.log)) : []
    })
    const trend = trendOf(series)
    return when(
      trend !== undefined && trend.p < P_MAX,
      'drift',
      `${metric.title} drifted by about ${signedPercent(Math.expm1(riseOf(series)))} from the first ${options.design === 'interleaved' ? 'block' : 'run'} to the last`,
      options.design === 'interleaved'
        ? 'Interleaving cancels most of the drift. A quieter machine needs fewer blocks.'
        : 'Drift alone can explain the difference. Measure two commits to interleave their runs.',
    )
  })
}

function effectDrift({ title, blocks, scale }: MetricComparison): Finding[] {
  const changes = blocks.map(({ change }) => (scale === 'ratio' ? Math.log1p(change) : change))
  const trend = trendOf(changes)
  return when(
    trend !== undefined && trend.p < P_MAX,
    'change-drifts',
    `the change in ${title} ${(trend?.tau ?? 0) > 0 ? 'grew' : 'shrank'} from block to block, so a single number does not describe it`,
    'Check the chart of changes by block. The effect may depend on how long the machine has been under load.',
  )
}

function bareRttMoved({ base, candidate, options }: ComparisonInput): Finding[] {
  const bareRtts = [...base.runs, ...candidate.runs].flatMap(({ bareRttP50S }) => bareRttP50S || [])
  const [least, most] = [Math.min(...bareRtts), Math.max(...bareRtts)]
  return when(
    bareRtts.length > 1 && most / least > BARE_RTT_MOVED_RATIO,
    'bare-rtt-moved',
    `the baseline RTT varied between ${formatDuration(least)} and ${formatDuration(most)} over the runs`,
    options.normalizeBy === 'bare-rtt'
      ? 'Each run was normalized by its own baseline RTT, but a quiet machine is more reliable.'
      : 'The machine had other load. Use a quiet machine, or reduce the effect with --normalize bare-rtt.',
  )
}

/** A different baseline RTT means that the machine changed, and not (only) the build. */
function bareRttDiffers({ metrics, options }: ComparisonInput): Finding[] {
  const bareRtt = metrics.find(({ metric }) => metric === 'bareRtt.p50')
  return when(
    bareRtt !== undefined && (isChange(bareRtt.verdict) || bareRtt.reason === MACHINE_CHANGED),
    'bare-rtt-differs',
    `the baseline RTT differs between the sides by ${signedPercent(bareRtt?.change ?? 0)}: the machine changed, not only the build`,
    options.normalizeBy === 'bare-rtt'
      ? 'Each run was normalized by its own baseline RTT.'
      : 'Compare with --normalize bare-rtt, or measure again with interleaved blocks.',
  )
}

function withoutBareRtt({ base, candidate, options }: ComparisonInput): Finding[] {
  const runs = [...base.runs, ...candidate.runs]
  const missingCount = runs.filter(({ bareRttP50S }) => bareRttP50S === null).length
  return when(
    options.normalizeBy === 'bare-rtt' && missingCount > 0,
    'no-bare-rtt',
    `${missingCount} of ${runs.length} runs have no baseline RTT and were excluded from the normalized metrics`,
    'Record them again without --no-bare-rtt, or compare without --normalize.',
  )
}

/** How much a straight line through the values rises from the first to the last. */
function riseOf(series: readonly number[]): number {
  return linearRegression(series.map((value, index) => [index, value])).m * (series.length - 1)
}

function byTime(runs: readonly RunValues[]): RunValues[] {
  return runs
    .filter(({ startedAt }) => startedAt !== null)
    .sort((a, b) => ((a.startedAt ?? '') < (b.startedAt ?? '') ? -1 : 1))
}

function signedPercent(share: number): string {
  return `${share < 0 ? '−' : '+'}${formatPercent(Math.abs(share))}`
}

type ComparisonInput = {
  readonly base: Side
  readonly candidate: Side
  readonly metrics: readonly MetricComparison[]
  readonly options: CompareOptions
}

function primaryOf({ metrics }: ComparisonInput): readonly MetricComparison[] {
  return metrics.filter(({ role }) => role === 'primary')
}

/** Lists the ids of the first three runs, and the number of others. */
function runIdsText(runs: readonly RunValues[]): string {
  const ids = runs.map(({ id }) => id)
  return firstFew(ids, 3)
}

function titlesText(metrics: readonly MetricComparison[], count = metrics.length): string {
  const titles = metrics.map(({ title }) => title)
  return firstFew(titles, count)
}
