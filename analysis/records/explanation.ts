/**
 * The format of `explanation.json`: the activity of the base and candidate members in untimed trials. A measurement is
 * absent if the tool that takes it was not available.
 */
import { z } from 'zod'
import { failedRun } from './failures.ts'
import { finding } from './findings/finding.ts'
import { LAYER_NAMES } from './layer-names.ts'
import { memberExit } from './member-exit.ts'
import { parseStored, type Stored } from './parse-stored.ts'

const amount = z.number().nonnegative()
const index = z.number().int().nonnegative()

/** `cycles` are the probe cycles that the member began in that time; null if they are unknown. */
const period = z.object({ durationS: z.number().positive(), cycles: amount.nullable() })

/** Each entry has an index into `stacks`, the number of samples, and their time in seconds. */
const samples = z.array(z.tuple([index, amount, amount]))

const memberTrial = z.object({
  /** By name. `timesS` is wall-clock time, with the tracer's own. Files of 0.12.0 and earlier lack it. */
  syscalls: period
    .extend({
      counts: z.record(z.string(), amount),
      timesS: z.record(z.string(), amount).optional(),
    })
    .optional(),
  /** By message type, or `UDP` if the types are unknown. Bytes exclude IP and UDP headers. */
  messages: period
    .extend({ sent: z.record(z.string(), z.object({ count: amount, bytes: amount })) })
    .optional(),
  cpu: period.extend({ samples }).optional(),
  /** Instructions executed in user space. */
  instructions: period.extend({ count: amount }).optional(),
  /** Readings of anonymous memory: seconds since the first, and bytes. */
  memory: z.array(z.tuple([amount, amount])).optional(),
})

/** Clusters, each with its members in the order of their start. */
const clusters = z.array(z.array(memberTrial))

/** A cluster that was started for a trial. One that lost a member has no readings. */
const trial = z.object({
  side: z.enum(['base', 'candidate']),
  /** The folder under `traces/` that has its members' output. */
  name: z.string(),
  nodes: index,
  exits: z.array(memberExit).readonly(),
  /** What counts against its side. Files of 0.7.0 and earlier have only `exits`. */
  failure: failedRun.optional(),
  /** Which running member was declared dead or long suspected. Absent if none was. */
  dropped: z.string().optional(),
})

/** What the threads of a probe's two members did between its ping and its ack. */
const probeActivity = z.array(
  z.object({ member: z.enum(['peer', 'prober']), activity: z.enum(['waits', 'works']), samples }),
)

/** Of a side's `count` probes: the slow ones, and a sample of the others. */
const tracedProbes = z.object({
  count: index,
  slow: z.array(probeActivity),
  ordinary: z.array(probeActivity),
})

const explanation = z.object({
  schemaVersion: z.literal(1),
  base: clusters,
  candidate: clusters,
  /** Absent in files of earlier releases. */
  trials: z.array(trial).exactOptional(),
  /** The updates per second that each cluster published. Absent for idle clusters. */
  updateRate: z.number().positive().exactOptional(),
  /** Only memory was read, because no other instrument could have changed the answer. */
  isMemoryOnly: z.literal(true).exactOptional(),
  /** Only after the timed runs showed more slow probes. */
  probes: z.object({ base: tracedProbes, candidate: tracedProbes }).exactOptional(),
  /** Probes close to their cluster's median. Only after the timed runs showed a higher median. */
  typicalProbes: z
    .object({ base: z.array(probeActivity), candidate: z.array(probeActivity) })
    .exactOptional(),
  frames: z.array(z.object({ name: z.string(), file: z.string(), layer: z.enum(LAYER_NAMES) })),
  /** Indexes into `frames`, outermost first. */
  stacks: z.array(z.array(index)),
  /** What could not be measured, and why. */
  warnings: z.array(finding),
})

export type Period = z.infer<typeof period>
export type MemberTrial = z.infer<typeof memberTrial>
export type ProbeActivity = z.infer<typeof probeActivity>
export type TracedProbes = z.infer<typeof tracedProbes>
export type UntimedTrial = z.infer<typeof trial>
export type Explanation = z.infer<typeof explanation>

export function parseExplanation(text: string): Stored<Explanation> {
  return parseStored(text, explanation, 1)
}
