/** The time to reconverge: from the end of a fault until all members saw each other alive. */
import type { Fault } from '../../records/fault.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'

export type Healings = {
  /** The mean time to reconverge. Undefined if the cluster never reconverged. */
  readonly agreedAfterS: MeanEstimate | undefined
  /** The number of faults after which the cluster never reconverged. */
  readonly never: number
}

/** Returns undefined if no fault ended. */
export function healingsOf(faults: readonly Fault[]): Healings | undefined {
  const endedFaults = faults.filter(({ kind, endedAtS }) => kind !== 'join' && endedAtS !== null)
  if (endedFaults.length === 0) return undefined
  // Faults that ended before the same convergence count as one recovery, timed from the end of the last of them.
  const byConvergence = Map.groupBy(
    endedFaults.filter(({ agreedAtS }) => agreedAtS !== null),
    ({ agreedAtS }) => agreedAtS as number,
  )
  const times = [...byConvergence].map(
    ([agreedAtS, faultGroup]) =>
      agreedAtS - Math.max(...faultGroup.map(({ endedAtS }) => endedAtS ?? 0)),
  )
  const never = endedFaults.filter(({ agreedAtS }) => agreedAtS === null).length
  return { agreedAfterS: estimateMeanDuration(times), never }
}
