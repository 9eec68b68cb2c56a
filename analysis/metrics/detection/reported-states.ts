/** Tells "it never happened" from "the implementation does not report it". */
import type { RunRecord } from '../../records/run-record.ts'

/** Where a field is false, the absence of such events says nothing. */
export type ReportedStates = {
  /** Members report their view of each other. */
  readonly membership: boolean
  readonly suspicions: boolean
  /** Members are known to report trouble in some form, as `suspect` or as `dead`. */
  readonly failures: boolean
}

export function reportedStates(
  record: Pick<
    RunRecord,
    'world' | 'implementation' | 'witnessed' | 'falsePositives' | 'detection' | 'interruptions'
  >,
): ReportedStates {
  const { suspicions, deaths } = record.falsePositives
  const outages = [...record.detection, ...record.interruptions]
  // Our agents report every state, and so do the packet observer and the simulators.
  const isComplete =
    suspicions !== null &&
    (record.implementation.name === 'swimbench' ||
      record.witnessed !== null ||
      record.world === 'simulated')
  // A false death also counts as a false suspicion, so only the surplus is evidence.
  const hasSuspect =
    outages.some(({ firstSuspectS }) => firstSuspectS !== null) || (suspicions ?? 0) > (deaths ?? 0)
  const hasDead = outages.some(({ firstDeadS }) => firstDeadS !== null) || (deaths ?? 0) > 0
  return {
    membership: record.world === 'simulated' || deaths !== null || hasSuspect || hasDead,
    suspicions: isComplete || hasSuspect,
    failures: isComplete || hasSuspect || hasDead,
  }
}
