/** What one run of a cost measurement yields, whichever way it was made. */

import type { CountedFunction } from '../../analysis/cost/readers/parse-callgrind.ts'
import { type Failure, failureOf } from '../../analysis/judgement/failures/failure.ts'
import type {
  CostActivity,
  CostPhaseName,
  CostValues,
  SoakReading,
} from '../../analysis/records/cost.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'

export type MeasuredPhase = {
  readonly name: CostPhaseName
  /** The number of peers, cycles, exchanges or updates. It is 1 in `retained`. */
  readonly work: number
  /** For the whole phase. */
  readonly totals: CostValues
  /** How long it took. Omitted for work that does not run by the clock. */
  readonly durationMs?: number | undefined
  /** Where a member may rightly do less than was planned: the share of the updates or probe cycles that it did. */
  readonly done?: number
  /** Only among copies. */
  readonly activity?: CostActivity
  /** Only under Valgrind. */
  readonly functions?: readonly CountedFunction[] | undefined
  /** Only in a soak. */
  readonly readings?: readonly SoakReading[]
  /** Only for the phase that a run was asked to profile. */
  readonly profile?: Profile | undefined
}

/** The fields of a counted function that are maps. */
const MAPS = ['callers', 'inclusive', 'lines']

export function phasesText(phases: readonly MeasuredPhase[]): string {
  return JSON.stringify(phases, (_, value) => (value instanceof Map ? [...value] : value))
}

export function parsePhases(text: string): MeasuredPhase[] {
  const phases = JSON.parse(text)
  // A reviver would be called for each line number, which is slow.
  for (const counted of phases.flatMap(({ functions }: MeasuredPhase) => functions || [])) {
    for (const key of MAPS) counted[key] &&= new Map(counted[key])
  }
  return phases
}

/** Ends a run whose member did not do the work of a phase. */
export class WorkUndone extends Error {
  override readonly name = 'WorkUndone'
  readonly failure: Failure

  /** `symptom` is a predicate, such as "did not learn every peer", and the failure's signature. */
  constructor(symptom: string, observed: string) {
    super(symptom)
    this.failure = failureOf('work-undone', symptom, { observed })
  }
}

/** The measures that grow with time while a member rests. */
const RUNNING_COSTS = [
  'instructions',
  'cpuS',
  'allocations',
  'allocatedBytes',
  'syscalls',
  'sentBytes',
] as const

/**
 * Subtracts what the member would have spent at rest in the same time, which depends on the machine's speed. It takes no more
 * than `shareMax` of a value, because a smaller remainder would be the error of the subtraction. A measure that `idle` lacks is
 * left out.
 */
export function aboveRest(
  phase: MeasuredPhase,
  idle: MeasuredPhase,
  shareMax: number,
): MeasuredPhase {
  const totals = { ...phase.totals }
  const timeShare = (phase.durationMs ?? 0) / (idle.durationMs ?? 1)
  for (const measure of RUNNING_COSTS) {
    const [total, atRest] = [totals[measure], idle.totals[measure]]
    if (total === undefined) continue
    if (atRest === undefined) delete totals[measure]
    else totals[measure] = total - Math.min(timeShare * atRest, shareMax * total)
  }
  return { ...phase, totals }
}
