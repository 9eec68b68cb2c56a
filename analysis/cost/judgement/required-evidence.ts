/** The phases and measures that a cost question needs. They follow from what its members offer, never from their values. */

import {
  COST_PHASES,
  type CostMeasure,
  type CostMeasurement,
  type CostPhaseName,
  type CostRun,
  type Measurable,
} from '../../records/cost.ts'
import { COST_METRICS, type CostMetric, type CostTarget } from '../metrics/cost-metrics.ts'
import { MEASURES, mainMeasure } from '../metrics/measures.ts'

type Runs = Pick<CostMeasurement, 'runs' | 'uncountedBecause'>
type Question = Runs & Pick<CostMeasurement, 'among' | 'base' | 'candidate'>

/** Only a member that reports them has these. */
const REPORTED: readonly CostMeasure[] = ['allocations', 'allocatedBytes', 'liveBytes']
/** A run without Valgrind is made for these, so they are required even if its cluster never got far enough to offer them. */
const OF_ANY_PLAIN_RUN: readonly Measurable[] = ['cpuS', 'residentBytes']

/** The second profile as a measurement of its own. Undefined if it has no runs that count. */
export function secondProfileOf<Whole extends Pick<CostMeasurement, 'secondProfile'>>(
  measurement: Whole,
): Whole | undefined {
  const { secondProfile: second } = measurement
  if (second === undefined || second.abandonedBecause !== undefined) return undefined
  const { runs, required, soakRuns } = second
  return { ...measurement, runs, required, soakRuns, explainingRuns: [] }
}

export function achievedPhases(
  phases: readonly CostPhaseName[],
  unachieved: CostMeasurement['unachieved'],
): CostPhaseName[] {
  const end = unachieved ? COST_PHASES.indexOf(unachieved.phase) : COST_PHASES.length
  return phases.filter((phase) => COST_PHASES.indexOf(phase) < end)
}

/** Once CPU time stands in for instructions, the counted runs keep only their failures. */
export function judgedRuns({ runs, uncountedBecause }: Runs): readonly CostRun[] {
  return uncountedBecause === undefined ? runs : runs.filter(({ isCounted }) => !isCounted)
}

/**
 * The main measure of every phase is required from the start. Each run adds what its member offers, before its first phase.
 * A commit cannot shed a measure, but of two different programs only what both offer applies.
 */
export function listRequired(question: Question, phases: readonly CostPhaseName[]): CostMetric[] {
  const { among, base, candidate } = question
  const offersOf = (side: CostRun['side']): Measurable[] =>
    judgedRuns(question)
      .filter((run) => run.side === side)
      .flatMap(({ offers = [], isCounted }) =>
        isCounted || offers.length > 0 ? offers : OF_ANY_PLAIN_RUN,
      )
  const [ofBase, ofCandidate] = [offersOf('base'), offersOf('candidate')]
  const isOneProgram = base.subject === candidate.subject
  const offers = ofBase.filter((offer) => isOneProgram || ofCandidate.includes(offer))
  return metricsOf(mainMeasure(question), offers, among, phases)
}

/** What a run set out to take, and lacks. */
export function lackedBy(
  { isCounted, offers = [], phases: values }: CostRun,
  among: CostMeasurement['among'],
  phases: readonly CostPhaseName[],
): CostMetric[] {
  return metricsOf(isCounted ? 'instructions' : 'cpuS', offers, among, phases).filter(
    ({ phase, measure }) => values[phase]?.[measure] === undefined,
  )
}

function metricsOf(
  main: CostMeasure,
  offers: readonly Measurable[],
  among: CostMeasurement['among'],
  phases: readonly CostPhaseName[],
): CostMetric[] {
  // Copies decide for themselves when to sync their state, and whom to suspect.
  const applies = (phase: CostPhaseName): boolean =>
    phase === 'updates'
      ? offers.includes(phase)
      : (phase !== 'sync' && phase !== 'suspicion') || among === 'peers'
  // Only a large join shows its memory, and `retained` has that too.
  // A member whose timers run waits for them in `idle`.
  const isOptional = ({ phase, measure }: CostTarget): boolean =>
    (phase === 'join' && measure === 'liveBytes') || (phase === 'idle' && measure === 'blockedS')
  const isNeeded = (target: CostTarget): boolean =>
    target.measure === main || (offers.includes(target.measure) && !isOptional(target))
  return COST_METRICS.filter(
    (metric) => phases.includes(metric.phase) && applies(metric.phase) && isNeeded(metric),
  )
}

/**
 * The stored list. Version 0.7.0 stored none, so its runs must show what applied: the main measure of each phase that
 * they performed, and the allocations that some of them have.
 */
export function requiredOf(measured: Runs & Pick<CostMeasurement, 'required'>): CostMetric[] {
  const { required, runs } = measured
  if (required !== undefined) return COST_METRICS.filter(({ id }) => required.includes(id))
  return COST_METRICS.filter(({ phase, measure }) =>
    measure === mainMeasure(measured)
      ? phase === 'idle' || runs.some(({ phases }) => phase in phases)
      : REPORTED.includes(measure) &&
        runs.some(({ phases }) => phases[phase]?.[measure] !== undefined),
  )
}

/** The names of the phases and of the member's own measures that are not on the list. */
export function inapplicableOf(
  measured: Parameters<typeof requiredOf>[0] & Pick<CostMeasurement, 'unachieved'>,
): string[] {
  const required = requiredOf(measured)
  return [
    ...achievedPhases(COST_PHASES, measured.unachieved).filter(
      (name) => !required.some(({ phase }) => phase === name),
    ),
    ...REPORTED.filter((name) => !required.some(({ measure }) => measure === name)).map(
      (measure) => MEASURES[measure].heading,
    ),
  ]
}
