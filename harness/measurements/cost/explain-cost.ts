/** Explains a change of cost: its functions, its size in a smaller cluster, and a differential flame graph of its phase. */
import { geometricMean } from 'simple-statistics'
import { undecidedRuns } from '../../../analysis/judgement/cost/cost-failures.ts'
import {
  type CountedPhase,
  countedFunctions,
  profiledFunctions,
} from '../../../analysis/judgement/cost/cost-functions.ts'
import {
  type CostCell,
  type CostCriteria,
  type CostJudgement,
  cellsOf,
  isListed,
  judgeCost,
  leadingCell,
  valuesOf,
} from '../../../analysis/judgement/cost/judge-cost.ts'
import { diffProfiles, type ProfileDiff } from '../../../analysis/metrics/profiles/diff-profiles.ts'
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'
import {
  COST_PHASES,
  type Cost,
  type CostFunction,
  type CostPhaseName,
} from '../../../analysis/records/cost.ts'
import { UserError } from '../../machine/errors.ts'
import type { SideName } from '../blocks/block-set.ts'
import { allEnded } from '../explanation/instruments.ts'
import { profileAgent } from './agent/count-agent.ts'
import type { CostFile } from './cost-store.ts'
import {
  type CostSetup,
  numbersAfter,
  type PerformedRun,
  performRuns,
  protocolOf,
  type RunList,
} from './cost-trials.ts'

const NOT_PROFILED = 'cost-not-profiled'
const SMALLER = { peersDivisor: 10, peersMin: 20, copies: 6, runs: 2, repeats: 6 }

/** The functions behind the change of the headline, and then those of each phase whose instructions have changed. */
export function functionsBehind(
  judgement: CostJudgement,
  performed: readonly PerformedRun[],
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
  return changed.flatMap(({ phase, measure, change }) => {
    const runsOf = (side: SideName): CountedPhase[] =>
      performed
        .filter(({ run }) => run.side === side)
        .flatMap(({ phases }) => phases.filter(({ name }) => name === phase))
        .flatMap(({ functions, work }) => (functions ? [{ functions, work }] : []))
    const runs = { base: runsOf('base'), candidate: runsOf('candidate') }
    if (runs.base.length === 0 || runs.candidate.length === 0) return []
    return countedFunctions(runs, measure, { phase, sign: Math.sign(change) })
  })
}

/** The phases that a run needs in order to measure this one. `idle` gives the cost of resting. */
export function phasesUpTo(phase: CostPhaseName): CostPhaseName[] {
  return COST_PHASES.slice(0, 1 + Math.max(COST_PHASES.indexOf(phase), COST_PHASES.indexOf('idle')))
}

function headlineOf({ cost, verdict }: CostJudgement): CostCell | undefined {
  return verdict === 'regression' || verdict === 'improvement'
    ? leadingCell(cost, verdict)
    : undefined
}

/** Adds to `file` what explains its change, if it has one, and returns the flame graph. What cannot be found is a warning. */
export async function explainCost(
  setup: CostSetup,
  criteria: CostCriteria,
  file: CostFile,
): Promise<ProfileDiff | undefined> {
  const judgement = judgeCost(file.measurement, criteria)
  const leading = headlineOf(judgement)
  const hasFailed = (judgement.evidence.failures?.candidate.failed ?? 0) > 0
  if (leading === undefined || hasFailed || setup.signal.aborted) return undefined
  setup.observer.note('Explaining the change: a smaller cluster, and a profile of each side.')
  const { phase, measure, change } = leading
  const isCounted = file.measurement.uncountedBecause === undefined
  const shortened = { ...setup, phases: phasesUpTo(phase) }
  const warnings = file.measurement.warnings.filter(({ code }) => code !== NOT_PROFILED)
  const growing = growthOf(shortened, leading, isCounted, file.explainingRuns)
  const profile = async (): Promise<Record<SideName, Profile> | undefined> => {
    if (setup.isSerial) await growing
    // No code runs in `retained`: it shows what the other phases have left behind.
    if (phase === 'retained') return undefined
    return await profilesOf(shortened, phase, file.explainingRuns).catch((error: unknown) => {
      if (setup.signal.aborted) return undefined
      if (!(error instanceof UserError)) throw error
      const message = `there is no flame graph: ${error.message}`
      warnings.push({ code: NOT_PROFILED, message, advice: error.suggestion ?? null })
      return undefined
    })
  }
  const profiling = profile()
  await Promise.allSettled([growing, profiling])
  const [growth, profiles] = [await growing, await profiling]
  const { work = 1 } =
    file.runs.performed
      .flatMap(({ run, phases }) => (run.isCounted === isCounted ? phases : []))
      .find(({ name }) => name === phase) ?? {}
  // A profile must name the functions only if Valgrind has named none.
  const { functions } = file.measurement
  const isNeeded = functions.length === 0 && (measure === 'instructions' || measure === 'cpuS')
  const direction = { phase, sign: Math.sign(change) }
  await file.save({
    ...(growth && { growth }),
    functions: profiles && isNeeded ? profiledFunctions(profiles, work, direction) : functions,
    warnings,
  })
  return profiles && diffOf(profiles, phase)
}

