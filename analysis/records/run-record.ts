/**
 * The type, version and validation of `results/<run id>/record.json`. Durations are in seconds and sizes in
 * bytes. Fields ending in `AtS` count from the start of the measurement. A value that was not measured or
 * reported is null, never zero.
 *
 * New fields need a default so that older records stay readable. The version increases only when an existing
 * field changes its name or meaning.
 */

import { z } from 'zod'
import { counters } from './counters.ts'
import { cpuDelay } from './cpu-delay.ts'
import { decision } from './decision.ts'
import { commit, environment } from './environment.ts'
import { fault } from './fault.ts'
import { finding } from './findings/finding.ts'
import { memberCrash } from './member-crash.ts'
import { memberError } from './member-errors.ts'
import { memberExit } from './member-exit.ts'
import { memberViolation } from './member-violation.ts'
import { type Parsed, parseStored } from './parse-stored.ts'
import { peers } from './peers.ts'
import { PROBE_OUTCOMES } from './probe-table.ts'
import { fromFormat1 } from './record-format-1.ts'
import {
  bareRtt,
  blame,
  distribution,
  exchange,
  leftoverRequests,
  otherRequests,
  outcomes,
  packetRtt,
  RTT_SOURCES,
  requestKind,
  rtt,
  rttAssumption,
  type segments,
} from './round-trip.ts'
import { memberWork, storedStep, typicalRoundTrip, undivided } from './round-trip-steps.ts'
import { count } from './schemas.ts'
import { slowCause } from './slow-cause.ts'
import { mark, type memberStatus, timeline } from './timeline.ts'
import { FORWARDINGS, LOOPBACKS, networkTraffic } from './traffic.ts'
import { updates } from './updates.ts'

const compareNeeds = z.enum(['commit', 'build', 'start'])
export type CompareNeeds = z.infer<typeof compareNeeds>

export const SCHEMA_VERSION = 2

const seconds = z.number()
/** A count that not every implementation reports. */
const reportedCount = count.nullable()
const address = z.string()
/** Bounds the cost of the detection model, which iterates over members. */
const NODES_MAX = 10_000_000

const pauses = z.object({
  count,
  totalS: seconds,
  /** Longest pause since the agents started, including startup. */
  maxS: seconds.nullable(),
  /**
   * Longest pause known to fall within the measurement, because it exceeded the process's earlier maximum.
   * Excludes processes started during the measurement, whose maximum is probably from startup.
   */
  measuredMaxS: seconds.nullable(),
})

/** Runtime pauses during the measurement, over all agent processes. */
const runtime = z.object({
  /** Time that protocol events waited for the telemetry thread's event loop. */
  telemetryDelay: pauses,
  /** Garbage-collection pauses by thread. */
  gc: z.object({ protocol: pauses, telemetry: pauses }),
})

/** Where they are known, intended = sent + skipped and sent = acked + ackedIndirect + timedOut + inFlight. */
const probeCounts = z.object({
  intended: reportedCount,
  skipped: reportedCount,
  sent: reportedCount,
  acked: reportedCount,
  /** Answered through a relay, when the target itself did not answer in time. */
  ackedIndirect: reportedCount,
  timedOut: reportedCount,
  /** Still pending when the measurement ended. */
  inFlight: reportedCount,
  /** Acks that arrived after their cycle ended; those cycles count as timed out. */
  late: reportedCount,
})

/** Detection of one crash. `firstSuspectS`, `firstDeadS` and `allDeadS` count from `goneAtS`. */
const detection = z.object({
  member: address,
  goneAtS: seconds,
  firstSuspectS: seconds.nullable(),
  firstDeadS: seconds.nullable(),
  /** Full detection time; null if some survivor never declared the member dead. */
  allDeadS: seconds.nullable(),
  survivors: count,
  detectedBy: count,
  /** When the member responded again; null if it never did. */
  backAtS: seconds.nullable(),
  /** When all survivors saw it alive again. */
  rejoinedAtS: seconds.nullable(),
})

/** Detection of a paused or isolated member, which may return before it is suspected. */
const interruption = detection.extend({ kind: z.enum(['pause', 'cut']) })

/** A false positive: the suspected member, the reporter and the outcome. */
const accusation = z.object({
  member: address,
  by: address,
  startedAtS: seconds,
  endedAtS: seconds.nullable(),
  outcome: z.enum(['refuted', 'confirmed', 'superseded', 'open']),
})

