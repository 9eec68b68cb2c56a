/** Explains a change of cost: its functions, its size in a smaller cluster, and a differential flame graph of its phase. */
import { geometricMean } from 'simple-statistics'
import {
  type CountedPhase,
  countedFunctions,
  profiledFunctions,
} from '../../../analysis/judgement/cost/cost-functions.ts'
import {
  type CostCell,
  cellsOf,
  isListed,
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
import type { Warning } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { allEnded } from '../explanation/instruments.ts'
import { profileAgent } from './agent/count-agent.ts'
import {
  type CostSetup,
  type CostSide,
  type PerformedRun,
  performPairs,
  protocolOf,
} from './cost-runs.ts'

export type CostExplanation = Pick<Cost, 'growth'> & {
  /** From the profiles. They are needed only if Valgrind has named none. */
  readonly functions: readonly CostFunction[]
  readonly profiles: ProfileDiff | undefined
  readonly warnings: readonly Warning[]
}

const SMALLER = { peersDivisor: 10, peersMin: 20, copies: 6, runs: 2 }

/** The functions behind the change of the headline, and then those of each phase whose instructions have changed. */
export function functionsBehind(
  cost: Cost,
  leading: CostCell | undefined,
  performed: readonly PerformedRun[],
): CostFunction[] {
  const size = ({ phase, change }: CostCell): number =>
    phase === leading?.phase ? Number.MAX_VALUE : Math.abs(Math.log1p(change))
  const ofInstructions = cellsOf(cost)
    .filter((cell) => cell.measure === 'instructions' && isListed(cell))
    .toSorted((a, b) => size(b) - size(a))
  const changed =
    leading && leading.measure !== 'instructions' ? [leading, ...ofInstructions] : ofInstructions
  return changed.flatMap(({ phase, measure, change }) => {
    const runsOf = (side: CostSide): CountedPhase[] =>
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

/** What cannot be found is a warning. `work` is the number of units in the leading phase. */
export async function explainCost(
  setup: CostSetup,
  leading: CostCell,
  { isCounted, work }: { readonly isCounted: boolean; readonly work: number },
): Promise<CostExplanation> {
  const { phase, measure, change } = leading
  const shortened = { ...setup, phases: phasesUpTo(phase) }
  const warnings: Warning[] = []
  const growing = growthOf(shortened, leading, isCounted)
  // No code runs in `retained`: it shows what the other phases have left behind.
  const profiling =
    phase === 'retained'
      ? Promise.resolve(undefined)
      : profilesOf(shortened, phase).catch((error: unknown) => {
          if (!(error instanceof UserError)) throw error
          const message = `there is no flame graph: ${error.message}`
          warnings.push({ code: 'cost-not-profiled', message, advice: error.suggestion ?? null })
          return undefined
        })
  await Promise.allSettled([growing, profiling])
  const isOfTime = measure === 'instructions' || measure === 'cpuS'
  const direction = { phase, sign: Math.sign(change) }
  const [growth, profiles] = [await growing, await profiling]
  return {
    ...(growth && { growth }),
    functions: profiles && isOfTime ? profiledFunctions(profiles, work, direction) : [],
    profiles: profiles && diffOf(profiles, phase),
    warnings,
  }
}

async function growthOf(
  setup: CostSetup,
  { phase, measure }: CostCell,
  canCount: boolean,
): Promise<Cost['growth']> {
  const members =
    setup.format === undefined
      ? SMALLER.copies
      : Math.max(SMALLER.peersMin, Math.round(setup.members / SMALLER.peersDivisor))
  if (2 * members > setup.members) return undefined
  const isCounted = canCount && measure !== 'cpuS' && measure !== 'residentBytes'
  const kind = { isCounted, label: 'smaller' }
  const performed = await performPairs({ ...setup, members }, kind, 1, SMALLER.runs)
  const runs = performed.map(({ run }) => run)
  const base = valuesOf(runs, 'base', phase, measure)
  const candidate = valuesOf(runs, 'candidate', phase, measure)
  if (base.length === 0 || candidate.length === 0) return undefined
  return { phase, measure, members, change: geometricMean(candidate) / geometricMean(base) - 1 }
}

async function profilesOf(
  setup: CostSetup,
  phase: CostPhaseName,
): Promise<Record<CostSide, Profile>> {
  const { builds, members, seed, signal } = setup
  const [baseTree, candidateTree] = [builds.base.program.build, builds.candidate.program.build]
  if (builds.base.program.isOurs && baseTree !== undefined && candidateTree !== undefined) {
    const profileOf = (side: CostSide, build: string): Promise<Profile> =>
      profileAgent({ build, protocol: protocolOf(setup, side), members, seed, signal }, phase)
    const sides = [profileOf('base', baseTree), profileOf('candidate', candidateTree)]
    const [base, candidate] = (await allEnded(sides)) as [Profile, Profile]
    return { base, candidate }
  }
  const kind = { isCounted: false, profiled: phase, label: 'profiled' }
  const performed = await performPairs(setup, kind, 1, 1)
  const profileOf = (side: CostSide): Profile => {
    const { run, phases = [] } = performed.find((one) => one.run.side === side) ?? {}
    const profile = phases.find(({ name }) => name === phase)?.profile
    if (profile?.threads.length) return profile
    throw new UserError(run?.spoiledBy ?? `the profiler collected no samples of the ${side}`)
  }
  return { base: profileOf('base'), candidate: profileOf('candidate') }
}

/** Both sides did the same work, so both are drawn as if it had taken them one second. */
function diffOf(
  profiles: Record<CostSide, Profile>,
  phase: CostPhaseName,
): ProfileDiff | undefined {
  const perPhase = (side: CostSide): Profile => ({ ...profiles[side], title: side, durationS: 1 })
  const options = { title: `base → candidate, ${phase} phase`, measure: 'second' } as const
  const result = diffProfiles(perPhase('base'), perPhase('candidate'), options)
  return result.ok ? result.diff : undefined
}
