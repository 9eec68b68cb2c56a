/** The RTT fields of a run record: distribution, segments and baseline RTT. */
import { z } from 'zod'
import { count } from './schemas.ts'
import { rttTail } from './tail.ts'

const seconds = z.number()
const interval = z.tuple([seconds, seconds]).nullable()

/**
 * Where probe cycles come from, best first: the members' events, an adapter's `patterns.rtt`, decoded packets, and
 * packets of an unknown format.
 */
export const RTT_SOURCES = ['events', 'log', 'decoder', 'inferred'] as const

export type RttSource = (typeof RTT_SOURCES)[number]

export function isBetterSource(one: RttSource, other: RttSource | undefined): boolean {
  return other === undefined || RTT_SOURCES.indexOf(one) < RTT_SOURCES.indexOf(other)
}

/** Latency of many samples. `jitter` is the standard deviation, as in swim-rs. */
export const distribution = z.object({
  count,
  min: seconds.nullable(),
  mean: seconds.nullable(),
  /** Percentiles with too few samples are null. */
  p50: seconds.nullable(),
  p90: seconds.nullable(),
  p95: seconds.nullable(),
  p99: seconds.nullable(),
  p999: seconds.nullable(),
  max: seconds.nullable(),
  jitter: seconds.nullable(),
  /** Mean absolute difference of successive samples of one agent. */
  meanSuccessiveDifference: seconds.nullable(),
  /** Distribution-free two-sided 95 % intervals from order statistics. */
  intervals: z.object({
    p50: interval,
    p90: interval,
    p95: interval,
    p99: interval,
    p999: interval,
  }),
})

function bySegment<Part extends z.ZodType>(part: Part) {
  return z.object({
    /** From the ping's send call until the datagram reaches the peer's kernel. */
    send: part,
    /** Until the peer's thread is awake. */
    peerWakeUp: part,
    /** Until the peer makes the send call of its ack. */
    peerHandling: part,
    /** From the ack's send call until it reaches the prober's kernel. */
    reply: part,
    /** Until the prober's thread is awake. */
    wakeUp: part,
    /** Until the ack has been received. */
    handling: part,
  })
}

/**
 * RTT breakdown of directly acked cycles whose prober and peer share a clock. There is one distribution per
 * segment; a cycle's segments sum to its RTT.
 */
export const segments = z.object({
  /** Cycles that could be split. */
  cycles: count,
  /** Directly acked cycles that lack timestamps from one side. */
  unsplit: count,
  parts: bySegment(distribution),
})

/** Covers direct acks only. */
export const rtt = distribution.extend({
  /** Null if no cycle could be split. */
  segments: segments.nullable(),
  /** The observed values of percentiles that are null because they have no confidence interval. For display only. */
  rough: z.partialRecord(distribution.shape.intervals.keyof(), seconds).exactOptional(),
  /** For comparing the share of slow probes. Absent before version 0.11.0. */
  tail: rttTail.exactOptional(),
})

/** The RTT of the packets, from ping to ack, in a run whose `rtt` comes from the members' events or logs. */
export const packetRtt = distribution.extend({ source: z.enum(['decoder', 'inferred']) })

/**
 * Each segment of a slow cycle minus that segment's median over the run; negative if it was faster. `oursS`,
 * `peerS` and `wireS` sum to the excess.
 */
export const blame = z.object({
  /** Scheduling lag of the ping; not part of the RTT. */
  lagS: seconds,
  excessS: seconds,
  /** The prober's thread: waking up and receiving the ack. */
  oursS: seconds,
  /** The peer's thread: waking up for the ping, and until it replied. */
  peerS: seconds,
  /** Network time: both send calls, each until its datagram reached the other kernel. */
  wireS: seconds,
  /** The excess per segment. */
  segments: bySegment(seconds),
})

/**
 * Baseline RTT: a UDP echo between two processes, with the same system calls and no protocol, measured just
 * before and after the run.
 */
export const bareRtt = z.object({
  /** Interval between echoes. */
  gapS: seconds,
  before: distribution.nullable(),
  after: distribution.nullable(),
})

