/** Recognizes sides that cannot start, from their trial runs and from the lone member that is started after a project's build. */
import {
  countFailures,
  describeFailure,
  quoteOf,
} from '../../../analysis/judgement/failures/run-failures.ts'
import { UserError } from '../../machine/errors.ts'
import { SIDES } from '../../measurements/side-names.ts'
import type { Sides } from './block-trials.ts'
import type { WarmUpResult } from './warm-up.ts'

/** Whether a side has failed at each of at least two starts. A lone member's start counts, unless both failed: the program may need peers. */
export function hasSideThatNeverStarts(sides: Sides, { warmUps }: WarmUpResult): boolean {
  return SIDES.some((side) => {
    const runs = warmUps.filter((run) => run.side === side && !run.isConflict)
    const hasFailedAlone =
      sides.builds[side].source?.hasStarted === false && !bothFailedAlone(sides)
    return (
      runs.length >= (hasFailedAlone ? 1 : 2) && runs.every(({ failure }) => failure?.isAtStart)
    )
  })
}

/** If nothing has started, alone or in a cluster, the adapter is probably wrong, and each block would wait for the same timeout. */
export function requireOneStart(sides: Sides, trials: readonly WarmUpResult[]): void {
  const neverStarted = ({ warmUps }: WarmUpResult): boolean =>
    warmUps.length > 0 && warmUps.every(({ failure }) => failure?.isAtStart)
  if (!bothFailedAlone(sides) || !trials.every(neverStarted)) return
  const warmUps = trials.flatMap((trial) => trial.warmUps)
  const count = countFailures(warmUps.map(({ failure }) => failure))
  if (count.example === undefined) return
  const reason = `no run of either side started; ${describeFailure(count.example, 'the first')}`
  throw new UserError([reason, ...quoteOf([count])].join('\n'), {
    suggestion: count.example.advice ?? undefined,
  })
}

function bothFailedAlone({ builds }: Sides): boolean {
  return SIDES.every((side) => builds[side].source?.hasStarted === false)
}
