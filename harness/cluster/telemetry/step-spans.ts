/** Builds the spans for the steps of a round trip. They are known later than its trace, and join it below `swim.ping`. */
import { randomBytes } from 'node:crypto'
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import type { StepState } from '../../../analysis/records/round-trip-steps.ts'
import type { DividedTrip } from '../../../analysis/round-trips/divider.ts'
import type { AckedProbe } from '../../../analysis/round-trips/legs.ts'
import { shownSteps } from '../../../analysis/round-trips/shown-steps.ts'
import { attributesOf, idsOfPing, type MemberSpan, SPAN_KINDS } from './cycle-spans.ts'

const STEP_SPANS: Readonly<Record<StepState, string>> = {
  waking: SPAN_NAMES.threadWaking,
  running: SPAN_NAMES.threadRunning,
  preempted: SPAN_NAMES.threadPreempted,
  asleep: SPAN_NAMES.threadAsleep,
}

/** `epochNs` is the Unix time at which CLOCK_MONOTONIC was 0. */
export function stepSpans(probe: AckedProbe, trip: DividedTrip, epochNs: bigint): MemberSpan[] {
  // A request of an unknown prober counts for its target, and has no trace.
  if (trip.legs.every(({ member }) => member === probe.prober)) return []
  const { traceId, spanId: parentSpanId } = idsOfPing(probe.prober, probe.sentNs)
  // The trace of a logged RTT is as late as its line was.
  const inTrace = (atNs: number): number => Math.round(atNs - trip.fromNs + probe.sentNs)
  return shownSteps(trip).map(({ member, state, fromNs, toNs }) => ({
    member,
    span: {
      traceId,
      spanId: randomBytes(8).toString('hex'),
      parentSpanId,
      name: STEP_SPANS[state],
      kind: SPAN_KINDS.internal,
      startTimeUnixNano: String(epochNs + BigInt(inTrace(fromNs))),
      endTimeUnixNano: String(epochNs + BigInt(inTrace(toNs))),
      attributes: attributesOf({
        [ATTRIBUTES.agent]: member,
        [ATTRIBUTES.monotonicNs]: inTrace(fromNs),
      }),
    },
  }))
}