const traffic = z.object({ count, bytes: count })

/** Statistics derived from observed packets. */
const witnessed = z.object({
  /** Ping response time: from the ping's arrival until the ack was sent. */
  answerTime: distribution,
  /** Dissemination time by member state: from an update's first transmission until each member first received it. */
  newsAge: z.object({
    alive: distribution,
    suspect: distribution,
    dead: distribution,
    left: distribution,
  }),
  /** Cycles acknowledged by the TCP fallback; included in `ackedIndirect`. */
  ackedByStream: count,
  /** Datagrams that could not be fully decoded, by reason. */
  unread: z.record(z.string(), count),
})

const spanSummary = z.object({
  spanId: z.string(),
  parentSpanId: z.string().nullable(),
  name: z.string(),
  agent: address,
  /** From the start of the cycle's first span. */
  startS: seconds,
  durationS: seconds,
  ok: z.boolean(),
  attributes: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
})

const agentRecord = z.object({
  agent: address,
  /** Null for members that do not run as a process. */
  pid: reportedCount,
  /** `stopped`: shut down by the harness. `killed`: ended by an injected fault. `died`: exited unexpectedly. */
  outcome: z.enum(['stopped', 'killed', 'died']),
  exit: z
    .object({ code: z.number().int().nullable(), signal: z.string().nullable(), atS: seconds })
    .nullable(),
  rtt: distribution.nullable(),
  lag: distribution.nullable(),
  probes: probeCounts,
  /** The probes that were sent to this member. Absent if none is known, and before version 0.11.0. */
  probed: count.exactOptional(),
  messages: z
    .object({
      /** Traffic by message type. */
      sent: z.record(z.string(), traffic),
      received: z.record(z.string(), traffic),
      /** Invalid datagrams and streams, by reason. */
      malformed: z.record(z.string(), count),
      /** Failed sends, by error code. */
      sendErrors: z.record(z.string(), count).exactOptional(),
    })
    .nullable(),
  /** CPU use of the agent's process, where 1 is one busy core. Agents that share a process have the same value. */
  cpuCores: z.number().nullable(),
  rssBytes: count.nullable(),
  selfRefutations: reportedCount,
  /** Acks that matched no probe. */
  acksStray: count.exactOptional(),
  localHealthMax: reportedCount,
})

/** A pass/fail threshold and its result. */
const threshold = z.object({
  /** As it was written: `rtt.p99<1ms`. */
  text: z.string(),
  /** A metric id from analysis/metrics/catalogue.ts. */
  metric: z.string(),
  unit: z.enum(['seconds', 'bytes', 'share', 'count', 'per-second', 'number']),
  operator: z.enum(['<', '<=', '>', '>=', '==', '!=']),
  limit: z.number(),
  /** Null if the run lacks the metric, which fails the threshold. */
  value: z.number().nullable(),
  /** Why there is no value; null where there is one. */
  reason: z.string().nullable(),
  isMet: z.boolean(),
})

/** Cluster backends: processes on loopback or a virtual network, virtual time, and processes on several hosts. */
const WORLDS = ['local', 'virtual-network', 'simulated', 'hosts'] as const

const networkUse = z.object({
  packets: count,
  bytes: count,
  /** Packets dropped by fault injection. */
  lost: count,
  delayed: count,
  /** Packets dropped because the virtual switch was overloaded. */
  overrun: count,
  /** Packets that were forwarded, but that the packet observer missed. Absent if there were none. */
  unobserved: count.exactOptional(),
  /** CPU time of the virtual switch, or of the observer if the kernel forwarded. */
  cpuS: seconds,
  /** Forwarding delay beyond the injected delay. Zero if the kernel forwarded; null if the switch had no packets. */
  held: z.object({ p50S: seconds, p99S: seconds, maxS: seconds }).nullable(),
  /** Whether the switch was slow enough to distort the results. */
  fellBehind: z.boolean(),
  /** The latest damaged packets to each host, and the seed that repeats each change. Absent if there were none. */
  mutations: z
    .array(
      z.object({ to: z.string(), protocol: z.enum(['udp', 'tcp']), seed: count, atS: z.number() }),
    )
    .exactOptional(),
})

