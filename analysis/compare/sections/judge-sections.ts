/**
 * Answers the five questions of `compare --all` from its stages. The metrics share a 2 % chance of a false regression.
 * Failed runs, false positives and errors are tests of `attribute`, ranked in that order.
 */

import {
  changeClause,
  changeText,
  marginText,
  metricText,
  rangeClause,
} from '../../formatting/metric-text.ts'
import {
  blamedSide,
  type FailureCounts,
  failureSentences,
  failuresText,
  isSuspected,
  ownFailureOf,
} from '../../judgement/failures/failed-runs.ts'
import { causeOf, isReported } from '../../judgement/failures/failure.ts'
import { failureName } from '../../judgement/failures/run-failures.ts'
import { type ComparisonEvidence, findingsOfSides } from '../../judgement/findings/assess-sides.ts'
import { worstOf } from '../../judgement/rule.ts'
import { when } from '../../metrics/record-warnings.ts'
import { canPublish } from '../../metrics/updates.ts'
import {
  type Change,
  type Comparison,
  type MetricComparison,
  SECTION_NAMES,
  type Section,
  type SectionName,
  type SideFinding,
} from '../../records/comparison.ts'
import { settle } from '../judgement/comparison.ts'
import { DEFAULT_MARGIN } from '../metrics/judge.ts'
import { reachesMargin } from '../metrics/leaning.ts'
import {
  type CheckedMetric,
  FALSE_POSITIVES,
  METRIC_CHECKS,
  requiredMetrics,
  STAGES,
  type StageName,
} from './checks.ts'
import { type Blocks, isOpen, judgeMetrics, type LongRuns, seemsImproved } from './judge-metrics.ts'
import { type WeighedFailure, weighFailures } from './weighed-failures.ts'

export type MeasuredStage = Blocks &
  LongRuns & {
    readonly failures: FailureCounts
    /** The flags with which `bisect` repeats these runs. */
    readonly flags: readonly string[]
  }

/** The runs of each stage, or a text that says why it has none. */
export type Stages = Partial<Record<StageName, MeasuredStage | string>>

/** A stage's part of the error rate that a plain comparison allows for failed runs. */
export function errorShareOf(stage: StageName): number {
  return 1 / (STAGES.indexOf(stage) + 1)
}

/** Rare errors come and go by chance, so one that is undecided is reported only if so many runs have it. */
const ERROR_RUNS_OF_NOTE = 5
const ERRORS_SHOWN_MAX = 3

/** What one check found. `headline` and `bisect` are used if it is a regression. */
type SectionOutcome = {
  readonly section: SectionName
  readonly verdict: Section['verdict']
  readonly summary: string
  readonly headline?: string
  readonly bisect?: readonly string[]
  readonly change?: Change
}

/** Replaces the primary metrics and the verdict of `timings`, which compares the steady runs. */
export function withSections(timings: Comparison, stages: Stages, margin: number): Comparison {
  const measured = measuredIn(stages)
  const checked = checkedIn(stages, margin)
  const outcomes = [
    ...[...measured].flatMap(([stage, one]) => failureOutcomes(stage, one)),
    ...eventOutcomes(measured),
    ...checked.flatMap((one) => metricOutcomes(one, measured.get(one.stage)?.flags ?? [])),
    ...missingOutcomes(stages, checked),
  ]
  const steady = measured.get('steady')
  // What the subject does not offer is no gap in the evidence. A candidate that stops offering it has failed.
  const isLacking: Partial<Record<SectionName, boolean | undefined>> = {
    updates: steady && !(canPublish(steady.base) && canPublish(steady.candidate)),
    detection: steady?.base.some(({ implementation }) =>
      implementation.unreported?.includes('deaths'),
    ),
  }
  const bySection = Object.groupBy(outcomes, ({ section }) => section)
  const sections = SECTION_NAMES.map((name): Section => {
    const section = sectionOf(name, bySection[name])
    const isInapplicable = isLacking[name] && section.verdict === 'unmeasured'
    return isInapplicable ? { ...section, isInapplicable } : section
  })
  const verdicts = sections
    .filter(({ isInapplicable }) => !isInapplicable)
    .map(({ verdict }) => verdict)
  const worst = worstOf(verdicts)
  // A metric that two stages have is shown once, with its worse result.
  const results = checked.map(({ result }) => result)
  const primary = [...Map.groupBy(results, ({ metric }) => metric).values()].flatMap(
    (same) => same.find(({ verdict }) => verdict === 'regression') ?? same[0] ?? [],
  )
  const ids = primary.map(({ metric }) => metric)
  return {
    ...timings,
    options: { ...timings.options, primary: ids },
    verdict: worst === undefined || worst === 'unmeasured' ? 'inconclusive' : worst,
    sections,
    metrics: [...primary, ...timings.metrics.filter(({ metric }) => !ids.includes(metric))],
    changes: outcomes.flatMap(({ change }) => change ?? []),
  }
}

