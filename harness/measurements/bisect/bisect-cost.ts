/**
 * `bisect --cost`: finds the commit that changed one measure of one phase. Unless the user names them, a whole cost
 * comparison of GOOD and BAD chooses them. Every other commit runs only as far as that phase.
 */
import { join } from 'node:path'
import { judgeCost, leadingCell } from '../../../analysis/judgement/cost/judge-cost.ts'
import { failuresText } from '../../../analysis/judgement/failures/failed-runs.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import { settle } from '../../../analysis/judgement/verdicts/comparison.ts'
import {
  type CostMetric,
  costMetricId,
  costMetricNamed,
} from '../../../analysis/metrics/cost/cost-metrics.ts'
import type { Bisection, BisectionStep } from '../../../analysis/records/bisection.ts'
import type { CostRun } from '../../../analysis/records/cost.ts'
import { judgeCostStep } from '../../../analysis/searches/bisection/cost-step.ts'
import { lookSchedule, planLooks } from '../../../analysis/searches/bisection/decide.ts'
import type { Context } from '../../experiment/engine.ts'
import { pinConditions, storable } from '../../experiment/storage.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import type { Machine } from '../../machine/doctor/finding.ts'
import { requireWritableFolder } from '../../machine/files/writable.ts'
import { requireLinux } from '../../machine/platform.ts'
import { callgrindAvailability } from '../../machine/tools/callgrind.ts'
import { requireAvailable } from '../../machine/tools/tool.ts'
import { writeStored } from '../../records/store/json-files.ts'
import type { OutFolders } from '../../records/store/out-folders.ts'
import { BISECTION_FILE, COST_FILE } from '../../records/store/recorded-folders.ts'
import { UnmeasurableError } from '../building/build-checkout.ts'
import type { Build } from '../building/side.ts'
import { refuseCostSize } from '../cost/cost-cluster.ts'
import { performPairs } from '../cost/cost-runs.ts'
import { type CostSubjects, describeSetup, type OpenedCost, openCost } from '../cost/cost-setup.ts'
import { measureAndExplain } from '../cost/cost-with-cause.ts'
import { phasesUpTo } from '../cost/explain-cost.ts'
import { COST_BUDGET_MS, ROUND_RUNS, whyUncountable } from '../cost/measure-cost.ts'
import { readBisection } from './bisect.ts'
import {
  openRange,
  reopened,
  revisionOf,
  type StepResult,
  searchCommits,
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

type Search = {
  readonly request: CostBisectRequest
  readonly bisection: Bisection
  readonly folder: string
}

/** The `metric` of a bisection that has not chosen one yet. */
const UNCHOSEN = 'cost'
/** These are the same without Valgrind, and a run then takes a fraction of the CPU time. */
const PLAIN_MEASURES = ['cpuS', 'liveBytes', 'residentBytes', 'sentBytes']

export async function bisectCost(
  request: CostBisectRequest,
): Promise<{ readonly result: Bisection; readonly folder: string }> {
  const { metric, margin, runs, seed, resumed, size } = request
  requireLinux('--cost')
  refuseCostSize(size)
  await requireWritableFolder(request.resultsDir)
  await requireWritableFolder(request.tracesDir)
  if (metric?.measure === 'instructions' || metric?.measure === 'syscalls')
    requireAvailable(await callgrindAvailability(thisMachine()))
  const { good, range, trees } = await openRange(request.repositoryFolder, request)
  const looks = lookSchedule(Math.min(ROUND_RUNS, runs), runs)
  const bisection: Bisection = resumed
    ? reopened(await readBisection(resumed), range)
    : { ...range, metric: metric?.id ?? UNCHOSEN, margin, looks, seed, options: {} }
  const folder = resumed ?? join(request.resultsDir, bisection.id)
  const ends = { base: good, candidate: revisionOf(range.bad) }
  const opened = await openCost(ends, request, join(request.tracesDir, bisection.id))
  const { members, builds, conditions } = opened
  bisection.options = { ...bisection.options, members }
  const shas = { good: range.good.sha, bad: range.bad.sha }
  const settings = { ...shas, ...conditions, members, margin, runs, seed, metric: metric?.id }
  await pinConditions(folder, { programs: { GOOD: builds.base.fingerprint }, settings }, request)
  await writeStored(folder, BISECTION_FILE, bisection)
  const search = { request, bisection, folder }
  const measure = async (candidate: Build): Promise<StepResult> => {
    const name = candidate.revision.checkout.slice(0, 12)
    const setup = {
      ...opened,
      builds: { base: builds.base, candidate },
      tracesDir: join(opened.tracesDir, name),
    }
    const followed = costMetricNamed(bisection.metric)
    return followed
      ? await followMetric(search, setup, followed, join(folder, name))
      : await chooseMetric(search, setup, join(folder, name))
  }
  const judge = { good: builds.base, trees, build: opened.build, measure }
  await searchCommits(bisection, folder, judge, request)
  return { result: bisection, folder }
}

/** Compares BAD with GOOD in all phases. The search then follows the change that the comparison's headline would name. */
async function chooseMetric(
  { request, bisection }: Search,
  setup: OpenedCost,
  folder: string,
): Promise<StepResult> {
  const { margin, observer, signal } = request
  const plan = { criteria: { margin }, budgetMs: COST_BUDGET_MS, observer }
  const { measurement } = await measureAndExplain(setup, plan, folder, false)
  if (signal.aborted) return undefined
  const { cost, verdict: ofValues, evidence } = judgeCost(measurement, { margin })
  const { verdict, failures, reason } = settle({ verdict: ofValues }, evidence)
  const { checkout: sha } = setup.builds.candidate.revision
  const obstacle = failures?.blamed
    ? failuresText(failures)
    : (reason ?? evidence.flaws?.find(({ kind }) => kind === 'less-work')?.message)
  if (obstacle !== undefined)
    return { outcome: 'undecided', reason: `${sha.slice(0, 8)}: ${obstacle}` }
  const hasChanged = verdict === 'regression' || verdict === 'improvement'
  // Without a change, the step shows the largest difference that is within the margin, or undecided.
  const cell = leadingCell(cost, verdict)
  if (cell === undefined)
    return { outcome: 'undecided', reason: `${sha.slice(0, 8)}: nothing was measured` }
  if (hasChanged) bisection.metric = costMetricId(cell)
  bisection.options = { ...bisection.options, isUncounted: cost.uncountedBecause !== undefined }
  bisection.warnings = measurement.warnings
  const step: BisectionStep = {
    sha,
    verdict: hasChanged ? 'bad' : verdict === 'equivalent' ? 'good' : 'undecided',
    blocks: cell.runs,
    change: cell.change,
    interval: [...cell.interval],
    confidence: hasChanged ? 0.999 : null,
    reason: null,
  }
  return step
}

async function followMetric(
  { request, bisection }: Search,
  opened: OpenedCost,
  metric: CostMetric,
  folder: string,
): Promise<StepResult> {
  const { commits, looks, options } = bisection
  const startedAt = new Date()
  const setup = { ...opened, phases: phasesUpTo(metric.phase) }
  const isCounted = !options['isUncounted'] && (await usesValgrind(metric, setup, thisMachine()))
  const kind = { isCounted, label: isCounted ? 'counted' : 'plain' }
  const { checkout: sha } = setup.builds.candidate.revision
  const runs: CostRun[] = []
  for (const look of planLooks(commits.length, looks)) {
    request.observer.note(`Running ${sha.slice(0, 8)} and GOOD ${look.blocks} times each.`)
    while (runs.length < 2 * look.blocks) {
      const done = runs.length / 2
      const count = Math.min(ROUND_RUNS, look.blocks - done)
      runs.push(...(await performPairs(setup, kind, done + 1, count)).map(({ run }) => run))
    }
    const among = setup.format === undefined ? 'copies' : 'peers'
    const found = { members: setup.members, among, functions: [], runs, warnings: [] }
    await writeStored(folder, COST_FILE, storable({ ...describeSetup(setup, startedAt), ...found }))
    const [ofGood, ofCommit] = (['base', 'candidate'] as const).map((side) =>
      whyUnmeasured(runs, side, metric),
    )
    if (ofGood !== undefined)
      return { outcome: 'undecided', reason: `${sha.slice(0, 8)}: ${ofGood}` }
    if (ofCommit !== undefined) throw new UnmeasurableError(ofCommit)
    const step = judgeCostStep(runs, metric, look, bisection)
    if (step.verdict !== 'undecided' || look.blocks === looks.at(-1)) return { sha, ...step }
  }
  return undefined
}

export async function usesValgrind(
  { measure }: CostMetric,
  setup: OpenedCost,
  machine: Machine,
): Promise<boolean> {
  return !PLAIN_MEASURES.includes(measure) && (await whyUncountable(setup, machine)) === undefined
}

/** Undefined if at least half of the side's runs have the metric. */
function whyUnmeasured(
  runs: readonly CostRun[],
  side: CostRun['side'],
  { id, phase, measure }: CostMetric,
): string | undefined {
  const ofSide = runs.filter((run) => run.side === side)
  const lacking = ofSide.filter((run) => run.phases[phase]?.[measure] === undefined)
  const [first] = lacking
  if (first === undefined || 2 * lacking.length <= ofSide.length) return undefined
  const owner = side === 'base' ? 'GOOD' : 'the commit'
  if (first.failure) return describeFailure(first.failure, owner)
  return `${id} was not measured for ${owner}${first.spoiledBy ? ` (${first.spoiledBy})` : ''}`
}
