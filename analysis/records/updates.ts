/**
 * `record.updates`: how the application updates of a run spread. A delivery is one member's first receipt of one update.
 * Times are in seconds from the scheduled publication.
 */
import { z } from 'zod'

const count = z.number().int().nonnegative()
const measured = z.number().nullable()

/**
 * A missing delivery counts as later than all others, so a percentile that falls on one is null. A percentile with too
 * few samples for a confidence interval is null too, and its observed value is in `rough`.
 */
const percentiles = z.object({
  /** Includes the missing ones. */
  count,
  p50: measured,
  p99: measured,
  rough: z.object({ p50: measured, p99: measured }),
})

export const updates = z.object({
  /** The requested updates per second, and the size of each. */
  rate: z.number(),
  bytes: count,
  delivery: z.enum(['each', 'latest']),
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
})

export type Updates = z.infer<typeof updates>
