/** How long a run must watch before the absence of false positives means anything. */
import type { RunRecord } from '../../records/run-record.ts'
import { reportedStates } from './reported-states.ts'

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

/**
 * A run that is over before a silent member would be noticed shows nothing about false positives. Where suspicions are
 * reported, the first of them would show. Zero if time is not the obstacle, as when a crash was detected.
 */
export function durationForFalsePositivesS(record: RunRecord): number {
  const { falsePositives, detection, config } = record
  const hasDetected = detection.some(({ firstDeadS }) => firstDeadS !== null)
  if (falsePositives.deaths !== 0 || falsePositives.suspicions || config.nodes < 2 || hasDetected)
    return 0
  const { suspectS, deadS } = detectionTimes(record)
  return reportedStates(record).suspicions ? suspectS : deadS
}

/** Whether the user asked about false positives, by a fault or a threshold. */
export function isAboutFalsePositives({ faults, thresholds }: RunRecord): boolean {
  return faults.length > 0 || thresholds.some(({ metric }) => /^falsePositives\./.test(metric))
}
