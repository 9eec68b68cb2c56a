/**
 * The stored format of a comparison and its two sides. Changes are candidate ÷ base − 1, or candidate − base in
 * the metric's unit if a ratio is undefined (see `Scale`).
 */

import { z } from 'zod'
import { cost } from './cost.ts'
import type { Counters } from './counters.ts'
import { invalidRuns } from './cpu-delay.ts'
import { decisionFields } from './decision.ts'
import { evidence } from './evidence.ts'
import { failures } from './failures.ts'
import { type Finding, finding } from './findings/finding.ts'
import { currentName } from './former-names.ts'
import { type Parsed, parseStored } from './parse-stored.ts'
import type { Quantity } from './quantity.ts'
import { type RttAssumption, rttAssumption } from './round-trip.ts'
import { readonlyObject } from './schemas.ts'
import { tail, tailCause } from './tail.ts'

/** The conditions of a run, by stable key (`nodes`, `settings.probeIntervalS`). Unrecorded values are absent. */
export type Circumstances = Readonly<Record<string, string | number | boolean>>

/** One run's numbers. The run is the unit of every comparison: its samples are never pooled with another's. */
export type RunValues = {
  readonly id: string
  /** By metric id; null or absent: not measured. */
  readonly values: Readonly<Record<string, number | null>>
  /** Block number in an interleaved measurement. Base and candidate runs with the same number form a pair. */
  readonly block?: number
  readonly order?: 'first' | 'second'
  readonly startedAt: string | null
  readonly bareRttP50S: number | null
  /** Relative standard error of the median RTT, if both sides ran at the same time. */
  readonly rttError?: number
  /** By how much the gaps to other clusters' probes have multiplied the median RTT. */
  readonly gapFactor?: number
  /** Number of probes that the run's rates are based on. */
  readonly probes?: number | null
  readonly rttAssumptions?: readonly RttAssumption[]
  /** Whether the working tree had uncommitted changes. */
  readonly dirty?: boolean
  readonly circumstances?: Circumstances
  readonly methods?: MeasurementMethods
  readonly counters?: Counters
}

/** How each group of metrics was measured. A group that the run did not measure is absent. */
export type MeasurementMethods = {
  readonly rtt?: string
  readonly baseline?: string
  readonly resources?: string
  readonly peers?: string
}

export type Side = { readonly label: string; readonly runs: readonly RunValues[] }

const metricId = z.string().transform(currentName)

/** An enum that also accepts former names. */
function named<const T extends readonly string[]>(names: T) {
  return z.string().transform(currentName).pipe(z.enum(names))
}

const verdict = z.enum(['regression', 'improvement', 'equivalent', 'inconclusive'])

const compareOptions = readonlyObject({
  /** The smallest change that matters, as a share: 0.05. */
  margin: z.number().positive(),
  /** One to three metric ids, or one for each series of two files. Only these metrics determine the verdict. */
  primary: z.array(metricId).readonly(),
  normalizeBy: named(['none', 'bare-rtt']),
  design: z.enum(['interleaved', 'recorded']),
  /** The smallest margin that this machine can resolve, from an A/A comparison. */
  noiseFloor: z.number().optional(),
  /** Seeds the sign-flip test when there are too many blocks to enumerate. */
  seed: z.number(),
  /** Number of blocks planned in advance, used to detect early stopping. */
  plannedBlocks: z.number().int().optional(),
  /** Two-sided significance level; 0.05 by default. Lower it for repeated testing. */
  alpha: z.number().optional(),
  /**
   * Sequential testing. `looks` lists the block counts at which the comparison could stop. `alpha` is then the
   * significance level of each interim analysis, and intervals have 95 % coverage across all of them.
   */
  sequential: readonlyObject({ looks: z.array(z.number()).readonly() }).optional(),
  /** Primary metrics that affect the verdict if they changed, but do not have to be shown equivalent. */
  bounded: z.array(metricId).readonly().optional(),
  /** Set if a ✓ need only rule out this `share` of RTT p50, or 20 µs. */
  bound: readonlyObject({
    share: z.number(),
    /** The measurement was to end at its second look, unless something hinted at a change. */
    isShort: z.boolean(),
    /** The time that a block took. */
    blockS: z.number().optional(),
  }).optional(),
})

const spread = readonlyObject({
  /** Runs with a value. */
  runs: z.number(),
  median: z.number().nullable(),
  /** Minimum and maximum over runs. */
  low: z.number().nullable(),
  high: z.number().nullable(),
  /** The values in run order, skipping runs without one. */
  values: z.array(z.number()).readonly(),
})

const interval = z.tuple([z.number(), z.number()]).readonly()

