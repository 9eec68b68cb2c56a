/**
 * Lists the failures of a run, or of any other cluster. Every command takes them from here, and the declarations say which kinds it
 * has a use for. One failure never hides another: each signature is listed once, the worst first.
 */

import { isCrash } from '../../readers/crash-report.ts'
import { type Conduct, isRunRecord } from '../../records/conduct.ts'
import { FAILURE_KINDS, type FailureKind } from '../../records/failures.ts'
import type { Command } from '../../records/findings/declaration.ts'
import {
  effectOf,
  FINDING_KINDS,
  type FindingKind,
  kindsWith,
} from '../../records/findings/finding.ts'
import { assessRun } from '../findings/assess-run.ts'
import { type Failure, failureOf, isCrashKind, isReported, severityOf } from './failure.ts'
import { exitsOf } from './member-exits.ts'
import {
  errorFailure,
  exitFailure,
  loggedErrors,
  threadFailure,
  violationFailure,
} from './reported-failures.ts'

/** What a caller knows about a run beyond its record. */
export type RunContext = {
  /** The floods and missed expectations of a conformance case. They depend on the subject's deadlines. */
  readonly ofCase?: readonly Failure[] | undefined
  /** The adapter's pattern for the last output of a member that exits by design. */
  readonly stopsItself?: RegExp | undefined
  /** Kinds to ignore, such as a CPU shortage that both sides of a comparison shared. */
  readonly accepted?: readonly FindingKind[] | undefined
}

/** Crashes and reports are listed one by one. A run has at most one failure of each other kind, which its finding describes. */
const CLUSTER_KINDS = FAILURE_KINDS.filter((kind) => !isCrashKind(kind) && !isReported({ kind }))

export function failuresOf(record: Conduct, command: Command, context: RunContext = {}): Failure[] {
  const { ofCase = [], stopsItself, accepted = [] } = context
  const isUsed = (kind: FindingKind): boolean =>
    !['none', 'deny'].includes(effectOf(kind, command)) && !accepted.includes(kind)
  const [voiding] = assessRun(record, kindsWith(command, 'void').filter(isUsed))
  const isExplained = ({ kind }: Failure): boolean =>
    voiding !== undefined && FINDING_KINDS.indexOf(voiding.code) < FINDING_KINDS.indexOf(kind)
  // The member itself reports a crash, a race or a violation, so no other finding of the run excuses one.
  const exits = exitsOf(record, stopsItself).flatMap((exit) => {
    const failure = exitFailure(exit, record.faults)
    return isCrash(exit) || exit.memory?.isCulprit || !isExplained(failure) ? [failure] : []
  })
  const observed = [
    ...ofCase,
    ...assessRun(record, CLUSTER_KINDS.filter(isUsed)).map(({ code, signature, message }) =>
      failureOf(code as FailureKind, signature, { observed: message }),
    ),
    ...(isUsed('logged-error') && isRunRecord(record)
      ? loggedErrors(record).map(errorFailure)
      : []),
  ]
  const failures = [
    ...exits,
    ...(record.crashes ?? []).map(threadFailure),
    ...(record.violations ?? []).map(violationFailure),
    ...observed.filter((failure) => !isExplained(failure)),
  ]
    .filter(({ kind }) => isUsed(kind))
    .sort((a, b) => severityOf(a.kind) - severityOf(b.kind))
  return [...Map.groupBy(failures, ({ signature }) => signature).values()].flatMap(
    ([first]) => first ?? [],
  )
}
