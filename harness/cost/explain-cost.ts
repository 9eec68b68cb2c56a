/** Explains a change of cost: its functions, its size in a smaller cluster, and a differential flame graph of its phase. */
import { geometricMean } from 'simple-statistics'
import {
  type CostCell,
  type CostCriteria,
  cellsOf,
  findCell,
  isListed,
  leadingCell,
  valuesOf,
} from '../../analysis/cost/judgement/cost-cells.ts'
import { undecidedRuns } from '../../analysis/cost/judgement/cost-failures.ts'
import { countedFunctions, type Sides } from '../../analysis/cost/judgement/counted-functions.ts'
import {
  type CostJudgement,
  judgeCost,
  SMALLER_RUNS,
} from '../../analysis/cost/judgement/judge-cost.ts'
import {
  profiledFunctions,
  withCountedFunctions,
} from '../../analysis/cost/judgement/profiled-functions.ts'
import type { CostTarget } from '../../analysis/cost/metrics/cost-metrics.ts'
import { type CountedPhase, countedProfile } from '../../analysis/cost/metrics/counted-profile.ts'
import { isLeakMeasure, PHASES } from '../../analysis/cost/metrics/measures.ts'
import {
  COST_PHASES,
  type Cost,
  type CostFunction,
  type CostMeasure,
  type CostPhaseName,
} from '../../analysis/records/cost.ts'
import { diffProfiles, type ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { UserError } from '../machine/errors.ts'
import { allEnded } from '../machine/wait.ts'
import type { SideName } from '../measurements/side-names.ts'
import { profileAgent } from './agent/count-agent.ts'
import type { CostFile, Profiles } from './cost-store.ts'
import {
  type CostSetup,
  continuing,
  needsPlainRuns,
  numbersAfter,
  type PerformedRun,
  performRuns,
  protocolOf,
} from './cost-trials.ts'
import { shortSoak, soakKind, soakSetup } from './find-leaks.ts'
import { hasMemoryProfiles, type Profiled } from './profile-phase.ts'

const SMALLER = { peersDivisor: 10, peersMin: 20, copies: 6, runs: 2, repeats: 6 }
/** The profile that explains a measure where Valgrind's counts do not. */
const VIEWS: Partial<Record<CostMeasure, Profiled['view']>> = {
  instructions: 'cpu',
  cpuS: 'cpu',
  allocations: 'allocations',
  allocatedBytes: 'allocations',
  liveBytes: 'heap',
  residentBytes: 'heap',
  goroutines: 'goroutines',
  leakedBytes: 'heap',
}
/** Only runs under Valgrind have these, or have them precisely. */
const COUNTED_MEASURES: readonly CostMeasure[] = [
  'instructions',
  'syscalls',
  'allocations',
  'allocatedBytes',
]

/** A regression that is within a section's wider margins still fails the gate, and needs its function too. */
export function judgementToExplain(
  { measurement }: CostFile,
  criteria: CostCriteria,
): CostJudgement {
  const judgement = judgeCost(measurement, criteria)
  if (!criteria.isGate || judgement.verdict === 'regression') return judgement
  const narrow = judgeCost(measurement, { margin: criteria.margin })
  return narrow.verdict === 'regression' ? narrow : judgement
}

/** The functions behind the change of the headline, and then those of each phase whose instructions have changed. */
export function functionsBehind(
  judgement: CostJudgement,
  file: CostFile,
  { source }: CostSetup,
): CostFunction[] {
  const { cost } = judgement
  if (cost.uncountedBecause !== undefined) return []
  const leading = headlineOf(judgement)
  const size = ({ phase, change }: CostCell): number =>
    phase === leading?.phase ? Number.MAX_VALUE : Math.abs(Math.log1p(change))
  const ofInstructions = cellsOf(cost)
    .filter((cell) => cell.measure === 'instructions' && isListed(cell))
    .toSorted((a, b) => size(b) - size(a))
  const changed =
    leading && leading.measure !== 'instructions' ? [leading, ...ofInstructions] : ofInstructions
  return changed.flatMap((cell) => {
    const { phase, measure, change } = cell
    const runs = countedPhases(file, cell)
    const found =
      runs && countedFunctions(runs, measure, { phase, sign: Math.sign(change) }, source)
    return inProfileOf(cell, found ?? [])
  })
}

/** The flame graph of the instructions that were judged, if they have changed in the phase of the headline. */
export function countedChange(judgement: CostJudgement, file: CostFile): ProfileDiff | undefined {
  const leading = headlineOf(judgement)
  const cell = leading && findCell(judgement.cost, { ...leading, measure: 'instructions' })
  const runs = cell && isListed(cell) ? countedPhases(file, cell) : undefined
  if (cell === undefined || runs === undefined) return undefined
  const profiles = {
    base: countedProfile(runs.base, 'base'),
    candidate: countedProfile(runs.candidate, 'candidate'),
  }
  return diffOf(profiles, `Instructions per ${PHASES[cell.phase].per} in the ${cell.phase} phase`)
}

/** The phases that a run needs in order to measure this one. `idle` gives the cost of resting. */
export function phasesUpTo(phase: CostPhaseName): CostPhaseName[] {
  return COST_PHASES.slice(0, 1 + Math.max(COST_PHASES.indexOf(phase), COST_PHASES.indexOf('idle')))
}

/** Whether the measure needs runs under Valgrind, where that is possible. */
export function isCountedMeasure({ measure }: CostTarget): boolean {
  return COUNTED_MEASURES.includes(measure)
}

function headlineOf({ cost, verdict }: CostJudgement): CostCell | undefined {
  return verdict === 'regression' || verdict === 'improvement'
    ? leadingCell(cost, verdict)
    : undefined
}

function countedPhases(
  file: CostFile,
  { phase, hasFeatures }: CostTarget,
): Sides<CountedPhase[]> | undefined {
  const runsOf = (side: SideName): CountedPhase[] =>
    file
      .listOf(hasFeatures)
      .performed.filter(({ run }) => run.side === side)
      .flatMap(({ phases }) => phases.filter(({ name }) => name === phase))
      .flatMap(({ functions, work }) => (functions ? [{ functions, work }] : []))
  const runs = { base: runsOf('base'), candidate: runsOf('candidate') }
  return runs.base.length > 0 && runs.candidate.length > 0 ? runs : undefined
}

function inProfileOf(
  { hasFeatures }: CostTarget,
  functions: readonly CostFunction[],
): CostFunction[] {
  return functions.map((one) => ({ ...one, ...(hasFeatures && { hasFeatures }) }))
}

/**
 * Adds to `file` what explains its change, if it has one. Returns the flame graph of a profile, if one was needed. What
 * cannot be found is a warning. With `isBrief`, a regression gets its functions, but is not measured in a smaller cluster.
 */
export async function explainCost(
  opened: CostSetup,
  criteria: CostCriteria,
  file: CostFile,
  { isBrief = false }: { readonly isBrief?: boolean } = {},
): Promise<ProfileDiff | undefined> {
  const judgement = judgementToExplain(file, criteria)
  const leading = headlineOf(judgement)
  const hasFailed = (judgement.evidence.failures?.candidate.failed ?? 0) > 0
  if (leading === undefined || hasFailed || opened.signal.aborted) return undefined
  const { phase, change, hasFeatures } = leading
  const features = hasFeatures && file.measurement.secondProfile?.features
  const shortened = continuing({ ...opened, features, phases: phasesUpTo(phase) }, file.measurement)
  const view = viewOf(leading, shortened, file)
  const stored = view && (await file.readProfiles(leading))
  // A leak was measured in a small cluster already.
  const skipsSmaller =
    isLeakMeasure(leading.measure) || (isBrief && judgement.verdict === 'regression')
  const lacksSmaller = smallerSize(opened) !== undefined && file.measurement.growth === undefined
  const steps = [
    ...(lacksSmaller && !skipsSmaller ? ['measuring a smaller cluster'] : []),
    ...(view && !stored ? ['profiling each side'] : []),
  ]
  if (steps.length > 0) opened.observer.note(`Explaining the change by ${steps.join(' and ')}.`)
  const warnings = file.measurement.warnings.filter(
    ({ code }) => code !== 'cost-not-profiled' && code !== 'out-of-time',
  )
  // An improvement must hold in every phase of the smaller cluster.
  const smaller =
    judgement.verdict === 'improvement'
      ? continuing({ ...opened, features }, file.measurement)
      : shortened
  const growing = skipsSmaller ? undefined : growthOf(smaller, leading, file)
  const profile = async (): Promise<Profiles | undefined> => {
    if (opened.isSerial) await growing
    if (view === undefined || stored) return stored
    return await profilesOf(
      shortened,
      { phase, view },
      leading.measure === 'leakedBytes',
      file,
    ).catch((error: unknown) => {
      if (opened.signal.aborted) return undefined
      if (!(error instanceof UserError)) throw error
      const message = `there is no flame graph: ${error.message}`
      warnings.push({ code: 'cost-not-profiled', message, advice: error.suggestion ?? null })
      return undefined
    })
  }
  const profiling = profile()
  await Promise.allSettled([growing, profiling])
  const [growth, profiles] = [await growing, await profiling]
  if (profiles && !stored) await file.writeProfiles(leading, profiles)
  const work =
    profiles?.work ??
    file.listOf(hasFeatures).performed.flatMap(({ run }) => run.work?.[phase] ?? [])[0] ??
    1
  const direction = { phase, sign: Math.sign(change) }
  const profiled = inProfileOf(
    leading,
    profiles ? profiledFunctions(profiles, work, direction, opened.source) : [],
  )
  // A resumed measurement has the functions of its earlier profiles.
  const counted = functionsBehind(judgement, file, opened)
  await file.save({
    ...(growth && { growth }),
    functions: withCountedFunctions(profiled, counted),
    warnings,
  })
  return (
    profiles &&
    diffOf(
      profiles,
      `${leading.measure === 'leakedBytes' ? 'Memory leaked in' : VIEW_TITLES[view ?? 'cpu']} the ${phase} phase, in a separate run`,
    )
  )
}

const VIEW_TITLES: Readonly<Record<Profiled['view'], string>> = {
  cpu: 'CPU time in',
  allocations: 'Memory allocated in',
  heap: 'Live memory after',
  goroutines: 'Goroutines added in',
}

/** Undefined if the counts explain the change, or if no profile can. */
function viewOf(cell: CostCell, setup: CostSetup, file: CostFile): Profiled['view'] | undefined {
  const view = VIEWS[cell.measure]
  const hasCounts =
    file.measurement.uncountedBecause === undefined && countedPhases(file, cell) !== undefined
  if (hasCounts && (cell.measure === 'instructions' || cell.measure === 'allocations'))
    return undefined
  // Valgrind can weigh the heap of a program without a collector.
  const { runs, uncountedBecause } = file.measurement
  const isNative = uncountedBecause === undefined && !runs.some(({ bytePrice }) => bytePrice)
  if (cell.measure === 'leakedBytes' && isNative) return view
  return view === 'cpu' || hasMemoryProfiles(setup.builds.base.program, setup.protocol)
    ? view
    : undefined
}

/** Undefined if the cluster is small already. */
function smallerSize(setup: CostSetup): number | undefined {
  const members =
    setup.format === undefined
      ? SMALLER.copies
      : Math.max(SMALLER.peersMin, Math.round(setup.members / SMALLER.peersDivisor))
  return 2 * members > setup.members ? undefined : members
}

async function growthOf(setup: CostSetup, cell: CostCell, file: CostFile): Promise<Cost['growth']> {
  const { phase, measure, hasFeatures } = cell
  const list = file.explainingRuns
  const members = smallerSize(setup)
  if (members === undefined) return undefined
  const isFromCountedRuns = needsPlainRuns(setup)
    ? isCountedMeasure(cell)
    : measure !== 'cpuS' && measure !== 'residentBytes'
  const isCounted = file.measurement.uncountedBecause === undefined && isFromCountedRuns
  const smaller = { ...setup, members }
  const numbers = numbersAfter(0, SMALLER.runs)
  const smallerRuns = () =>
    list.performed.flatMap(({ run }) => (run.name.includes(SMALLER_RUNS) ? [run] : []))
  await performRuns(smaller, [{ isCounted, label: SMALLER_RUNS, numbers }], list)
  if (undecidedRuns(smallerRuns()).length > 0) {
    const repeats = numbersAfter(0, SMALLER.repeats)
    await performRuns(
      smaller,
      [{ isCounted: false, label: `${SMALLER_RUNS}-plain`, numbers: repeats }],
      list,
    )
  }
  const runs = smallerRuns()
  const [base, candidate] = [valuesOf(runs, 'base', cell), valuesOf(runs, 'candidate', cell)]
  if (base.length === 0 || candidate.length === 0) return undefined
  const change = geometricMean(candidate) / geometricMean(base) - 1
  return { phase, measure, ...(hasFeatures && { hasFeatures }), members, change }
}

async function profilesOf(
  setup: CostSetup,
  profiled: Profiled,
  isSoak: boolean,
  file: CostFile,
): Promise<Profiles> {
  const { builds, members, seed, signal } = setup
  const [baseTree, candidateTree] = [builds.base.program.build, builds.candidate.program.build]
  if (
    !isSoak &&
    builds.base.program.isOurs &&
    baseTree !== undefined &&
    candidateTree !== undefined
  ) {
    const profileOf = (side: SideName, build: string): Promise<Profile> =>
      profileAgent({ build, protocol: protocolOf(setup, side), members, seed, signal }, profiled)
    const sides = [profileOf('base', baseTree), profileOf('candidate', candidateTree)]
    const [base, candidate] = (await allEnded(sides)) as [Profile, Profile]
    return { base, candidate }
  }
  // A stored run has no profile, so none is reused.
  const performed: PerformedRun[] = []
  const add = async (attempt: PerformedRun): Promise<void> => {
    performed.push(attempt)
    await file.explainingRuns.add(attempt)
  }
  const kind = isSoak
    ? soakKind(setup, file.measurement, shortSoak(setup, profiled.phase), true)
    : { isCounted: false, profiled }
  await performRuns(
    isSoak ? soakSetup(setup) : setup,
    [{ ...kind, label: 'profiled', numbers: [1] }],
    { performed, add },
  )
  const profileOf = (side: SideName): Profile => {
    const { run, phases = [] } = performed.findLast((one) => one.run.side === side) ?? {}
    const profile = phases.find(({ name }) => name === profiled.phase)?.profile
    if (profile !== undefined && (profile.threads.length > 0 || profiled.view !== 'cpu'))
      return profile
    throw new UserError(run?.spoiledBy ?? `the profiler collected no samples of the ${side}`)
  }
  const work = isSoak ? performed.at(-1)?.run.work?.[profiled.phase] : undefined
  return { base: profileOf('base'), candidate: profileOf('candidate'), work }
}

/** Both sides did the same work, so their totals are compared. */
function diffOf({ base, candidate }: Sides<Profile>, title: string): ProfileDiff | undefined {
  const result = diffProfiles(
    { ...base, title: 'base' },
    { ...candidate, title: 'candidate' },
    { title, measure: 'work' },
  )
  return result.ok ? result.diff : undefined
}
