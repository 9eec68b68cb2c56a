/**
 * `record.updates`: how the application updates of a run spread. A delivery is one member's first receipt of one update.
 * Latencies are in seconds from the scheduled publication. docs/reference/formats.md has the rules of the verdict.
 */
import { z } from 'zod'
import { count } from './schemas.ts'

const measured = z.number().nullable()

/**
 * A missing delivery counts as later than all others, so a percentile that falls on one is null. A percentile with too
 * few samples for a confidence interval is null too, and its observed value is in `rough`.
 */
const percentiles = z.object({
  /** Includes the missing ones. */
  count,
  missing: count,
  p50: measured,
  p99: measured,
  rough: z.object({ p50: measured, p99: measured }),
})

/** The verdicts on a run's updates, worst first. */
export const VERDICTS = [
  'saturated',
  'damaged',
  'missed',
  'repeated',
  'queueing',
  'unjudged',
  'unmeasured',
  'delivered',
] as const

export const updates = z.object({
  /** The requested updates per second, and the size of each. */
  rate: z.number(),
  bytes: count,
  delivery: z.enum(['each', 'latest']),
  /**
   * The worst finding; only `delivered` is a good result. `queueing`: deliveries were on time, but the broadcast queue
   * kept growing. `unjudged`: the load was too short to rule out saturation.
   */
  verdict: z.enum(VERDICTS),
  published: count,
  /** Until one member had an update. */
  latency: percentiles,
  /** Until the last member that ran throughout had it. */
  full: percentiles,
  /** The share of updates that some such member never got. */
  incomplete: measured,
  /** The share of the expected deliveries that never happened. */
  missed: measured,
  /** The whole cluster's CPU seconds and sent bytes, divided by `published`. They include failure detection. */
  cpuPerUpdate: measured,
  bytesPerUpdate: measured,
  /** What grew during the run, with its value early and late: mean latency, or a member's mean queue length. */
  growth: z
    .object({ of: z.enum(['latency', 'queue']), from: z.number(), to: z.number() })
    .nullable(),
  /** Present if the load, including its warm-up, was too short to judge saturation. `neededS` is an estimate. */
  tooShort: z.object({ durationS: z.number(), neededS: z.number() }).exactOptional(),
  /** The wait for late deliveries, and what it showed about the missing ones. Null if the run ended without one. */
  wait: z
    .object({
      durationS: z.number(),
      limitS: z.number(),
      /** A member's mean `broadcastQueue` gauge at the end of the wait. */
      queue: measured,
      missingAre: z.enum(['queued', 'lost']).nullable(),
      /** Present if the subject's own repair may take longer than the limit. The missing ones are then not called lost. */
      repairS: z.number().exactOptional(),
    })
    .nullable(),
  /** Present if nearly all missed deliveries had the same receiver or publisher. `count` is their number. */
  mostlyMissedAt: z
    .object({ member: z.string(), role: z.enum(['receiver', 'publisher']), count })
    .exactOptional(),
  /** Updates that reached no member, and updates that their publisher did not take. */
  unreceived: count,
  untaken: count,
  /** Deliveries that were not expected after all, because a member went down while the update was spreading. */
  excused: count,
  /** `update` events with a payload that was never published, that the member had reported before, or after the limit. */
  unknown: count,
  repeated: count,
  overdue: count,
  /**
   * `update` events with a published id, whose payload was cut, altered or extended. A cut one is timed.
   * The others are also `unknown`, and are not deliveries. Absent before 0.6.0.
   */
  damaged: count.exactOptional(),
  /** `update` events with only the id or a constant prefix, so that damage could not be seen. Absent before 0.6.0. */
  unchecked: count.exactOptional(),
  /** Set if members always printed this many characters: more than the id, and less than the payload. */
  prefixChars: count.exactOptional(),
  /** Publications that swimbench itself sent more than 10 ms late. That delay is part of their latency. */
  late: z.object({ count, maxS: z.number() }),
  /** The share of expected deliveries that had happened some time after publication. */
  reach: z.array(z.object({ afterS: z.number(), share: z.number() })),
  /** By time of publication. `meanS` and `maxS` cover the deliveries that happened. */
  overTime: z.array(
    z.object({ atS: z.number(), meanS: measured, maxS: measured, missed: z.number() }),
  ),
})

export type Updates = z.infer<typeof updates>
export type UpdatePercentiles = z.infer<typeof percentiles>
