/**
 * `bisect --cost`: finds the commit that changed one measure of one phase. Unless the user names them, a whole cost
 * comparison of GOOD and BAD chooses them. Every other commit runs only as far as that phase.
 */

import { basename, join } from 'node:path'
import { judgeCostStep } from '../../analysis/bisect/cost-step.ts'
import { type Look, lookSchedule } from '../../analysis/bisect/decide.ts'
import { settle } from '../../analysis/compare/judgement/comparison.ts'
import { leadingCell } from '../../analysis/cost/judgement/cost-cells.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import {
  type CostMetric,
  costMetricId,
  costMetricNamed,
} from '../../analysis/cost/metrics/cost-metrics.ts'
import { failuresText } from '../../analysis/judgement/failures/failed-runs.ts'
import { describeFailure } from '../../analysis/judgement/failures/run-failures.ts'
import type { Bisection } from '../../analysis/records/bisection.ts'
import type { CostRun } from '../../analysis/records/cost.ts'
import { UnmeasurableError } from '../building/checkout/build-checkout.ts'
import { haveDifferentTimers, ROUND_RUNS } from '../cost/cost-rounds.ts'
import { type CostSubjects, type OpenedCost, openCost, refuseCost } from '../cost/cost-setup.ts'
import { CostFile } from '../cost/cost-store.ts'
import { type CostSetup, numbersAfter, performRuns } from '../cost/cost-trials.ts'
import { isCountedMeasure, phasesUpTo } from '../cost/explain-cost.ts'
import { shortSoak, soakKind, soakSetup } from '../cost/find-leaks.ts'
import { COST_BUDGET_MS, measureCost, whyUncountable } from '../cost/measure-cost.ts'
import { optionalFeaturesOf } from '../cost/second-profile.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { requireAvailable } from '../machine/tools/tool.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { SIDES } from '../measurements/side-names.ts'
import type { OutFolders } from '../store/out-folders.ts'
import {
  driveBisection,
  type Measurer,
  type OpenedRange,
  revisionOf,
  type StepResult,
} from './search-commits.ts'

export type CostBisectRequest = Context &
  CostSubjects &
  OutFolders & {
    /** Git refs. */
    readonly good: string
    readonly bad: string
    readonly repositoryFolder: string
    /** Undefined for the largest change between GOOD and BAD. */
    readonly metric: CostMetric | undefined
    readonly margin: number
    /** The most runs of each side per commit. */
    readonly runs: number
    /** The folder of the bisection to continue. */
    readonly resumed: string | undefined
  }

/** The `metric` of a bisection that has not chosen one yet. */
const UNCHOSEN = 'cost'
const OWNERS = { base: 'GOOD', candidate: 'the commit' } as const

export async function bisectCost(
  request: CostBisectRequest,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const { measure } = request.metric ?? {}
  await refuseCost(request)
  if (measure === 'instructions' || measure === 'syscalls')
    requireAvailable(await callgrindAvailability(thisMachine()))
  const { bisection, folder } = await driveBisection(request, request, (range) =>
    openSearch(request, range),
  )
  return { result: bisection, folder }
}

async function openSearch(
  request: CostBisectRequest,
  { good, range, stored }: OpenedRange,
): Promise<Measurer> {
  const { metric, margin, runs, seed } = request
  const looks = lookSchedule(Math.min(ROUND_RUNS, runs), runs)
  const fields = { metric: metric?.id ?? UNCHOSEN, margin, looks, seed, options: {} }
  const bisection: Bisection = stored ?? { ...range, ...fields }
  const ends = { base: good, candidate: revisionOf(range.bad) }
  const opened = await openCost(ends, request, join(request.tracesDir, bisection.id))
  const { members, builds, conditions } = opened
  bisection.options = { ...bisection.options, members }
  const shas = { good: range.good.sha, bad: range.bad.sha }
  const settings = { ...shas, ...conditions, members, margin, runs, seed, metric: metric?.id }
  return {
    bisection,
    pinned: { programs: { GOOD: builds.base.fingerprint }, settings },
    good: builds.base,
    build: opened.build,
    async prepare(candidate, folder) {
      const followed = costMetricNamed(bisection.metric)
      const setup = {
        ...opened,
        builds: { base: builds.base, candidate },
        tracesDir: join(opened.tracesDir, basename(folder)),
        keepsTimers: bisection.options['keepsTimers'] === true,
        ...(followed && { phases: phasesUpTo(followed.phase) }),
        ...(followed?.hasFeatures && { features: optionalFeaturesOf(builds.base.program) }),
      }
      const file = await CostFile.open(folder, setup)

      return followed
        ? (look) => followMetric(bisection, setup, file, followed, look)
        : () => chooseMetric(bisection, setup, file)
    },
  }
}

/**
 * Compares BAD with GOOD in all phases. The search then follows the change that the comparison's headline would name. The
 * comparison has its own rounds, so a further look adds nothing.
 */
