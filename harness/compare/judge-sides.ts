/** Judges two sides whose runs have been found or measured, and collects all that their report shows. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { counterChanges } from '../../analysis/compare/changes/counter-changes.ts'
import { profileDiffOf } from '../../analysis/compare/changes/function-changes.ts'
import { rttCauseOf, rttChangeS } from '../../analysis/compare/changes/rtt-cause.ts'
import { callTimeChanges } from '../../analysis/compare/changes/syscall-changes.ts'
import { trialChanges } from '../../analysis/compare/changes/trial-changes.ts'
import { evidenceOfRuns } from '../../analysis/compare/judgement/comparison.ts'
import {
  type CountedStage,
  countedStage,
  uncountedFindings,
} from '../../analysis/compare/judgement/counted-stage.ts'
import {
  type Decided,
  decideComparison,
  type StageResult,
} from '../../analysis/compare/judgement/decide-comparison.ts'
import { extraRowsOf } from '../../analysis/compare/judgement/extra-rows.ts'
import { paceFromRtt } from '../../analysis/compare/judgement/faster-pace.ts'
import { lowerThanRun } from '../../analysis/compare/judgement/lower-than-run.ts'
import { refutedGrowth } from '../../analysis/compare/judgement/refuted-growth.ts'
import { withReplyFindings } from '../../analysis/compare/judgement/replies.ts'
import {
  isBesideThePoint,
  rttPreventedBy,
  timingEvidence,
  UNTIMED,
  withOneRttFinding,
} from '../../analysis/compare/judgement/without-rtt.ts'
import { compareSides } from '../../analysis/compare/metrics/compare-sides.ts'
import { DEFAULT_MARGIN, optionsProblem } from '../../analysis/compare/metrics/judge.ts'
import { boundedPercentiles } from '../../analysis/compare/metrics/series-rules.ts'
import { type RunHistogram, shiftFunction } from '../../analysis/compare/metrics/shift-function.ts'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { withDecision } from '../../analysis/compare/report/comparison-verdict.ts'
import { segmentChanges } from '../../analysis/compare/report/segment-changes.ts'
import { METRIC_CHECKS } from '../../analysis/compare/sections/checks.ts'
import { withCostSection } from '../../analysis/compare/sections/cost-section.ts'
import { countersUnderLoad } from '../../analysis/compare/sections/judge-metrics.ts'
import { evidenceOf, withSections } from '../../analysis/compare/sections/judge-sections.ts'
import {
  plainRegressions,
  STEADY_DESIGN,
} from '../../analysis/compare/sections/plain-regressions.ts'
import { compareTails } from '../../analysis/compare/tail/tail-row.ts'
import { firstFew } from '../../analysis/formatting/format.ts'
import { blamedSide, withTrialFailures } from '../../analysis/judgement/failures/failed-runs.ts'
import {
  defaultPrimary,
  findingsOfSides,
  findingsOfTrials,
  findingsWithAdvice,
} from '../../analysis/judgement/findings/assess-sides.ts'
import { invalidRunWarnings } from '../../analysis/judgement/findings/invalid-runs.ts'
import type { CompareOptions, Comparison } from '../../analysis/records/comparison.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { readText } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import type { SideName } from '../measurements/side-names.ts'
import { refuseInvalidPrimary } from './blocks/refuse-metrics.ts'
import { designOptions } from './blocks/stopping.ts'
import { capturedChanges } from './captured-changes.ts'
import {
  noiseFindings,
  noiseOf,
  readNoiseFloor,
  refuseBelowNoise,
  unusedNoiseFloorWarnings,
} from './noise-floor.ts'
import type { Criteria } from './plan.ts'
import { earlyAckMark, idleMark, steadyMark, unjudgedIn, withAssumptions } from './scope-marks.ts'
import type { ComparedSide, ComparedSides, Rows } from './sides.ts'

export type JudgeOptions = Criteria & {
  readonly seed: number
  readonly resultsDir: string
  readonly tracesDir: string
}

/** Warnings whose advice misleads when the cause is a lack of valid runs. */
const SYMPTOM_WARNING_CODES = [
  'primary-not-measured',
  'too-few-runs',
  'before-the-end',
  'unpaired-runs',
]

