/** Finds a cluster of real copies that the base can form. Gossip without a state sync often misses a join in a large one. */
import { UserError } from '../machine/errors.ts'
import { SIDES } from '../measurements/side-names.ts'
import type { OpenedCost } from './cost-setup.ts'
import { numbersAfter, type PerformedRun, performRuns } from './cost-trials.ts'

/** A size in between may pass its trial by chance, and then fail in the runs. */
const FEW_COPIES = 4
/** As many as a round has, because a join is missed by chance. */
const TRIAL_RUNS = 3

/** If the small cluster never forms either, the size is not the cause, and no run could be measured. */
export async function fitCopies(setup: OpenedCost): Promise<OpenedCost> {
  if (setup.format !== undefined || setup.isSized) return setup
  const usual = await tryJoins(setup)
  if (!hasBaseMissedJoin(usual)) return { ...setup, trialRuns: onePerSide(usual) }
  setup.observer.note(
    `Some of the base's ${setup.members} members missed a join. Trying a cluster of ${FEW_COPIES}; --nodes sets the size.`,
  )
  const small = { ...setup, members: FEW_COPIES, unformedMembers: setup.members }
  const runs = await tryJoins(small)
  if (
    runs.every(({ run }) => run.side !== 'base' || run.undoneIn !== undefined) &&
    hasBaseMissedJoin(runs)
  ) {
    throw new UserError(
      `--cost needs members that all learn of each other, and ${FEW_COPIES} of the base's did not`,
      {
        suggestion: 'Use compare without --cost, which times them as they are.',
      },
    )
  }
  return hasBaseMissedJoin(runs) ? setup : { ...small, trialRuns: onePerSide(runs) }
}

function hasBaseMissedJoin(runs: readonly PerformedRun[]): boolean {
  return runs.some(({ run }) => run.side === 'base' && run.undoneIn !== undefined)
}

async function tryJoins(setup: OpenedCost): Promise<PerformedRun[]> {
  const performed: PerformedRun[] = []
  const kind = { label: `trial-of-${setup.members}`, isCounted: false, endsWhenStalled: true }
  await performRuns(
    { ...setup, phases: ['join'] },
    [
      { ...kind, sides: ['base'], numbers: numbersAfter(0, setup.isSerial ? 1 : TRIAL_RUNS) },
      { ...kind, sides: ['candidate'], numbers: [1] },
    ],
    { performed, add: (one) => void performed.push(one) },
  )
  return performed
}

/** Undefined if the candidate stalled. It then needs a run with the full time, before that can count against it. */
function onePerSide(runs: readonly PerformedRun[]): PerformedRun[] | undefined {
  if (runs.some(({ run }) => run.undoneIn !== undefined)) return undefined
  return SIDES.flatMap((side) => runs.find(({ run }) => run.side === side) ?? [])
}
