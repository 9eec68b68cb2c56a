/** Words the reason for each answer, whatever stood in the way of a ✓, and the next step. */

import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import {
  blamesChangedFunction,
  openCostClause,
  sameCostClause,
} from '../../cost/report/cost-text.ts'
import { reachingCommand } from '../../cost/report/reaching-command.ts'
import { presentOf } from '../../documents/document.ts'
import { formatPercent, plural } from '../../formatting/format.ts'
import { boundClause, boundText, changeClause, marginText } from '../../formatting/metric-text.ts'
import { candidateExitsAtStart, failureSentences } from '../../judgement/failures/failed-runs.ts'
import type { Comparison, MetricComparison } from '../../records/comparison.ts'
import { TAIL_METRIC } from '../../records/tail.ts'
import { siteClause } from '../../round-trips/sites.ts'
import { MEMORY_GROWTH } from '../changes/trial-changes.ts'
import type { Reason } from '../judgement/answer-reason.ts'
import { hasOneProgram } from '../judgement/comparison.ts'
import type { Ruling } from '../judgement/decide-comparison.ts'
import { CPU_METRIC, CPU_WORDING, type RankedRow, rowsOf, sizeOf } from '../judgement/rows.ts'
import { looksWorse } from '../judgement/timing-rules.ts'
import { standIn, UNTIMED } from '../judgement/without-rtt.ts'
import { budgetFor, hintsAtChange } from '../metrics/bound.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'
import { BLOCKS_MIN } from '../metrics/judge.ts'
import { isNotWorse } from '../metrics/leaning.ts'
import { hasFewRuns, runsNeeded } from '../metrics/series-rules.ts'
import { caveatsOf } from './caveats.ts'
import { savingClause, suspectClause } from './change-summary.ts'
import { identicalStatement } from './identical-text.ts'
import { sectionHeadline } from './section-blocks.ts'
import { seriesStatement } from './series-statement.ts'
import type { Statement } from './statement.ts'
import { measuredChangeS, type Suspect, suspectOf } from './suspect.ts'

const READ_OUTPUT = "read the members' output in the traces folder"
/** For findings that have no advice of their own. */
const STEPS_BY_FINDING: Readonly<Record<string, string>> = {
  'cost-opposite': 'pass the size of your cluster to --cost --peers',
  'cost-undecided': 'try --cost with more --blocks',
  'less-work': 'check that the commit means to do less',
}
const NO_RESULT: Statement = { result: '', details: [] }

const STATEMENTS: Readonly<Record<Reason, (comparison: Comparison) => Statement>> = {
  identical: identicalStatement,
  'shared-file': () => NO_RESULT,
  unreached: () => NO_RESULT,
  untimed: withoutRtt,
  'worse-section': worseSection,
  'worse-row': regression,
  'better-row': improvement,
  'no-worse': noRegression,
  'open-row': openRow,
  'open-counts': openCounts,
  'open-section': openSection,
  'open-cost': openCost,
  'open-timings': (comparison) => seriesStatement(comparison) ?? openTimings(comparison),
}

export function statementOf(comparison: Comparison, ruling: Ruling): Statement {
  const { answer, because } = ruling
  const ofRows = STATEMENTS[because](comparison)
  if (because === 'identical') return ofRows
  const main = withFailures(unlessNoise(ofRows, comparison, ruling), comparison, ruling)
  // The reason for a missing RTT is then a warning, which has room for its remedy.
  const [caveat] = caveatsOf(comparison).filter(
    ({ code }) => because !== 'untimed' || code !== 'rtt-unmeasured',
  )
  // If both sides keep failing, that is why anything else is missing.
  const isExplained = answer === 'regression' || comparison.failures?.blamed === 'both'
  if (caveat === undefined || (isExplained && main.result !== '')) return main
  const { message, advice, code } = caveat
  const nextStep = advice ? undefined : (stepAfterFinding(code, comparison) ?? main.nextStep)
  // The caveat is the reason for the answer, so it comes first.
  return { result: message, nextStep, details: [advice ?? '', main.result, ...main.details] }
}

/** More runs cannot find a change between two sides that are one program. Runs that are missing keep their advice. */
function unlessNoise(statement: Statement, comparison: Comparison, { because }: Ruling): Statement {
  const asksForRuns = because.startsWith('open-') && statement.nextStep
  if (!asksForRuns || !hasOneProgram(comparison) || comparison.reason !== undefined)
    return statement
  return { ...statement, nextStep: 'any difference between the sides is noise' }
}