/** `bare-rtts`: multiples of the baseline RTT. */
const unit = named(['seconds', 'bytes', 'share', 'count', 'per-second', 'number', 'bare-rtts'])

/** An established difference between the sides. */
export const change = readonlyObject({
  kind: z.enum(['metric', 'function', 'syscall', 'message', 'counter', 'failure', 'error']),
  /** A metric id, or the name of the function, system call, message type, counter or failure, or an error's signature. */
  name: z.string(),
  base: z.number(),
  candidate: z.number(),
  unit,
  /** Set for rates. Those of untimed trials are per member, and counters are sums over all members. */
  per: z.enum(['cycle', 'update', 'second', 'minute']).optional(),
  /** For a rate per cycle: what the runs assumed to infer their cycles. */
  rttAssumptions: z.array(rttAssumption).optional(),
  verdict: z.enum(['regression', 'improvement']),
  /** The timed runs outweigh it. `verdict` then gives only its direction, and it affects neither the answer nor a gate. */
  isNote: z.literal(true).optional(),
  /** For a function: its outermost caller that only one side has. */
  caller: z.string().optional(),
  /** For a function: it is an event loop, or its work only moved to or from another caller. It is never named as a cause. */
  isIncidental: z.literal(true).optional(),
  /** For a counter or gauge: the 95 % interval of `candidate` − `base`. Absent before version 0.17.0. */
  interval: interval.optional(),
  /** For a counter or gauge of `compare --all` that changed in the runs with updates. */
  stage: z.literal('updates').optional(),
  /** For the number of a system call per cycle: the time in it per cycle, under the tracer. Absent if a thread idles in it. */
  timeS: readonlyObject({ base: z.number(), candidate: z.number() }).optional(),
  /** For a message type whose size changed: the mean size. */
  bytesEach: readonlyObject({ base: z.number(), candidate: z.number() }).optional(),
})

const metricComparison = readonlyObject({
  metric: metricId,
  title: z.string(),
  unit,
  better: z.enum(['lower', 'higher']),
  /** Only for another tool's samples: see `SeriesOfMetric`. */
  series: readonlyObject({
    name: z.string(),
    kind: z.enum(['benchmark', 'command', 'column', 'list']),
    measure: z.string().optional(),
    column: z.string().optional(),
    rateUnit: z.string().optional(),
    percentile: z.number().optional(),
    failedSide: z.enum(['base', 'candidate']).optional(),
    areRunsAssumed: z.literal(true).optional(),
    isDirectionUnknown: z.literal(true).optional(),
    /** The direction is unknown, and a change is established. */
    hasMoved: z.literal(true).optional(),
  }).optional(),
  role: z.enum(['primary', 'exploratory']),
  /** `ratio`: changes are candidate ÷ base − 1. `difference`: candidate − base in the unit. */
  scale: z.enum(['ratio', 'difference']),
  /** The smallest change that matters, on that scale. On `ratio`, m means the factors 1 + m and 1 ÷ (1 + m). */
  margin: z.number(),
  /** The slowdown that a ✓ must rule out, if that is not the margin, and the one that is ruled out. Both are on that scale. */
  bound: readonlyObject({
    /** It exceeds `share` where 20 µs are more than that. */
    limit: z.number(),
    share: z.number(),
    reached: z.number(),
    /** The blocks with which a new measurement would probably reach the limit. */
    blocksNeeded: z.number(),
  }).optional(),
  /** Per-side summaries. In a paired design, the change is not derived from these medians. */
  base: spread,
  candidate: spread,
  /** Means over the compared runs (geometric for `ratio`). Null if a side has no value, and in older files. */
  baseLevel: z.number().nullable().default(null),
  candidateLevel: z.number().nullable().default(null),
  change: z.number().nullable(),
  /** Confidence interval of the change, at 1 − alpha (95 %). */
  interval: interval.nullable(),
  /** p-value for the null hypothesis of no change; `test` names the test. */
  p: z.number().nullable(),
  /** `sign-flip-sampled`: too many blocks to try all flips, so that p is a seeded estimate. */
  test: z.enum(['sign-flip', 'sign-flip-sampled', 'welch', 'rank-sum', 'percentile']),
  /** Holm-adjusted p-value across the primary metrics; null for other metrics. */
  pAdjusted: z.number().nullable(),
  /** Benjamini-Hochberg false discovery rate across the exploratory metrics; null for primary metrics. */
  q: z.number().nullable(),
  verdict,
  /** Why a verdict is inconclusive, in words; null for the others. */
  reason: z.string().nullable(),
  /** Estimated total blocks needed for a verdict, at 80 % power and the observed variance. */
  blocksToDecide: z.number().nullable(),
  /** Change of each block, on the scale; empty where runs are not paired. A missing `weight` is 1. */
  blocks: z
    .array(readonlyObject({ block: z.number(), change: z.number(), weight: z.number().optional() }))
    .readonly(),
})

