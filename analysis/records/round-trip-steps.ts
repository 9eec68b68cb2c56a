/** The stored division of round trips by what the members' threads did. */
import { z } from 'zod'
import { count } from './schemas.ts'
import { tailCause } from './tail.ts'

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

/** Why round trips were not divided, and what would allow it. */
export const undivided = z.object({ reason: z.string(), advice: z.string().nullable() })
export type Undivided = z.infer<typeof undivided>

/** The place in the peer that has most of one state's time. */
const typicalSite = z.object({
  state: z.enum(STEP_STATES),
  cause: tailCause,
  /** Its part of that state's time in the traced round trips. */
  share: z.number(),
  /** The function that another thread ran during much of a wait. */
  rival: z.string().optional(),
})
export type TypicalSite = z.infer<typeof typicalSite>

/** What a few round trips after the timed window showed. */
const tracedSites = z.object({
  roundTrips: count,
  /** The longest state comes first. */
  sites: z.array(typicalSite),
  /** Why the program's functions could not be seen. */
  unnamed: undivided.exactOptional(),
})
export type TracedSites = z.infer<typeof tracedSites>

/** Means over the fifth of the divided round trips that lie nearest to their median. The parts add up to `rttS`. */
export const typicalRoundTrip = z.object({
  /** The number of round trips that could be divided. */
  divided: count,
  /** The number that were left out on purpose, to sample a high probe rate. */
  skipped: count.exactOptional(),
  rttS: seconds,
  /** `preempted` includes an estimate of the time in which a woken thread had no CPU. */
  peerS: secondsByState,
  /** The part of `peerS.running` on other threads than the one that received the ping. */
  handedOnS: seconds.exactOptional(),
  /** Before the ping left and after its ack arrived. It is 0 if the RTT is timed at the network. */
  proberS: seconds,
  networkS: seconds,
  /** Only if the peer had a large wait or work. */
  traced: tracedSites.exactOptional(),
})
export type TypicalRoundTrip = z.infer<typeof typicalRoundTrip>