/** Says what was judged in place of the RTT. */
function withoutRtt(comparison: Comparison): Statement {
  const cpu = standIn(comparison)
  if (cpu === undefined) return { result: UNTIMED, details: [] }
  const named = { ...cpu, ...CPU_WORDING }
  const isBounded = cpu.verdict === 'inconclusive' && isNotWorse(cpu)
  const clause = isBounded && cpu.interval ? boundClause(named, cpu.interval) : changeClause(named)
  return { result: `${clause}; that was judged in place of the RTT`, details: [] }
}

function stepAfterFinding(code: string, { cost }: Comparison): string | undefined {
  if (code !== 'cost-unreached') return STEPS_BY_FINDING[code]
  return `this load may reach it: ${reachingCommand(cost ?? {})}`
}

/** Failed runs lead, except beside a regression that is not theirs. The sections of `--all` state their own. */
function withFailures(main: Statement, comparison: Comparison, ruling: Ruling): Statement {
  const { failures, reason } = comparison
  const { answer, because } = ruling
  if (!failures || because === 'shared-file' || because === 'worse-section') return main
  const [result = '', ...details] = failureSentences(failures)
  if (answer === 'regression' && failures.blamed !== 'candidate')
    return { ...main, details: [...main.details, result, ...details] }
  if (candidateExitsAtStart(failures))
    return { result: `the candidate does not start: ${result}`, nextStep: READ_OUTPUT, details }
  const nextStep = failures.blamed === null ? 'repeat the comparison' : READ_OUTPUT
  // Runs that did not carry their updates keep their timings.
  const hasKept = failures.base.undelivered || failures.candidate.undelivered
  const scope = hasKept ? 'With those runs' : 'In the other runs'
  const ofOthers = main.result && reason === undefined ? [`${scope}, ${main.result}`] : []
  return { result, nextStep, details: [...details, ...ofOthers] }
}

function worseSection(comparison: Comparison): Statement {
  const nextStep = comparison.commits && 'the bisect command below finds the commit'
  return { result: sectionHeadline(comparison, 'regression'), nextStep, details: [] }
}

function regression(comparison: Comparison): Statement {
  const { verdict, flaws = [] } = comparison
  const ofSeries = verdict === 'regression' && seriesStatement(comparison)
  if (ofSeries) return ofSeries
  const rows = rowsOf(comparison).filter((row) => row.verdict === 'regression')
  const [worst] = rows
  // A failure among peers is worse than any row, and has none of its own.
  const counted = flaws.find(({ kind }) => kind === 'cost-regression')
  const hasFailure = comparison.changes?.some(
    (one) => one.kind === 'failure' && one.verdict === 'regression',
  )
  if (counted && (worst === undefined || hasFailure))
    return { result: counted.message, nextStep: READ_OUTPUT, details: [] }
  if (worst === undefined) return NO_RESULT
  // The table has no room for the size and the cause of slow probes.
  const details = rows.flatMap((row) => (row.id === TAIL_METRIC && row !== worst ? row.clause : []))
  const result = withMedian(worst, rows) + leakBeside(worst, rows) + tradeOff(worst, comparison)
  return { result, nextStep: stepAfter(worst, rows, comparison), details }
}

/** A leak's page faults slow the member too, so the row that leads may be only its side effect. */
function leakBeside(worst: RankedRow, regressions: readonly RankedRow[]): string {
  const leak = regressions.find(({ id }) => id === MEMORY_GROWTH)
  return leak && leak !== worst ? `, and ${leak.clause}` : ''
}

/** An optimization may cost a little elsewhere, and its author has to weigh the two. */
function tradeOff(worst: RankedRow, comparison: Comparison): string {
  const gain = rowsOf(comparison).find(
    ({ id, role, verdict }) => verdict === 'improvement' && (role === 'total' || id === 'rtt.p50'),
  )
  const isDetail = ['function', 'other', 'incidental'].includes(worst.role)
  return gain && (isDetail || sizeOf(gain) > sizeOf(worst)) ? `, although ${gain.clause}` : ''
}

