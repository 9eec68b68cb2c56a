/** Splits a run's false positives by their target: a healthy member, or one with an injected fault at the time. */
import type { Accusation, RunRecord } from '../../records/run-record.ts'

type FalsePositives = Pick<RunRecord, 'accusations' | 'falsePositives' | 'faults'>

/** How often a member without an active fault was declared dead; null if not reported. */
export function healthyDeaths(record: FalsePositives): number | null {
  const { deaths } = record.falsePositives
  const excused = duringFaults(record).filter(({ outcome }) => outcome === 'confirmed')
  return deaths && deaths - excused.length
}

/** How often a member without an active fault was suspected; null if not reported. */
export function healthySuspicions(record: FalsePositives): number | null {
  const { suspicions } = record.falsePositives
  return suspicions && suspicions - disturbedSuspicions(record)
}

/** How often a member with an active fault was suspected. */
export function disturbedSuspicions(record: FalsePositives): number {
  return duringFaults(record).length
}

function duringFaults({ accusations, faults }: FalsePositives): Accusation[] {
  return accusations.filter(({ member, startedAtS, endedAtS }) =>
    faults.some(
      (fault) =>
        fault.to?.includes(member) &&
        fault.startedAtS <= (endedAtS ?? startedAtS) &&
        startedAtS < (fault.endedAtS ?? Number.POSITIVE_INFINITY),
    ),
  )
}
