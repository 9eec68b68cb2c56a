/**
 * The format of `results/<id>/bisection.json` and `bisect --json`: a bisection's plan and results. Changes are
 * commit ÷ GOOD − 1, or commit − GOOD if the bisection has a `unit`.
 */

import { z } from 'zod'
import { change } from './comparison.ts'
import { invalidRuns } from './cpu-delay.ts'
import { decision } from './decision.ts'
import { executed } from './executed.ts'
import { failures, storedFailure } from './failures.ts'
import { finding } from './findings/finding.ts'
import { currentName } from './former-names.ts'
import { type Parsed, parseStored } from './parse-stored.ts'
import { requestKind, rttAssumption } from './round-trip.ts'
import { tail } from './tail.ts'

const interval = z.tuple([z.number(), z.number()])

const bisectionCommit = z.object({
  sha: z.string(),
  subject: z.string(),
  /** Only in `commits`. Absent if the only parent is the previous entry, or GOOD for the first entry. */
  parents: z.array(z.string()).optional(),
})

/** The runs at one commit that passed, or failed with one of the bisection's `signatures`. */
const soughtRuns = z.object({
  runs: z.number().int().nonnegative(),
  failed: z.number().int().nonnegative(),
})

const caseRuns = soughtRuns.extend({
  /** The failures in which a member exited. */
  exited: z.number().int().nonnegative(),
  /** What went wrong in the first failure. */
  observed: z.string().nullable(),
})

const step = z.object({
  sha: z.string(),
  /** `undecided`: inconclusive after all blocks. `skipped`: the commit cannot be built or measured. */
  verdict: z.enum(['good', 'bad', 'undecided', 'skipped']),
  /** Number of completed blocks. */
  blocks: z.number().int().nonnegative(),
  change: z.number().nullable(),
  /** Confidence interval of the change: at least 95 %, corrected for the number of commits and interim analyses. */
  interval: interval.nullable(),
  /** Confidence in the verdict; null without a verdict. */
  confidence: z.number().nullable(),
  /** Why the commit was skipped. */
  reason: z.string().nullable(),
  /**
   * Failed runs, with GOOD as the base; absent if no run failed. If the failures are attributed to BAD, the bisection
   * searches for the commit that introduced them instead of a change in the metric.
   */
  failures: failures.optional(),
  /** A failure in the runs behind the verdict that the search does not follow. It denies the ✓. */
  otherFailure: z.string().optional(),
  /** Only in a search for failing runs or an `error`, with GOOD as the base. */
  matching: z.object({ base: soughtRuns, candidate: soughtRuns }).optional(),
  /** The commit was not measured, because it builds the same program as this one, whose result it repeats. */
  sameAs: z.string().optional(),
  /** Only with `case`. The verdict then names the end that the commit is like, whichever of them fails. */
  caseRuns: caseRuns.optional(),
})

const bisection = z.object({
  schemaVersion: z.literal(1),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  startedAt: z.iso.datetime(),
  /** The revisions as given, and the commits they resolve to. */
  good: bisectionCommit.extend({ name: z.string() }),
  bad: bisectionCommit.extend({ name: z.string() }),
  /** The commits that BAD has and GOOD lacks, parents first. Before 0.6.0, only first parents. */
  commits: z.array(bisectionCommit),
  /** The parents of `commits` among GOOD's ancestors, where branches began. They may be measured, but are never suspects. */
  bases: z.array(bisectionCommit).optional(),
  /**
   * For each commit that has been a suspect: the later ones that take back most lines of its change. Absent before 0.9.0,
   * which looked at later commits only for a crash without a stack.
   */
  reverts: z.record(z.string(), z.array(z.string())).optional(),
  metric: z.string().transform(currentName),
  /** Set if the metric is normally zero. Changes are then differences in this unit, and the metric's own margin applies. */
  unit: z.enum(['seconds', 'bytes', 'share', 'count', 'per-second', 'number']).optional(),
  /** If `metric` is `requestKinds.N.p50`: the kinds of request of a typical run of GOOD. */
  requestKinds: z.array(requestKind).readonly().optional(),
  /** If `metric` is `rtt.slow`: BAD against GOOD. Its `cause` is from the culprit and its parent. */
  tail: tail.optional(),
  /** Set if the search is for the first commit whose members log an error with this signature. */
  error: z.string().optional(),
  /** The failures that are sought. A run that another failure cut short does not count. */
  signatures: z.array(z.string()).optional(),
  /** The same failures with their kinds. Absent in files of earlier releases, and in a search for an `error`. */
  sought: z
    .array(storedFailure.omit({ quote: true, location: true }))
    .readonly()
    .optional(),
  /**
   * Set if the search is for a conformance case. `metric` is then its name, `margin` is unused, and a block is one run.
   * `good` has GOOD's runs, once there are any.
   */
  case: z
    .object({ name: z.string(), isSimulated: z.boolean(), good: caseRuns.optional() })
    .optional(),
  /** The smallest change that matters, as a share. */
  margin: z.number().positive(),
  /** Block counts at which a commit is tested; the last is the maximum. */
  looks: z.array(z.number().int().positive()),
  seed: z.number().int().nonnegative(),
  /** Options of every run, named as in the harness. */
  options: z.record(z.string(), z.unknown()),
  /** What the members of each measured commit ran, by its hash. */
  programs: z.record(z.string(), executed).optional(),
  /** In the order in which they were measured; BAD first. */
  steps: z.array(step),
  /**
   * `found`: one commit. `range`: one of `suspects`. `no-difference`: GOOD and BAD are equal within the margin.
   * `undecided`: the runs were inconclusive, or see `reason` and `oldBase`. `interrupted`: can be resumed.
   */
  outcome: z.enum(['found', 'range', 'no-difference', 'undecided', 'interrupted']),
  /** Set if the search stopped because runs stayed invalid. It can be resumed. */
  reason: z.string().optional(),
  /** The commit where a branch began, if it is not like GOOD and so prevented a search of that branch. */
  oldBase: z.string().optional(),
  culprit: bisectionCommit.nullable(),
  /** Differences between the culprit commit and its parent, found in untimed trials. Absent if there were none. */
  changes: z.array(change).readonly().optional(),
  /** What the inferred cycles of any run assume. */
  rttAssumptions: z.array(rttAssumption).optional(),
  /** Warnings about anything the untimed trials could not compare, and about CPU shortage during the blocks. */
  warnings: z.array(finding).readonly().optional(),
  /** Absent before version 0.9.0. */
  decision: decision.optional(),
  /** Commits that may have caused the change; exactly one if the outcome is `found`. */
  suspects: z.array(bisectionCommit),
  /** The sum over all steps. */
  invalidRuns: invalidRuns.optional(),
  /** The subject can publish updates, but was measured without any. */
  isIdle: z.literal(true).optional(),
  /** The probability that the culprit is among `suspects`, given all steps. */
  confidence: z.number().nullable(),
})

export type Bisection = z.infer<typeof bisection>
export type BisectionStep = z.infer<typeof step>
export type CaseRuns = z.infer<typeof caseRuns>
export type BisectionCommit = z.infer<typeof bisectionCommit>

/** Parses `bisection.json`. Invalid input is reported in the result, not thrown. */
export function parseBisection(text: string): Parsed<{ bisection: Bisection }> {
  const stored = parseStored(text, bisection)
  return stored.ok ? { ok: true, bisection: stored.value } : stored
}
