/** Detects a change of the machine's baseline RTT between the start and the end of a run. */
import type { BareRtt } from '../../records/run-record.ts'

/** A change in baseline RTT by more than this factor means that the machine's state changed during the run. */
export const BARE_RTT_MOVED_RATIO = 1.25

/**
 * The ratio after ÷ before, if the baseline RTT clearly changed: by more than `BARE_RTT_MOVED_RATIO` in either direction,
 * and with non-overlapping intervals for the two medians. Otherwise undefined.
 */
export function bareRttMove({ before, after }: BareRtt): number | undefined {
  if (!before?.p50 || !after?.p50) return undefined
  const [a, b] = [before.intervals.p50, after.intervals.p50]
  const areDisjoint = a !== null && b !== null && (a[1] < b[0] || b[1] < a[0])
  const ratio = after.p50 / before.p50
  return areDisjoint && Math.max(ratio, 1 / ratio) > BARE_RTT_MOVED_RATIO ? ratio : undefined
}
