/** The `perf stat` counters of a process, as stored in a capture record. */
import { z } from 'zod'
import { probeCycles } from './probe-cycles.ts'
import { count } from './schemas.ts'

/** One event over some time. */
const counter = z.object({
  /** As perf names it, without modifiers: `context-switches`. */
  event: z.string(),
  unit: z.enum(['count', 'ms']),
  /** Null if unavailable; `status` gives the reason. */
  value: z.number().nonnegative().nullable(),
  /** `value` divided by the report's `cycles`. Only in the totals of a live capture. */
  perCycle: z.number().nullable().optional(),
  /**
   * `not-supported`: the machine lacks the counter. `not-counted`: the target never ran, or no counter was free.
   * `not-permitted`: the user may not count kernel events.
   */
  status: z.enum(['counted', 'not-supported', 'not-counted', 'not-permitted']),
  /** Whether only user space was counted, for lack of permission. */
  isUserOnly: z.boolean(),
  /** Share of the time that the counter was active. Below 1, perf scales the value up. */
  countedShare: z.number().min(0).max(1),
  /** The types of core of a hybrid CPU were counted for overlapping times, so the value cannot be scaled up. */
  isLowerBound: z.literal(true).optional(),
})

export const perfStatReport = z.object({
  /** Wall time that the counters cover. */
  wallS: z.number().nonnegative(),
  /** Totals for the process, including its threads' children. */
  counters: z.array(counter),
  /** Threads that ran, busiest first; empty if there were too many to count separately. */
  threads: z.array(z.object({ tid: count, name: z.string(), counters: z.array(counter) })),
  threadsIdle: count,
  /** Probe cycles during the capture; null if unknown. */
  cycles: count.nullable(),
  /** The same count with its source, or the reason why there is none. */
  probeCycles: probeCycles.optional(),
  /** Lines of perf's output that were not understood. */
  unrecognized: z.object({ count, first: z.array(z.string()) }),
})

export type PerfCounter = z.infer<typeof counter>
export type PerfStatReport = z.infer<typeof perfStatReport>
export type PerfThread = PerfStatReport['threads'][number]

/** Counters from a capture or from a file, which may not state the elapsed time. */
export type CounterReport = Omit<PerfStatReport, 'wallS'> & { readonly wallS: number | null }