/** Has the rows of all stages decided. `counts` is the result of the counted stage. */
export async function judgeComparison(
  sides: ComparedSides,
  judgeOptions: JudgeOptions,
): Promise<Decided & { readonly counts: CountedStage | undefined }> {
  const { values, stages, counts }: TimedRows = sides.rows ?? (await timedRows(sides, judgeOptions))
  return { ...decideComparison(values, stages), counts }
}

type TimedRows = Rows & { readonly counts?: CountedStage | undefined }

/** Judges the timed runs, and the counts and traces beside them. */
async function timedRows(sides: ComparedSides, judgeOptions: JudgeOptions): Promise<TimedRows> {
  const { base, candidate, workloads, counted, explanation, invalidRuns, shortfall } = sides
  const options = await compareOptionsFor(sides, judgeOptions)
  const records = recordsOf(sides)
  const runs = [...records.base, ...records.candidate]
  const { values, stages: ofCounts, counts } = judgeMetricsAndCounts(sides, options)
  const { failures, findings = [] } = workloads
    ? evidenceOf(workloads)
    : {
        failures: sides.failures,
        findings: findingsOfSides(records, { command: 'compare', primary: options.primary }),
      }
  const obstacle = rttPreventedBy(records, options.primary)
  const timed: StageResult = {
    required: [
      ...evidenceOfRuns(
        { base: base.side, candidate: candidate.side },
        { ...values, rttPreventedBy: obstacle },
      ),
      ...timingEvidence(obstacle),
    ],
    findings: [
      ...(sides.findings ?? []),
      ...(workloads ? [] : uncountedFindings(counted)),
      ...withReplyFindings(withOneRttFinding(findings, records), records),
      ...noiseFindings(values),
    ],
    failures: withTrialFailures(failures, explanation?.trials),
    // Neither a longer run nor another pattern would help, and the finding has the advice.
    shortfall: obstacle && sides.plan?.stopped === 'unmeasurable' ? UNTIMED : shortfall,
  }
  const stages = [timed, ...ofCounts, { findings: findingsOfTrials(explanation?.trials) }]
  const unboundedMetrics = options.primary.filter((id) => !options.bounded?.includes(id))
  const unusedFloor = sides.isSelf
    ? []
    : await unusedNoiseFloorWarnings(judgeOptions.resultsDir, base.side, unboundedMetrics)
  const extraRows = extraRowsOf(records, options, explanation)
  const tail = compareTails(records, options, explanation)
  const changeS = rttChangeS(values)
  const ofCalls = explanation && changeS ? callTimeChanges(explanation, changeS) : []
  const rttCause = explanation && changeS ? rttCauseOf(explanation, changeS) : undefined
  const measured: Comparison = {
    schemaVersion: 1,
    ...values,
    changes: [
      ...(values.changes ?? []),
      ...ofCalls,
      ...(explanation ? trialChanges(explanation) : []),
      ...counterChanges(base.side, candidate.side, options),
      ...(typeof workloads?.updates === 'object'
        ? countersUnderLoad(workloads.updates, options.margin)
        : []),
    ],
    ...(extraRows.length > 0 && { extraRows }),
    ...(tail && { tail }),
    ...(obstacle && { rttPreventedBy: obstacle }),
    ...(rttCause && { rttCause }),
    ...(explanation && hasSoughtCauses(explanation) && { isTraced: true }),
    ...((values.cost || workloads) && sides.commits && { commits: sides.commits }),
    ...(sides.isSelf && { isSelf: true }),
    ...(sides.isStored && { isStored: true }),
    ...earlyAckMark(runs, options.primary),
    ...(invalidRuns && { invalidRuns }),
    warnings: [
      ...invalidRunWarnings(invalidRuns),
      ...withoutSymptoms(values, timed).map((one) =>
        isBesideThePoint(one, obstacle) ? { ...one, advice: null } : one,
      ),
      ...findingsWithAdvice(stages.flatMap((stage) => stage.findings ?? [])),
      ...sides.warnings,
      ...unusedFloor,
      ...(explanation?.warnings ?? []),
    ],
  }
  return { values: withAssumptions(measured, runs), stages, counts }
}

