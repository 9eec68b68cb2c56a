/**
 * Measures both sides: by instructions, or by CPU time if they cannot be counted, and again with optional features if the
 * commit has changed code that only they reach.
 */
import { basename } from 'node:path'
import { cellsOf } from '../../analysis/cost/judgement/cost-cells.ts'
import { failureCountsOf } from '../../analysis/cost/judgement/cost-failures.ts'
import { isUnreached } from '../../analysis/cost/judgement/describe-coverage.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { judgedRuns } from '../../analysis/cost/judgement/required-evidence.ts'
import { isLeakMeasure } from '../../analysis/cost/metrics/measures.ts'
import { firstFew } from '../../analysis/formatting/format.ts'
import { when } from '../../analysis/metrics/record-warnings.ts'
import type { ChangedFunction } from '../../analysis/records/cost.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { nodeIndex } from '../cluster/processes/tool-launch.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import { allEnded } from '../machine/wait.ts'
import { SERIAL_ADVICE } from '../measurements/experiment/untimed.ts'
import { SIDES } from '../measurements/side-names.ts'
import { sampleCommand } from '../subjects/sample-command.ts'
import { type CostPlan, Rounds } from './cost-rounds.ts'
import type { CostFile } from './cost-store.ts'
import { type CostSetup, continuing, protocolOf } from './cost-trials.ts'
import { Coverage } from './coverage.ts'
import { functionsBehind, judgementToExplain } from './explain-cost.ts'
import { EarlySoak, findLeaks, heapSourceOf } from './find-leaks.ts'
import { sharedFeaturesOf } from './second-profile.ts'

type Uncounted = { readonly reason: string; readonly advice: string | null }
type ProfileSteps = {
  readonly rounds: Rounds
  readonly coverage: Coverage
  readonly early: EarlySoak | undefined
}

/** On a busy machine, a second round must still be able to start. */
export const COST_BUDGET_MS = 180_000
const JIT_RUNTIME = /^(?:node|java|dotnet|deno|bun)$/

/** Leaves the runs in `file`, which stays unfinished if it is interrupted. A finished measurement gets no second chance. */
export async function measureCost(setup: CostSetup, plan: CostPlan, file: CostFile): Promise<void> {
  if (!file.measurement.isUnfinished) return
  await file.save()
  const rounds = new Rounds(setup, plan, file)
  const known = await whyUncountable(setup)
  await using early = known ? undefined : EarlySoak.start(setup, plan, file)
  const reason = known?.reason ?? file.measurement.uncountedBecause ?? (await rounds.count())
  if (reason !== undefined) await rounds.time(reason)
  await rounds.confirm()
  await rounds.repeatFailures()
  announceCounts(setup, plan, file)
  const coverage = new Coverage(setup, file)
  await finishProfile(setup, plan, file, { rounds, coverage, early })
  await measureSecondProfile(setup, plan, file, coverage)
  const judgement = judgementToExplain(file, plan.criteria)
  // If a side failed in every run, no CPU time is compared either.
  const isTimed = reason !== undefined && judgement.cost.phases.length > 0
  const message = `CPU time stands in for instructions, and is far less precise: ${reason}`
  const changed = await coverage.changed()
  // Nothing is counted in `retained`. If that phase has changed, the commit's code may well have run in it.
  const isUncovered =
    !setup.builds.base.program.isOurs &&
    changed?.some(isUnreached) &&
    changed.every(({ ran }) => !ran) &&
    cellsOf(judgement.cost).some(
      (cell) => cell.phase === 'retained' && ['regression', 'improvement'].includes(cell.verdict),
    )
  await file.save({
    ...(!setup.signal.aborted && { isUnfinished: undefined }),
    functions: functionsBehind(judgement, file, setup),
    changed: isUncovered ? undefined : changed,
    unjudged: unjudgedOf(setup, file, isUncovered ? undefined : changed),
    warnings: [
      ...when(isTimed, 'cost-uncounted', message, known?.advice ?? null),
      ...runWarnings(file, setup),
    ],
  })
}

function announceCounts(setup: CostSetup, { criteria, onCounted }: CostPlan, file: CostFile): void {
  if (onCounted === undefined || setup.signal.aborted) return
  const early = { ...file.measurement, isUnfinished: undefined }
  const judgement = judgeCost(early, criteria)
  // Only a soak can confirm a leak or its fix, so neither is announced before it.
  const suspectsLeak = cellsOf(judgement.cost).some(
    ({ measure, verdict }) =>
      ['regression', 'improvement'].includes(verdict) && isLeakMeasure(measure),
  )
  if (!suspectsLeak) onCounted({ ...early, functions: functionsBehind(judgement, file, setup) })
}

