/** Presents a failure as the judgement of a conformance case. */
import type { Failure } from '../judgement/failures/failure.ts'
import type { FailureIdentity, FailureKind } from '../records/failures.ts'
import type { RunRecord } from '../records/run-record.ts'
import { keyEvents } from './events.ts'
import { NO_EXITS } from './invariants.ts'
import type { Judgement, Reason } from './result.ts'

export type CaseFailure = Judgement &
  FailureIdentity &
  Pick<Failure, 'member'> &
  Pick<Failure['evidence'], 'quote' | 'location'>

/** The stored reason and the expectation of each kind that needs no deadline. No exemption covers these. */
const EXPECTED: Partial<Record<FailureKind, readonly [Reason, string]>> = {
  exit: ['exited', NO_EXITS],
  'exit-on-stop': ['exited', NO_EXITS],
  'thread-crash': ['crashed', 'no thread of a member crashes'],
  'thread-crash-on-stop': ['crashed', 'no thread of a member crashes'],
  race: ['race', 'no data race'],
  violation: ['violation', 'every API call keeps its documented contract'],
  'cpu-overload': ['cpu-shortage', 'members overload the machine no more often than on the base'],
  'logged-error': ['new-error', 'members log no error that the base does not'],
}

/** `details` are those of a missed expectation, or of a run that did not get to its end. */
export function caseFailureOf(
  { kind, signature, hasStack, member, evidence, formerSignatures }: Failure,
  { faults, timeline, durationS }: Pick<RunRecord, 'faults' | 'timeline' | 'durationS'>,
  details?: Judgement,
): CaseFailure {
  const { observed, quote, location, atS } = evidence
  const [reason = null, expected = null] = EXPECTED[kind] ?? []
  const isTimeless = kind === 'logged-error' || kind === 'cpu-overload'
  return {
    reason,
    expected,
    observed,
    exemption: null,
    events: isTimeless ? [] : keyEvents(faults, timeline?.reports ?? [], { atS: atS ?? durationS }),
    wrongViews: [],
    ...details,
    result: 'failed',
    kind,
    signature,
    hasStack,
    member,
    quote,
    location,
    ...(formerSignatures && { formerSignatures }),
  }
}

export function withoutQuote(failure: CaseFailure): Judgement {
  const { result, reason, signature, expected, observed, exemption, events, wrongViews } = failure
  return { result, reason, signature, expected, observed, exemption, events, wrongViews }
}
