/**
 * The stored summary of a system call trace, from which its reports are built. Durations are in seconds and
 * sizes in bytes; unknown values are null. Durations include the tracing tool's overhead.
 */
import { z } from 'zod'
import { CALL_KINDS } from './call-kinds.ts'
import { probeCycles } from './probe-cycles.ts'
import { count } from './schemas.ts'

const seconds = z.number()
/** A number of UDP datagrams, or null if data went over a descriptor that may or may not be a UDP socket. */
const datagrams = count.nullable()
const interval = z.tuple([seconds, seconds]).nullable()

/** Durations, from a histogram whose bins are less than 1 % wide. Percentiles with too few samples are null. */
const timing = z.object({
  count,
  totalS: seconds,
  meanS: seconds.nullable(),
  minS: seconds.nullable(),
  p50S: seconds.nullable(),
  p90S: seconds.nullable(),
  p99S: seconds.nullable(),
  maxS: seconds.nullable(),
  /** Distribution-free two-sided 95 % intervals, as in a run's record. */
  intervals: z.object({ p50: interval, p90: interval, p99: interval }),
})

const bySyscall = z.object({
  name: z.string(),
  kind: z.enum(CALL_KINDS),
  calls: count,
  /** `calls` divided by the report's `probeCycles.count`. */
  callsPerCycle: z.number().nullable().optional(),
  /** Failure counts by error name. */
  errors: z.record(z.string(), count),
  /** Covers calls with a known duration, including time spent waiting. */
  timing,
  /** The part of `timing.totalS` that was waiting. */
  waitS: seconds,
  /** The longest wait, if it took over 0.2 s: its error, and its address or descriptor. Either may be empty. */
  longest: z.object({ errno: z.string(), target: z.string() }).optional(),
  /** Share of the non-waiting time of all calls. */
  timeShare: z.number().nullable(),
  /** Bins that double in width, without empty ones at either end. */
  histogram: z.array(z.object({ fromS: seconds, toS: seconds, count })),
})

const thread = z.object({
  /** 0 if unknown. */
  tid: count,
  name: z.string().nullable(),
  calls: count,
  errors: count,
  workS: seconds,
  waitS: seconds,
  wakeUps: count,
  datagramsReceived: datagrams,
  /** Its most frequent calls. */
  mostly: z.array(z.object({ name: z.string(), calls: count })),
})

const wait = z.object({
  length: z.enum(['ready', 'short', 'tick', 'idle']),
  fromS: seconds,
  /** Null: no upper bound. */
  toS: seconds.nullable(),
  calls: count,
  totalS: seconds,
  /** Polls that timed out without an event. */
  timedOut: count,
})

const traffic = z.object({ calls: count, datagrams, bytes: count })

const descriptor = z.object({
  fd: z.number().int(),
  /** `UDP:[127.0.0.1:9000]`; empty if unknown. */
  what: z.string(),
  calls: count,
  errors: count,
  sent: traffic,
  received: traffic,
})

const peer = z.object({ address: z.string(), sent: traffic, received: traffic })

const bar = z.object({
  /** Index into the interval's `threads`. */
  thread: count,
  name: z.string(),
  kind: z.enum(CALL_KINDS),
  /** Relative to the start of the interval; negative for a call that began earlier. */
  startS: seconds,
  durationS: seconds,
  isWait: z.boolean(),
  /** The decoded message, if any: `ping #42 to 127.0.0.1:9001`. */
  text: z.string(),
})

const moment = z.object({
  /** From the first call of the capture. */
  atS: seconds,
  lengthS: seconds,
  /** Non-waiting calls that ended in the interval. */
  calls: count,
  /** Calls omitted from `bars` because of its size limit. */
  left: count,
  threads: z.array(z.object({ tid: count, name: z.string().nullable() })),
  bars: z.array(bar),
})

/** Calls of one kind in an average round trip: from the send call of a ping to the end of the call that received its ack. */
const cycleCall = z.object({ name: z.string(), calls: z.number(), workS: seconds, waitS: seconds })

const protocol = z.object({
  /** Messages by type and direction. */
  messages: z.array(
    z.object({
      kind: z.string(),
      direction: z.enum(['sent', 'received']),
      count,
      bytes: count,
    }),
  ),
  /** Datagrams that could not be decoded. */
  undecoded: count,
  /** Cache-warming messages from a socket to itself; excluded from the metrics below. */
  toItself: count,
  cycles: z.object({
    pings: count,
    answered: count,
    /** Still pending when the capture ended. */
    open: count,
    /** Acked by a member other than the target. */
    relayed: count,
    unanswered: count,
    /** Acks whose ping is not in the capture. */
    stray: count,
    /** Mean over answered cycles. A call during overlapping cycles is divided among them. */
    callsPerCycle: z.number().nullable(),
    byCall: z.array(cycleCall),
    /** Time in non-waiting calls between a ping and its ack. */
    work: timing,
    /** From the start of the ping's send call to the end of the call that received the ack. */
    rtt: timing,
    /** Cycles for which the agent also reported an RTT. */
    reported: z
      .object({
        joined: count,
        agentP50S: seconds.nullable(),
        boundaryP50S: seconds.nullable(),
        /** Mean per-cycle difference: the agent's RTT minus the RTT from system calls. */
        meanDifferenceS: seconds,
      })
      .nullable(),
  }),
  answers: z.object({
    pings: count,
    answered: count,
    /** From the end of the call that received a ping to the end of the call that sent its ack. */
    time: timing,
  }),
})

