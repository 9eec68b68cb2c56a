/**
 * The format of `results/<id>/bisection.json` and `bisect --json`: a bisection's plan and results. Changes are
 * commit ÷ GOOD − 1.
 */

import { z } from 'zod'
import { change } from './comparison.ts'
import { invalidRuns } from './cpu-delay.ts'
import { failures } from './failures.ts'
import { currentName } from './former-names.ts'
import { parseStored } from './parse-stored.ts'
import { warning } from './run-record.ts'

const interval = z.tuple([z.number(), z.number()])

const bisectionCommit = z.object({ sha: z.string(), subject: z.string() })

/** The runs of a conformance case at one commit that passed or failed. */
const caseRuns = z.object({
  runs: z.number().int().nonnegative(),
  failed: z.number().int().nonnegative(),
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
  /** Why it was skipped. */
  reason: z.string().nullable(),
  /**
   * Failed runs, with GOOD as the base; absent if no run failed. If the failures are attributed to BAD, the bisection
   * searches for the commit that introduced them instead of a change in the metric.
   */
  failures: failures.optional(),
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
  /** First-parent commits after GOOD, up to and including BAD. */
  commits: z.array(bisectionCommit),
  metric: z.string().transform(currentName),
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
  /** In the order in which they were measured; BAD first. */
  steps: z.array(step),
  /**
   * `found`: one commit. `range`: one of `suspects`. `no-difference`: GOOD and BAD are equal within the margin.
   * `undecided`: their comparison was inconclusive, or see `reason`. `interrupted`: can be resumed.
   */
  outcome: z.enum(['found', 'range', 'no-difference', 'undecided', 'interrupted']),
  /** Set if the search stopped because runs stayed invalid. It can be resumed. */
  reason: z.string().optional(),
  culprit: bisectionCommit.nullable(),
  /** Differences between the culprit commit and its parent, found in untimed trials. Absent if there were none. */
  changes: z.array(change).readonly().optional(),
  /** Warnings about anything the untimed trials could not compare, and about CPU shortage during the blocks. */
  warnings: z.array(warning).readonly().optional(),
  /** Commits that may have caused the change; exactly one if the outcome is `found`. */
  suspects: z.array(bisectionCommit),
  /** The sum over all steps. */
  invalidRuns: invalidRuns.optional(),
  /** The subject can publish updates, but was measured without any. */
  isIdle: z.literal(true).optional(),
  /** Confidence in `suspects`: 1 minus the summed error probabilities of all verdicts. */
  confidence: z.number().nullable(),
})

export type Bisection = z.infer<typeof bisection>
export type BisectionStep = z.infer<typeof step>
export type CaseRuns = z.infer<typeof caseRuns>
export type BisectionCommit = z.infer<typeof bisectionCommit>

export type ParsedBisection =
  | { readonly ok: true; readonly bisection: Bisection }
  | { readonly ok: false; readonly problem: string }

/** Parses `bisection.json`. Invalid input is reported in the result, not thrown. */
export function parseBisection(text: string): ParsedBisection {
  const stored = parseStored(text, bisection)
  return stored.ok ? { ok: true, bisection: stored.value } : stored
}
