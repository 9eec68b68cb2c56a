/** The format of `check.json` and `swimbench check --json`. */

import { z } from 'zod'
import { CASE_NAMES, RANDOM } from '../conformance/guarantees.ts'
import type { FailureBlame } from '../judgement/failures/attribute.ts'
import { invalidRuns } from '../records/cpu-delay.ts'
import { failedRun, storedFailure } from '../records/failures.ts'
import { finding } from '../records/findings/finding.ts'
import { parseStored, type Stored } from '../records/parse-stored.ts'
import { LOOPBACKS } from '../records/traffic.ts'
import { EXPECTATIONS } from './expectations.ts'
import { limits } from './limits.ts'
import { schedule } from './random/schedule.ts'

export const RESULTS = [
  'passed',
  'failed',
  'not-guaranteed',
  'inconclusive',
  'not-simulated',
] as const
const UNDECIDED_REASONS = [
  'cpu-shortage',
  'no-effect',
  'incomplete',
  'interrupted',
  'not-modelled',
] as const

const text = z.string()
const violations = Object.values(EXPECTATIONS).map(({ reason }) => reason)
const outcome = z.object({
  result: z.enum(RESULTS),
  /** Null if it passed. */
  reason: z
    .enum([
      ...violations,
      'exited',
      'crashed',
      'race',
      'violation',
      'new-error',
      ...UNDECIDED_REASONS,
    ])
    .nullable(),
  /** The part of a violation that stays the same when it repeats. */
  signature: text.optional(),
})

/** The judgement of one run. */
const judgement = outcome.extend({
  /** The violated expectation, if any. */
  expected: text.nullable(),
  observed: text,
  /** Why the result is `not-guaranteed`; otherwise null. */
  exemption: text.nullable(),
  /** `atS` counts from the start of the case, after the cluster has formed. */
  events: z.array(z.object({ atS: z.number(), text })).readonly(),
  /** The observers and peers whose views show the violation. */
  wrongViews: z
    .array(z.object({ agent: text, member: text }))
    .readonly()
    .default([]),
  /** All failures of the run, worst first. Absent if it had none, and in files of earlier releases. */
  shown: z.array(storedFailure).readonly().optional(),
})

const failures = z.object({ runs: z.number(), failed: z.number() })
const attribution = z.object({
  /**
   * `known`: the base fails in the same way. `inconclusive`: it repeats, and the runs neither blame the commit nor clear
   * it. `flaky`: the runs neither blame nor clear it, but nothing suggests that it is new: it seldom repeated, or the
   * base only probably has the same. That gives `!`, and exit code 0.
   */
  status: z.enum(['new', 'known', 'fixed', 'flaky', 'inconclusive']),
  /** The failure that `commit` and `base` count; null if they count all. */
  signature: text.nullable(),
  commit: failures,
  base: failures,
  /** The base's failure is only probably the same: neither has a stack, or one was perhaps renamed. */
  isProbable: z.literal(true).optional(),
})

/** One signature that the random case has found. */
const randomFailure = judgement.extend({
  signature: text,
  /** This and the next three fields are absent in files of earlier releases. `location` is a file and line. */
  kind: storedFailure.shape.kind.optional(),
  hasStack: z.boolean().optional(),
  member: text.nullable().optional(),
  location: text.nullable().optional(),
  /** The member's own words: a crash report, the two accesses of a race, or a logged line. */
  quote: z.array(text).readonly(),
  /** The commit's runs, apart from those that shrank a schedule. */
  found: failures,
  against: attribution.optional(),
  /** The content of `file`. */
  schedule,
  isShrunk: z.boolean(),
  file: text,
  /** The name of a run that shows it, in the check's subfolder `random`; and the path of that run's page. */
  run: text.nullable(),
  timeline: text.nullable(),
  /** Shell commands. */
  repeat: text,
  bisect: text.optional(),
})

const runsByName = z.record(text, z.number())
/** The schedules that a failure ended, that were short of CPU, that did not form or finish, and that `--budget` cut off. */
const unjudgedRuns = z.record(
  z.enum(['failed', 'cpuShortage', 'incomplete', 'outOfTime']),
  z.number(),
)
const random = z.object({
  /** The commit's finished runs, judged or not, apart from those that shrank a schedule. */
  runs: z.number(),
  /** The schedules that were drawn and started, and those of them that were judged in full. */
  schedules: z.number(),
  judged: z.number(),
  /** This and `base` are absent in files of earlier releases. */
  unjudged: unjudgedRuns.optional(),
  /** Only with a base: its finished runs, and those that were judged in full or until a failure ended them. */
  base: z.object({ runs: z.number(), usable: z.number() }).optional(),
  /** How many schedules had each kind of step, judged `views`, or set each feature. */
  exercised: runsByName,
  features: runsByName,
  /** The run-time checks that the members were built with. */
  checks: text.nullable(),
  /** Why the case has no ✓ even if it passed. */
  caveat: text.nullable(),
  /** Worst first. */
  failures: z.array(randomFailure).readonly(),
  /** The runs of both sides by their purpose. This and the next two are absent in files of earlier releases. */
  spent: z.record(z.enum(['schedules', 'failures', 'errors', 'shrinking']), z.number()).optional(),
  /** The steps of the drawn schedules that had no effect. */
  skippedSteps: z.number().optional(),
  /** The logged errors that only the commit has shown, but too seldom to be compared or listed. */
  rareErrors: z.number().optional(),
})