const inferred = z.object({
  peers: z.array(z.object({ address: z.string(), rtt: timing })),
  rtt: timing,
  /** Some datagrams neither had a reply nor were one. */
  hasUnpaired: z.boolean().optional(),
  /** The messages were reads and writes of connections, which have neither contents nor peers. */
  isOverTcp: z.boolean().optional(),
})

const ackWaits = z.object({
  /** The acks that the process sent for pings in the capture. */
  acks: count,
  /** Whether requests and replies were paired by their peer and time, because their format is unknown. */
  isInferred: z.boolean(),
  /** The costliest first, with the acks that it delayed. `waitS` is its median wait before one of those, or the mean of a few. */
  calls: z.array(z.object({ name: z.string(), acks: count, waitS: seconds })),
})

/** A `task` is a thread or a process, where the tracer does not show which. */
export const RESOURCES = [
  'socket',
  'connection',
  'file',
  'process',
  'thread',
  'task',
  'mapping',
] as const

const setUp = z.object({
  resource: z.enum(RESOURCES),
  /** How many were set up. With a `cause`, only those that have it. */
  count,
  /** `start-up` is before the first message, and `other-thread` is on one thread that handles no message. */
  cause: z.enum(['messages', 'start-up', 'other-thread', 'resolver']).optional(),
  /** The name or ID of that thread. */
  thread: z.string().optional(),
})

export const syscallReport = z.object({
  /** Read from the table of `strace -c` or `perf trace -s`, which has only the count, failures and total time of each call. */
  isSummary: z.boolean().optional(),
  calls: count,
  errors: count,
  /** From the start of the first call to the end of the last; null for captures without times. */
  spanS: seconds.nullable(),
  callsPerSecond: z.number().nullable(),
  probeCycles: probeCycles.optional(),
  /** The RTT of those cycles, from their own source. Present only if the system calls show none. */
  cycleRtt: timing.optional(),
  /** All calls divided by `probeCycles.count`. `protocol.cycles.callsPerCycle` has only those between ping and ack. */
  callsPerCycle: z.number().nullable().optional(),
  workS: seconds,
  waitS: seconds,
  /** Whether calls were in time order. If not, they are not correlated across threads. */
  inOrder: z.boolean(),
  /** Line counts by type; null if the input was not text. */
  lines: z
    .object({
      lines: count,
      calls: count,
      signals: count,
      exits: count,
      notices: count,
      continuations: count,
      unrecognized: count,
    })
    .nullable(),
  /** The first few unrecognized lines, unescaped. */
  unrecognized: z.array(z.object({ line: count, text: z.string() })),
  /** Calls that started but did not finish within the capture. */
  unfinished: count,
  /** Calls that the tool reports as dropped. */
  lost: count,
  /** Most working time first. */
  bySyscall: z.array(bySyscall),
  threads: z.array(thread),
  waits: z.array(wait),
  wakeUps: count,
  /** Covers the threads that receive datagrams. */
  wakeUpsPerDatagram: z.number().nullable(),
  /** Wake-ups of the whole process: by a timer and without reading or writing, and those that moved data. Absent if none is known to be idle. */
  timerWakeUps: z.object({ idle: count, withWork: count }).optional(),
  /** Receiving calls on sockets, and those that found nothing to receive. */
  receives: z.object({
    calls: count,
    nothing: count,
    /** Reads that found nothing on descriptors of unknown kind, which may be sockets too. */
    nothingOfUnknown: count.optional(),
  }),
  sent: traffic,
  received: traffic,
  descriptors: z.array(descriptor),
  peers: z.array(peer),
  /** Null if no message could be decoded. */
  protocol: protocol.nullable(),
  /** RTTs estimated by pairing each send with the next receive from that peer; only if no message could be decoded. */
  inferred: inferred.nullable(),
  /** Why `inferred` is null, although requests were paired with replies. */
  rttWithheld: z.string().optional(),
  /** The calls that waited between the receipt of a ping and its ack. Absent if there are none. */
  ackWaits: ackWaits.optional(),
  /** What was set up at least ten times, and why. Absent if nothing was, and in older records. */
  setUps: z.array(setUp).optional(),
  /** By error name: the failed `connect` calls with which a resolver only tested a route. They also count in `bySyscall`. */
  routeFailures: z.record(z.string(), count).optional(),
  busiest: moment.nullable(),
  /** Calls (for peers: datagrams) not itemized because of size limits. */
  rest: z.object({ syscalls: count, threads: count, descriptors: count, peers: count }),
})

export type SyscallReport = z.infer<typeof syscallReport>
export type CallTiming = z.infer<typeof timing>
export type SyscallRow = z.infer<typeof bySyscall>
export type ThreadRow = z.infer<typeof thread>
export type WaitRow = z.infer<typeof wait>
export type Traffic = z.infer<typeof traffic>
export type DescriptorRow = z.infer<typeof descriptor>
export type PeerRow = z.infer<typeof peer>
export type BusiestMoment = z.infer<typeof moment>
export type ProtocolReport = z.infer<typeof protocol>
export type Resource = (typeof RESOURCES)[number]
export type SetUp = z.infer<typeof setUp>
export type AckWaitReport = z.infer<typeof ackWaits>