/** After the rounds of a profile: its soaks and its coverage. */
async function finishProfile(
  setup: CostSetup,
  plan: CostPlan,
  file: CostFile,
  { rounds, coverage, early }: ProfileSteps,
): Promise<void> {
  const judge = () => judgeCost(file.measurement, plan.criteria)
  const { verdict, evidence } = judge()
  const { abandonedBecause } = file.measurement.secondProfile ?? {}
  if (
    setup.signal.aborted ||
    evidence.failures?.candidate.failed ||
    (setup.features && abandonedBecause)
  )
    return
  // Only our agent's coverage is cheap enough to trace after a regression.
  const trace = async (): Promise<void> => {
    const isWanted = judge().verdict !== 'regression' || setup.builds.base.program.isOurs
    if (isWanted && setup.features === undefined) await coverage.trace()
  }
  if (setup.builds.base.program.isOurs) await trace()
  const mayLackEviction = !plan.soaksOnSuspicion || (await coverage.mayLackEviction())
  // Soaks spend most of their time waiting, so the coverage is traced meanwhile.
  await allEnded([
    findLeaks(setup, plan, file, mayLackEviction, early),
    ...(setup.isSerial ? [] : [trace()]),
  ])
  // The rounds may have ended at growth that has turned out to level off.
  if (verdict === 'regression' && judge().isOpen && !file.measurement.uncountedBecause)
    await rounds.count()
  await trace()
}

/** What the report must not leave to be assumed. */
function unjudgedOf(
  { source }: CostSetup,
  { measurement }: CostFile,
  changed: readonly ChangedFunction[] | undefined,
): string[] {
  const { edits = [], otherChanges = [] } = source?.candidate ?? {}
  const isUnknown = changed === undefined && edits.length > 0
  const { unformedMembers } = measurement
  return [
    ...(unformedMembers
      ? [`a cluster of ${unformedMembers}, in which some of the base's members miss a join`]
      : []),
    ...(heapSourceOf(measurement) ? [] : ['leaks of memory, which need the gauge liveBytes']),
    ...(isUnknown ? ['whether the changed functions ran'] : []),
    ...(otherChanges.length > 0
      ? [`whether the workload uses the other changes in ${firstFew(otherChanges, 3)}`]
      : []),
  ]
}

/** A regression or a failure has answered the question already. */
async function measureSecondProfile(
  setup: CostSetup,
  plan: CostPlan,
  file: CostFile,
  coverage: Coverage,
): Promise<void> {
  const features = sharedFeaturesOf(setup.builds.base.program, setup.builds.candidate.program)
  if (features === undefined || setup.signal.aborted) return
  if (file.measurement.secondProfile === undefined) {
    const { verdict, evidence } = judgeCost(file.measurement, plan.criteria)
    const isAnswered = verdict === 'regression' || (evidence.failures?.candidate.failed ?? 0) > 0
    if (isAnswered || !(await coverage.needsFeatures())) return
    await file.save({ secondProfile: { features, runs: [] } })
  }
  setup.observer.note(
    `Some changed code may run only with optional features. Counting again with ${Object.keys(features).join(', ')}.`,
  )
  const rounds = new Rounds({ ...setup, features }, plan, file)
  await using early = EarlySoak.start(
    continuing({ ...setup, features }, file.measurement),
    plan,
    file,
  )
  await rounds.count()
  await rounds.confirm()
  await rounds.repeatFailures()
  await finishProfile({ ...setup, features }, plan, file, { rounds, coverage, early })
}

export async function whyUncountable(setup: CostSetup): Promise<Uncounted | undefined> {
  const available = await callgrindAvailability(setup.machine)
  if (!available.ok) return available
  const isCompiledJustInTime = SIDES.some((side) => {
    const { program, executed } = setup.builds[side]
    if (program.isOurs) return program.build === undefined
    const { file, args } = sampleCommand(program, protocolOf(setup, side))
    const files = [file, ...(executed?.files.map(({ path }) => path) ?? [])]
    return nodeIndex([file, ...args]) >= 0 || files.some((one) => JIT_RUNTIME.test(basename(one)))
  })
  if (!isCompiledJustInTime) return undefined
  return { reason: 'the counts of a runtime with a JIT compiler do not repeat', advice: null }
}

function runWarnings({ measurement }: CostFile, { isSerial }: CostSetup): Finding[] {
  const { base, candidate } = failureCountsOf(measurement)
  const spoiled = SIDES.flatMap((side) => {
    const runs = judgedRuns(measurement).filter((run) => run.side === side)
    const causes = runs.flatMap(({ spoiledBy }) => spoiledBy ?? [])
    const message = `${causes.length} of the ${side}'s ${runs.length} runs could not be used: ${causes[0]}`
    return when(causes.length > 0, 'cost-runs-spoiled', message, null)
  })
  const mayConflict = !isSerial && base.exited > 0 && candidate.exited > 0
  const conflict = 'members of both sides exited while several clusters ran at once'
  const { abandonedBecause } = measurement.secondProfile ?? {}
  const abandoned = `the phases could not be run with optional features: ${abandonedBecause}`
  return [
    ...spoiled,
    ...when(!!abandonedBecause, 'cost-features-failed', abandoned, null),
    ...when(mayConflict, 'duet-failed', conflict, SERIAL_ADVICE),
  ]
}
