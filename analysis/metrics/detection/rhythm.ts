/** Tracks a member's periodic activity: how often it occurred, when it last occurred, and the longest gap so far. */

export type Rhythm = {
  readonly count: number
  readonly lastNs: number
  /** The longest time between two occurrences. */
  readonly gapNs: number
}

export const NO_RHYTHM: Rhythm = { count: 0, lastNs: 0, gapNs: 0 }

/** Occurrences this close together are one burst, and count once. */
const BURST_NS = 5e6

export function withBatch(rhythm: Rhythm, timesNs: readonly number[]): Rhythm {
  let { count, lastNs, gapNs } = rhythm
  for (const atNs of timesNs) {
    if (count > 0 && atNs - lastNs < BURST_NS) continue
    if (count++ > 0) gapNs = Math.max(gapNs, atNs - lastNs)
    lastNs = atNs
  }
  return { count, lastNs, gapNs }
}