/** The failures that decide the comparison, and the findings of all stages. Failures of other stages only deny a ✓. */
export function evidenceOf(stages: Stages): ComparisonEvidence {
  const measured = [...measuredIn(stages)]
  const [, decisive] =
    measured.find(([, { failures }]) => blamedSide(failures) === 'candidate') ?? measured[0] ?? []
  const findings = measured.flatMap(([stage, one]): SideFinding[] => {
    const { base, candidate, failures } = one
    const question = { command: 'compare', primary: requiredMetrics(stage) } as const
    const hasFailures = one !== decisive && failures.candidate.failed > 0
    const message = `in the ${stage} runs, ${failuresText({ ...failures, blamed: blamedSide(failures) ?? null })}`
    return [
      // The detection section weighs the false positives.
      ...findingsOfSides({ base, candidate }, question).filter(
        ({ code }) => !(code in FALSE_POSITIVES),
      ),
      ...when(hasFailures, 'failed-runs', message, null),
    ]
  })
  return { failures: decisive?.failures, findings }
}

/** Whether more blocks of this stage are useless: something has regressed, or nothing is open. */
export function isStageDecided(
  stage: StageName,
  measured: Blocks & Pick<MeasuredStage, 'failures'>,
  margin: number,
): boolean {
  const checked = judgeMetrics(stage, measured, margin)
  if (checked.some(({ result }) => result.verdict === 'regression')) return true
  const events = eventOutcomes(new Map([[stage, { ...measured, flags: [] }]]))
  return (
    !isSuspected(measured.failures) &&
    !checked.some(isOpen) &&
    !checked.some(seemsImproved) &&
    events.every(({ verdict }) => verdict !== 'inconclusive')
  )
}

/** The judged metrics of every stage that has runs. */
export function checkedIn(stages: Stages, margin: number): CheckedMetric[] {
  return [...measuredIn(stages)].flatMap(([stage, blocks]) => judgeMetrics(stage, blocks, margin))
}

function measuredIn(stages: Stages): Map<StageName, MeasuredStage> {
  const entries = Object.entries(stages).filter(([, one]) => typeof one !== 'string')
  return new Map(entries as [StageName, MeasuredStage][])
}

function sectionOf(name: SectionName, outcomes: readonly SectionOutcome[] = []): Section {
  const verdict = worstOf(outcomes.map((outcome) => outcome.verdict)) ?? 'unmeasured'
  const decisive = outcomes.filter((outcome) => outcome.verdict === verdict)
  // Two stages may find the same leak.
  const shown = decisive.filter(
    ({ headline }, at) =>
      !headline || decisive.findIndex((one) => one.headline === headline) === at,
  )
  const regressions = shown.flatMap(({ headline, bisect = [] }) =>
    verdict === 'regression' && headline ? { headline, bisect } : [],
  )
  return {
    name,
    verdict,
    summary: [...new Set(shown.map(({ summary }) => summary))].join('; '),
    ...(regressions.length > 0 && { regressions }),
  }
}

function metricOutcomes(checked: CheckedMetric, flags: readonly string[]): SectionOutcome[] {
  const { section, metric, isRequired, leak, fine, result } = checked
  const { verdict, title, unit, baseLevel, candidateLevel } = result
  const [before, after] = [baseLevel, candidateLevel].map((level) =>
    metricText(metric === 'cpu.perAgent' ? 'share' : unit, level),
  )
  const bisect = [...flags, '--metric', metric]
  if (verdict === 'regression' || verdict === 'improvement') {
    const summary = `${title} ${before} → ${after}`
    return [{ section, verdict, summary, headline: leak ?? changeClause(result, false), bisect }]
  }
  if (isOpen(checked))
    return [{ section, verdict, summary: `${changeClause(result)} (margin ${marginText(result)})` }]
  const summary = isRequired ? equivalenceText(result) : fine
  // Every stage fills the same cache. With the leak's headline, its size is shown once.
  const ofSize = leak !== undefined && result.reason === fine && { headline: leak }
  return summary && verdict === 'equivalent' ? [{ section, verdict, summary, ...ofSize }] : []
}

