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

/** A part of the peer's running time. It has a function, an activity such as logging, or an activity and its main caller. */
const workCost = z.object({
  activity: z.string().exactOptional(),
  /** `file` is a script or a binary, and `line` is 0 if it is unknown. */
  function: z.object({ name: z.string(), file: z.string(), line: count }).exactOptional(),
  /** The library's function or the system call that takes most of a function's time. */
  call: z.string().exactOptional(),
  /** Set for a package, and for a function of a library or of the language's runtime. */
  isLibrary: z.literal(true).exactOptional(),
  share: z.number(),
})
export type WorkCost = z.infer<typeof workCost>

/** The shares are of the peer's running time in the traced round trips. */
const typicalWork = z.object({
  samples: count,
  /** The largest that an edit of the program can remove, in order. */
  costs: z.array(workCost),
  /** The system calls that receive the ping and send the ack. */
  packetsShare: z.number(),
  /** The loop that receives, with the functions that were inlined into it. */
  loopShare: z.number(),
  /** Waking threads, and putting them to sleep. */
  schedulingShare: z.number(),
  /** The author's functions and all that they call, without the fixed costs. */
  ownShare: z.number().exactOptional(),
  /** The library with the most work that none of the author's functions called. */
  mainLibrary: z.object({ name: z.string(), share: z.number() }).exactOptional(),
  /** Set if the executable has debug information, so that `loopShare` hides no inlined function. */
  namesInlined: z.literal(true).exactOptional(),
})
export type TypicalWork = z.infer<typeof typicalWork>

/** Only for a user's own program: where the named functions are defined, such as `src/node.rs:88`, as far as that was found. */
const sources = z.record(z.string(), z.string())

/** All that the members did after the timed window. The shares are of their CPU time, and `schedulingShare` includes timers. */
export const memberWork = typicalWork.extend({
  sources,
  /** Set if the profiler could not see the kernel, so that the shares leave out its time. */
  isUserOnly: z.literal(true).exactOptional(),
  /** Set if the executable is in Cargo's folder for debug builds. */
  isDebugBuild: z.literal(true).exactOptional(),
})
export type MemberWork = z.infer<typeof memberWork>

/** What the round trips after the timed window showed. */
const tracedSites = z.object({
  roundTrips: count,
  /** Whether they were those of a replayed ping, which only release 0.14.0 sent. */
  isReplayed: z.boolean().exactOptional(),
  work: typicalWork.exactOptional(),
  sources: sources.exactOptional(),
  /** The longest state comes first. */
  sites: z.array(typicalSite),
  /** Why the program's functions could not be seen. */
  unnamed: undivided.exactOptional(),
})
export type TracedSites = z.infer<typeof tracedSites>

/** The two results of the tracing after a run. */
export type RunTrace = { readonly sites?: TracedSites; readonly work?: MemberWork }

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
  /** Only if most pings are answered or handled by another thread than the one that received them: the part of `peerS.asleep` between the two. */
  handOverS: seconds.exactOptional(),
  /** The thread that received the ping also sends the ack, after the other has handled it. */
  isHandedBack: z.literal(true).exactOptional(),
  /** Before the ping left and after its ack arrived. It is 0 if the RTT is timed at the network. */
  proberS: seconds,
  networkS: seconds,
  /** For a user's own program, or if the peer had a large wait or work. */
  traced: tracedSites.exactOptional(),
})
export type TypicalRoundTrip = z.infer<typeof typicalRoundTrip>