const caseName = z.enum([...CASE_NAMES, RANDOM])
const caseResult = judgement.extend({
  name: caseName,
  summary: text,
  /**
   * On real processes, the first run gives the result, and a failure is then repeated. Simulated runs have a `seed`
   * each. `folder` is null if nothing was recorded.
   */
  runs: z
    .array(outcome.extend({ folder: text.nullable(), seed: z.number().optional() }))
    .readonly(),
  /** The duration of the scenario in the run that gives the result. */
  durationS: z.number(),
  /** The path of the timeline page; null if the case passed or nothing was recorded. */
  timeline: text.nullable(),
  /** The shell command that runs this case on real processes. */
  repeat: text,
  /** Only if simulated: how the model differs from real processes under this case's faults. */
  approximations: z.array(text).readonly().optional(),
  /** Only with `--against`, if the case failed or was fixed. */
  against: attribution.optional(),
  /** Only in the random case, whose `runs` are empty. */
  random: random.optional(),
})

const caseNames = z.array(caseName).readonly()
const decision = z.object({
  /** `unproven`: nothing fails the check, but a failure is flaky or the cases do not reach a change. */
  outcome: z.enum(['passed', 'unproven', 'inconclusive', 'failed']),
  exitCode: z.number(),
  /** The headline, and the crash report that supports it. */
  text,
  quote: z.array(text).readonly(),
  /** The cases that fail the check, and those that leave it inconclusive. */
  failed: caseNames,
  undecided: caseNames,
})

const checkResult = z.object({
  /** Absent in files of earlier releases, which are version 1 too. */
  schemaVersion: z.literal(1, 'this swimbench reads version 1').optional(),
  id: text,
  startedAt: z.iso.datetime(),
  durationS: z.number(),
  interrupted: z.boolean(),
  implementation: z.object({ name: text, version: text.nullable() }),
  /** The shell command for the whole suite, without the seed. */
  command: text,
  seed: z.number(),
  limits,
  cases: z.array(caseResult).readonly(),
  /** Only with `--simulate`. `runs` is the number of seeds per case. */
  simulation: z
    .object({ runs: z.number(), isRepeatable: z.boolean(), notes: z.array(text).readonly() })
    .optional(),
  /** Only if the members shared a loopback interface. `leftOut`: the cases that cannot run there, if the user chose it. */
  loopback: z.object({ kind: z.enum(LOOPBACKS), leftOut: caseNames }).optional(),
  /** Only with `--against`. */
  against: z
    .object({
      name: text,
      sha: text,
      /** Why the base could not be run. Every failure then counts. */
      problem: text.optional(),
      /** What was observed, if the base was built but its cluster never formed. */
      neverStarted: text.optional(),
      /** The base's usable runs of the fixed cases. Absent if none of those was run, and in files of earlier releases. */
      usableRuns: z.number().optional(),
      /** Whether the commit declares other deadlines or exemptions than the base, whose own apply. */
      hasOtherGuarantees: z.boolean().optional(),
    })
    .optional(),
  invalidRuns: invalidRuns.optional(),
  /** The findings of the fixed cases' runs that fail no case, but deny the ✓. Absent if there were none. */
  warnings: z.array(finding).readonly().optional(),
  /** The runs in which a member exited unexpectedly, including discarded attempts. Absent if there were none. */
  exits: z.array(failedRun).readonly().optional(),
  /** Absent in files of earlier releases. */
  decision: decision.optional(),
})

export type Attribution = Readonly<z.infer<typeof attribution>>
export type Result = (typeof RESULTS)[number]
export type Judgement = Readonly<z.infer<typeof judgement>>
export type Reason = NonNullable<Judgement['reason']>
export type CaseEvent = Judgement['events'][number]
export type CaseResult = Readonly<z.infer<typeof caseResult>>
export type UnjudgedRuns = Readonly<z.infer<typeof unjudgedRuns>>
export type RandomFailure = Readonly<z.infer<typeof randomFailure>>
export type CheckDecision = Readonly<z.infer<typeof decision>>
export type CheckResult = Readonly<z.infer<typeof checkResult>>

export function parseCheck(json: string): Stored<CheckResult> {
  return parseStored(json, checkResult)
}

/** A failure that the base only probably has too is `flaky`: it does not fail the check, and it denies the ✓. */
export function storedStatusOf(
  { status, isSuspicious }: Pick<FailureBlame, 'status' | 'isSuspicious'>,
  isProbable = false,
): Attribution['status'] {
  if (status === 'new' || status === 'fixed') return status
  if (status === 'known') return isProbable ? 'flaky' : 'known'
  return isSuspicious ? 'inconclusive' : 'flaky'
}

/** Cases that are not guaranteed or not simulated do not affect the overall result, unless no case was simulated. */
export function overallResult(
  cases: readonly Pick<Judgement, 'result'>[],
): Exclude<Result, 'not-guaranteed' | 'not-simulated'> {
  const results = cases.map(({ result }) => result)
  if (results.includes('failed')) return 'failed'
  const isUntested = results.length > 0 && results.every((result) => result === 'not-simulated')
  return isUntested || results.includes('inconclusive') ? 'inconclusive' : 'passed'
}

/** `12 passed, 2 not-guaranteed` */
export function countsText(cases: readonly { readonly result: Result }[]): string {
  return RESULTS.flatMap((kind) => {
    const count = cases.filter((one) => one.result === kind).length
    return count === 0 ? [] : `${count} ${kind}`
  }).join(', ')
}
