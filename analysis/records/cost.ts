/** The formats of `compare --cost`: the runs in `cost.json`, and their judgement, which is `cost` in a comparison. */
import { z } from 'zod'
import { commit } from './environment.ts'
import { failedRun } from './failures.ts'
import { finding } from './findings/finding.ts'
import { parseStored, type Stored } from './parse-stored.ts'
import { readonlyObject } from './schemas.ts'

/** In the order in which they are measured. */
export const COST_PHASES = [
  'join',
  'idle',
  'sync',
  'updates',
  'suspicion',
  'turnover',
  'retained',
] as const

export const COST_MEASURES = [
  'instructions',
  'cpuS',
  'allocations',
  'allocatedBytes',
  'liveBytes',
  'residentBytes',
  'syscalls',
  'sentBytes',
  'blockedS',
  'goroutines',
  'threads',
  'descriptors',
  'leakedBytes',
] as const

const phaseName = z.enum(COST_PHASES)
const measure = z.enum(COST_MEASURES)
const verdict = z.enum(['regression', 'improvement', 'equivalent', 'inconclusive'])

/** What a member holds after `work` units of a soak, which repeats one phase many times. */
const soakReading = readonlyObject({
  work: z.number(),
  /** Since the first reading. */
  atS: z.number(),
  levels: z.partialRecord(measure, z.number()),
})

/** `packets` is absent on loopback without a capture. */
const activity = z.object({ packets: z.number().optional(), probes: z.number() })

/** One attempt to take a member of one side through all phases. */
export const costRun = readonlyObject({
  side: z.enum(['base', 'candidate']),
  /** Its folder under `traces/`. */
  name: z.string(),
  /** Runs that were started together share it, and later ones have a larger one. Absent in files before 0.11.0. */
  round: z.number().optional(),
  /** Up to version 0.16.0: the earlier comparison that made this run of the base, and that has its output. */
  reusedFrom: z.string().optional(),
  /** Whether it ran under Valgrind. */
  isCounted: z.boolean(),
  /** The measures that the run set out to take once its cluster had formed, and `updates` if the member can publish. */
  offers: z
    .array(z.enum([...COST_MEASURES, 'updates']))
    .readonly()
    .optional(),
  /** Each value is per unit of work. A measure that the run could not take is absent. */
  phases: z.partialRecord(phaseName, z.partialRecord(measure, z.number())),
  /** The units of work of each phase. Absent in files of 0.7.0. */
  work: z.partialRecord(phaseName, z.number()).optional(),
  /** Whether the member's protocol timers fired only on command. */
  hasStoppedTimers: z.boolean().optional(),
  /** Where a member may rightly do less than was planned: the share of the updates, probe cycles or answers that it did. */
  done: z.partialRecord(phaseName, z.number()).optional(),
  /** Among copies: the packets and the reported probes of an average member, per second. Absent up to version 0.16.0. */
  activity: z.partialRecord(phaseName, activity).optional(),
  /** The instructions that one allocated byte would cost the garbage collector, which is off. Absent without a collector. */
  bytePrice: z.number().optional(),
  /** Only in a soak. */
  readings: z.partialRecord(phaseName, z.array(soakReading).readonly()).optional(),
  /** What counts against the subject. */
  failure: failedRun.optional(),
  /** A failure that Valgrind may have caused. Only runs without it can tell. */
  undecided: failedRun.optional(),
  /** The phase in which the member left work undone. The run keeps the values of those before it. */
  undoneIn: phaseName.optional(),
  /** A failure in a phase that the base does not achieve either. It counts against neither side. */
  excused: failedRun.optional(),
  /** What Valgrind wrote about a problem in a run that failed. */
  valgrindSaid: z.string().optional(),
  /** Why the run has no values, if that does not count against the subject. */
  spoiledBy: z.string().optional(),
  /** Its findings that deny a ✓ without being failures. Absent if there were none. */
  warnings: z.array(finding).readonly().optional(),
})

/** One measure of one phase. Levels are per unit of work: geometric means over runs, and for waiting and leaks the least. */
const costChange = readonlyObject({
  base: z.number(),
  candidate: z.number(),
  /** Candidate ÷ base − 1. */
  change: z.number(),
  /** The confidence interval of the change, at 99.9 %. For waiting and leaks, the range of the runs. */
  interval: z.tuple([z.number(), z.number()]).readonly(),
  /** The interval at 90 %, which decides equivalence. Absent for waiting and leaks, and in files of 0.7.0. */
  equivalenceInterval: z.tuple([z.number(), z.number()]).readonly().optional(),
  margin: z.number(),
  verdict,
  /** The number of runs on the side that has fewer. */
  runs: z.number(),
  /** For instructions that fewer allocations pay for: their change with the price of the allocated bytes. It gives the verdict. */
  pricedChange: z.number().optional(),
  /** For memory that the candidate keeps in order to allocate less. It is then no regression. */
  isReused: z.literal(true).optional(),
  /** For a leak or a size: the units of work of the soak that has shown it. */
  soakedWork: z.number().optional(),
  /** For growth that stopped in that soak: how much more the candidate held than the base in the end. */
  size: z.number().optional(),
})

const costPhase = z.object({ name: phaseName }).and(z.partialRecord(measure, costChange))

