/**
 * The run record: what a run leaves for analysis, as it stands on disk in `results/<run id>/record.json`.
 * This file owns the format: its type, its version, its validation. Durations are seconds and sizes
 * bytes; times ending in `AtS` count from the moment the measured part of the run began. What was not
 * measured, or what an implementation does not tell, is null and never zero.
 *
 * What is added later gets a default, so that records without it stay readable. The version rises only
 * when something that is there changes its name or meaning.
 */
import { z } from 'zod'
import { commit, environment } from './environment.ts'
import { fault } from './fault.ts'
import { parseStored } from './parse-stored.ts'
import { PROBE_OUTCOMES } from './probe-table.ts'
import { fromFormat1 } from './record-format-1.ts'
import { bareRtt, blame, distribution, segments } from './round-trip.ts'

export const SCHEMA_VERSION = 2

const seconds = z.number()
const count = z.number().int().nonnegative()
/** Of something that not every implementation tells. */
const toldCount = count.nullable()
const address = z.string()
/** Far more than anybody has simulated: what theory says of a crash is worked out member by member. */
const NODES_MAX = 10_000_000

const pauses = z.object({
  count,
  totalS: seconds,
  /** Since the agents' start, which is the worst part of their lives. */
  maxS: seconds.nullable(),
  /**
   * The longest that is known to lie in the measured part: longer than any before it in its process. A
   * process that was started meanwhile has no say, since its longest is most likely of its start.
   */
  measuredMaxS: seconds.nullable(),
})

/** What the agents' runtime did in the measured part, over all processes. */
const runtime = z.object({
  /** How long what the protocol thread handed over waited for the telemetry thread's event loop. */
  telemetryDelay: pauses,
  /** Garbage-collection pauses by thread. */
  gc: z.object({ protocol: pauses, telemetry: pauses }),
})

/** Where they are known, intended = sent + skipped and sent = acked + ackedIndirect + timedOut + inFlight. */
const probeCounts = z.object({
  intended: toldCount,
  skipped: toldCount,
  sent: toldCount,
  acked: toldCount,
  /** Answered through a relay, when the target itself did not answer in time. */
  ackedIndirect: toldCount,
  timedOut: toldCount,
  /** Still open when the measured part ended. */
  inFlight: toldCount,
  /** Acks that came after their cycle was given up; those cycles count as timed out. */
  late: toldCount,
})

const status = z.enum(['alive', 'suspect', 'dead', 'left', 'reaped'])

/**
 * One member that was gone, and how the survivors learned of it. `firstSuspectS`, `firstDeadS` and
 * `allDeadS` count from `goneAtS`.
 */
const detection = z.object({
  member: address,
  goneAtS: seconds,
  firstSuspectS: seconds.nullable(),
  firstDeadS: seconds.nullable(),
  /** The last survivor's verdict; null when not all of them came to it. */
  allDeadS: seconds.nullable(),
  survivors: count,
  detectedBy: count,
  /** When it answered again; null when it did not. */
  backAtS: seconds.nullable(),
  /** When all survivors saw it alive again. */
  rejoinedAtS: seconds.nullable(),
})

/** The same for a member that ran all the time; it may be back before anybody can know that it was away. */
const interruption = detection.extend({ kind: z.enum(['pause', 'cut']) })

/** A healthy member was accused: by whom, and how it ended. */
const accusation = z.object({
  member: address,
  by: address,
  startedAtS: seconds,
  endedAtS: seconds.nullable(),
  outcome: z.enum(['refuted', 'confirmed', 'superseded', 'open']),
})

const traffic = z.object({ count, bytes: count })

