/** The time to reconverge: from the end of a fault until all members saw each other alive. */
import type { Fault } from '../../records/fault.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'

export type Healings = {
  readonly agreedAfterS: MeanEstimate | undefined
  /** The number of faults after which the cluster never reconverged. */
  readonly never: number
}

/** Undefined where no fault ended. */
export function healingsOf(faults: readonly Fault[]): Healings | undefined {
  const over = faults.filter(({ kind, endedAtS }) => kind !== 'join' && endedAtS !== null)
  if (over.length === 0) return undefined
  // Faults that ended before the same convergence count as one recovery, timed from the end of the last of them.
  const healed = Map.groupBy(
    over.filter(({ agreedAtS }) => agreedAtS !== null),
    ({ agreedAtS }) => agreedAtS as number,
  )
  const times = [...healed].map(
    ([agreedAtS, together]) =>
      agreedAtS - Math.max(...together.map(({ endedAtS }) => endedAtS ?? 0)),
  )
  const never = over.filter(({ agreedAtS }) => agreedAtS === null).length
  return { agreedAfterS: estimateMeanDuration(times), never }
}
