/** Joins what the counted and the timed runs of a plain comparison found. The worst established change leads. */
import { leadingCell } from '../../cost/judgement/cost-cells.ts'
import { namesOf } from '../../cost/judgement/describe-coverage.ts'
import { costMetricNamed } from '../../cost/metrics/cost-metrics.ts'
import {
  blamesChangedFunction,
  costResult,
  costSentences,
  READ_OUTPUT,
} from '../../cost/report/cost-text.ts'
import type { Comparison } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { flawsOf } from '../judgement/comparison.ts'
import { type CountedStage, isOnlyTimed, withoutTimedCode } from '../judgement/counted-stage.ts'
import { rulesOutRegression } from '../judgement/judge-stages.ts'
import { caveatsOf } from './caveats.ts'
import { fromSentences, type Statement } from './statement.ts'

/** Whether the cost gave the verdict, as with `--cost`. */
export function isCostAlone({ cost, sections, options }: Comparison): boolean {
  return cost !== undefined && sections === undefined && options.primary.length === 0
}

/** The cost that a plain comparison counted before it timed its runs. */
export function countsOf(comparison: Comparison): Cost | undefined {
  return comparison.sections || isCostAlone(comparison) ? undefined : comparison.cost
}

export function withCounts(timed: Statement, comparison: Comparison): Statement {
  const cost = countsOf(comparison)
  if (cost === undefined) return timed
  const ofTimed = [timed.result, ...timed.details]
  const worse = regressionOf(cost, comparison)
  if (worse !== undefined) {
    if (!isTimingWorse(cost, comparison))
      return { ...worse, details: [...worse.details, ...ofTimed] }
    // The counts know which functions the commit changed, and the traced runs do not.
    const isNamed = !comparison.failures && blamesChangedFunction(cost)
    const nextStep = isNamed ? worse.nextStep : (timed.nextStep ?? worse.nextStep)
    return { ...timed, nextStep, details: [...timed.details, worse.result] }
  }
  const saving = savingOf(cost, comparison)
  if (saving === undefined)
    return { ...timed, details: [...timed.details, ...sameCostOf(cost, comparison)] }
  const { verdict, changes = [], failures } = comparison
  const isDoubtful =
    failures ||
    caveatsOf(comparison).length > 0 ||
    changes.some((one) => one.verdict === 'regression')
  if (isDoubtful) return { ...timed, details: [...timed.details, saving] }
  if (verdict === 'inconclusive' && !rulesOutRegression(comparison))
    return { ...timed, label: 'Lower cost', result: `${saving}, but ${timed.result}` }
  return { label: 'Improvement', result: saving, details: ofTimed }
}

/** The first answer of a comparison. It has no mark, which the later stages may still change. */
export function countsText({ cost, changes, findings }: CountedStage): string {
  const found = { changes, flaws: flawsOf(findings) }
  const worse = regressionOf(cost, found)
  if (worse !== undefined) {
    const step = cost.functions.length > 0 ? `; ${worse.nextStep}` : ''
    return `Regression: ${worse.result}${step}.`
  }
  const clause = findings[0]?.message ?? savingOf(cost, found) ?? sameCostOf(cost, found)[0]
  return `So far, ${clause}.`
}

type Found = Pick<Comparison, 'changes' | 'flaws'>

function regressionOf(cost: Cost, { flaws = [], changes = [] }: Found): Statement | undefined {
  const found = flaws.find(({ kind }) => kind === 'cost-regression')
  if (found === undefined) return undefined
  const hasFailed = changes.some(
    ({ kind, verdict }) => kind === 'failure' && verdict === 'regression',
  )
  const nextStep = hasFailed ? READ_OUTPUT : costResult(cost, 'regression')?.step
  return { ...fromSentences([found.message]), label: 'Regression', nextStep }
}

function savingOf(cost: Cost, { changes = [] }: Found): string | undefined {
  const hasChanged = changes.some(({ name }) => costMetricNamed(name))
  return hasChanged ? countedSentences(cost, 'improvement')[0] : undefined
}

/** Counts that left the verdict open have a finding, which says so instead. */
function sameCostOf(cost: Cost, { flaws = [] }: Found): string[] {
  return flaws.length === 0 ? countedSentences(cost, 'equivalent') : []
}

/** Names the changed code that the counts say nothing about. */
function countedSentences(cost: Cost, verdict: Comparison['verdict']): string[] {
  const onlyTimed = cost.changed?.filter(isOnlyTimed) ?? []
  const limit = onlyTimed.length > 0 ? `; the counts leave out ${namesOf(onlyTimed)}` : ''
  return costSentences(withoutTimedCode(cost), verdict).map((sentence) => `${sentence}${limit}`)
}

/** Failed runs are worse than any cost, and otherwise the larger ratio is. */
function isTimingWorse(cost: Cost, { verdict, failures, metrics }: Comparison): boolean {
  if (failures?.blamed === 'candidate') return true
  const { change: ofCost = Infinity } = leadingCell(cost, 'regression') ?? {}
  const slower = metrics.filter((one) => one.role === 'primary' && one.verdict === 'regression')
  return verdict === 'regression' && slower.some(({ change }) => (change ?? 0) > ofCost)
}
