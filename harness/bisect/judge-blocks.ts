/**
 * Judges a commit from its blocks against GOOD. The first commit is BAD, and it decides what the search follows: a
 * failure that BAD has more often, or else a metric.
 */

import { median } from 'simple-statistics'
import { type Decision, decideCommit, decideEnds, type Look } from '../../analysis/bisect/decide.ts'
import {
  countSought,
  decideRate,
  decideRateEnds,
  failuresToFollow,
  otherFailureIn,
  type SearchedRun,
  shows,
  startsFailing,
} from '../../analysis/bisect/failure-search.ts'
import { decideTail } from '../../analysis/bisect/tail-step.ts'
import { tailPairs } from '../../analysis/compare/tail/slow-shares.ts'
import { blamedSide, isSuspected } from '../../analysis/judgement/failures/failed-runs.ts'
import {
  causeOf,
  failureOf,
  hidesOthers,
  identityOf,
} from '../../analysis/judgement/failures/failure.ts'
import { failuresOf } from '../../analysis/judgement/failures/failures-of.ts'
import { countFailures, describeFailures } from '../../analysis/judgement/failures/run-failures.ts'
import { storedFinding } from '../../analysis/judgement/findings/assess-run.ts'
import { outcomesOf, type SideRuns } from '../../analysis/judgement/findings/assess-sides.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { MARGINS } from '../../analysis/judgement/margins.ts'
import { isFrom, type Metric } from '../../analysis/metrics/catalogue.ts'
import { adviceOnFewMessages } from '../../analysis/metrics/inference/cycles-by-time.ts'
import { otherKindMetrics, usualKinds } from '../../analysis/metrics/inference/match-kinds.ts'
import type { Bisection, BisectionStep } from '../../analysis/records/bisection.ts'
import type { FailedRun } from '../../analysis/records/failures.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { TAIL_METRIC } from '../../analysis/records/tail.ts'
import type { Proportion } from '../../analysis/statistics/fisher.ts'
import { UnmeasurableError } from '../building/checkout/build-checkout.ts'
import {
  comparedRuns,
  isComplete,
  type MeasuredBlock,
  type MeasuredBlocks,
} from '../compare/blocks/block-set.ts'
import { UserError } from '../machine/errors.ts'
import type { SideName } from '../measurements/side-names.ts'

/** A step, and what the first step chooses for all others. */
type Judged = { readonly step: BisectionStep } & Partial<
  Pick<Bisection, 'signatures' | 'sought' | 'metric' | 'unit' | 'tail' | 'requestKinds'>
>

const VERDICTS = { moved: 'bad', 'not-moved': 'good', undecided: 'undecided' } as const
/** If GOOD fails in this share of at least this many runs, nothing can be compared with it. */
const BROKEN = { share: 0.85, runs: 8 }

export function isGoodBroken({ failures: { base }, blocks }: MeasuredBlocks): boolean {
  // After a resume, the earlier failures may have had a cause that is gone.
  const hasPassed = blocks.some(
    (one) => isComplete(one) && !useOfRun(one.base as RunRecord, 'bisect').failure,
  )
  return !hasPassed && base.runs >= BROKEN.runs && base.failed >= BROKEN.share * base.runs
}

/** Whether failures have settled the step, so that the blocks up to the next look are not needed. */
export function isSettled(measured: MeasuredBlocks, bisection: Bisection): boolean {
  const judged = judgeFailures(withUnmeasured(measured, bisection.metric), bisection, false)
  return isGoodBroken(measured) || judged !== undefined
}