/** What packets tell and members cannot. */
const witnessed = z.object({
  /** How long members took to answer a ping: from when it was there until their answer was sent. */
  answerTime: distribution,
  /**
   * How old news about a member was when another one first heard it, counted from when anybody first sent it, by
   * what it says of that member.
   */
  newsAge: z.object({
    alive: distribution,
    suspect: distribution,
    dead: distribution,
    left: distribution,
  }),
  /** Probe cycles that were answered through a stream, when datagrams had failed; among `ackedIndirect`. */
  ackedByStream: count,
  /** Datagrams that could not be read, or not all of them, by reason. */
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
  /** Of its process; null for members that are none. */
  pid: toldCount,
  /** `stopped`: ended by the harness in order; `killed`: by a fault; `died`: by itself. */
  outcome: z.enum(['stopped', 'killed', 'died']),
  exit: z
    .object({ code: z.number().int().nullable(), signal: z.string().nullable(), atS: seconds })
    .nullable(),
  rtt: distribution.nullable(),
  lag: distribution.nullable(),
  probes: probeCounts,
  messages: z
    .object({
      /** By kind. */
      sent: z.record(z.string(), traffic),
      received: z.record(z.string(), traffic),
      /** Datagrams and streams that were no messages, by reason. */
      malformed: z.record(z.string(), count),
      /** Failed sends, by error code. */
      sendErrors: z.record(z.string(), count).exactOptional(),
    })
    .nullable(),
  /** Of the agent's process; agents that share a process show the same. Cores: 1 is one core kept busy. */
  cpuCores: z.number().nullable(),
  rssBytes: count.nullable(),
  selfRefutations: toldCount,
  /** Acks that matched no probe. */
  acksStray: count.exactOptional(),
  localHealthMax: toldCount,
})

export const warning = z.object({
  /** Stable, kebab-case. */
  code: z.string(),
  message: z.string(),
  /** What the reader can do about it. */
  advice: z.string().nullable(),
})

/** What the run was to reach, and whether it did. */
const threshold = z.object({
  /** As it was written: `rtt.p99<1ms`. */
  text: z.string(),
  /** Of analysis/figures/comparison/metrics.ts. */
  metric: z.string(),
  unit: z.enum(['seconds', 'bytes', 'share', 'count', 'per-second', 'number']),
  operator: z.enum(['<', '<=', '>', '>=', '==', '!=']),
  limit: z.number(),
  /** Null where the run has no such number; then the threshold is missed. */
  value: z.number().nullable(),
  /** Why there is no value; null where there is one. */
  reason: z.string().nullable(),
  isMet: z.boolean(),
})

/**
 * What a cluster can be made of: processes on this machine that talk over loopback, processes whose every
 * packet the harness carries, the protocol alone on virtual time, processes on many hosts.
 */
const WORLDS = ['local', 'virtual-network', 'simulated', 'hosts'] as const

const networkUse = z.object({
  packets: count,
  bytes: count,
  /** By what was done to packets on purpose. */
  lost: count,
  delayed: count,
  /** Lost because more came than it could carry. */
  overrun: count,
  /** Of the process that carries them. */
  cpuS: seconds,
  /** How long it held a packet beyond what it was asked for; null when it carried none. */
  held: z.object({ p50S: seconds, p99S: seconds, maxS: seconds }).nullable(),
  /** Whether it was too slow for its figures to be those of the members. */
  fellBehind: z.boolean(),
})

/** A host on which members ran. */
const host = z.object({
  name: z.string(),
  /** At which the others found it. */
  address,
  /** Those that ran there; in a virtual network they have addresses of their own. */
  members: z.array(address),
  environment,
  /** Times of its members are those of our clock, give or take this. */
  clockBoundS: seconds,
  /** When it was last heard of; null when it was there until the end. */
  lostAtS: seconds.nullable(),
})