/** A change that a reader would not take for equivalent comes with its interval or its margin. */
function equivalenceText(result: MetricComparison): string {
  const { title, change, interval } = result
  if (interval !== null && reachesMargin(result)) return rangeClause(result, interval)
  const estimate = `${title} ${changeText(result, change)}`
  const isNoticeable = Math.abs(change ?? 0) >= DEFAULT_MARGIN
  return isNoticeable ? `${estimate}, within the margin of ${marginText(result)}` : estimate
}

/** A section whose stage has no runs, or whose required metric has no values, is never equivalent. */
function missingOutcomes(stages: Stages, checked: readonly CheckedMetric[]): SectionOutcome[] {
  return METRIC_CHECKS.filter(
    ({ isRequired, metric }) => isRequired && !checked.some((one) => one.metric === metric),
  ).map(({ section, stage, metric }) => {
    const runs = stages[stage] ?? 'its runs were not made'
    return {
      section,
      verdict: 'unmeasured',
      summary: typeof runs === 'string' ? runs : `no block has ${metric} on both sides`,
    }
  })
}

const FAILURE_SECTIONS = { exit: 'errors', convergence: 'detection', updates: 'updates' } as const

function failureOutcomes(
  stage: StageName,
  { failures, flags, base, candidate }: MeasuredStage,
): SectionOutcome[] {
  const headline = 'the candidate can no longer publish updates'
  const lostUpdates: SectionOutcome[] =
    stage === 'steady' && canPublish(base) && !canPublish(candidate)
      ? [{ section: 'updates', verdict: 'regression', summary: headline, headline }]
      : []
  const { verdict, failures: judged } = settle({ verdict: 'equivalent' }, { failures })
  if (judged === undefined || verdict === 'equivalent') return lostUpdates
  const failed = failures.candidate.failed > 0 ? failures.candidate : failures.base
  const { kind } = ownFailureOf(failures)?.of ?? failed.example?.shown?.[0] ?? {}
  // Stored failures call these `convergence`, for want of another name.
  const isError = kind !== undefined && (isReported({ kind }) || kind === 'hung-on-stop')
  const summary = failuresText(judged)
  return [
    ...lostUpdates,
    {
      section: isError ? 'errors' : FAILURE_SECTIONS[failureName(failed)],
      verdict,
      summary,
      headline: failureSentences(judged)[0] ?? summary,
      bisect: flags,
    },
  ]
}

/** False positives and new errors, which are judged by how many runs have them. */
function eventOutcomes(measured: ReadonlyMap<StageName, MeasuredStage>): SectionOutcome[] {
  const weighed = weighFailures(measured)
  const outcomes = weighed.flatMap((one) =>
    weighedOutcome(one, measured.get(one.stage)?.flags ?? []),
  )
  const { detection = [], errors = [] } = Object.groupBy(outcomes, ({ section }) => section)
  const rewordings = weighed.flatMap(({ failure, rewords }) =>
    rewords === undefined ? [] : `“${causeOf(failure)}” seems to be “${rewords}” reworded`,
  )
  const runs = [...measured.values()].flatMap(({ base, candidate }) => [...base, ...candidate])
  const areKnown = runs.length > 0 && runs.every((run) => run.errors && !run.errorsCut)
  const otherwise: SectionOutcome = areKnown
    ? { section: 'errors', verdict: 'equivalent', summary: ['none new', ...rewordings].join('; ') }
    : {
        section: 'errors',
        verdict: 'unmeasured',
        summary: "the members' logs were not recorded in full",
      }
  return [...detection, ...errors.slice(0, ERRORS_SHOWN_MAX), otherwise]
}

function weighedOutcome(weighed: WeighedFailure, flags: readonly string[]): SectionOutcome[] {
  const { failure, status, base, candidate } = weighed
  const falsePositive = FALSE_POSITIVES[failure.kind]
  const isOpen = status === 'undecided' && (falsePositive || candidate.failed >= ERROR_RUNS_OF_NOTE)
  if (status !== 'new' && !isOpen) return []
  const verdict = status === 'new' ? 'regression' : 'inconclusive'
  const headline = falsePositive?.text ?? failure.observed
  const summary = `${headline} in ${candidate.failed} of ${candidate.runs} runs, against ${base.failed}`
  if (falsePositive) {
    const bisect = [...flags, '--metric', falsePositive.metric]
    return [{ section: 'detection', verdict, summary, headline, bisect }]
  }
  const name = causeOf(failure)
  const shares = { base: base.failed / base.runs, candidate: candidate.failed / candidate.runs }
  const change: Change = { kind: 'error', name, ...shares, unit: 'share', verdict: 'regression' }
  const bisect = [...flags, '--error', name]
  return [
    { section: 'errors', verdict, summary, headline, bisect, ...(status === 'new' && { change }) },
  ]
}
