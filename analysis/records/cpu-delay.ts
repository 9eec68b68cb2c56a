/** The scheduling delays that a run suffered, and whether they were long enough to affect its protocol. */
import { z } from 'zod'

/**
 * `members`: run-queue wait of a member's thread. `steal`: time taken by the hypervisor. `throttling`: time lost to
 * a cgroup CPU quota. `switch`: forwarding delay of the virtual switch. `harness`: event-loop delay of the process
 * that injects faults and timestamps output.
 */
const source = z.enum(['members', 'steal', 'throttling', 'switch', 'harness'])

const delay = z.object({
  source,
  /** The longest delay; for kernel counters, the largest increase between two readings. */
  peakS: z.number(),
  /** The usual delay of a probe; null where the source does not show it. */
  typicalS: z.number().nullable(),
})

export const cpuDelay = z.object({
  /** Sources that could not be measured are absent. */
  delays: z.array(delay),
  limits: z.object({
    peakS: z.number(),
    typicalS: z.number(),
    /** The limit for the harness's own delay, used instead of `peakS` if the harness may lag more than the members. */
    harnessPeakS: z.number().optional(),
  }),
  /** Whether a delay exceeded its limit, which means that the run had a CPU shortage. */
  isShort: z.boolean(),
  /**
   * The time in the run up to which no delay exceeded its limit. Present only if the run had a CPU shortage whose start
   * is known.
   */
  validUntilS: z.number().optional(),
  /** The cluster itself used at least 40 % of the machine's cores when the shortage began. */
  isOwnLoad: z.boolean().optional(),
})

export type Delay = z.infer<typeof delay>
export type CpuDelay = z.infer<typeof cpuDelay>

/** How many runs of an experiment were invalid, and therefore repeated or left out. */
export const invalidRuns = z.object({ cpuShortage: z.number(), notConverged: z.number() })

export type InvalidRuns = z.infer<typeof invalidRuns>
