/** The stored answer to why a probe was slow. */
import { z } from 'zod'

const CAUSE_KINDS = [
  'gc',
  'cpu-wait',
  'busy',
  'pause',
  'blocked',
  'throttled',
  'network',
  'unknown',
] as const

/** What context switches showed of the thread that had the probe. A rival is another thread of the same member. */
const observed = z.enum([
  'running',
  'behind-rival',
  'queued',
  'stolen',
  'slow-wake-up',
  'asleep',
  'asleep-beside-rival',
  'asleep-already',
  'not-running',
])
export type Observed = z.infer<typeof observed>

export const slowCause = z.object({
  kind: z.enum(CAUSE_KINDS),
  /** The prober or the target. Null for the network, if both share the cause, and if the cause is unknown. */
  member: z.string().nullable(),
  /** If the cause is unknown: the member in which most of the delay arose, if that much is known. */
  delayedBy: z.string().optional(),
  /** The time lost: the delay that was to be explained, or the timeout. Missing in older records. */
  delayS: z.number().nonnegative().optional(),
  /** What was observed, or why that is not enough, as a sentence without its full stop. */
  evidence: z.string(),
  /** Only if the round trip was divided, and one kind of cause had most of the delay. */
  observed: observed.optional(),
})

export type SlowCause = z.infer<typeof slowCause>
export type CauseKind = SlowCause['kind']