/** With `triesTail`, the first step turns to the share of slow probes if that rose, and none of `metrics` changed. */
export function judgeBlocks(
  blocks: MeasuredBlocks,
  look: Look,
  bisection: Bisection,
  metrics: readonly Metric[],
  triesTail = false,
): Judged {
  const measured = withUnmeasured(blocks, bisection.metric)
  const isLastLook = look.blocks === bisection.looks.at(-1)
  const byFailures = judgeFailures(measured, bisection, isLastLook)
  if (byFailures) return byFailures
  // More runs may show that there is a failure to follow.
  if ((bisection.error ?? bisection.signatures) || blamedSide(measured.failures) === 'candidate')
    return { step: undecidedStep(measured) }
  if (bisection.metric === TAIL_METRIC) return judgeSlowProbes(measured, look, bisection)
  const byMetrics = judgeMetrics(measured, look, bisection, [
    ...metrics,
    ...otherKindMetrics(bisection.requestKinds),
  ])
  if (!triesTail || bisection.steps.length > 0 || byMetrics.step.verdict === 'bad') return byMetrics
  const byKind = judgeOtherKinds(measured, look, bisection)
  if (byKind && (byKind.step.verdict === 'bad' || !isLastLook)) return byKind
  const byTail = judgeSlowProbes(measured, look, bisection)
  const { verdict, looksWorse } = byTail.tail ?? {}
  return verdict === 'regression' || (looksWorse && !isLastLook) ? byTail : byMetrics
}

/** A commit that never has the metric, although GOOD has it, has failed: it may no longer detect crashes. */
function withUnmeasured(measured: MeasuredBlocks, metric: string): MeasuredBlocks {
  const runsOf = (side: SideName): SideRuns => {
    const runs = measured.blocks.filter(isComplete).flatMap((block) => block[side] ?? [])
    return { attempts: runs, compared: runs }
  }
  const sides = { base: runsOf('base'), candidate: runsOf('candidate') }
  const { candidate } = outcomesOf(sides, {
    command: 'bisect',
    primary: [metric === TAIL_METRIC ? 'rtt.p50' : metric],
    isPaired: true,
  })
  const count = countFailures(candidate)
  if (count.failed <= measured.failures.candidate.failed) return measured
  const outcomes = { ...measured.outcomes, candidate }
  return { ...measured, outcomes, failures: { ...measured.failures, candidate: count } }
}

/** Undefined if the failures decide nothing, or not yet. */
function judgeFailures(
  measured: MeasuredBlocks,
  bisection: Bisection,
  isLastLook: boolean,
): Judged | undefined {
  const { outcomes, failures, blocks } = measured
  const { error, steps } = bisection
  const isEnds = steps.length === 0
  const skip = (): Judged => {
    const reason = describeFailures(failures.candidate, 'the commit')
    return { step: { ...undecidedStep(measured), verdict: 'skipped', reason } }
  }
  if (!isEnds && bisection.signatures === undefined)
    return blamedSide(failures) === 'candidate' ? skip() : undefined
  const logged = (record: RunRecord): SearchedRun => ({
    shown: failuresOf(record, 'bisect').filter(({ kind }) => kind === 'logged-error'),
    isCutShort: false,
  })
  // A run that failed may have ended before it could log the error.
  const runsAt = (side: SideName): SearchedRun[] => {
    if (!error) return outcomes[side].map(searchedRun)
    const usable = blocks.flatMap((block) => block[side] ?? [])
    const failed = outcomes[side].filter(Boolean).map(() => ({ shown: [], isCutShort: true }))
    return [...usable.map(logged), ...failed]
  }
  const [ofGood, ofCommit] = [runsAt('base'), runsAt('candidate')]
  const followed = error || bisection.signatures ? [] : failuresToFollow(ofCommit, ofGood)
  const signatures = error ? [error] : (bisection.signatures ?? followed.map(causeOf))
  const [good, bad] = [countSought(ofGood, signatures), countSought(ofCommit, signatures)]
  const decision = isEnds
    ? decideRateEnds({ good, bad }, isLastLook)
    : decideRate(bad, bisection, isLastLook)
  if (decision.verdict === 'skipped') return skip()
  if (decision.verdict === 'undecided' && (!isLastLook || (isEnds && !error))) return undefined
  // Failures that GOOD had as often in the same blocks may be due to the machine.
  if (decision.verdict === 'bad' && !error && !startsFailing({ good, bad })) return undefined
  const countOf = ({ runs, failed }: Proportion): Proportion => ({ runs, failed })
  const matching = { base: countOf(good), candidate: countOf(bad) }
  // Programs log other errors all the time, so only failed runs count here.
  const others = otherFailureIn(runsOfBothSides(measured), signatures)
  const step = { ...undecidedStep(measured), ...decision, matching, ...others }
  if (isEnds && good.failed + bad.failed === 0 && bad.runs > bad.others) step.verdict = 'good'
  const example = outcomes.candidate.find((one) => !error && shows(searchedRun(one), signatures))
  const candidate = { ...failures.candidate, ...(example && { example }) }
  if (example && step.verdict === 'bad')
    step.failures = { ...failures, candidate, blamed: 'candidate' }
  return { step, signatures, ...(followed.length > 0 && { sought: followed.map(identityOf) }) }
}

