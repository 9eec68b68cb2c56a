/** What every sweep must show, whatever it was asked: usable runs of each configuration, and none that failed. */

import type { Question } from '../judgement/decide.ts'
import { isCrashKind } from '../judgement/failures/failure.ts'
import { evidenceFor, usableRun } from '../records/evidence.ts'
import type { FailureCount } from '../records/failures.ts'
import { runExitCodes } from '../run/judge-run.ts'

export type SweepFacts = {
  /** The names of the configurations that have no usable run. */
  readonly unmeasured?: readonly string[]
  readonly usableRuns: number
  /** Of the configurations in which the subject failed. */
  readonly failures: readonly FailureCount[]
  /** Whether a trial failed in all its attempts, through the subject's fault or ours. */
  readonly hasLostTrial: boolean
  /** Whether usable runs had findings that deny the ✓. */
  readonly hasDoubtfulRuns?: boolean
  readonly hasMissedThreshold: boolean
  readonly isInterrupted: boolean
}

/** `lead` is what the sweep was made for. */
export function sweepQuestion(facts: SweepFacts, lead: Question = { evidence: [] }): Question {
  const { unmeasured = [], usableRuns, failures, hasLostTrial, isInterrupted } = facts
  const hasCrash = failures.some(
    ({ exited, shown = [] }) => exited > 0 || shown.some(({ kind }) => isCrashKind(kind)),
  )
  const findings = [
    failures.length > 0 && (hasCrash ? 'exit' : 'configuration-failed'),
    facts.hasMissedThreshold && 'thresholds-missed',
    facts.hasDoubtfulRuns && 'doubtful-runs',
    ...(lead.findings ?? []),
  ] as const
  // Runs that were not made are missing evidence, and no failure of the subject.
  const ofPlan = [isInterrupted && 'interrupted', hasLostTrial && 'unfinished'] as const
  return {
    evidence: [
      usableRun(usableRuns),
      ...unmeasured.map((name) => evidenceFor(`a usable run of “${name}”`, 0)),
      evidenceFor('the rest of the planned runs', !hasLostTrial && !isInterrupted),
      ...lead.evidence,
    ],
    findings,
    exitCodes: runExitCodes(
      [...ofPlan, ...findings].flatMap((code) => code || []),
      usableRuns > 0,
    ),
  }
}
