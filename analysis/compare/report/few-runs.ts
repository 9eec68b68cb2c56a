/** The headline for files that have too few runs for any verdict. Their reader still wants to know where to look. */

import { formatCount, plural } from '../../formatting/format.ts'
import { differencePhrase, levelText, sizeText } from '../../formatting/metric-text.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { leaningOf } from '../metrics/leaning.ts'
import {
  fewerRuns,
  hasFewRuns,
  isCompared,
  isOpenByFailure,
  isSuite,
  largestFirst,
  runsNeeded,
  seriesCount,
} from '../metrics/series-rules.ts'
import type { Statement } from './statement.ts'

/** `moved`: beyond the margin, in a series whose better direction is unknown. */
type Look = 'worse' | 'better' | 'moved' | 'similar'
type ByLook = Partial<Record<Look, readonly MetricComparison[]>>

/** Undefined if a series has enough runs. */
export function fewRunsStatement({
  metrics,
  options: { margin },
}: Comparison): Statement | undefined {
  const primary = metrics.filter(({ role }) => role === 'primary')
  const compared = primary
    .filter((one) => isCompared(one) && !isOpenByFailure(one))
    .sort(largestFirst)
  const [largest] = compared
  const isOpen = primary.every((one) => one.verdict === 'inconclusive' && hasFewRuns(one))
  if (largest?.series === undefined || !isOpen) return undefined
  const byLook: ByLook = Object.groupBy(compared, (one) => lookOf(one, margin))
  const lead = leadOf(byLook) ?? largest
  const name = !isSuite(primary) && isCommandSummary(lead) ? 'the time' : lead.title
  const ofEqual = isSuite(compared)
    ? `all ${seriesCount(compared)} have equal values on both sides`
    : `${name} is ${levelText(lead, lead.baseLevel)} on both sides`
  const found = lead.change ? `${name} looks ${differencePhrase(lead)}` : ofEqual
  return {
    result: `${found}, but ${shortageClause(compared)}`,
    nextStep: stepToMoreRuns(compared),
    details:
      isSuite(compared) && lead.change
        ? [`Of ${seriesCount(compared)}, ${countsClause(byLook, margin)}`]
        : [],
  }
}

/** The largest worsening, unless all of them are within the spread of their runs, and a larger improvement is not. */
function leadOf({ worse = [], better = [], moved = [] }: ByLook): MetricComparison | undefined {
  const [worst] = worse
  if (worst === undefined) return better[0] ?? moved[0]
  const mayBeNoise = worse.every((one) => one.interval !== null && !leaningOf(one))
  const clear = better.find(leaningOf)
  return mayBeNoise && clear && largestFirst(clear, worst) < 0 ? clear : worst
}

function lookOf(
  { baseLevel, candidateLevel, better, series }: MetricComparison,
  margin: number,
): Look {
  const [before, after] = [baseLevel ?? 0, candidateLevel ?? 0]
  if (Math.abs(after - before) <= margin * Math.abs(before)) return 'similar'
  if (series?.isDirectionUnknown) return 'moved'
  const hasRisen = after > before
  return hasRisen === (better === 'lower') ? 'worse' : 'better'
}

function countsClause({ worse = [], better = [], moved = [] }: ByLook, margin: number): string {
  const amount = `by more than ${sizeText(margin).replace('.0 ', ' ')}`
  const counted = ({ length }: readonly MetricComparison[], verb: string): string =>
    `${length === 0 ? 'none' : formatCount(length)} ${verb}${length > 1 ? '' : 's'}`
  if (worse.length + better.length === 0) return `${counted(moved, 'differ')} ${amount}`
  const known = `${counted(worse, 'look')} worse and ${counted(better, 'look')} better ${amount}`
  return moved.length === 0
    ? known
    : `${known}, and ${counted(moved, 'differ')} with no known better direction`
}

function shortageClause(compared: readonly MetricComparison[]): string {
  const needed = runsNeeded(compared[0])
  if (compared.every(hasSingleValues))
    return `there is only one value a side, and a verdict needs ${needed} runs`
  const counts = new Set(compared.map(fewerRuns))
  const runs = `${counts.size > 1 ? 'at most' : 'only'} ${plural(Math.max(...counts), 'run')}`
  const areEven = compared.every(({ base, candidate }) => base.runs === candidate.runs)
  return `${areEven ? 'each' : 'the smaller'} side has ${runs}, and a verdict needs ${needed}`
}

function hasSingleValues({ base, candidate }: MetricComparison): boolean {
  return base.runs === 1 && candidate.runs === 1
}

/** hyperfine's CSV and Markdown give one value for each command. */
function isCommandSummary(metric: MetricComparison): boolean {
  return metric.series?.kind === 'command' && hasSingleValues(metric)
}

export function stepToMoreRuns(
  undecided: readonly MetricComparison[],
  amount = 'more runs',
): string {
  if (undecided.every(isCommandSummary)) return 'save every run with hyperfine --export-json FILE'
  const { kind, areRunsAssumed } = undecided[0]?.series ?? {}
  // A table's single value may be the mean of runs that were already measured.
  if (kind === 'column' && areRunsAssumed && undecided.every(hasSingleValues))
    return 'give a row or a file for each run'
  return `measure ${amount}${kind === 'benchmark' ? ', as with go test -count 10' : ''}`
}