function runsOfBothSides({ outcomes }: MeasuredBlocks): SearchedRun[] {
  return [...outcomes.candidate, ...outcomes.base].map(searchedRun)
}

/** A failure that only the other side's runs show, or one that 0.6.0 stored, has just a signature. */
function searchedRun(failure: FailedRun | null): SearchedRun {
  if (failure === null) return { shown: [], isCutShort: false }
  const { shown, name, signature = name } = failure
  if (shown !== undefined) return { shown, isCutShort: shown.some(({ kind }) => hidesOthers(kind)) }
  return {
    shown: [failureOf('missed-expectation', signature, { observed: signature })],
    isCutShort: true,
  }
}

function undecidedStep({ candidate, blocks, failures }: MeasuredBlocks): BisectionStep {
  const hasFailures = failures.base.failed + failures.candidate.failed > 0
  return {
    sha: candidate.checkout,
    verdict: 'undecided',
    blocks: blocks.length,
    change: null,
    interval: null,
    confidence: null,
    reason: null,
    ...(hasFailures && { failures: { ...failures, blamed: blamedSide(failures) ?? null } }),
  }
}

/** The first step chooses among `metrics`: one that changed, or else one that is undecided. */
function judgeMetrics(
  measured: MeasuredBlocks,
  look: Look,
  bisection: Bisection,
  metrics: readonly Metric[],
): Judged {
  const tested = metrics.filter(({ id }) => bisection.steps.length === 0 || id === bisection.metric)
  const sharedLook = {
    ...look,
    level: look.level / tested.length,
    share: look.share / tested.length,
  }
  const judged = tested.map((metric) => judgeMetric(measured, sharedLook, bisection, metric))
  const firstWith = (verdict: string) => judged.find(({ step }) => step.verdict === verdict)
  return firstWith('bad') ?? firstWith('undecided') ?? (judged[0] as Judged)
}

/** Beside an inferred RTT: the first step by another kind of request, if one has changed or may have. */
function judgeOtherKinds(
  measured: MeasuredBlocks,
  look: Look,
  bisection: Bisection,
): Judged | undefined {
  const { base, candidate } = comparedRuns(measured.blocks)
  const requestKinds = usualKinds(base)
  const margin = Math.max(bisection.margin, MARGINS.otherRequests)
  // A rare kind is too noisy to be shown unchanged, so only one that looks changed may prolong the step.
  const changed = otherKindMetrics(requestKinds)
    .filter(({ of }) => [...base, ...candidate].every((run) => of(run) !== null))
    .filter(
      (metric) =>
        Math.abs(median(blockDifferences(measured.blocks.filter(isComplete), metric))) >=
        Math.log1p(margin),
    )
  if (changed.length === 0) return undefined
  const judged = judgeMetrics(measured, look, { ...bisection, margin }, changed)
  return judged.step.verdict === 'good' ? undefined : { ...judged, requestKinds }
}

function judgeMetric(
  measured: MeasuredBlocks,
  look: Look,
  { steps: [ends], margin, unit }: Bisection,
  metric: Metric,
): Judged {
  const { blocks } = measured
  const isDifference = ends ? unit !== undefined : metric.marginAbsolute !== null
  const [toScale, toChange] = isDifference ? [Number, Number] : [Math.log1p, Math.expm1]
  const complete = blocks.filter(isComplete).slice(0, look.blocks)
  const differences = blockDifferences(complete, metric, isDifference)
  const decision = ends
    ? decideCommit(differences, toScale(ends.change ?? 0), look)
    : decideEnds(differences, metric.marginAbsolute ?? toScale(margin), look)
  const step = stepOf(measured, decision, { blocks: differences.length, isEnds: !ends, toChange })
  return { step, metric: metric.id, ...(isDifference && { unit: metric.unit }) }
}

