/** Checks whether the measured time to the first suspicion agrees with the protocol's theory. */

import type { RunRecord } from '../../records/run-record.ts'
import { estimateMeanDuration, type MeanEstimate } from '../../statistics/student-t.ts'
import { type DetectionTheory, detectionTheory } from './theory.ts'

export type Agreement = MeanEstimate & {
  readonly expected: number
  /** The expectation lies within the interval of the mean; undefined when there is no interval. */
  readonly agrees: boolean | undefined
}

/** Undefined when nothing was measured. */
export function compareWithExpectation(
  measured: readonly number[],
  expected: number,
): Agreement | undefined {
  const estimate = estimateMeanDuration(measured)
  if (estimate === undefined) return undefined
  const { interval } = estimate
  const agrees = interval && interval[0] <= expected && expected <= interval[1]
  return { ...estimate, expected, agrees }
}

export type DetectionCheck = {
  readonly theory: DetectionTheory
  readonly firstSuspect: Agreement | undefined
}

/** Returns undefined if the cluster has a single member, the probe interval is unknown, or the model does not apply. */
export function theoryOf({
  config: { nodes },
  implementation,
}: Pick<RunRecord, 'config' | 'implementation'>): DetectionTheory | undefined {
  const { probeIntervalS, trustClosedPort } = implementation.settings
  if (typeof probeIntervalS !== 'number' || nodes < 2) return undefined
  // The model assumes that every failed probe lasts a whole interval, whereas a closed port ends it early.
  if (trustClosedPort === true) return undefined
  return detectionTheory({ members: nodes, probeIntervalS })
}

/** Compares measured detection times with the SWIM model. Undefined without crashes or a known probe interval. */
export function checkDetection(
  record: Pick<RunRecord, 'config' | 'detection' | 'implementation'>,
): DetectionCheck | undefined {
  const theory = theoryOf(record)
  if (record.detection.length === 0 || theory === undefined) return undefined
  const measured = record.detection.flatMap(({ firstSuspectS }) => firstSuspectS ?? [])
  return { theory, firstSuspect: compareWithExpectation(measured, theory.firstSuspectS) }
}
