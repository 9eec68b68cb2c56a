/** The stored division of round trips by what the members' threads did. */
import { z } from 'zod'
import { count } from './schemas.ts'

/**
 * `waking`: the packet has arrived, and no thread has run for it yet. `running`: the thread that handles it is on a CPU.
 * `preempted`: that thread was taken off its CPU. `asleep`: it has run, and now waits.
 */
export const STEP_STATES = ['waking', 'running', 'preempted', 'asleep'] as const
export type StepState = (typeof STEP_STATES)[number]

const role = z.enum(['peer', 'prober'])
export type Role = z.infer<typeof role>

const seconds = z.number().nonnegative()
const secondsByState = z.record(z.enum(STEP_STATES), seconds)

/** `startS` counts from the start of the RTT. */
export const storedStep = z.object({
  role,
  state: z.enum(STEP_STATES),
  startS: seconds,
  durationS: seconds,
})
export type StoredStep = z.infer<typeof storedStep>

/** Means over the fifth of the divided round trips that lie nearest to their median. The parts add up to `rttS`. */
export const typicalRoundTrip = z.object({
  /** The number of round trips that could be divided. */
  divided: count,
  /** The number that were left out on purpose, to sample a high probe rate. */
  skipped: count.exactOptional(),
  rttS: seconds,
  peerS: secondsByState,
  /** Before the ping left and after its ack arrived. It is 0 if the RTT is timed at the network. */
  proberS: seconds,
  networkS: seconds,
})
export type TypicalRoundTrip = z.infer<typeof typicalRoundTrip>

/** Why round trips were not divided, and what would allow it. */
export const undivided = z.object({ reason: z.string(), advice: z.string().nullable() })
export type Undivided = z.infer<typeof undivided>