/** One line of a comparison's table. `change`, `interval` and `margin` are on the `scale`, as for a metric. */
const row = readonlyObject({
  /** Its name in `changes`. */
  id: z.string(),
  name: z.string(),
  unit,
  better: z.enum(['lower', 'higher']),
  scale: z.enum(['ratio', 'difference']),
  base: z.number().nullable(),
  candidate: z.number().nullable(),
  change: z.number().nullable(),
  interval: interval.nullable(),
  margin: z.number(),
  verdict,
  /** The verdict is open, and the estimator sees a hint of a regression. */
  looksWorse: z.boolean().optional(),
  /** The headline, if this is the worst row. */
  clause: z.string(),
  /** What to do about a regression, as the end of the headline. */
  nextStep: z.string().optional(),
  /** A few words on what the values are. */
  note: z.string().optional(),
  /** The summary has the row only if it has changed, or looks worse. */
  isMinor: z.boolean().optional(),
})

/** The stored form of a `SideFinding`. */
const comparisonFlaw = readonlyObject({
  kind: z.string(),
  /** A clause for the headline. */
  message: z.string(),
  advice: z.string().nullable(),
  isUnmeasured: z.literal(true).optional(),
  isNew: z.literal(true).optional(),
  dataDiffers: z.literal(true).optional(),
})

/** The sections that are judged from run records. `cost` follows them. */
export const SECTION_NAMES = ['round-trips', 'detection', 'updates', 'resources', 'errors'] as const

/** One of the questions of `compare --all`. */
const section = readonlyObject({
  name: z.enum([...SECTION_NAMES, 'cost']),
  verdict: z.enum([...verdict.options, 'unmeasured']),
  /** The figures behind the verdict, or why there are none. */
  summary: z.string(),
  /** The section is unmeasured, and no ✓ needs it: the subject has no updates, or reports no deaths. Absent before version 0.9.0. */
  isInapplicable: z.literal(true).optional(),
  /** Each has a clause for the headline, and the flags with which `bisect` follows it. */
  regressions: z
    .array(readonlyObject({ headline: z.string(), bisect: z.array(z.string()).readonly() }))
    .readonly()
    .optional(),
})

const answer = z.enum([
  'regression',
  'improvement',
  'no-regression',
  'not-measured',
  'inconclusive',
])

const decision = readonlyObject({
  ...decisionFields,
  /** The headline, the mark and the exit codes follow from it. Absent before version 0.11.0. */
  answer: answer.optional(),
  /** The word before the sentence. Earlier releases left it out if that word was the verdict. */
  label: z.string().optional(),
  /** Sentences that follow the headline. Absent if an earlier release has put them into `sentence`. */
  details: z.array(z.string()).readonly().optional(),
  exitCodes: z.record(
    z.enum(['none', 'regression', 'any-regression', 'inconclusive']),
    z.number().int(),
  ),
})

