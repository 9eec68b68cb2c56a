/** Distinguishes "it never happened" from "the implementation does not report it". */
import type { RunRecord } from '../../records/run-record.ts'

/** If a field is false, the absence of such events is not evidence that none occurred. */
export type ReportedStates = {
  /** Members report their view of each other. */
  readonly membership: boolean
  readonly suspicions: boolean
  /** Members are known to report failed peers, as either `suspect` or `dead`. */
  readonly failures: boolean
}

/** No implementation is expected to give up on a probe sooner than this. */
const PROBE_TIMEOUT_S_MIN = 0.1

export function reportedStates(record: RunRecord): ReportedStates {
  const { suspicions, deaths } = record.falsePositives
  const outages = [...record.detection, ...record.interruptions]
  // Our agents report every state, and so do the packet observer and the simulators.
  const isComplete =
    suspicions !== null &&
    (record.implementation.name === 'swimbench' ||
      record.witnessed !== null ||
      record.world === 'simulated')
  // A false death also counts as a false suspicion, so only suspicions in excess of deaths show that the `suspect`
  // state is reported.
  const hasSuspect =
    outages.some(({ firstSuspectS }) => firstSuspectS !== null) || (suspicions ?? 0) > (deaths ?? 0)
  const hasDead = outages.some(({ firstDeadS }) => firstDeadS !== null) || (deaths ?? 0) > 0
  return {
    membership: record.world === 'simulated' || deaths !== null || hasSuspect || hasDead,
    suspicions: isComplete || hasSuspect || (suspicions !== null && isZeroCredible(record)),
    failures: isComplete || hasSuspect || hasDead,
  }
}

/** If so, convergence and rejoining are unknown. */
export function omitsJoins({ implementation }: Pick<RunRecord, 'implementation'>): boolean {
  return implementation.unreported?.includes('joins') === true
}

/** If so, false positives are unknown in a run in which the pattern for deaths never matched. */
export function readsOnlyDeaths(record: Pick<RunRecord, 'implementation'>): boolean {
  return omitsJoins(record) && !record.implementation.unreported?.includes('deaths')
}

/**
 * Whether a count of zero suspicions from another implementation can be trusted. It can if the implementation reported
 * a suspicion outside the measurement. Otherwise the log pattern for suspicions has never matched, and may be wrong or
 * need another log level. Independent evidence is then required: every probe must have been seen to succeed, since only
 * a failed probe raises a suspicion.
 */
function isZeroCredible(record: RunRecord): boolean {
  const { suspectReports } = record.implementation
  return suspectReports === 'expected' ? didAllProbesSucceed(record) : suspectReports === 'seen'
}

/** Whether a count of zero suspicions may only mean that the members do not report them. */
export function mayHideSuspicions(record: RunRecord): boolean {
  if (record.falsePositives.suspicions !== 0) return false
  return !reportedStates(record).suspicions && !didAllProbesSucceed(record)
}

function didAllProbesSucceed(record: RunRecord): boolean {
  const { implementation, probes, faults, rtt, measuredUnder, warnings } = record
  // Packets show that an ack came, but not whether the member was still waiting for it.
  const timeoutS = Number(implementation.settings['probeTimeoutS'] ?? PROBE_TIMEOUT_S_MIN)
  const wereInTime = measuredUnder.rttSource === 'events' || (rtt?.max ?? Infinity) < timeoutS
  return (
    (probes.acked ?? 0) > 0 &&
    probes.timedOut === 0 &&
    probes.ackedIndirect === 0 &&
    wereInTime &&
    faults.every(({ kind }) => kind === 'join') &&
    !warnings.some(({ code }) => code === 'cycles-partial' || code === 'unreadable-events')
  )
}