const costFunction = readonlyObject({
  name: z.string(),
  phase: phaseName,
  /** Per unit of work: its instructions, with those of the runtime and libraries that it calls. A changed function has all its callees'. */
  base: z.number(),
  candidate: z.number(),
  /** Set for other values: CPU time, calls to an allocator or the kernel, memory, or goroutines. */
  unit: z.enum(['seconds', 'calls', 'bytes', 'goroutines']).optional(),
  /** What was called, if the unit is `calls`. Absent before 0.11.0. */
  callee: z.enum(['allocator', 'kernel', 'sleep']).optional(),
  /** Its first changed line, or else its most expensive one, if the program has debug information. */
  file: z.string().optional(),
  line: z.number().optional(),
  isChanged: z.literal(true).optional(),
  /** Set if the base has no such function. */
  isAdded: z.literal(true).optional(),
  /** Set if it was found in the second profile. */
  hasFeatures: z.literal(true).optional(),
  /** For a changed function: the function into which it was inlined. */
  inlinedInto: z.string().optional(),
  /**
   * For a function of the runtime: the program's function whose calls lead to the change. New results charge such a cost
   * to that function itself. Beside `isChanged`, which only 0.8.0 stored with it, it means `inlinedInto`.
   */
  caller: z.string().optional(),
})

/** A function outside tests whose code the commit has changed or added. */
const changedFunction = readonlyObject({
  name: z.string(),
  /** Its path in the repository. */
  file: z.string(),
  /** Its first changed line. */
  line: z.number(),
  /** Whether a counted phase executed any of its changed statements. */
  ran: z.boolean(),
  /** In a function that ran: the changed statements that did not. */
  unreachedLines: z.array(z.number()).readonly().optional(),
  /** Set if all of its changed statements that did not run are in branches that only report an error. */
  lacksOnlyErrors: z.literal(true).optional(),
  /** For one that did not run in a phase: it ran at `start-up`, is `absent` from the member, or is in a file that was `unloaded`. */
  because: z.enum(['start-up', 'absent', 'unloaded']).optional(),
})

const features = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]))

const findings = {
  /** The size of the cluster. */
  members: z.number(),
  /** The usual size, if the base did not form a cluster that large. */
  unformedMembers: z.number().optional(),
  /** If changed code did not run: the command that times the same sides, to which the flags of another load can be added. */
  timingCommand: z.string().optional(),
  /** Whether the measured member ran among scripted peers, or among real copies of itself. */
  among: z.enum(['peers', 'copies']),
  /** Set if CPU time stands in for instructions, and says why. */
  uncountedBecause: z.string().optional(),
  /** The largest changes first. */
  functions: z.array(costFunction).readonly(),
  /** Absent if it cannot be known, as without two commits, counted instructions or line numbers. */
  changed: z.array(changedFunction).readonly().optional(),
  /** The questions that the measurement cannot answer, such as whether a changed constant was used. */
  unjudged: z.array(z.string()).readonly().optional(),
  /** The first phase that the base does not achieve. It and all later ones are not compared. */
  unachieved: readonlyObject({ phase: phaseName, symptom: z.string() }).optional(),
  /** The change that the headline names, in a smaller cluster. */
  growth: readonlyObject({
    phase: phaseName,
    measure,
    hasFeatures: z.literal(true).optional(),
    members: z.number(),
    change: z.number(),
  }).optional(),
}

export const cost = readonlyObject({
  ...findings,
  phases: z.array(costPhase).readonly(),
  /** The same phases with the subject's optional features, if they were run. */
  secondProfile: readonlyObject({ features, phases: z.array(costPhase).readonly() }).optional(),
})

const side = readonlyObject({
  label: z.string(),
  /** The name of the subject. */
  subject: z.string(),
  commit: readonlyObject({
    sha: z.string(),
    dirty: z.boolean(),
    changes: z.string().optional(),
  }).nullable(),
  /** What --resume builds, although its branch may have moved. Absent in files of 0.7.0. */
  revision: readonlyObject({
    name: z.string(),
    commit,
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
  /**
   * Values are comparable only within one workload. Version 0.7.0 has no such field. Workload 3 adds reliable messages for
   * memberlist and deleted keys for dskit, and other subjects stay at 2.
   */
  workload: z.literal([2, 3]).optional(),
  /** Set if only one side can stop its timers, so that those of both run. */
  keepsTimers: z.literal(true).optional(),
  secondProfile: readonlyObject({
    features,
    required: z.array(z.string()).readonly().optional(),
    runs: z.array(costRun).readonly(),
    soakRuns: z.array(costRun).readonly().optional(),
    /** Set if the base did not run with these features. Then no run counts. */
    abandonedBecause: z.string().optional(),
  }).optional(),
  /** Set until the last round has ended. */
  isUnfinished: z.literal(true).optional(),
  runs: z.array(costRun).readonly(),
  /** The runs that look for leaks. Absent if none were needed, and in files before 0.9.0. */
  soakRuns: z.array(costRun).readonly().optional(),
  /** The runs in a smaller cluster or under a profiler. Their failures count, and their values do not. */
  explainingRuns: z.array(costRun).readonly().optional(),
  warnings: z.array(finding).readonly(),
})

/** Parses `cost.json`. Invalid input is reported in the result, not thrown. */
export function parseCostMeasurement(text: string): Stored<CostMeasurement> {
  return parseStored(text, costMeasurement, 1)
}

export type CostMeasurement = z.infer<typeof costMeasurement>
export type CostPhaseName = z.infer<typeof phaseName>
export type CostMeasure = z.infer<typeof measure>
export type CostActivity = z.infer<typeof activity>
export type CostRun = z.infer<typeof costRun>
export type Measurable = NonNullable<CostRun['offers']>[number]
export type CostValues = Partial<Record<CostMeasure, number>>
export type SoakReading = z.infer<typeof soakReading>
export type CostChange = z.infer<typeof costChange>
export type CostFunction = z.infer<typeof costFunction>
export type ChangedFunction = z.infer<typeof changedFunction>
export type Cost = z.infer<typeof cost>
