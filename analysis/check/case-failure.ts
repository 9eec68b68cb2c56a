/** Presents a failure as the judgement of a conformance case. */
import type { Failure } from '../judgement/failures/failure.ts'
import type { FailureKind } from '../records/failures.ts'
import type { RunRecord } from '../records/run-record.ts'
import { keyEvents } from './events.ts'
import { NO_EXITS } from './invariants.ts'
import type { Judgement, Reason } from './result.ts'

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
export function judgementOfFailure(
  { kind, signature, observed, atS }: Failure,
  { faults, timeline, durationS }: Pick<RunRecord, 'faults' | 'timeline' | 'durationS'>,
  details?: Judgement,
): Judgement {
  if (details !== undefined) return { ...details, result: 'failed', signature }
  const [reason = null, expected = null] = EXPECTED[kind] ?? []
  const isTimeless = kind === 'logged-error' || kind === 'cpu-overload'
  return {
    result: 'failed',
    reason,
    signature,
    expected,
    observed,
    exemption: null,
    events: isTimeless ? [] : keyEvents(faults, timeline?.reports ?? [], { atS: atS ?? durationS }),
    wrongViews: [],
  }
}
