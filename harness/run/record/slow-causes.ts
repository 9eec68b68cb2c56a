/** Adds to a record's slowest cycles why they were slow. */

import type {
  Observations,
  SlowProbe,
} from '../../../analysis/metrics/latency/cause-observations.ts'
import { timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import { SEGMENT_NAMES } from '../../../analysis/metrics/latency/segments.ts'
import type { SlowEntry } from '../../../analysis/metrics/latency/slowest-cycles.ts'
import type { RunRecord, SlowCycle } from '../../../analysis/records/run-record.ts'
import { causeOf } from '../../../analysis/run/slow-probes/cause-of.ts'
import type { Measurement } from './measurement.ts'
import type { ThreadLog } from './thread-log.ts'

/** The parts of a record that may count as evidence. Its faults are not among them. */
type ObservedRun = Pick<RunRecord, 'rtt' | 'implementation' | 'world' | 'measuredUnder'>

export function withCauses(record: RunRecord, measurement: Measurement): SlowCycle[] {
  // Simulated members have no threads.
  if (record.world === 'simulated') return record.slowest
  const observations = observationsOf(record, measurement.threads)
  const entries = measurement.cycles.figures.slowestEntries
  return record.slowest.map((cycle, index) => {
    const probe = probeOf(entries[index] as SlowEntry, measurement)
    return { ...cycle, cause: causeOf(probe, observations, timedNouns(record)) ?? null }
  })
}

export function observationsOf(run: ObservedRun, threads: ThreadLog): Observations {
  const { rtt, implementation, world, measuredUnder } = run
  const { probeTimeoutS } = implementation.settings
  const usualRttS = rtt?.p50 ?? rtt?.rough?.p50
  const parts = rtt?.segments?.parts
  return {
    usualRttNs: usualRttS === undefined ? undefined : usualRttS * 1e9,
    usualSegmentsNs: parts && SEGMENT_NAMES.map((name) => (parts[name].p50 ?? 0) * 1e9),
    probeTimeoutNs: typeof probeTimeoutS === 'number' ? probeTimeoutS * 1e9 : undefined,
    isPathDirect: world === 'local' || measuredUnder.forwarding === 'kernel',
    historyOf: threads.historyOf,
    intervalsOf: threads.intervalsOf,
    throttlingOf: threads.throttlingOf,
  }
}

function probeOf(
  { cycle, durationsS, turnaround }: SlowEntry,
  measurement: Measurement,
): SlowProbe {
  const { agent, target, outcome, sentAtS, answerS } = cycle
  return {
    prober: agent,
    target,
    outcome,
    sentNs: measurement.nanosecondAt(sentAtS),
    answerNs: Number.isNaN(answerS) ? undefined : answerS * 1e9,
    segmentsNs: durationsS?.map((durationS) => durationS * 1e9),
    turnaround,
  }
}
