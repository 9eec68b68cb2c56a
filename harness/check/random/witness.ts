/** The schedules with which a failure is repeated, and the choice among them. */
import { endMsOf, type Schedule } from '../../../analysis/check/random/schedule.ts'
import {
  type Failure,
  isCrashKind,
  isRelative,
} from '../../../analysis/judgement/failures/failure.ts'
import type { Outcome } from './runner.ts'

/** A schedule that may show a failure, and how its repeats went. */
export type Witness = {
  readonly schedule: Schedule
  /** The chance that a repeat shows the failure, before any has been made. */
  readonly prior: number
  /** The latest run of it that has shown the failure, or else the run from which it was derived. */
  outcome: Outcome
  /** Whether this very schedule has shown the failure. */
  isConfirmed: boolean
  runs: number
  failed: number
  /** Those of the `failed` runs whose partner on the base could not have shown the failure. */
  hidden: number
  /** Repeats that have not ended yet. */
  pending: number
}

/** New damage seldom hits the field that the old damage hit. */
const PRIOR = { usual: 0.5, newDamage: 0.1 }
/** Starting, healing and recording a run cost about as much as this many more members, and this much more time. */
const OVERHEAD = { members: 5, ms: 10_000 }
/** A build with run-time checks needs more CPU, and a known assertion may end its runs. */
const CHECKED_COST = 2
/** Streams are rare, so a recorded mutation must get its chance on most of them. */
const REPEATED_DAMAGE_MIN = 0.5

/** A schedule that has not been run yet. */
export function derivedWitness(outcome: Outcome, schedule: Schedule, prior = PRIOR.usual): Witness {
  return { schedule, prior, outcome, isConfirmed: false, runs: 0, failed: 0, hidden: 0, pending: 0 }
}

export function sightedWitness(outcome: Outcome, prior = PRIOR.usual): Witness {
  return { ...derivedWitness(outcome, outcome.schedule, prior), isConfirmed: true }
}

/**
 * The run's own schedule, and the forms of it that should repeat the failure more often or more cheaply: with only the
 * damage that came just before a crash, and on the ordinary build. Only the race detector finds a race, and an
 * error gets too few repeats to learn whether it needs the checks.
 */
export function witnessesOf(
  { kind }: Failure,
  outcome: Outcome,
  mayBeUnchecked: boolean,
): Witness[] {
  const { schedule } = outcome
  const focused = isCrashKind(kind) ? withLastDamage(outcome) : undefined
  const mayBeFaster = mayBeUnchecked && !schedule.unchecked && kind !== 'race' && !isRelative(kind)
  const others = [
    ...(focused ? [focused] : []),
    ...(mayBeFaster ? [{ ...(focused ?? schedule), unchecked: true }] : []),
  ]
  return [
    sightedWitness(outcome, focused ? PRIOR.newDamage : PRIOR.usual),
    ...others.map((other) => derivedWitness(outcome, other)),
  ]
}

function withLastDamage({ schedule, lastDamage = [] }: Outcome): Schedule | undefined {
  if (lastDamage.length === 0) return undefined
  const steps = schedule.steps.map((step) =>
    step.kind === 'damage'
      ? { ...step, amount: Math.max(step.amount ?? 0, REPEATED_DAMAGE_MIN), mutations: lastDamage }
      : step,
  )
  return { ...schedule, steps }
}

/** The one that is most likely to give evidence, for its cost. Of equals, the first has a kept run. */
export function bestOf(witnesses: readonly Witness[]): Witness {
  return witnesses.reduce((best, one) => (worthOf(one) > worthOf(best) ? one : best))
}

/** A pending repeat counts as half a miss, so that repeats which start together try several schedules. */
function worthOf({ schedule, prior, runs, failed, hidden, pending }: Witness): number {
  const chance = (failed - hidden + 2 * prior) / (runs + pending / 2 + 2)
  const size = (schedule.members + OVERHEAD.members) * (endMsOf(schedule) + OVERHEAD.ms)
  return chance / size / (schedule.unchecked ? 1 : CHECKED_COST)
}

export function countRepeat(witness: Witness, outcome: Outcome, isShown: boolean): void {
  witness.runs++
  if (!isShown) return
  witness.failed++
  witness.outcome = outcome
  witness.isConfirmed = true
}