function judgeSlowProbes(measured: MeasuredBlocks, look: Look, { steps, tail }: Bisection): Judged {
  const isEnds = steps.length === 0
  const pairs = tailPairs(comparedRuns(measured.blocks)).slice(0, look.blocks)
  const decided = decideTail(pairs, isEnds ? undefined : tail, look)
  if (decided === undefined) return { step: undecidedStep(measured) }
  const step = stepOf(measured, decided.decision, {
    blocks: pairs.length,
    isEnds,
    toChange: Number,
  })
  return { step, metric: TAIL_METRIC, unit: 'share', tail: decided.tail }
}

function stepOf(
  measured: MeasuredBlocks,
  { verdict, estimate, interval, confidence }: Decision,
  {
    blocks,
    isEnds,
    toChange,
  }: { blocks: number; isEnds: boolean; toChange: (scaled: number) => number },
): BisectionStep {
  const { failures } = measured
  // Do not conclude that GOOD and BAD are equivalent while only BAD has had failed runs, or either lacks updates.
  const hasDoubt =
    isSuspected(failures) || failures.base.undelivered || failures.candidate.undelivered
  const isOpen = verdict === 'undecided' || (isEnds && verdict === 'not-moved' && hasDoubt)
  return {
    ...undecidedStep(measured),
    ...otherFailureIn(runsOfBothSides(measured), []),
    ...(!isOpen && { verdict: VERDICTS[verdict], confidence }),
    blocks,
    change: blocks >= 1 ? toChange(estimate) : null,
    interval: blocks >= 2 ? [toChange(interval[0]), toChange(interval[1])] : null,
  }
}

/**
 * The logarithm of commit ÷ GOOD, or their difference, for each complete block that has the metric. Throws if half of
 * them lack it.
 */
export function blockDifferences(
  blocks: readonly MeasuredBlock[],
  metric: Metric,
  isDifference = false,
): number[] {
  const pairs = blocks.flatMap(({ base, candidate }) =>
    base && candidate ? [[base, candidate] as const] : [],
  )
  const isWithheld = ({ rttWithheld }: RunRecord): boolean =>
    rttWithheld !== undefined && isFrom(metric.id, 'rtt')
  const isMissing = (record: RunRecord): boolean =>
    metric.of(record) === null || (metric.of(record) === undefined && isWithheld(record))
  const runsWithoutMetric = pairs.flatMap((pair) => pair.find(isMissing) ?? [])
  const [first] = runsWithoutMetric
  if (first !== undefined && 2 * runsWithoutMetric.length >= pairs.length) {
    const ErrorClass = pairs.every(([base]) => isMissing(base)) ? UserError : UnmeasurableError
    if (isWithheld(first)) {
      throw new ErrorClass(`${metric.id} is unknown in ${first.id}: ${first.rttWithheld}`, {
        suggestion:
          storedFinding(first, 'rtt-unmeasured')?.advice ??
          adviceOnFewMessages(first.rttWithheld) ??
          'Give the adapter patterns.rtt or a decoder.',
      })
    }
    throw new ErrorClass(`${metric.id} was not measured in ${first.id}`, {
      suggestion: first.updates
        ? 'Use a lower --updates rate if deliveries are missing, and otherwise a longer --duration.'
        : `The run has only ${first.rtt?.count ?? 0} samples. Use a longer --duration or a shorter --probe-interval.`,
    })
  }
  const scaled = (record: RunRecord, ErrorClass: typeof UserError): number => {
    const value = metric.of(record) ?? undefined
    if (value === undefined)
      throw new ErrorClass(`${record.implementation.name} does not report ${metric.id}`)
    if (isDifference) return value
    if (value > 0) return Math.log(value)
    throw new ErrorClass(
      `${metric.id} was ${value} in ${record.id}, so a relative change cannot be computed`,
      { suggestion: 'Bisect by a metric that is above zero in every run, such as rtt.p50.' },
    )
  }
  // `UnmeasurableError` skips the commit, which is right only if GOOD has the value.
  return pairs
    .filter((pair) => !pair.some(isMissing))
    .map(([base, candidate]) => -scaled(base, UserError) + scaled(candidate, UnmeasurableError))
}
