/** The part of a run record about scripted peers. A member's costs are the mean over the real members. */
import { z } from 'zod'
import { count } from './schemas.ts'
import { volume } from './traffic.ts'

const seconds = z.number()

/** What the scenario and the workload made the peers do. A restart is a join. */
const changes = z.object({
  joins: count,
  leaves: count,
  crashes: count,
  pauses: count,
  updates: count,
})

const joinCost = z.object({ cpuS: seconds, sentBytes: count.nullable() })

const join = z.object({
  /** From a member's first message until all members had reported every peer. */
  durationS: seconds,
  /** A member's CPU time until then, including its start-up. */
  cpuS: seconds,
  /** What it spent until it had also gossiped its member list. Null if it never finished; absent up to 0.8.0. */
  whole: joinCost.nullable().exactOptional(),
})

/** Counts of work are running totals, so a rate is the difference of two samples. Optional fields are absent up to 0.7.0. */
const sample = z.object({
  /** Negative in the warm-up, in which the peers are at rest. */
  atS: z.number(),
  cpuS: seconds,
  rssBytes: count,
  /** Whole IP packets, UDP and TCP together. Null if the virtual network could not count all of them. */
  sent: volume.nullable(),
  received: volume.nullable(),
  /** The most running peers that one member did not list as alive. */
  missing: count,
  changes,
  /** The most peers that one member listed although they had gone, or did not list although they answered. */
  outdated: count.exactOptional(),
  /** The bytes of gossip about membership that a member has exchanged with the peers. */
  gossip: z.object({ sent: count, received: count }).exactOptional(),
  /** A member's state syncs over a connection: those with which a peer joined, and all others. */
  syncs: z.object({ periodic: z.number(), joins: z.number() }).exactOptional(),
  /** How long gossip would have needed for what the peers had queued. */
  queuedS: seconds.exactOptional(),
  /** The same for all broadcasts so far, had each been transmitted in full. */
  offeredS: seconds.exactOptional(),
})

const bytesByKind = z.object({
  probes: z.number(),
  /** Updates about membership, including Serf's intents. */
  gossip: z.number(),
  stateSyncs: z.number(),
  application: z.number(),
})

const ackPoint = z.object({ atS: seconds, durationS: seconds })

const slowAck = ackPoint.extend({
  /** `busy`: the member was using a CPU. `blocked`: it neither ran nor waited for one. Null if the evidence allows several. */
  cause: z.enum(['state-sync', 'busy', 'cpu-wait', 'blocked']).nullable(),
})

/** The time from a ping's arrival at a member to its ack. Pings under a network fault are left out. */
const acks = z.object({
  /** The acks that were timed. */
  count,
  /** Null without enough acks for a confidence interval. */
  p50: seconds.nullable(),
  p99: seconds.nullable(),
  max: seconds.nullable(),
  /** The pings that had no ack within the probe timeout. */
  late: count,
  /** The late pings that never had an ack, and so are in no percentile. */
  unanswered: count.exactOptional(),
  /** The pings that were not timed, because the peers or the whole machine stalled for most of their wait. */
  discarded: count.exactOptional(),
  timeoutS: seconds,
  slowest: z.array(slowAck),
  /** Every ack, or in a long run the slowest of each stretch of time. */
  overTime: z.array(ackPoint),
})

const scriptCounts = z.object({
  /** The peers' pings, and the acks that they got. */
  pings: count,
  acks: count,
  /** The members' pings to running peers. */
  pingsAnswered: count,
  /** State syncs, whichever side started them. */
  syncs: count,
  /** How often a member suspected a running peer, or declared it dead. */
  refutations: count,
})

const storedPeers = z.object({
  count,
  /** The most peers that a real member listed as alive at once. */
  known: count,
  /** Null if a member never learnt all peers. */
  join: join.nullable(),
  changes,
  /** --updates and --update-bytes. Absent without them. */
  load: z.object({ rate: z.number(), bytes: count }).exactOptional(),
  /** The peers' application updates that a member reported. */
  updatesReceived: count,
  /** The datagrams that members did not read in time during the measurement. */
  dropped: count.nullable(),
  /** One a second, or fewer in a long run. There is one at 0 s, and the last is at the end of the measurement. */
  samples: z.array(sample),
  /** When a peer last joined, went, paused or resumed. Null if none did. This and the next six are absent up to 0.7.0. */
  changedAtS: seconds.nullable().exactOptional(),
  /**
   * From then until the member listed the right peers and had gossiped its own queue; 0 without a change. Null if gossip
   * never came to rest. In 0.8.0 it has the value of `restS`.
   */
  backlogS: seconds.nullable().exactOptional(),
  /** `joinerBusyS`, if a peer joined. In 0.8.0 it is null where the run waited for the joiners. */
  joinersBacklogS: seconds.nullable().exactOptional(),
  /** `capacityPerSecond` under its earlier name. In 0.8.0 it is null unless gossip was saturated. */
  changesPerSecondMax: z.number().nullable().exactOptional(),
  /** The periodic state syncs that a member takes part in at this size, on average. */
  syncsPerS: z.number().exactOptional(),
  /** Null if nothing was measured. */
  acks: acks.nullable().exactOptional(),
  /** The IP bytes that a member sent during the measurement. Null if they were not counted. */
  sentByKind: bytesByKind.nullable().exactOptional(),
  /** From the last change until gossip was at rest in both directions. This and the next four are absent up to 0.8.0. */
  restS: seconds.nullable().exactOptional(),
  /** The replacements a second that gossip carries at this size. Null if no peer was replaced. */
  capacityPerSecond: z.number().nullable().exactOptional(),
  /** The pace of this run's replacements. Null if they came at once. */
  replacedPerSecond: z.number().nullable().exactOptional(),
  /** The metric `peers.load`: the gossip of the replacements and of any updates, divided by what gossip carries. */
  gossipLoad: z.number().nullable().exactOptional(),
  /** How long a joiner needs to gossip its member list, if nothing else is queued. It is computed. */
  joinerBusyS: seconds.nullable().exactOptional(),
  /** The peers' own process during the measurement. Null if nothing was measured. */
  script: scriptCounts
    .extend({
      cpuS: seconds,
      /** The peak resident memory of the peers' process. */
      rssBytes: count,
      /** The longest delay of one of its timers. */
      lagS: seconds,
      /** The datagrams that it could not send, or did not read in time. */
      dropped: count,
      /** The members' messages that it could not decode. */
      unreadable: count,
      /** The broadcasts that gossip had not had room to send even once by the end. */
      backlog: count,
    })
    .nullable(),
})

export const peers = storedPeers.transform(
  ({ changesPerSecondMax: capacityPerSecond, ...rest }) => ({
    ...(capacityPerSecond !== undefined && { capacityPerSecond }),
    ...rest,
  }),
)

export type PeersRecord = z.infer<typeof peers>
export type PeersJoin = z.infer<typeof join>
export type JoinCost = z.infer<typeof joinCost>
export type PeersSample = z.infer<typeof sample>
export type PeerChanges = z.infer<typeof changes>
export type ScriptCounts = z.infer<typeof scriptCounts>
export type BytesByKind = z.infer<typeof bytesByKind>
export type Acks = z.infer<typeof acks>
export type SlowAck = z.infer<typeof slowAck>
