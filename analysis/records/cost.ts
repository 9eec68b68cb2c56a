/** The formats of `compare --cost`: the runs in `cost.json`, and their judgement, which is `cost` in a comparison. */
import { z } from 'zod'
import { runFailure } from './failures.ts'
import { parseStored, type Stored } from './parse-stored.ts'
import { warning } from './run-record.ts'
import { readonlyObject } from './schemas.ts'

/** In the order in which they are measured. */
export const COST_PHASES = ['join', 'idle', 'sync', 'updates', 'turnover', 'retained'] as const

export const COST_MEASURES = [
  'instructions',
  'cpuS',
  'allocations',
  'allocatedBytes',
  'liveBytes',
  'residentBytes',
  'syscalls',
  'sentBytes',
] as const

const phaseName = z.enum(COST_PHASES)
const measure = z.enum(COST_MEASURES)
const verdict = z.enum(['regression', 'improvement', 'equivalent', 'inconclusive'])

/** One attempt to take a member of one side through all phases. */
const costRun = readonlyObject({
  side: z.enum(['base', 'candidate']),
  /** Its folder under `traces/`. */
  name: z.string(),
  /** Whether it ran under Valgrind. */
  isCounted: z.boolean(),
  /** What it set out to take once its cluster had formed: its measures, and `updates` if the member can publish. */
  offers: z
    .array(z.enum([...COST_MEASURES, 'updates']))
    .readonly()
    .optional(),
  /** Each value is per unit of work. A measure that the run could not take is absent. */
  phases: z.partialRecord(phaseName, z.partialRecord(measure, z.number())),
  /** Where a member may rightly do less than was planned: the share of the updates or probe cycles that it did. */
  done: z.partialRecord(phaseName, z.number()).optional(),
  /** What counts against the subject. */
  failure: runFailure.optional(),
  /** A failure that Valgrind may have caused. Only runs without it can tell. */
  undecided: runFailure.optional(),
  /** Why the run has no values, if that does not count against the subject. */
  spoiledBy: z.string().optional(),
})

/** One measure of one phase. Levels are geometric means over runs, per unit of work. */
const costChange = readonlyObject({
  base: z.number(),
  candidate: z.number(),
  /** Candidate ÷ base − 1. */
  change: z.number(),
  /** The confidence interval of the change, at 99.9 %. */
  interval: z.tuple([z.number(), z.number()]).readonly(),
  margin: z.number(),
  verdict,
  /** The number of runs on the side that has fewer. */
  runs: z.number(),
})

const costPhase = z.object({ name: phaseName }).and(z.partialRecord(measure, costChange))

const costFunction = readonlyObject({
  name: z.string(),
  phase: phaseName,
  /** Per unit of work: its own instructions, without its callees'. */
  base: z.number(),
  candidate: z.number(),
  /** Set for other values: its CPU time with that of the libraries that it calls, or the calls to an allocator or the kernel. */
  unit: z.enum(['seconds', 'calls']).optional(),
  /** Its most expensive line, if the program has debug information. */
  file: z.string().optional(),
  line: z.number().optional(),
  /** For a function of the runtime: the program's function whose calls lead to the change. */
  caller: z.string().optional(),
})

const findings = {
  /** The size of the cluster. */
  members: z.number(),
  /** Whether the measured member ran among scripted peers, or among real copies of itself. */
  among: z.enum(['peers', 'copies']),
  /** Set if CPU time stands in for instructions, and says why. */
  uncountedBecause: z.string().optional(),
  /** The largest changes first. */
  functions: z.array(costFunction).readonly(),
  /** The change that the headline names, in a smaller cluster. */
  growth: readonlyObject({
    phase: phaseName,
    measure,
    members: z.number(),
    change: z.number(),
  }).optional(),
}

export const cost = readonlyObject({ ...findings, phases: z.array(costPhase).readonly() })

const side = readonlyObject({
  label: z.string(),
  /** The name of the subject. */
  subject: z.string(),
  commit: readonlyObject({ sha: z.string(), dirty: z.boolean() }).nullable(),
  /** What --resume builds, although its branch may have moved. Absent in files of 0.7.0. */
  revision: readonlyObject({
    name: z.string(),
    commit: z
      .object({ sha: z.string(), dirty: z.boolean(), ref: z.string().nullable() })
      .nullable(),
    checkout: z.string(),
    subject: z.string(),
  }).optional(),
})

const costMeasurement = readonlyObject({
  schemaVersion: z.literal(1),
  startedAt: z.iso.datetime(),
  seed: z.number(),
  /** The machine and the settings. Values are comparable only between measurements that share them. */
  conditions: z.record(z.string(), z.string()),
  base: side,
  candidate: side,
  ...findings,
  /** The metrics that a ✓ needs, such as `cost.join.instructions`. Absent in files of 0.7.0. */
  required: z.array(z.string()).readonly().optional(),
  /** Set until the last round has ended. */
  isUnfinished: z.literal(true).optional(),
  runs: z.array(costRun).readonly(),
  /** The runs in a smaller cluster or under a profiler. Their failures count, and their values do not. */
  explainingRuns: z.array(costRun).readonly().optional(),
  warnings: z.array(warning).readonly(),
})

/** Parses `cost.json`. Invalid input is reported in the result, not thrown. */
export function parseCostMeasurement(text: string): Stored<CostMeasurement> {
  return parseStored(text, costMeasurement, 1)
}

export type CostMeasurement = z.infer<typeof costMeasurement>
export type CostPhaseName = z.infer<typeof phaseName>
export type CostMeasure = z.infer<typeof measure>
export type CostRun = z.infer<typeof costRun>
export type CostOffer = NonNullable<CostRun['offers']>[number]
export type CostValues = Partial<Record<CostMeasure, number>>
export type CostChange = z.infer<typeof costChange>
export type CostFunction = z.infer<typeof costFunction>
export type Cost = z.infer<typeof cost>
