/**
 * Lists the failures of a run, or of any other cluster. Every command takes them from here, and `flaws/treatments.ts` says which kinds it
 * has a use for. One failure never hides another: each signature is listed once, the worst first.
 */
import { isCrash } from '../../readers/crash-report.ts'
import { type Conduct, isRunRecord } from '../../records/conduct.ts'
import { FAILURE_KINDS, type FailureKind } from '../../records/failures.ts'
import { assessRun } from '../flaws/assess-run.ts'
import {
  type Command,
  FLAW_KINDS,
  type FlawKind,
  faultOf,
  isAbove,
  treatmentOf,
} from '../flaws/treatments.ts'
import { type Failure, failureOf, severityOf } from './failure.ts'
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
  readonly accepted?: readonly FlawKind[] | undefined
}

/** These are listed one by one. A run has at most one failure of each other kind, which its flaw describes. */
const ITEMIZED: readonly FlawKind[] = [
  'exit',
  'exit-on-stop',
  'thread-crash',
  'thread-crash-on-stop',
  'race',
  'violation',
]
const CLUSTER_KINDS = FLAW_KINDS.filter(
  (kind) =>
    faultOf(kind) === 'subject' &&
    (FAILURE_KINDS as readonly string[]).includes(kind) &&
    !ITEMIZED.includes(kind),
)

export function failuresOf(record: Conduct, command: Command, context: RunContext = {}): Failure[] {
  const { ofCase = [], stopsItself, accepted = [] } = context
  const isUsed = (kind: FailureKind | FlawKind): boolean =>
    treatmentOf(kind, command) !== 'keep' && !accepted.includes(kind as FlawKind)
  const [voiding] = assessRun(
    record,
    FLAW_KINDS.filter((kind) => isUsed(kind) && treatmentOf(kind, command) === 'void'),
  )
  const isExplained = ({ kind }: Failure): boolean =>
    voiding !== undefined && isAbove(voiding.kind, kind)
  // The member itself reports a crash, a race or a violation, so no other flaw of the run excuses one.
  const exits = exitsOf(record, stopsItself).flatMap((exit) => {
    const failure = exitFailure(exit, record.faults)
    return isCrash(exit) || exit.memory?.isCulprit || !isExplained(failure) ? [failure] : []
  })
  const observed = [
    ...ofCase,
    ...assessRun(record, CLUSTER_KINDS.filter(isUsed)).map(({ kind, signature, detail }) =>
      failureOf(kind as FailureKind, signature, { observed: detail }),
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