/** The RTT is what the question was about, so its change is named beside a larger one of another kind. */
function withMedian(leading: RankedRow, changed: readonly RankedRow[]): string {
  const median = changed.find(({ id, role }) => id === 'rtt.p50' && role === 'main')
  const isOfCost = leading.role === 'total' || costMetricNamed(leading.id)
  return median && isOfCost ? `${leading.clause}, and ${median.clause}` : leading.clause
}

/** The counts know which functions the commit changed, and the traced runs do not. */
function stepAfter(
  worst: RankedRow,
  regressions: readonly RankedRow[],
  comparison: Comparison,
): string | undefined {
  const { cost } = comparison
  const counted = regressions.find(({ id }) => costMetricNamed(id))
  if (counted && cost && (counted === worst || blamesChangedFunction(cost))) return counted.nextStep
  const cause = causeOf(worst, comparison)
  // A higher CPU use needs no confirmation beside a primary metric that has regressed too.
  const main = worst.role === 'total' ? regressions.find(({ role }) => role === 'main') : undefined
  if (cause === undefined)
    return (counted ?? main ?? worst).nextStep ?? stepWithoutCause(main ?? worst, comparison)
  if (!('kind' in cause)) return siteClause(cause)
  return `look at ${suspectClause(cause, measuredChangeS(worst, comparison), comparison.rttCause)}`
}

function stepWithoutCause({ id }: RankedRow, comparison: Comparison): string | undefined {
  const isOfWork = id === 'rtt.p50' || id === CPU_METRIC
  if (!isOfWork || !comparison.isTraced || hasOneProgram(comparison)) return undefined
  return 'no function could be named, so profile both sides with swimbench flamegraph'
}

/** Another statistic would only repeat a timed change, whereas a function or system call explains it. */
function causeOf(row: RankedRow, comparison: Comparison): Suspect | undefined {
  const isTimed = ['main', 'primary', 'total'].includes(row.role) && !costMetricNamed(row.id)
  return isTimed && !hasOneProgram(comparison) ? suspectOf(row, comparison) : undefined
}

function improvement(comparison: Comparison): Statement {
  const ofSeries = comparison.verdict === 'improvement' && seriesStatement(comparison)
  if (ofSeries) return ofSeries
  const rows = rowsOf(comparison).filter((row) => row.verdict === 'improvement')
  // A count names its function.
  const best = rows.find(({ id }) => costMetricNamed(id)) ?? rows[0]
  if (best === undefined) return noRegression(comparison)
  const cause = causeOf(best, comparison)
  const result = withMedian(best, rows)
  const ofCause = cause && 'kind' in cause ? `, and ${savingClause(cause)}` : ''
  return { result: result + ofCause, details: unjudgedTail(comparison) }
}

/** A large gain ends the timing before the runs have a p99, and slow probers never have one. */
function unjudgedTail({ options: { bounded = [] }, metrics }: Comparison): string[] {
  const has = (id: string): boolean => metrics.some(({ metric }) => metric === id)
  const isMissing = bounded.includes('rtt.p99') && has('rtt.p50') && !has('rtt.p99')
  return isMissing ? ['RTT p99 was not judged, because each run had too few samples for it'] : []
}

/** Timing ends once a regression is ruled out, or with its budget, which may leave a gain open. */
function possibleGains(comparison: Comparison): string[] {
  const { sequential, bound } = comparison.options
  // A short measurement nearly always leaves a gain open, and the table has its interval.
  if (sequential === undefined || bound !== undefined) return []
  return decisiveMetrics(comparison).flatMap(({ interval, margin, better, scale }) => {
    const gain = -(interval?.[0] ?? 0)
    const isOpen = better === 'lower' && scale === 'ratio' && gain > margin
    return isOpen ? `A gain of up to ${formatPercent(gain)} is still possible` : []
  })
}

function noRegression(comparison: Comparison): Statement {
  const { sections, cost } = comparison
  if (sections) return { result: sectionHeadline(comparison, 'equivalent'), details: [] }
  const bounds = decisiveMetrics(comparison).map((metric) =>
    metric.interval ? boundClause(metric, metric.interval) : changeClause(metric),
  )
  const result = presentOf([cost && sameCostClause(cost), ...bounds]).join(', and ')
  return seriesStatement(comparison) ?? { result, details: possibleGains(comparison) }
}

function openRow({ extraRows = [] }: Comparison): Statement {
  const result = extraRows.find(looksWorse)?.clause ?? ''
  return { result, nextStep: 'measure again, with a larger --budget', details: [] }
}

