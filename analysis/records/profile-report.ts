/** The profile summary in a capture record: time by thread, layer and function. */

import { z } from 'zod'
import { LAYER_NAMES } from './layer-names.ts'
import { undivided } from './round-trip-steps.ts'
import { count } from './schemas.ts'
import { tailCause } from './tail.ts'

export const PROFILE_KINDS = [
  'wall',
  'on-cpu',
  'off-cpu',
  'heap',
  'allocations',
  'goroutines',
] as const

/** In order of precedence. */
export const ACTIVITIES = [
  'garbage collection',
  'JIT compilation',
  'memory allocation',
  'logging',
  'compression',
  'cryptography',
  'serialization',
  'thread scheduling',
  'system calls',
] as const
export type Activity = (typeof ACTIVITIES)[number]

const weight = z.number().nonnegative()

const amounts = {
  samples: count,
  /** Samples that were not waiting. Missing in older records. */
  busySamples: count.optional(),
  /** Non-waiting time, in the view's unit. */
  busy: weight,
  waiting: weight,
}

const thread = z.object({ name: z.string(), tid: count.nullable(), ...amounts })

const place = { name: z.string(), file: z.string(), line: count }

const chargedFunctions = z.array(z.object({ ...place, share: weight }))

const cost = z.object({
  /** `package` is an npm package. `runtime` is code that calls the author's, and that they cannot change. */
  kind: z.enum(['function', 'activity', 'package', 'runtime']),
  ...place,
  share: weight,
  /** For an activity: the function that caused more than half of it. */
  caller: z.object(place).optional(),
  /** For a function: the system call that took more than half of it. */
  call: z.string().optional(),
})

/** A wait is a cost of its own, apart from the work of the function that waits. */
const tripCost = cost.extend({ timeS: weight, wait: tailCause.optional() })

/** Goroutines that wait for the same thing in the same place. */
const goroutineWait = z.object({
  reason: z.enum([
    'read lock',
    'write lock',
    'mutex',
    'semaphore',
    'nil channel',
    'send',
    'receive',
    'select',
    'wait group',
    'condition',
  ]),
  count,
  /** Go states whole minutes, and nothing for a shorter wait. That is 0 here. */
  minutesMin: count,
  minutesMax: count,
  /** The innermost functions outside the standard library, the innermost first. */
  calls: z.array(z.string()),
})

const view = z.object({
  /** The kind of time or memory that samples measure. */
  kind: z.enum(PROFILE_KINDS),
  /** The unit of `busy` and `waiting`. */
  unit: z.enum([
    'seconds',
    'samples',
    'bytes',
    'cycles',
    'events',
    'instructions',
    'goroutines',
    'unknown',
  ]),
  /** With `records`, the number of samples is unknown, and every `samples` field counts the file's records instead. */
  counts: z.enum(['samples', 'records']).optional(),
  durationS: weight.nullable(),
  ...amounts,
  /** The busiest first. */
  threads: z.array(thread),
  /** Index in `threads` of the thread that `layers` and `functions` describe; null for all threads. */
  shown: count.nullable(),
  /** As many equal samples as would be as precise as the busy ones in `shown`. Only for sampled time. */
  effectiveSamples: weight.optional(),
  /** Only for sampled memory: about how many samples are behind its sizes. `samples` counts objects there. */
  memorySamples: weight.optional(),
  /** Shares of busy time per layer, without and with callees. */
  layers: z.array(z.object({ layer: z.enum(LAYER_NAMES), self: weight, total: weight })),
  /** The hottest functions, by self time. */
  functions: z.array(
    z.object({
      name: z.string(),
      file: z.string(),
      line: count,
      layer: z.enum(LAYER_NAMES),
      self: weight,
      total: weight,
      samples: count,
    }),
  ),
  /** Own functions by share of busy time, including the library and kernel code that they call. */
  ownFunctions: chargedFunctions.optional(),
  /** The same for the functions of a known gossip library, with their share in all. */
  gossipLibrary: z
    .object({ name: z.string(), share: weight, functions: chargedFunctions })
    .optional(),
  /** Shares of busy time that do not overlap, largest first. Only for CPU and wall-clock time. */
  activities: z.array(z.object({ activity: z.enum(ACTIVITIES), share: weight })).optional(),
  /** Busy time by what an author can change, in shares that do not overlap, largest first. Only for CPU and wall-clock time. */
  costs: z.array(cost).optional(),
  /** The share of all threads' busy time that a JIT compiler took. Missing if none was sampled. */
  jitShare: weight.optional(),
  /** Only for a dump of goroutines as text. The largest group first. */
  goroutineWaits: z.array(goroutineWait).optional(),
  /** Parse errors, with counts. */
  problems: z.array(z.object({ what: z.string(), count })),
})

/** A place that holds slow round trips. `delayS` is their median delay, and `rival` what another thread ran during a wait. */
const slowSite = tailCause.and(
  z.object({ rival: z.string().optional(), probes: count, delayS: weight }),
)

/** From a recording of its own, after that of `views`. Its times include the profiler's cost. */
const roundTrips = z.object({
  count,
  medianS: weight,
  /** The same during the recording of `views`. */
  untracedMedianS: weight.optional(),
  /** The samples of running code behind `costs`. */
  samples: count,
  /** The ordinary round trips, with seconds per probe. */
  costs: z.array(tripCost),
  /** Those that took `limitS` or longer. `unscheduled` of them mostly waited for a thread to wake or to get a CPU. */
  slow: z.object({ count, limitS: weight, sites: z.array(slowSite), unscheduled: count }),
})

export const profileReport = z.object({
  /** The rate that was asked for. Memory is read at the end of a capture, so its frequency is once per capture. */
  frequencyHz: z.number().positive(),
  /** Only for memory: the mean number of allocated bytes between two samples, or 1 if every allocation is recorded. */
  intervalBytes: z.number().positive().optional(),
  /** The mean time that one busy sample stands for. Missing in older records, like the next two. */
  periodS: z.number().positive().optional(),
  /** How many members were profiled together. */
  members: count.optional(),
  /** The probe cycles of those members during the capture; null if unknown. */
  probeCycles: count.nullable().optional(),
  /** How many members swimbench added to the cluster, to get enough samples and round trips. */
  addedMembers: count.optional(),
  /** Set if pings were replayed: how many were answered during the capture, and by how many members. */
  replay: z.object({ pings: count, members: count }).optional(),
  /** Before any load was added: how often a member's threads were given a CPU, and how many messages it received. */
  atRest: z.object({ wakeUpsPerS: weight, messagesPerS: weight }).optional(),
  /** Set if V8 was free to inline, so that a function's time may be that of a function that it calls. */
  mayIncludeCallees: z.boolean().optional(),
  /** Only for memory: the member's resident memory at the end. Null if unknown, as under Valgrind. */
  residentBytes: weight.nullable().optional(),
  views: z.array(view),
  /** Only for a steady cluster that swimbench started. If they could not be traced, `undivided` says why. */
  roundTrips: roundTrips.optional(),
  undivided: undivided.optional(),
})

export type ProfileReport = z.infer<typeof profileReport>
export type GoroutineWait = z.infer<typeof goroutineWait>
export type ProfileCost = z.infer<typeof cost>
export type ProfileView = ProfileReport['views'][number]
export type RoundTripReport = z.infer<typeof roundTrips>
export type TripCost = z.infer<typeof tripCost>
export type SlowSite = z.infer<typeof slowSite>
