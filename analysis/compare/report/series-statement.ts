/** The headline of a comparison of another tool's files, where it differs from that of runs. */

import { listed } from '../../formatting/format.ts'
import { changeClause, changeText, marginText } from '../../formatting/metric-text.ts'
import { isChange } from '../../judgement/rule.ts'
import type { Comparison, MetricComparison, Verdict } from '../../records/comparison.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { leaningOf, reachesMargin } from '../metrics/leaning.ts'
import {
  hasFewRuns,
  hasPercentiles,
  isOnlyMoved,
  isOpenByFailure,
  isSuite,
  runsNeeded,
  seemsWorse,
  seriesCount,
  worstFirst,
} from '../metrics/series-rules.ts'
import { isDependent } from '../metrics/series-warnings.ts'
import { fewRunsStatement, stepToMoreRuns } from './few-runs.ts'
import type { Statement } from './statement.ts'

const OUTCOMES: readonly (readonly [Verdict, string])[] = [
  ['regression', 'worse'],
  ['improvement', 'better'],
  ['equivalent', 'equivalent'],
  ['inconclusive', 'undecided'],
]

/** Undefined if the usual statement about the primary metrics fits. */
export function seriesStatement(comparison: Comparison): Statement | undefined {
  const { metrics } = comparison
  const primary = worstFirst(metrics.filter(({ role }) => role === 'primary'))
  const [first] = primary
  if (first?.series === undefined) return undefined
  // The finding about the direction states the change.
  if (isOnlyMoved(comparison)) return { result: '', details: [] }
  const ofFewRuns = fewRunsStatement(comparison)
  if (ofFewRuns) return ofFewRuns
  const failed = primary.find(isOpenByFailure)
  if (failed && first.verdict !== 'regression')
    return { result: `${failed.title} is not judged`, details: [] }
  if (hasPercentiles(primary)) return recordingStatement(comparison, primary)
  const deciding = primary.filter((one) => countsForVerdict(one, comparison.options))
  if (isSuite(deciding)) return suiteStatement(deciding)
  // A changed time leads, even if B/op changed by more.
  const hasMeasures = metrics.some(({ series }) => series?.measure)
  if (hasMeasures && isChange(first.verdict)) return { result: changeClause(first), details: [] }
  if (first.verdict !== 'inconclusive' || !isDependent(first)) return undefined
  return {
    result: 'each number follows its neighbour, so they are one recording and not separate runs',
    nextStep: 'measure several runs, and pass one file for each',
    details: [],
  }
}

/** Leads with the largest change of a percentile. */
function recordingStatement(
  { options }: Comparison,
  primary: readonly MetricComparison[],
): Statement {
  const details = ['One recording a side cannot show the spread between runs']
  const deciding = primary.filter((one) => countsForVerdict(one, options))
  const leadOf = (verdict: Verdict): MetricComparison | undefined => {
    const all = deciding.filter((one) => one.verdict === verdict)
    const known = all.filter(({ series }) => !series?.isDirectionUnknown)
    const rows = known.length > 0 ? known : all
    const lead = rows.find(({ series }) => series?.percentile) ?? rows[0]
    if (lead === undefined || lead.series?.percentile) return lead
    const mean = lead.scale === 'ratio' ? 'the geometric mean' : 'the mean'
    return { ...lead, title: lead.title === 'value' ? mean : `${mean} of ${lead.title}` }
  }
  const [worst, open, best] = [leadOf('regression'), leadOf('inconclusive'), leadOf('improvement')]
  if (worst) return { result: changeClause(worst), details }
  if (open) {
    const doubt = `${open.title} (${changeText(open, open.change)}) varies too much within the recordings`
    const result = best && !seemsWorse(open) ? `${changeClause(best)}, but ${doubt}` : doubt
    return { result, nextStep: 'record several runs, and pass one file for each', details }
  }
  if (best) return { result: changeClause(best), details }
  const margin = primary[0] && marginText(primary[0])
  const isMedianOpen = primary.some(
    (one) => one.series?.percentile === 50 && !deciding.includes(one),
  )
  const others = (isMedianOpen ? [50, 95, 99] : [95, 99]).filter((one) =>
    primary.some(({ series }) => series?.percentile === one),
  )
  const names = listed(
    others.map((one) => `p${one}`),
    'or',
  )
  const ofOthers = others.length > 0 ? `, with no clear change in ${names}` : ''
  const level = `${isSuite(primary) ? 'every' : 'the'} ${isMedianOpen ? 'geometric mean' : 'median'}`
  return { result: `in these two recordings, ${level} is within ${margin}${ofOthers}`, details }
}

function suiteStatement(primary: readonly MetricComparison[]): Statement {
  const byVerdict = Object.groupBy(primary, ({ verdict, series }) =>
    series?.hasMoved ? 'inconclusive' : verdict,
  )
  const {
    regression: [worst] = [],
    improvement: [best] = [],
    inconclusive: undecided = [],
  } = byVerdict
  const all = seriesCount(primary)
  const isTimeOnly = primary[0]?.series?.kind === 'benchmark'
  const counts = OUTCOMES.flatMap(([verdict, word]) => {
    const count = byVerdict[verdict]?.length
    return count === undefined ? [] : `${count} ${count === 1 ? 'is' : 'are'} ${word}`
  })
  const details = [`Of ${all}, ${listed(counts)}${isTimeOnly ? ' in time' : ''}`]
  if (worst) return { result: changeClause(worst), details }
  if (undecided.length > 0) {
    const open = `${undecided.length === primary.length ? 'all' : `${undecided.length} of`} ${all} ${undecided.length === 1 ? 'is' : 'are'} undecided`
    const suspect = suspectIn(undecided, best !== undefined)
    const found = suspect
      ? `${suspect.title} changed by ${changeText(suspect, suspect.change)}`
      : best && changeClause(best)
    return {
      result: found ? `${found}, but ${open}` : open,
      nextStep: stepToDecide(undecided),
      details: counts.length > 1 ? details : [],
    }
  }
  if (best) return { result: changeClause(best), details }
  const ofRatio = primary.find(({ scale }) => scale === 'ratio')
  const margin = ofRatio ? marginText(ofRatio) : 'the margin'
  return { result: `${isTimeOnly ? 'the times of ' : ''}${all} are within ${margin}`, details: [] }
}

/**
 * The unconfirmed change that leads the headline. A probable slowdown comes before any improvement. Files with one run
 * of each benchmark confirm nothing, but their reader still wants to know where to look.
 */
function suspectIn(
  undecided: readonly MetricComparison[],
  hasImproved: boolean,
): MetricComparison | undefined {
  const large = undecided.filter(
    (one) => one.change && reachesMargin(one) && !one.series?.isDirectionUnknown,
  )
  const ofFewRuns = hasImproved ? [] : large.filter(hasFewRuns)
  const doubled = large.find(
    (one) => one.scale === 'ratio' && seemsWorse(one) && (one.change ?? 0) > 1,
  )
  return (
    doubled ??
    large.find((one) => leaningOf(one) === 'worse') ??
    ofFewRuns.find(leaningOf) ??
    ofFewRuns[0]
  )
}

function stepToDecide(undecided: readonly MetricComparison[]): string {
  const needed = runsNeeded(undecided[0])
  if (!undecided.some(hasFewRuns)) return 'measure more runs, or choose a wider --margin'
  return stepToMoreRuns(undecided, `at least ${needed} runs of each side`)
}
