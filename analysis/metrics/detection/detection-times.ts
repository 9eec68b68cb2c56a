/** How long a run must watch before the absence of false positives means anything. */
import type { RunRecord } from '../../records/run-record.ts'

/** For a member that does not state its settings. They are those of memberlist's `lan` preset in a small cluster. */
const USUAL = { probeIntervalS: 1, suspicionS: 4 }

/**
 * The time from a member going silent until it is first suspected, and until it is declared dead. It is probed within
 * about one probe interval, and suspected at the end of the next.
 */
export function detectionTimes({ implementation }: Pick<RunRecord, 'implementation'>): {
  readonly suspectS: number
  readonly deadS: number
} {
  const { settings, suspicion } = implementation
  const { probeIntervalS } = settings
  const suspectS = 2 * (typeof probeIntervalS === 'number' ? probeIntervalS : USUAL.probeIntervalS)
  return { suspectS, deadS: suspectS + (suspicion?.leastS ?? USUAL.suspicionS) }
}

/** A measurement ends a little before or after its planned time. */
export function watchedS({ durationS }: Pick<RunRecord, 'durationS'>): number {
  return Math.ceil(durationS * 20) / 20
}