function openCounts({ cost }: Comparison): Statement {
  const counted = cost ? openCostClause(cost) : ''
  return { result: counted && `so far, ${counted}`, details: [] }
}

function openSection(comparison: Comparison): Statement {
  const nextStep = 'the table says why, and a longer --budget may decide'
  return { result: sectionHeadline(comparison, 'inconclusive'), nextStep, details: [] }
}

function openCost({ cost, reason, flaws = [] }: Comparison): Statement {
  if (reason) {
    const nextStep = 'swimbench compare --resume latest makes any missing runs'
    return { result: reason, nextStep, details: [] }
  }
  // More runs would not make the values of different work comparable.
  const isLessWork = flaws.some(({ kind }) => kind === 'less-work')
  const result = cost && !isLessWork ? openCostClause(cost) : ''
  return { result, nextStep: 'try more --blocks, or a wider --margin', details: [] }
}

function decisiveMetrics({ metrics = [], options }: Comparison): MetricComparison[] {
  return metrics.filter((metric) => countsForVerdict(metric, options))
}

function openTimings(comparison: Comparison): Statement {
  const { reason, flaws = [] } = comparison
  if (reason !== undefined) return { result: shortfallClause(comparison, reason), details: [] }
  const decisive = decisiveMetrics(comparison)
  if (decisive.length === 0) {
    const result = 'none of the primary metrics was measured'
    return { result, nextStep: 'choose others with --primary', details: [] }
  }
  // A finding already says why these are unknown.
  const isExplained = flaws.some(({ isUnmeasured }) => isUnmeasured)
  const stated = decisive.filter(({ change }) => change !== null || !isExplained)
  const open = stated.filter(({ verdict }) => verdict === 'inconclusive')
  const unreached = open.length === 1 && open[0] && unreachedBound(open[0], comparison)
  if (unreached) return unreached
  const clauses = (open.length > 0 ? open : stated).map((metric) =>
    metric.verdict === 'inconclusive' && metric.interval && isNotWorse(metric)
      ? boundClause(metric, metric.interval)
      : changeClause(metric),
  )
  return { result: clauses.join(', and '), nextStep: stepToDecide(open, comparison), details: [] }
}

/** Says how far a metric is from its bound, unless it hints at a change. */
function unreachedBound(metric: MetricComparison, { options }: Comparison): Statement | undefined {
  const { title, bound } = metric
  if (!bound || bound.reached <= bound.limit || hintsAtChange(metric)) return undefined
  const budget = budgetFor(Math.max(bound.blocksNeeded, 2 * metric.blocks.length), options)
  if (budget === undefined || metric.blocks.length < BLOCKS_MIN) return undefined
  const [reached, limit] = [bound.reached, bound.limit].map((one) => boundText(metric, one))
  return {
    result: `${title} shows no change, but may be up to ${reached} slower, and ${limit} must be ruled out`,
    nextStep: `${budget} should decide`,
    details: [],
  }
}

function shortfallClause({ metrics, cost }: Comparison, reason: string): string {
  const measured = metrics.filter(({ change }) => change !== null)
  const lacksMetrics = measured.length > 0 && measured.every(({ role }) => role !== 'primary')
  const isUntimed = metrics.length === 0 && cost !== undefined
  return lacksMetrics || isUntimed ? reason : `there are too few valid runs: ${reason}`
}

/** Says how many blocks would decide all of these metrics. With too few for an estimate, the warning about that has the advice. */
function stepToDecide(
  undecided: readonly MetricComparison[],
  { options: { design, sequential }, warnings = [] }: Comparison,
): string | undefined {
  const measured = undecided.filter(({ change }) => change !== null)
  const [first] = measured
  if (first === undefined) return undefined
  if (design === 'interleaved' && warnings.some(({ code }) => code === 'too-few-runs'))
    return undefined
  const few = measured.find(hasFewRuns)
  if (few) return `measure at least ${runsNeeded(few)} runs of each side`
  const needed = measured.flatMap(({ blocksToDecide }) => blocksToDecide ?? [])
  if (needed.length < measured.length)
    return `more runs would hardly decide at the margin of ${marginText(first)}, so choose another --margin`
  const blocks = Math.max(...needed)
  if (design !== 'interleaved') return `about ${plural(blocks, 'run')} per side should decide`
  return `--blocks ${blocks}${sequential ? ', or a larger --budget,' : ''} should decide`
}