/**
 * `probe`: the timed kind of request is the probe. `reply`: the message that comes back is the request's reply.
 * `gossip`: the messages that are in no pair are one-way gossip, and not slower probes and their acks.
 */
export const rttAssumption = z.enum(['probe', 'reply', 'gossip'])
export type RttAssumption = z.infer<typeof rttAssumption>

const tail = z.object({ p95: seconds, p99: seconds, max: seconds })

/** The response times of one kind of request. Its sizes are medians, and `count` is the number that were answered. */
export const requestKind = z.object({
  /** That of its exchange. Absent up to version 0.16.0. */
  name: z.string().exactOptional(),
  transport: z.enum(['udp', 'tcp']),
  requestBytes: count,
  replyBytes: count,
  count,
  p50: seconds,
  tail,
  /** The median wait for a delayed TCP acknowledgement, and the message that waits. Only if most round trips have one. */
  delayedAck: z.object({ p50: seconds, heldIn: z.enum(['request', 'reply']) }).exactOptional(),
})
export type RequestKind = z.infer<typeof requestKind>

/** What identifies the kind of request whose response time is the RTT, in other runs of the same program. */
export const timedKind = requestKind.pick({
  name: true,
  transport: true,
  requestBytes: true,
  replyBytes: true,
})
export type TimedKind = z.infer<typeof timedKind>

/** What sets a reply apart from its request, as short hashes. `analysis/metrics/inference/reply-types.ts` defines them. */
const replyType = z.object({
  request: z.string(),
  words: z.array(z.string()),
  byte: z.string().exactOptional(),
})

/** What became of the requests of one kind, apart from those whose reply was not yet due. */
export const outcomes = z.object({
  /** The most frequent comes first. `status` is set for an error, `name` is a word such as `ack`, and `bytes` is the median size. */
  replies: z.array(
    z.object({
      type: replyType,
      status: z.string().exactOptional(),
      name: z.string().exactOptional(),
      bytes: count,
      count,
    }),
  ),
  unanswered: count,
  /** Requests for which neither a reply nor its absence can be shown. */
  unread: count,
  /** The replies show neither a type nor a status. */
  isEncrypted: z.boolean().exactOptional(),
})
export type ReplyType = z.infer<typeof replyType>
export type Outcomes = z.infer<typeof outcomes>

/** One kind of request with its replies, or one kind of one-way message, over the whole measurement. */
export const exchange = outcomes.extend({
  /** Such as `POST /ping`, `UDP 0x05`, or `TCP 120 B` if no type can be read. */
  name: z.string(),
  transport: requestKind.shape.transport.exactOptional(),
  /** The run's RTT is that of this kind. */
  isTimed: z.literal(true).exactOptional(),
  isOneWay: z.literal(true).exactOptional(),
  /** Whether replies repeat a value of their request. Absent if the sample cannot show that. */
  isEchoed: z.boolean().exactOptional(),
  /** The requests or one-way messages of all members. */
  count,
  perSecond: z.number(),
  /** The share of the requests that got a reply other than an error. */
  answeredShare: z.number().exactOptional(),
  requestBytes: count.exactOptional(),
  rtt: requestKind.omit({ name: true, transport: true, requestBytes: true }).exactOptional(),
  /** Absent if there are more than `LINKS_MAX`. */
  links: z.array(z.object({ from: z.string(), to: z.string(), count })).exactOptional(),
})
export type Exchange = z.infer<typeof exchange>
export type Link = NonNullable<Exchange['links']>[number]
/** Enough for 50 members. */
export const LINKS_MAX = 2500
/** The name of the probes that the members report, or that a decoder finds. */
export const KNOWN_PROBE = 'ping'

/** A kind of request beside that of the RTT. Its size is the median. */
export const otherRequests = z.object({
  requestBytes: count,
  count,
  p50: seconds,
  tail: tail.exactOptional(),
})

/** Answered requests that are neither in `rtt` nor in `otherRequests`, such as rare ones. `max` is their longest RTT. */
export const leftoverRequests = z.object({ count, max: seconds })