async function growthOf(
  setup: CostSetup,
  { phase, measure }: CostCell,
  canCount: boolean,
  list: RunList,
): Promise<Cost['growth']> {
  const members =
    setup.format === undefined
      ? SMALLER.copies
      : Math.max(SMALLER.peersMin, Math.round(setup.members / SMALLER.peersDivisor))
  if (2 * members > setup.members) return undefined
  const isCounted = canCount && measure !== 'cpuS' && measure !== 'residentBytes'
  const smaller = { ...setup, members }
  const numbers = numbersAfter(0, SMALLER.runs)
  const smallerRuns = () =>
    list.performed.flatMap(({ run }) => (run.name.startsWith('smaller') ? [run] : []))
  await performRuns(smaller, [{ isCounted, label: 'smaller', numbers }], list)
  if (undecidedRuns(smallerRuns()).length > 0) {
    const repeats = numbersAfter(0, SMALLER.repeats)
    await performRuns(
      smaller,
      [{ isCounted: false, label: 'smaller-plain', numbers: repeats }],
      list,
    )
  }
  const runs = smallerRuns()
  const base = valuesOf(runs, 'base', phase, measure)
  const candidate = valuesOf(runs, 'candidate', phase, measure)
  if (base.length === 0 || candidate.length === 0) return undefined
  return { phase, measure, members, change: geometricMean(candidate) / geometricMean(base) - 1 }
}

async function profilesOf(
  setup: CostSetup,
  phase: CostPhaseName,
  list: RunList,
): Promise<Record<SideName, Profile>> {
  const { builds, members, seed, signal } = setup
  const [baseTree, candidateTree] = [builds.base.program.build, builds.candidate.program.build]
  if (builds.base.program.isOurs && baseTree !== undefined && candidateTree !== undefined) {
    const profileOf = (side: SideName, build: string): Promise<Profile> =>
      profileAgent({ build, protocol: protocolOf(setup, side), members, seed, signal }, phase)
    const sides = [profileOf('base', baseTree), profileOf('candidate', candidateTree)]
    const [base, candidate] = (await allEnded(sides)) as [Profile, Profile]
    return { base, candidate }
  }
  // Profiles are not stored, so a resumed measurement takes them again.
  const performed: PerformedRun[] = []
  const add = async (attempt: PerformedRun): Promise<void> => {
    performed.push(attempt)
    await list.add(attempt)
  }
  const kind = { isCounted: false, profiled: phase, label: 'profiled', numbers: [1] }
  await performRuns(setup, [kind], { performed, add })
  const profileOf = (side: SideName): Profile => {
    const { run, phases = [] } = performed.findLast((one) => one.run.side === side) ?? {}
    const profile = phases.find(({ name }) => name === phase)?.profile
    if (profile?.threads.length) return profile
    throw new UserError(run?.spoiledBy ?? `the profiler collected no samples of the ${side}`)
  }
  return { base: profileOf('base'), candidate: profileOf('candidate') }
}

/** Both sides did the same work, so both are drawn as if it had taken them one second. */
function diffOf(
  profiles: Record<SideName, Profile>,
  phase: CostPhaseName,
): ProfileDiff | undefined {
  const perPhase = (side: SideName): Profile => ({ ...profiles[side], title: side, durationS: 1 })
  const options = { title: `base → candidate, ${phase} phase`, measure: 'second' } as const
  const result = diffProfiles(perPhase('base'), perPhase('candidate'), options)
  return result.ok ? result.diff : undefined
}
