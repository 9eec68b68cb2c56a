/** One failure of the subject in one run, and how two failures relate. `failures-of.ts` lists those of a record. */

import { FAILURE_KINDS, type FailureKind, type StoredFailure } from '../../records/failures.ts'
import { declarationOf, effectOf } from '../../records/findings/finding.ts'
import { mayBeRenamed } from '../signatures/signature.ts'
import { isSameLogMessage } from '../signatures/varying-names.ts'

/** Every command works with this type. A function that also takes failures from a stored result asks only for their fields. */
export type Failure = StoredFailure & {
  /** Null if it is a failure of the cluster. */
  readonly member: string | null
  readonly observed: string
  /** The member's own words: a crash report, the two accesses of a race, or a logged line. */
  readonly quote: readonly string[]
  /** Null if the record does not say when. */
  readonly atS: number | null
}

type Observation = Pick<Failure, 'observed'> &
  Partial<Pick<Failure, 'quote' | 'atS'>> & { readonly location?: string | null }

export function failureOf(
  kind: FailureKind,
  cause: string,
  { observed, quote = [], atS = null, location = null }: Observation,
  more: Partial<Pick<Failure, 'member' | 'hasStack'>> = {},
): Failure {
  const { member = null, hasStack = false } = more
  const { label } = declarationOf(kind)
  const signature = label === undefined ? cause : `${label}: ${cause}`
  return {
    kind,
    signature,
    member,
    hasStack,
    observed,
    quote,
    atS,
    ...(location !== null && { location }),
  }
}

/** The form in which bisections store a failure: without its quote and location. */
export function identityOf({ kind, signature, hasStack }: StoredFailure): StoredFailure {
  return { kind, signature, hasStack }
}

/** The form in which results store a failure. */
export function storedFailureOf(failure: Failure): StoredFailure {
  const { quote, location } = failure
  return {
    ...identityOf(failure),
    ...(quote.length > 0 && { quote }),
    ...(location !== undefined && { location }),
  }
}

/** The signature without its label, as comparisons and their bisections store it. */
export function causeOf({ kind, signature }: Pick<StoredFailure, 'kind' | 'signature'>): string {
  const { label } = declarationOf(kind)
  return label === undefined ? signature : signature.slice(`${label}: `.length)
}

export function hidesOthers(kind: FailureKind): boolean {
  return declarationOf(kind).hidesOthers === true
}

export function isCrashKind(kind: FailureKind): boolean {
  return declarationOf(kind).isCrash === true
}

export function isReported({ kind }: Pick<StoredFailure, 'kind'>): boolean {
  return declarationOf(kind).isReported === true
}

/** Whether it is ordinary under faults, so that it means something only if the base lacks it. */
export function isRelative(kind: FailureKind): boolean {
  return effectOf(kind, 'check') === 'weigh'
}

/** 0 is the worst. */
export function severityOf(kind: FailureKind): number {
  return FAILURE_KINDS.indexOf(kind)
}

/** Whether different bugs may have this signature: it is a crash, and no stack says where. */
export function isAmbiguous({ kind, hasStack }: StoredFailure): boolean {
  return isCrashKind(kind) && !hasStack
}

/**
 * Two crashes without a stack may be different bugs with one message or signal. Two with similar signatures may be one
 * bug before and after a rename. Both are `probably-same`, which excuses a commit but does not clear it.
 */
export function likenessOf(
  one: StoredFailure,
  other: StoredFailure,
): 'same' | 'probably-same' | 'different' {
  if (one.signature === other.signature)
    return isAmbiguous(one) || isAmbiguous(other) ? 'probably-same' : 'same'
  if (one.kind === 'logged-error' && other.kind === 'logged-error')
    return isSameLogMessage(one.signature, other.signature) ? 'same' : 'different'
  const isComparable = isCrashKind(one.kind)
    ? isCrashKind(other.kind)
    : one.kind === other.kind && (one.kind === 'race' || one.kind === 'violation')
  const isRenamed =
    isComparable && mayBeRenamed(causeOf(one), causeOf(other), one.kind === 'violation')
  return isRenamed ? 'probably-same' : 'different'
}

/** Whether a schedule or a bisection that stores this signature, with or without its label, means this failure. */
export function answersTo(failure: StoredFailure, stored: string): boolean {
  const isStored = (name: string): boolean =>
    name === stored || (failure.kind === 'logged-error' && isSameLogMessage(name, stored))
  return isStored(failure.signature) || isStored(causeOf(failure))
}