const runRecord = z.object({
  schemaVersion: z.literal(SCHEMA_VERSION),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  outcome: z.enum(['complete', 'interrupted', 'failed']),
  startedAt: z.iso.datetime(),
  /** Of the measured part. */
  durationS: seconds,
  seed: count,
  /** What the cluster was made of; see WORLDS. */
  world: z.enum(WORLDS),
  /** Null where members ran on this machine alone. */
  hosts: z.array(host).nullable().default(null),
  /** Of a virtual network: what it carried in the measured part, and what that cost. */
  network: networkUse.nullable().default(null),
  /** Null where nobody saw the packets of the measured part, or could read them. */
  witnessed: witnessed.nullable().default(null),
  /** The program whose instances were its members. */
  implementation: z.object({
    name: z.string(),
    version: z.string().nullable(),
    /** What carried its datagrams. */
    transport: z.string().nullable(),
    /**
     * What was in force, in base units: names in `Ms` become names in `S`. What means the same as a knob
     * of ours has its name; what an implementation does not tell is not there.
     */
    settings: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    /** Those of them that nobody asked for: another commit may have others, and then that is what it changed. */
    ownDefaults: z.array(z.string()).default([]),
    /** How long one lasts in a cluster of this size: when all who can confirm it have, and when nobody has. */
    suspicion: z.object({ leastS: seconds, mostS: seconds }).nullable().default(null),
  }),
  commit,
  environment,
  /** What stood between the agents and the bare machine while they were measured. */
  measuredUnder: z.object({
    spans: z.boolean(),
    contextOnWire: z.boolean(),
    /** Whether the protocol threads had real-time priority. */
    realtime: z.boolean(),
    tool: z.enum(['none', 'strace', 'perf', 'bpftrace', '0x', 'clinic']),
    /** Revision of the harness's measurement methods; absent means 2. See measurement-methods.ts. */
    methodVersion: count.optional(),
    /** How members time a round trip, if they report it. */
    rttMethod: z.string().optional(),
  }),
  config: z.object({
    scenario: z.string(),
    /** What the scenario itself was asked for, in base units: `{ "crashes": 3 }`. */
    scenarioOptions: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    nodes: count.max(NODES_MAX),
    agentsPerProcess: count,
    requestedDurationS: seconds,
    warmupS: seconds,
    /** Null where the implementation has its own settings only. */
    preset: z.string().nullable(),
  }),
  /** From the first start until every agent saw every other alive; null when that did not happen. */
  convergenceS: seconds.nullable(),
  /** Of direct acks alone. Segments are null where no cycle could be split. */
  rtt: distribution.extend({ segments: segments.nullable() }).nullable(),
  /**
   * How long it took from the ping until an ack came through a relay: an answer, and no round trip. Null
   * also where these were not told apart from round trips.
   */
  relayed: distribution.nullable(),
  bareRtt: bareRtt.nullable(),
  runtime: runtime.nullable(),
  lag: distribution.nullable(),
  probes: probeCounts,
  /** How each crash was noticed. */
  detection: z.array(detection),
  /** Members that were paused, or cut off from the largest part of the cluster. */
  interruptions: z.array(interruption).default([]),
  /** Null where the members did not tell what they thought of each other. */
  falsePositives: z.object({ suspicions: toldCount, deaths: toldCount }),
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
  /** CPU time of the whole machine in the measured part, over all cores; null where nobody tells. */
  machineCpu: z
    .object({
      usedS: seconds,
      /** Somebody wanted to run, and the host of this virtual machine ran something else. */
      stolenS: seconds,
    })
    .nullable()
    .default(null),
  memory: z.object({ rssBytesPerAgent: z.number().nullable() }),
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
      /** From the ping to the first ack, whichever way it came; null when none did. */
      answerS: seconds.nullable(),
      outcome: z.enum(PROBE_OUTCOMES),
      /** Null, and without spans, where none were received. */
      traceId: z.string().nullable(),
      spans: z.array(spanSummary),
      /** Null where the cycle could not be split. */
      blame: blame.nullable(),
    }),
  ),
  /**
   * How large its members took the cluster to be, themselves included, whenever that changed; null where they did not
   * tell.
   */
  sizes: z
    .array(z.object({ atS: seconds, least: count, median: count, most: count }))
    .nullable()
    .default(null),
  /** In the order in which they began. */
  faults: z.array(fault),
  thresholds: z.array(threshold),
  warnings: z.array(warning).transform(withoutFewSamples),
})

/** Earlier records warn of percentiles that have too few samples. Reports say so where the percentile would stand. */
function withoutFewSamples(warnings: readonly z.infer<typeof warning>[]) {
  return warnings.filter(({ code }) => code !== 'few-samples')
}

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
export type Warning = z.infer<typeof warning>
export type Blame = z.infer<typeof blame>
export type SlowCycle = RunRecord['slowest'][number]
export type ThresholdResult = RunRecord['thresholds'][number]
export type MemberStatus = z.infer<typeof status>

export type ParsedRecord =
  | { readonly ok: true; readonly record: RunRecord }
  | { readonly ok: false; readonly problem: string }

/** Reads `record.json`, also one of format 1. One that is broken, or of another version, is a problem and not an exception. */
export function parseRunRecord(text: string): ParsedRecord {
  const stored = parseStored(text, runRecord, SCHEMA_VERSION, { 1: fromFormat1 })
  return stored.ok ? { ok: true, record: stored.value } : stored
}
