/** What a steady `run` has measured of a user's program, from which `compare` sizes its own runs. It is kept with the recipe. */
import { z } from 'zod'
import { timedKind } from './round-trip.ts'

const positive = z.number().positive().optional()

/** `sha` is the commit that was measured, if the folder had no changes. */
export const lastRunRtt = z.object({ p50S: z.number().positive(), sha: z.string().optional() })
export type LastRunRtt = z.infer<typeof lastRunRtt>

export const runFootprint = z.object({
  /** Absent unless the RTT was inferred. Earlier releases also stored why there was none, which is ignored. */
  timed: timedKind.optional().catch(undefined),
  rtt: lastRunRtt.optional(),
  perMember: z.object({ cores: positive }),
})
export type RunFootprint = z.infer<typeof runFootprint>