const comparison = readonlyObject({
  /** Absent in files of earlier releases, which are version 1 too. */
  schemaVersion: z.literal(1, 'this swimbench reads version 1').optional(),
  base: z.string(),
  candidate: z.string(),
  options: compareOptions,
  /** It agrees with `decision.answer`. Up to version 0.15.0, it covered only the primary metrics and failed runs. */
  verdict,
  /** Set if the verdict is inconclusive because runs were invalid or failed. */
  reason: z.string().optional(),
  /** The runs have no RTT: the `machine` does not allow packets to be captured, or those of the `program` do not show round trips. */
  rttPreventedBy: z.enum(['machine', 'program']).optional(),
  /** The subjects can publish updates, but were measured without any. */
  isIdle: z.literal(true).optional(),
  /** Both sides are one build, as in an A/A test. */
  isSelf: z.literal(true).optional(),
  /** The command measured nothing, and judged stored results. Absent before version 0.17.0. */
  isStored: z.literal(true).optional(),
  /** Both commits build the same program, so nothing was measured. */
  isIdentical: z.literal(true).optional(),
  /** With `isIdentical`: the files in which the commits differ. Absent before version 0.10.0. */
  disregarded: z.array(z.string()).readonly().optional(),
  /** RTT was judged, and a side is our agent, which acked most pings before its protocol saw them. */
  isAckedEarly: z.literal(true).optional(),
  /** Some runs inferred their RTT under these assumptions. */
  rttAssumptions: z.array(rttAssumption).optional(),
  /** Up to version 0.15.0: open timings were “No regression” beside equal counts, if they ruled out this much. */
  timingBound: z.number().optional(),
  /** The members of each timed cluster, if they ran without faults, updates or scripted peers. */
  steadyMembers: z.number().int().positive().optional(),
  /** With `steadyMembers`: the longest time for which a cluster was timed. Absent before version 0.17.0. */
  steadyDurationS: z.number().optional(),
  /** Set if the last `run` of the same code had a higher median RTT, with the conditions of the comparison that explain it. */
  lowerThanRun: z
    .object({ runP50S: z.number(), because: z.array(z.enum(['awake', 'realtime'])).readonly() })
    .optional(),
  /** What the runs could not show, and `--all` would judge. */
  unjudged: z.array(z.string()).readonly().optional(),
  /** Only with `--all`. */
  sections: z.array(section).readonly().optional(),
  /** With `--cost` or `--all`, and in a plain comparison that counted first. */
  cost: cost.optional(),
  /** If `cost` or `sections` is of two commits: the arguments with which `bisect` searches between them. */
  commits: z.array(z.string()).readonly().optional(),
  /** With `cost` and without `sections`: the flags with which `bisect` measures the same subject in the same way. Secrets are masked. */
  bisectFlags: z.array(z.string()).readonly().optional(),
  metrics: z.array(metricComparison).readonly(),
  /** The rows that are in neither `metrics` nor `cost`. Absent if there are none. */
  extraRows: z.array(row).readonly().optional(),
  /** Most important first. Absent in files of earlier releases. */
  changes: z.array(change).readonly().optional(),
  /** The details of the row `rtt.slow`. */
  tail: tail.optional(),
  /** If the median RTT is higher: the wait or work that adds most of that, and its time in a traced round trip beyond the base's. */
  rttCause: readonlyObject({ site: tailCause, addedS: z.number() }).optional(),
  /** Untimed trials have looked for the cause of a change. Absent before version 0.14.0. */
  isTraced: z.literal(true).optional(),
  /** Set if an improvement was not traced or profiled: the command that does so. */
  causeCommand: z.string().optional(),
  invalidRuns: invalidRuns.optional(),
  /** Absent unless a member of either side exited or hung, or a cluster did not converge. */
  failures: failures.optional(),
  /** Absent if there are none. */
  flaws: z.array(comparisonFlaw).readonly().optional(),
  /** What the question needed for a ✓, and whether the runs showed it. Absent before version 0.8.0. */
  evidence: z.array(evidence).readonly().optional(),
  /** Absent in files of earlier releases, and in the result of `compareSides`. */
  decision: decision.optional(),
  warnings: z.array(finding).readonly(),
})

/** A finding about the sides or their runs that denies a comparison its ✓. The headline states it. */
export type SideFinding = Finding & {
  /** swimbench failed to measure a primary metric, so only a regression of another one is a verdict. */
  readonly isUnmeasured?: true
  /** The candidate has it more often than chance explains, so it is a regression. */
  readonly isNew?: true
  /** The sides have one executable, but differ in files that it may read, so a difference need not be chance. */
  readonly dataDiffers?: true
}

export type Verdict = z.infer<typeof verdict>
export type Answer = z.infer<typeof answer>
export type Row = z.infer<typeof row>
export type Change = z.infer<typeof change>
export type ComparisonDecision = z.infer<typeof decision>
export type Section = z.infer<typeof section>
export type SectionName = Section['name']
export type Spread = z.infer<typeof spread>
export type MetricComparison = z.infer<typeof metricComparison>
export type Scale = MetricComparison['scale']
export type Comparison = z.infer<typeof comparison>
export type CompareOptions = z.infer<typeof compareOptions> & {
  /** Metric definitions, if they differ from those of run records. */
  readonly metrics?: readonly Quantity[]
}

/** Parses a stored comparison. Invalid input is reported in the result, not thrown. */
export function parseComparison(text: string): Parsed<{ comparison: Comparison }> {
  const stored = parseStored(text, comparison)
  return stored.ok ? { ok: true, comparison: withFormerFlaws(stored.value) } : stored
}

/** Earlier releases stored these flaws only as warnings. */
const FORMER_FLAWS: Readonly<Record<string, string>> = {
  'members-not-probing': 'not-probing',
  'shared-file': 'may-share-program',
}

function withFormerFlaws(stored: Comparison): Comparison {
  const flaws = stored.warnings.flatMap(({ code, ...text }) =>
    Object.hasOwn(FORMER_FLAWS, code) ? { kind: FORMER_FLAWS[code] as string, ...text } : [],
  )
  return stored.decision || flaws.length === 0 ? stored : { ...stored, flaws }
}