async function chooseMetric(
  bisection: Bisection,
  setup: OpenedCost,
  file: CostFile,
): Promise<StepResult> {
  const { margin } = bisection
  await measureCost(setup, { criteria: { margin }, budgetMs: COST_BUDGET_MS }, file)
  if (setup.signal.aborted) return undefined
  const { cost, verdict: ofValues, evidence } = judgeCost(file.measurement, { margin })
  const { verdict, failures, reason } = settle({ verdict: ofValues }, evidence)
  const { checkout: sha } = setup.builds.candidate.revision
  const hasChanged = verdict === 'regression' || verdict === 'improvement'
  // Without a change the search ends here, and must not clear a commit whose members failed.
  const obstacle =
    failures && (failures.blamed || !hasChanged)
      ? failuresText(failures)
      : (reason ?? evidence.findings?.find(({ code }) => code === 'less-work')?.message)
  if (obstacle !== undefined) return stoppedAt(sha, obstacle)
  // Without a change, the step shows the largest difference that is within the margin, or undecided.
  const cell = leadingCell(cost, verdict)
  if (cell === undefined) return stoppedAt(sha, 'nothing was measured')
  if (hasChanged) bisection.metric = costMetricId(cell)
  const { keepsTimers } = file.measurement
  const isUncounted = cost.uncountedBecause !== undefined
  bisection.options = { ...bisection.options, isUncounted, ...(keepsTimers && { keepsTimers }) }
  bisection.warnings = file.measurement.warnings
  return {
    sha,
    verdict: hasChanged ? 'bad' : verdict === 'equivalent' ? 'good' : 'undecided',
    blocks: cell.runs,
    change: cell.change,
    interval: [...cell.interval],
    confidence: hasChanged ? 0.999 : null,
    reason: null,
    ...(failures && { otherFailure: failuresText(failures) }),
  }
}

async function followMetric(
  bisection: Bisection,
  setup: OpenedCost,
  file: CostFile,
  metric: CostMetric,
  look: Look,
): Promise<StepResult> {
  const isCounted = !bisection.options['isUncounted'] && (await usesValgrind(metric, setup))
  const soak = metric.measure === 'leakedBytes' ? await leakKindOf(setup, metric) : undefined
  const kind = { isCounted, ...soak, label: isCounted ? 'counted' : 'plain' }
  const { checkout: sha } = setup.builds.candidate.revision
  setup.observer.note(`Running ${sha.slice(0, 8)} and GOOD ${look.blocks} times each.`)
  const list = file.listOf(metric.hasFeatures)
  for (let done = 0; done < look.blocks; done += ROUND_RUNS) {
    const numbers = numbersAfter(done, Math.min(ROUND_RUNS, look.blocks - done))
    await performRuns(soak ? soakSetup(setup) : setup, [{ ...kind, numbers }], list)
  }
  if (setup.signal.aborted) return undefined
  await file.save({ isUnfinished: undefined })
  const runs = list.performed.map(({ run }) => run)
  if (haveDifferentTimers(runs))
    throw new UnmeasurableError('only one of the commit and GOOD can stop its timers')
  const [ofGood, ofCommit] = SIDES.map((side) => whyUnmeasured(runs, side, metric))
  if (ofGood !== undefined) return stoppedAt(sha, ofGood)
  if (ofCommit !== undefined) throw new UnmeasurableError(ofCommit)
  const step = judgeCostStep(runs, metric, look, bisection)
  const [failure] = runs.flatMap((run) => failureTextOf(run) ?? run.warnings?.[0]?.message ?? [])
  // If BAD is like GOOD the search ends here, and must not clear a commit whose members failed.
  const isCleared = step.verdict === 'good' && bisection.steps.length === 0
  if (failure === undefined) return { sha, ...step }
  return isCleared ? stoppedAt(sha, failure) : { sha, ...step, otherFailure: failure }
}

/** A user's program need not report its live memory, so Valgrind weighs its heap too. */
async function leakKindOf(
  setup: CostSetup,
  { phase }: CostMetric,
): Promise<ReturnType<typeof soakKind>> {
  const { isBuiltIn, isOurs } = setup.builds.base.program
  const uncountedBecause = (await whyUncountable(setup))?.reason
  const isWeighed = !isBuiltIn && !isOurs && uncountedBecause === undefined
  return soakKind(setup, { uncountedBecause }, shortSoak(setup, phase), isWeighed)
}

function stoppedAt(sha: string, reason: string): StepResult {
  return { outcome: 'undecided', reason: `${sha.slice(0, 8)}: ${reason}` }
}

function failureTextOf({ side, failure, undecided }: CostRun): string | undefined {
  if (failure) return describeFailure(failure, OWNERS[side])
  return undecided && `under Valgrind, ${describeFailure(undecided, OWNERS[side])}`
}

/** The other measures are the same without Valgrind, and a run then takes a fraction of the CPU time. */
export async function usesValgrind(metric: CostMetric, setup: CostSetup): Promise<boolean> {
  return isCountedMeasure(metric) && (await whyUncountable(setup)) === undefined
}

/** Undefined if at least half of the side's runs have the metric, and did all their work. */
function whyUnmeasured(
  runs: readonly CostRun[],
  side: CostRun['side'],
  { id, phase, measure }: CostMetric,
): string | undefined {
  const ofSide = runs.filter((run) => run.side === side)
  const lacking = ofSide.filter(
    (run) => run.undoneIn !== undefined || run.phases[phase]?.[measure] === undefined,
  )
  const [first] = lacking
  if (first === undefined || 2 * lacking.length <= ofSide.length) return undefined
  const cause = first.spoiledBy ? ` (${first.spoiledBy})` : ''
  return failureTextOf(first) ?? `${id} was not measured for ${OWNERS[side]}${cause}`
}