/** `--all` judges its sections, and keeps any regression that a plain comparison would find in the same runs and counts. */
function judgeMetricsAndCounts(sides: ComparedSides, options: CompareOptions): TimedRows {
  const { base, candidate, workloads, plan, explanation } = sides
  const { margin } = options
  const counted = typeof sides.counted === 'object' ? sides.counted : undefined
  // A plain comparison counts only among scripted peers.
  const isPlain = counted && (!workloads || counted.among === 'peers')
  const counts = isPlain ? countedStage(counted, margin) : undefined
  const levelledOff = refutedGrowth(counts?.cost, explanation)
  if (workloads) {
    const judgedElsewhere = METRIC_CHECKS.map(({ metric }) => metric)
    const steady = compareSides(base.side, candidate.side, options, { judgedElsewhere })
    const timed = withSections(steady, workloads, margin)
    const { values, ...ofCost } = withCostSection(timed, sides.counted, margin)
    const asPlain = { ...options, ...(plan?.sequential && STEADY_DESIGN) }
    const plain = compareSides(base.side, candidate.side, asPlain, { levelledOff })
    return { values, stages: [ofCost, plainRegressions(values, plain, counts)], counts }
  }
  const records = recordsOf(sides)
  const pace = paceFromRtt(records)
  const seeksLeaks = !!counts || !!explanation?.candidate.flat().some(({ memory }) => memory)
  const values = {
    ...compareSides(base.side, candidate.side, options, { levelledOff, pace }),
    ...(counts && { cost: counts.cost }),
    ...(counted && sides.commits && { bisectFlags: counted.flags }),
    ...idleMark([...records.base, ...records.candidate]),
    ...(plan && steadyMark(records.base)),
    ...lowerThanRun(plan?.lastRun, records),
    ...(plan && !sides.isSelf && { unjudged: unjudgedIn(records.base, seeksLeaks) }),
  }
  return { values, stages: counts ? [counts] : [], counts }
}

function withoutSymptoms({ warnings, verdict }: Comparison, { shortfall, failures }: StageResult) {
  const isExplained =
    (shortfall && verdict === 'inconclusive') || (failures && blamedSide(failures) === 'candidate')
  return warnings.filter(({ code }) => !(isExplained && SYMPTOM_WARNING_CODES.includes(code)))
}

/** Computes the verdict, and all that a report shows beside it. The report's links are relative to `folder`. */
export async function judgeSides(
  sides: ComparedSides,
  folder: string,
  judgeOptions: JudgeOptions,
): Promise<ComparisonReportInput> {
  const { base, candidate, explanation } = sides
  const comparison = withDecision(await judgeComparison(sides, judgeOptions))
  const records = recordsOf(sides)
  const histograms = { base: await histogramsOf(base), candidate: await histogramsOf(candidate) }
  const rtts =
    histograms.base.length > 0 && histograms.candidate.length > 0 ? histograms : undefined
  const changes = await capturedChanges(base.stored, candidate.stored, { ...judgeOptions, folder })
  const aboutOf = ({ side, about }: ComparedSide) => ({ label: side.label, about })
  return {
    comparison,
    sides: { base: base.side, candidate: candidate.side },
    about: { base: aboutOf(base), candidate: aboutOf(candidate) },
    facts: sides.rows ? sides.facts : [...sides.facts, ...factsOf(comparison.options)],
    rtts,
    shift: rtts && shiftFunction(rtts.base, rtts.candidate, { seed: judgeOptions.seed }),
    segments: segmentChanges(records.base, records.candidate),
    profiles: sides.picture ?? (explanation && profileDiffOf(explanation)),
    ...changes,
  }
}

