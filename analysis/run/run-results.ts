/** What a run has shown, apart from its findings. A ✓ needs at least one of these results. */

import { assessRun, findingOf } from '../judgement/findings/assess-run.ts'
import { detectionTimes, watchedS } from '../metrics/detection/detection-times.ts'
import { type Healings, healingsOf } from '../metrics/detection/healings.ts'
import { healthyDeaths, healthySuspicions } from '../metrics/detection/healthy-members.ts'
import { type InterruptionSummary, interruptionsOf } from '../metrics/detection/interruptions.ts'
import { reportedStates } from '../metrics/detection/reported-states.ts'
import { errorsIn } from '../metrics/latency/request-counts.ts'
import { updateProblems } from '../metrics/updates.ts'
import type { RunRecord } from '../records/run-record.ts'

/** A field is false or undefined if the run did not show it, or if the implementation does not report it. */
export type RunResults = {
  /** Round trips or traffic were measured, which shows that the members exchange messages. */
  readonly hasFigures: boolean
  readonly areUpdatesDelivered: boolean
  readonly areCrashesDetected: boolean
  readonly areProbesAnswered: boolean
  /** The false positives that the run could have shown, and did not have. */
  readonly ruledOut: 'suspicions' | 'deaths' | 'both' | undefined
  readonly interruptions: InterruptionSummary | undefined
  /** Set if the cluster reconverged after every fault. */
  readonly healings: Healings | undefined
}

export function resultsOfRun(record: RunRecord): RunResults {
  const { detection, updates, faults, outcomes } = record
  const { sent, timedOut } = record.probes
  const hasCrashes = detection.length > 0
  // Over TCP, a probe of a crashed member fails to connect, and is never seen as a probe.
  const seesAllProbes =
    !hasCrashes && assessRun(record, ['cycles-partial', 'probe-unproven']).length === 0
  const hasOtherOutcomes =
    !!outcomes?.unread || !!outcomes?.unanswered || errorsIn(outcomes).length > 0
  // Requests without a timer have outcomes, but no count of timeouts.
  const hasNoTimeout =
    timedOut === null ? !!record.rtt && !!outcomes?.replies.length : timedOut === 0 && !!sent
  const healings = !hasCrashes && reportedStates(record).failures ? healingsOf(faults) : undefined
  return {
    hasFigures: Boolean(record.rtt?.count || record.traffic?.packetsPerMemberPerSecond),
    areUpdatesDelivered: Boolean(updates) && updateProblems(record).length === 0,
    areCrashesDetected: hasCrashes && detection.every(({ allDeadS }) => allDeadS !== null),
    areProbesAnswered: hasNoTimeout && seesAllProbes && !hasOtherOutcomes,
    ruledOut: falsePositivesRuledOut(record),
    interruptions: interruptionsOf(record),
    healings: healings?.agreedAfterS !== undefined && healings.never === 0 ? healings : undefined,
  }
}

/** Claims no more than the run was long enough to show. */
function falsePositivesRuledOut(record: RunRecord): RunResults['ruledOut'] {
  if (findingOf(record, 'deaths-unjudged')) return undefined
  const { suspectS, deadS } = detectionTimes(record)
  const hasDetected = record.detection.some(({ firstDeadS }) => firstDeadS !== null)
  const couldShowDeath = hasDetected || watchedS(record) >= deadS
  if (!reportedStates(record).suspicions || record.falsePositives.suspicions === null)
    return healthyDeaths(record) === 0 && couldShowDeath ? 'deaths' : undefined
  if (healthySuspicions(record) !== 0) return undefined
  if (couldShowDeath) return 'both'
  return watchedS(record) >= suspectS ? 'suspicions' : undefined
}