/** A host on which members ran. */
const host = z.object({
  name: z.string(),
  /** The address at which other hosts reached it. */
  address,
  /** Members on this host. In a virtual network they have their own addresses. */
  members: z.array(address),
  environment,
  /** Maximum error of this host's timestamps relative to the harness clock. */
  clockBoundS: seconds,
  /** Time of the last contact with a lost host; null if it stayed reachable. */
  lostAtS: seconds.nullable(),
})

/** The highest level in any member's process tree, and the mean of their sustained growth. */
const resource = z.object({ max: z.number().nullable(), growthPerS: z.number().nullable() })

const runRecord = z.object({
  schemaVersion: z.literal(SCHEMA_VERSION),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  outcome: z.enum(['complete', 'interrupted', 'failed']),
  startedAt: z.iso.datetime(),
  /** Duration of the measurement. */
  durationS: seconds,
  seed: count,
  /** The cluster backend; see WORLDS. */
  world: z.enum(WORLDS),
  /** Present if a library's own code was simulated. `isRepeatable`: the same seed gives the same run. */
  simulation: z.object({ isRepeatable: z.boolean() }).exactOptional(),
  /** Null where members ran on this machine alone. */
  hosts: z.array(host).nullable().default(null),
  /** Traffic and overhead of the virtual network during the measurement. */
  network: networkUse.nullable().default(null),
  /** Absent without a virtual network. */
  traffic: networkTraffic.exactOptional(),
  /** Null if packets were not observed or could not be decoded. */
  witnessed: witnessed.nullable().default(null),
  /** The implementation under test. */
  implementation: z.object({
    name: z.string(),
    version: z.string().nullable(),
    /** A digest of the typed command. Absent for other subjects, and up to version 0.14.0. */
    command: z.string().exactOptional(),
    /** Set if versions up to 0.14.0 gave the program another `name`, such as `mvn`. */
    formerName: z.string().exactOptional(),
    /** What the adapter adds to the implementation, and its caveats. */
    notes: z.array(z.string()).exactOptional(),
    /**
     * For an implementation without a decoder. `seen`: a member reported a suspicion at some time, perhaps outside the
     * measurement. `expected`: none did, but the adapter has `patterns.suspect`.
     */
    suspectReports: z.enum(['seen', 'expected']).exactOptional(),
    /** In a run with crashes: an example of the log lines that a user's adapter read as a suspicion and as a death. */
    timedLines: z
      .object({ suspect: z.string().exactOptional(), dead: z.string().exactOptional() })
      .exactOptional(),
    /** Set for the built-in implementations other than our agent. */
    isBuiltIn: z.literal(true).exactOptional(),
    /** The changes of membership that could not be read from the members. The metrics that need them are null. */
    unreported: z.array(z.enum(['joins', 'deaths'])).exactOptional(),
    /** How it delivers application updates. Absent if it cannot publish any. */
    updates: updates.shape.delivery.exactOptional(),
    /** The datagram transport. */
    transport: z.string().nullable(),
    /**
     * Effective settings in base units (`…Ms` becomes `…S`), under swimbench's names where equivalent.
     * Unreported settings are absent.
     */
    settings: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    /**
     * Settings left at the implementation's defaults. A difference in these between commits is part of the
     * change under test.
     */
    ownDefaults: z.array(z.string()).default([]),
    /** Suspicion timeout at this cluster size: with all confirmations, and with none. */
    suspicion: z.object({ leastS: seconds, mostS: seconds }).nullable().default(null),
  }),
  commit,
  environment,
  /** Instrumentation that was active during the measurement. */
  measuredUnder: z.object({
    spans: z.boolean(),
    contextOnWire: z.boolean(),
    /** Whether the members had real-time priority throughout the measurement. */
    realtime: z.boolean(),
    tool: z.enum(['none', 'strace', 'perf', 'bpftrace', '0x', 'clinic']),
    /** Set if the other side of a comparison ran at the same time. */
    duet: z.literal(true).exactOptional(),
    /** Set if two other processes exchanged datagrams throughout, which shortens RTTs on an idle machine. */
    backgroundTraffic: z.literal(true).exactOptional(),
    /** Set if loops at the idle priority kept the cores of a virtual machine awake. Older records do not say. */
    keptAwake: z.literal(true).exactOptional(),
    /** Set if our agents processed their telemetry only after the window. Their CPU time then omits the export. */
    deferredTelemetry: z.literal(true).exactOptional(),
    /** Revision of the harness's measurement methods; absent means 2. See measurement-methods.ts. */
    methodVersion: count.optional(),
    /** How members time a round trip, if they report it. */
    rttMethod: z.string().optional(),
    /** Absent without probe cycles, and in older records. */
    rttSource: z.enum(RTT_SOURCES).exactOptional(),
    /** Absent where packets are not captured, and in older records, whose virtual network was always the switch. */
    forwarding: z.enum(FORWARDINGS).exactOptional(),
    /** Present if `world` is `local`, except in older records, where it was always `uncaptured`. */
    loopback: z.enum(LOOPBACKS).exactOptional(),
  }),
  config: z.object({
    scenario: z.string(),
    /** Scenario options, in base units: `{ "crashes": 3 }`. */
    scenarioOptions: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    nodes: count.max(NODES_MAX),
    agentsPerProcess: count,
    requestedDurationS: seconds,
    warmupS: seconds,
    /** Null if the implementation ran without a preset. */
    preset: z.string().nullable(),
    /** The values that `check --case random` drew from the subject's features. */
    features: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])).exactOptional(),
  }),
  /** From the first start until every agent saw every other alive; null when that did not happen. */
  convergenceS: seconds.nullable(),
  rtt: rtt.nullable(),
  packetRtt: packetRtt.exactOptional(),
  /** The format that the packets proved to have, if the probes were decoded although the subject names no decoder. */
  recognizedFormat: z.literal('memberlist').exactOptional(),
  /** From the context switches of a program other than our agent. If those were wanted, and are missing or show too few round trips, `undivided` says why. */
  typicalRoundTrip: typicalRoundTrip.exactOptional(),
  undivided: undivided.exactOptional(),
  /** What a bare `compare` would have lacked in the folder of this run: a commit, `--build`, or `--start` with its credentials. */
  compareNeeds: compareNeeds.exactOptional(),
  /** For a user's own program, with or without an RTT. */
  memberWork: memberWork.exactOptional(),
  /** What an inferred RTT assumes, because the packets do not show it. */
  rttAssumptions: z.array(rttAssumption).exactOptional(),
  /** Every kind of message between the members, beginning with the timed one. Absent up to version 0.16.0. */
  exchanges: z.array(exchange).exactOptional(),
  /** The other kinds of request that could be the probe, the slowest first. */
  otherRequests: z.array(otherRequests).exactOptional(),
  leftoverRequests: leftoverRequests.exactOptional(),
  /** With an inferred RTT or a recognized format: every kind of request, beginning with that of `rtt`. */
  requestKinds: z.array(requestKind).exactOptional(),
  /** The share of the messages that neither had a reply nor were one. */
  unpairedShare: z.number().exactOptional(),
  /** From packets of an unknown format. Absent for one-way messages, where only a transport answers, and up to version 0.15.0. */
  outcomes: outcomes.exactOptional(),
  /** Why no source yielded an RTT. */
  rttWithheld: z.string().exactOptional(),
  /** Time from the ping to an indirect ack. Also null if indirect acks were not distinguished from direct acks. */
  relayed: distribution.nullable(),
  bareRtt: bareRtt.nullable(),
  runtime: runtime.nullable(),
  lag: distribution.nullable(),
  probes: probeCounts,
  /** Absent without --peers. */
  peers: peers.exactOptional(),
  /** Absent without --updates. */
  updates: updates.exactOptional(),
  /** Absent if no member reported any. */
  counters: counters.exactOptional(),
  /** Processes that exited unexpectedly, earliest first. Absent if there were none. */
  exits: z.array(memberExit).exactOptional(),
  /** Fatal reports that are not in `exits`, grouped by signature, earliest first. Absent if there were none. */
  crashes: z.array(memberCrash).exactOptional(),
  /** The reports that members survived and the adapter's `expectedCrashes` matches. Absent if there were none. */
  expectedCrashes: z.array(memberCrash.pick({ signature: true, count: true })).exactOptional(),
  /** From the members' start to the end of the measurement, most frequent first. Absent if unknown. */
  errors: z.array(memberError).exactOptional(),
  /** The log lines that `errors` leaves out, because members flooded their logs. Absent if there were none. */
  errorsCut: count.exactOptional(),
  /** Grouped by signature, earliest first. Absent if there were none. */
  violations: z.array(memberViolation).exactOptional(),
  /** One entry per injected crash. */
  detection: z.array(detection),
  /** Members that were paused, or cut off from the largest part of the cluster. */
  interruptions: z.array(interruption).default([]),
  /** Null if the members did not report state changes. */
  falsePositives: z.object({ suspicions: reportedCount, deaths: reportedCount }),
  accusations: z.array(accusation),
  messages: z
    .object({
      sentPerMemberPerSecond: z.number(),
      bytesPerMemberPerSecond: z.number(),
      byType: z.record(z.string(), traffic),
      malformed: z.record(z.string(), count),
    })
    .nullable(),
  cpu: z.object({
    /** Mean over agents: process CPU time / wall time / agents in the process. */
    perAgent: z.number().nullable(),
  }),
  /** CPU time of the whole machine during the measurement, over all cores; null if unavailable. */
  machineCpu: z
    .object({
      usedS: seconds,
      /** CPU steal time. */
      stolenS: seconds,
    })
    .nullable()
    .default(null),
  /** Scheduling delays; measured for runs in a pool. */
  cpuDelay: cpuDelay.optional(),
  /** Set for parallel runs, which have no RTT or CPU metrics. `clusters` is the most that ran at once. */
  parallel: z.object({ clusters: count }).optional(),
  memory: z.object({ rssBytesPerAgent: z.number().nullable() }),
  /** Absent if no process was sampled. */
  resources: z
    .object({ descriptors: resource, threads: resource, rssBytes: resource })
    .exactOptional(),
  telemetry: z
    .object({
      spans: count,
      exported: count,
      dropped: count,
      eventsDropped: count,
      /** Spans that reached the harness's receiver; 0 when agents report elsewhere. */
      received: count,
    })
    .nullable(),
  perAgent: z.array(agentRecord),
  /** The slowest probe cycles, slowest first. */
  slowest: z.array(
    z.object({
      agent: address,
      target: address,
      atS: seconds,
      /** Time from the ping to the first ack, direct or indirect; null without an ack. */
      answerS: seconds.nullable(),
      outcome: z.enum(PROBE_OUTCOMES),
      /** Null if no spans were received. */
      traceId: z.string().nullable(),
      spans: z.array(spanSummary),
      /** Null where the cycle could not be split. */
      blame: blame.nullable(),
      /** Null if the delay was too short to explain. Absent in simulations and older records. */
      cause: slowCause.nullable().exactOptional(),
      /** The states of the thread that had the probe, in order. Absent unless its context switches were recorded. */
      steps: z.array(storedStep).exactOptional(),
    }),
  ),
  /** Cluster sizes reported by members (including themselves), at each change; null if not reported. */
  sizes: z
    .array(z.object({ atS: seconds, least: count, median: count, most: count }))
    .nullable()
    .default(null),
  /** Injected faults, ordered by start time. */
  faults: z.array(fault),
  marks: z.array(mark).exactOptional(),
  timeline: timeline.exactOptional(),
  thresholds: z.array(threshold),
  /** Absent before version 0.9.0. */
  decision: decision.exactOptional(),
  /** Older records' warnings about too few samples are dropped. Reports show this beside the percentile instead. */
  warnings: z.array(finding).transform((all) => all.filter(({ code }) => code !== 'few-samples')),
})

export type RunRecord = z.infer<typeof runRecord>
export type Segments = z.infer<typeof segments>
export type BareRtt = z.infer<typeof bareRtt>
export type RuntimeUse = z.infer<typeof runtime>
export type Distribution = z.infer<typeof distribution>
export type ProbeCounts = z.infer<typeof probeCounts>
export type Detection = z.infer<typeof detection>
export type Interruption = z.infer<typeof interruption>
export type Accusation = z.infer<typeof accusation>
export type AgentRecord = z.infer<typeof agentRecord>
export type Blame = z.infer<typeof blame>
export type SlowCycle = RunRecord['slowest'][number]
export type ThresholdResult = RunRecord['thresholds'][number]
export type MemberStatus = z.infer<typeof memberStatus>

/**
 * Parses `record.json`, including format 1. Invalid input and unsupported versions are reported in the result,
 * not thrown.
 */
export function parseRunRecord(text: string): Parsed<{ record: RunRecord }> {
  const stored = parseStored(text, runRecord, SCHEMA_VERSION, { 1: fromFormat1 })
  return stored.ok ? { ok: true, record: stored.value } : stored
}

export type MembershipReport = NonNullable<RunRecord['implementation']['unreported']>[number]