function recordsOf({ base, candidate }: ComparedSides): Record<SideName, RunRecord[]> {
  const ofSide = ({ stored }: ComparedSide) => stored.map(({ record }) => record)
  return { base: ofSide(base), candidate: ofSide(candidate) }
}

async function compareOptionsFor(
  sides: ComparedSides,
  { margin, bound, normalizeBy, seed, resultsDir, ...requested }: JudgeOptions,
): Promise<CompareOptions> {
  const { metrics, plannedBlocks, design } = sides
  const primary = requested.primary ?? sides.primary ?? primaryOf(sides)
  // An A/A test measures the noise floor, so the stored floor does not limit its margin.
  const noise = sides.isSelf ? undefined : await readNoiseFloor(resultsDir, sides.base.side)
  const designOverrides = sides.plan && designOptions(sides.plan, requested.primary, bound)
  const unboundedMetrics = primary.filter((id) => !designOverrides?.bounded?.includes(id))
  const noiseFloor = noiseOf(noise, unboundedMetrics)
  const bounded = [...boundedPercentiles(metrics ?? [], primary), ...(sides.incidental ?? [])]
  const options: CompareOptions = {
    margin,
    primary,
    normalizeBy,
    design,
    seed,
    ...designOverrides,
    ...(noiseFloor !== undefined && { noiseFloor }),
    ...(metrics !== undefined && { metrics }),
    ...(bounded.length > 0 && { bounded }),
    ...(plannedBlocks !== undefined && { plannedBlocks }),
  }
  refuseUnanswerable(options, sides)
  return options
}

/** The scenario's usual metrics. For plain samples: p50 and p99, or else the first metric. */
function primaryOf(sides: ComparedSides): readonly string[] {
  const { metrics } = sides
  if (metrics === undefined) return defaultPrimary(recordsOf(sides))
  const percentiles = ['p50', 'p99'].filter((id) => metrics.some((metric) => metric.id === id))
  return percentiles.length > 0 ? percentiles : metrics.slice(0, 1).map(({ id }) => id)
}

/** Refuses a new question that stored runs cannot answer. The question that a measurement was made for is always judged. */
function refuseUnanswerable(
  { margin, primary, noiseFloor }: CompareOptions,
  { metrics, plan, primary: ofSuite }: ComparedSides,
): void {
  if (metrics === undefined) refuseInvalidPrimary(primary)
  else {
    // The limit on their number is for the metrics that a user names.
    const named = primary === ofSuite ? primary.slice(0, 1) : primary
    const problem = optionsProblem({ margin, primary: named, metrics })
    const ids = metrics.map(({ id }) => id)
    if (problem) refuse(problem, `Metrics of these samples: ${firstFew(ids, 20)}.`)
  }
  const isAsMeasured = plan !== undefined && margin >= (plan.criteria?.margin ?? DEFAULT_MARGIN)
  if (!isAsMeasured) refuseBelowNoise(margin, noiseFloor)
}

function factsOf({ margin, normalizeBy, noiseFloor }: CompareOptions): string[] {
  const percent = (share: number) => `${Number((share * 100).toPrecision(3))} %`
  return [
    `margin ±${percent(margin)}`,
    normalizeBy === 'bare-rtt' ? 'normalized by the baseline RTT of each run' : '',
    noiseFloor === undefined ? '' : `noise floor of the machine ${percent(noiseFloor)}`,
  ].filter((fact) => fact !== '')
}

/** The RTT histograms that serial runs left on disk. */
async function histogramsOf({ side, stored }: ComparedSide): Promise<RunHistogram[]> {
  const histograms = stored.map(async ({ folder, record }, index) => {
    const path = join(folder, 'rtt.hdr')
    const encoded = record.parallel || !existsSync(path) ? '' : (await readText(path)).trim()
    return encoded === '' ? [] : [{ encoded, block: side.runs[index]?.block }]
  })
  return (await Promise.all(histograms)).flat()
}

function hasSoughtCauses({ isMemoryOnly, warnings }: Explanation): boolean {
  return !isMemoryOnly && warnings.every(({ code }) => code !== 'out-of-time')
}
