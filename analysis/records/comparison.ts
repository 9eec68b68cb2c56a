/**
 * What a comparison of two builds is made of and what it says. This file owns the format in which sides
 * and comparisons go to disk. Changes are told as candidate ÷ base − 1, or as candidate − base in the
 * metric's unit where a quotient makes no sense (see `Scale`).
 */
import { z } from 'zod'
import { currentName } from './former-names.ts'
import { parseStored } from './parse-stored.ts'
import type { Quantity } from './quantity.ts'
import { warning } from './run-record.ts'

/**
 * What a run was made under, by a stable key (`nodes`, `settings.probeIntervalS`), with the plain values of its
 * record. A key that is not there was not told.
 */
export type Circumstances = Readonly<Record<string, string | number | boolean>>

/** One run's numbers. The run is the unit of every comparison: its samples are never pooled with another's. */
export type RunValues = {
  readonly id: string
  /** By metric id; null or absent: not measured. */
  readonly values: Readonly<Record<string, number | null>>
  /** Of an interleaved measurement; runs of the two sides with the same number are a pair. */
  readonly block?: number
  readonly order?: 'first' | 'second'
  readonly startedAt: string | null
  readonly bareRttP50S: number | null
  /** How many probes stand behind its shares. */
  readonly probes?: number | null
  /** Whether its working tree had changes that are in no commit. */
  readonly dirty?: boolean
  readonly circumstances?: Circumstances
  readonly methods?: MeasurementMethods
}

/** How each group of metrics was measured. A group that the run did not measure is absent. */
export type MeasurementMethods = {
  readonly rtt?: string
  readonly baseline?: string
  readonly resources?: string
}

export type Side = { readonly label: string; readonly runs: readonly RunValues[] }

const metricId = z.string().transform(currentName)

/** One of a closed set of names, or what it was called before. */
function named<const T extends readonly string[]>(names: T) {
  return z.string().transform(currentName).pipe(z.enum(names))
}

const verdict = z.enum(['regression', 'improvement', 'equivalent', 'inconclusive'])

const compareOptions = z
  .object({
    /** The smallest change that matters, as a share: 0.05. */
    margin: z.number().positive(),
    /** One to three metric ids. They alone make the verdict. */
    primary: z.array(metricId).readonly(),
    normalizeBy: named(['none', 'bare-rtt']),
    design: z.enum(['interleaved', 'recorded']),
    /** The margin that this machine can tell from nothing, from a comparison of a build with itself. */
    noiseFloor: z.number().optional(),
    /** Only where chance is needed: sign flips of more blocks than can be enumerated. */
    seed: z.number(),
    /** How many blocks were decided on beforehand; fewer measured is looking before the end. */
    plannedBlocks: z.number().int().optional(),
    /** Chance of a false claim, two-sided; 0.05. Less for those who look more than once. */
    alpha: z.number().optional(),
  })
  .readonly()

const spread = z
  .object({
    /** Runs with a value. */
    runs: z.number(),
    median: z.number().nullable(),
    /** The least and the greatest of the runs. */
    low: z.number().nullable(),
    high: z.number().nullable(),
    /** One a run that has one, in the order of the runs. */
    values: z.array(z.number()).readonly(),
  })
  .readonly()

const interval = z.tuple([z.number(), z.number()]).readonly()

const metricComparison = z
  .object({
    metric: metricId,
    title: z.string(),
    /** `bare round trips`: multiples of the machine's bare round trip. */
    unit: named(['seconds', 'bytes', 'share', 'count', 'per-second', 'number', 'bare-rtts']),
    better: z.enum(['lower', 'higher']),
    role: z.enum(['primary', 'exploratory']),
    /** `ratio`: changes are candidate ÷ base − 1. `difference`: candidate − base in the unit. */
    scale: z.enum(['ratio', 'difference']),
    /** The smallest change that matters, on that scale. On `ratio`, m means the factors 1 + m and 1 ÷ (1 + m). */
    margin: z.number(),
    /** Each side by itself. Where it was measured in blocks, these medians say nothing of the change. */
    base: spread,
    candidate: spread,
    /**
     * What the change lies between: the means over the runs that were compared, geometric ones on `ratio`. Null
     * where a side has no value, and in files from before they were kept.
     */
    baseLevel: z.number().nullable().default(null),
    candidateLevel: z.number().nullable().default(null),
    change: z.number().nullable(),
    /** Of the change, at 1 − alpha (95 %). */
    interval: interval.nullable(),
    /** That there is no change at all; by which test is in `test`. */
    p: z.number().nullable(),
    /** `sign-flip-sampled`: too many blocks to try all flips, so that p is a seeded estimate. */
    test: z.enum(['sign-flip', 'sign-flip-sampled', 'welch']),
    /** After Holm, over the primary metrics; null for the others. */
    pAdjusted: z.number().nullable(),
    /** False-discovery rate after Benjamini and Hochberg, over the exploratory metrics; null for primary ones. */
    q: z.number().nullable(),
    verdict,
    /** Why a verdict is inconclusive, in words; null for the others. */
    reason: z.string().nullable(),
    /** How many blocks in all would most likely (80 %) decide, if the spread stays as it is. */
    blocksToDecide: z.number().nullable(),
    /** Change of each block, on the scale; empty where runs are not paired. */
    blocks: z.array(z.object({ block: z.number(), change: z.number() }).readonly()).readonly(),
  })
  .readonly()

const comparison = z
  .object({
    base: z.string(),
    candidate: z.string(),
    options: compareOptions,
    /** Of the primary metrics: the worst news there is. */
    verdict,
    metrics: z.array(metricComparison).readonly(),
    warnings: z.array(warning).readonly(),
  })
  .readonly()

export type Verdict = z.infer<typeof verdict>
export type Spread = z.infer<typeof spread>
export type MetricComparison = z.infer<typeof metricComparison>
export type Scale = MetricComparison['scale']
export type Comparison = z.infer<typeof comparison>
export type CompareOptions = z.infer<typeof compareOptions> & {
  /** What the metrics of these runs are, where they are not those of run records. */
  readonly metrics?: readonly Quantity[]
}

export type ParsedComparison =
  | { readonly ok: true; readonly comparison: Comparison }
  | { readonly ok: false; readonly problem: string }

/** Reads a comparison as JSON. One that is broken is a problem and not an exception. */
export function parseComparison(text: string): ParsedComparison {
  const stored = parseStored(text, comparison)
  return stored.ok ? { ok: true, comparison: stored.value } : stored
}
