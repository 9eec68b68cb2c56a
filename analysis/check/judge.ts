/** Judges one run of a case from its record. */

import { faultText } from '../formatting/fault-text.ts'
import { formatDurationShort } from '../formatting/format.ts'
import {
  type Failure,
  failureOf,
  isRelative,
  storedFailureOf,
} from '../judgement/failures/failure.ts'
import { failuresOf } from '../judgement/failures/failures-of.ts'
import { exitsOf } from '../judgement/failures/member-exits.ts'
import { describeMemoryStops, memoryShortage } from '../judgement/failures/memory-stops.ts'
import { findingOf } from '../judgement/findings/assess-run.ts'
import { exitSignature, lineSignature } from '../judgement/signatures/signature.ts'
import type { FailureKind } from '../records/failures.ts'
import type { Fault } from '../records/fault.ts'
import type { RunRecord } from '../records/run-record.ts'
import { judgementOfFailure } from './case-failure.ts'
import { keyEvents } from './events.ts'
import { type JudgedExpectation, judgeExpectations, type ViolationReason } from './expectations.ts'
import { brokenInvariant, bystanderRemoved, exited, hungAtStart } from './invariants.ts'
import type { Limits } from './limits.ts'
import type { Judgement, Reason } from './result.ts'
import { type History, MARKS } from './verdict.ts'

/** Violations of the steps that all cases share. An implementation cannot declare itself exempt from these. */
const MANDATORY_REASONS: readonly ViolationReason[] = ['not-formed', 'flood', 'unresponsive']
const NO_VIOLATION = { expected: null, exemption: null, events: [], wrongViews: [] }

export const INTERRUPTED = inconclusive('interrupted', 'interrupted before the case finished')

/** `declaredExemption` is the implementation's reason for not guaranteeing this case. */
export function judgeCase(
  record: RunRecord,
  limits: Limits,
  declaredExemption?: string,
): Judgement {
  if (record.outcome === 'interrupted') return INTERRUPTED
  const ofScript = judgeScript(record, limits, declaredExemption)
  const ofCase = ofScript.result === 'failed' ? missedIn(ofScript, record) : []
  const failures = failuresOf(record, 'check', { ofCase })
  const shown = failures.filter(({ kind }) => kind !== 'logged-error').map(storedFailureOf)
  const worst = failures.find(({ kind }) => !isRelative(kind))
  // The script's own judgement has the events and views that explain it.
  const judgement =
    worst === undefined
      ? (doubtAboutCase(record, ofScript) ?? ofScript)
      : worst.signature === ofScript.signature
        ? ofScript
        : judgementOfFailure(worst, record)
  return shown.length > 0 ? { ...judgement, shown } : judgement
}

/** What the case's invariants and expectations say, whatever the machine did meanwhile. */
function judgeScript(
  record: RunRecord,
  limits: Limits,
  declaredExemption: string | undefined,
): Judgement {
  const { timeline, marks = [], durationS, exits = [] } = record
  const exhaustion = describeMemoryStops(exits.filter(({ memory }) => memory?.isCulprit))
  if (exhaustion !== undefined) return violation(record, exited(exhaustion, durationS))
  if (timeline === undefined) return neverStarted(record)
  const history = { ...timeline, marks, endS: durationS }
  const judgement = judgeHistory(record, history, limits, declaredExemption)
  const unmatched = findingOf(record, 'pattern-unmatched')?.message
  const missedDeath = judgement.reason === 'not-detected' || judgement.reason === 'unresponsive'
  return unmatched !== undefined && missedDeath ? inconclusive('incomplete', unmatched) : judgement
}

/** An exit that the record lists is a failure already, or else it is excused. Others appear only in the timeline. */
function missedIn(judgement: Judgement, record: RunRecord): Failure[] {
  if (judgement.reason !== 'exited')
    return [missedExpectation(judgement, judgement.reason === 'flood' ? 'flood' : undefined)]
  return record.exits?.length ? [] : [{ ...missedExpectation(judgement), kind: 'exit' }]
}

export function missedExpectation(
  { signature = '', observed }: Judgement,
  kind: FailureKind = 'missed-expectation',
): Failure {
  return failureOf(kind, signature, { observed })
}

/** Why a run without a failure proves nothing. */
function doubtAboutCase(record: RunRecord, ofScript: Judgement): Judgement | undefined {
  const broken = whyBroken(record)
  if (broken !== undefined) return inconclusive('incomplete', broken)
  const shortage = findingOf(record, 'cpu-overload')?.summary ?? machineShortage(record)
  if (shortage !== undefined) return inconclusive('cpu-shortage', shortage)
  // Only an excused exit is left: the case could not go on without that member.
  return ofScript.result === 'failed' ? inconclusive('incomplete', ofScript.observed) : undefined
}

/** Describes a failure of our own instruments, or a shortage of memory that no member caused. */
export function whyBroken(record: RunRecord): string | undefined {
  return findingOf(record, 'instrument-failed')?.message ?? memoryShortage(record)
}

export function machineShortage(record: RunRecord): string | undefined {
  const shortage = findingOf(record, 'short-of-cpu')
  return shortage && `the machine was ${shortage.summary}`
}

export function inconclusive(reason: Reason, observed: string): Judgement {
  return { result: 'inconclusive', reason, observed, ...NO_VIOLATION }
}

/** Returns the reason why a violated expectation does not fail its case, or undefined if no exemption applies. */
export function exemptionFor(
  reason: ViolationReason,
  limits: Limits,
  declaredExemption: string | undefined,
): string | undefined {
  if (MANDATORY_REASONS.includes(reason)) return undefined
  if ((reason === 'not-detected' || reason === 'resurrected') && !limits.isCrashExempt)
    return undefined
  const isRetained = reason === 'leak' && limits.retentionS === null
  return (
    declaredExemption ??
    (isRetained ? 'Departed members are kept for longer than the case waits.' : undefined)
  )
}

function judgeHistory(
  record: RunRecord,
  history: History,
  limits: Limits,
  declaredExemption: string | undefined,
): Judgement {
  const startupHang = findingOf(record, 'unfinished') && hungAtStart(history)
  const invariantViolation = brokenInvariant(history, limits) ?? startupHang
  if (invariantViolation !== undefined) return violation(record, invariantViolation)
  if (history.isTruncated) {
    return inconclusive('incomplete', 'members reported more state changes than a record holds')
  }
  const expectations = judgeExpectations(history, limits)
  const violations = expectations
    .filter(({ state }) => state === 'violated')
    .map((expectation) =>
      violation(record, expectation, exemptionFor(expectation.reason, limits, declaredExemption)),
    )
  const failure = violations.find(({ result }) => result === 'failed')
  if (history.reports.length === 0 || failure?.reason === 'not-formed')
    return neverFormed(record, history, failure)
  if (failure?.reason === 'flood' || failure?.reason === 'unresponsive') return failure
  const isFinished =
    history.marks.some(({ name }) => name === MARKS.finished) &&
    expectations.every(({ state }) => state !== 'pending')
  if (failure === undefined && !isFinished) return unfinished(record)
  return (
    withoutEffect(record, declaredExemption) ??
    failure ??
    violations[0] ??
    passed(record, expectations)
  )
}

export function violation(
  record: RunRecord,
  expectation: JudgedExpectation,
  exemption?: string,
): Judgement {
  const { reason, expected, observed, pairs = [] } = expectation
  const exit = reason === 'exited' && record.timeline ? exitsOf(record)[0] : undefined
  return {
    result: exemption === undefined ? 'failed' : 'not-guaranteed',
    reason,
    expected: expected + pauseNote(record),
    observed: !exit?.lastLines.length
      ? observed
      : `${observed}: ${exit.lastLines.slice(0, 3).join(' ')}`,
    signature: signatureOf(record, expectation),
    exemption: exemption ?? null,
    events: keyEvents(record.faults, record.timeline?.reports ?? [], expectation),
    wrongViews: pairs.map(({ agent, member }) => ({ agent, member })),
  }
}

/**
 * Judges a run without a timeline. Older records list no exits, and have those of members that became ready in
 * `perAgent`. Without an exit, the cause is more likely a mistake in the start command, so the run is inconclusive.
 */
function neverStarted(record: RunRecord): Judgement {
  const cause = findingOf(record, 'not-formed')?.message
  if (cause === undefined) return unfinished(record)
  const hasExited = record.perAgent.some(({ outcome }) => outcome === 'died')
  return hasExited ? violation(record, exited(cause, 0)) : inconclusive('not-formed', cause)
}

/**
 * Judges a run whose cluster did not form. If members never discovered each other, they may be misconfigured, so the
 * result is inconclusive. If they did and then removed each other, the case fails.
 */
function neverFormed(
  record: RunRecord,
  history: History,
  failure: Judgement | undefined,
): Judgement {
  const removal = bystanderRemoved(history, Number.NEGATIVE_INFINITY)
  if (removal !== undefined) return violation(record, removal)
  const observed = `the cluster did not form: ${failure?.observed ?? 'no member reported a peer'}`
  return { ...inconclusive('not-formed', observed), wrongViews: failure?.wrongViews ?? [] }
}

/**
 * Judges a run in which a fault affected no packets. One direction of a cut may carry no traffic, so faults that overlap
 * in time count together.
 */
function withoutEffect(
  { faults }: RunRecord,
  declaredExemption: string | undefined,
): Judgement | undefined {
  const packetFaults = faults.filter(({ packets }) => packets !== undefined)
  const precedes = ({ endedAtS }: Fault, { startedAtS }: Fault) =>
    endedAtS !== null && endedAtS <= startedAtS
  const ineffectiveFault = packetFaults.find((fault) =>
    packetFaults.every(
      (other) => other.packets === 0 || precedes(fault, other) || precedes(other, fault),
    ),
  )
  if (ineffectiveFault === undefined) return undefined
  const judgement = inconclusive(
    'no-effect',
    `the fault affected no packets (${faultText(ineffectiveFault)})`,
  )
  return declaredExemption === undefined
    ? judgement
    : { ...judgement, result: 'not-guaranteed', exemption: declaredExemption }
}

/**
 * Formats the pause duration for the result, because it may have been derived from a measurement instead of declared.
 */
function pauseNote({ faults }: RunRecord): string {
  const pause = faults.find(({ kind }) => kind === 'pause')
  return pause?.endedAtS
    ? ` (pauses of ${formatDurationShort(pause.endedAtS - pause.startedAtS)})`
    : ''
}

function passed(record: RunRecord, expectations: readonly JudgedExpectation[]): Judgement {
  // The expectations specific to this case come after the first (cluster formation) and before the shared flood check.
  const sharedFrom = expectations.findIndex(({ reason }) => reason === 'flood')
  const caseExpectations = expectations.slice(1, sharedFrom)
  const lastOfEachKind = new Map(caseExpectations.map(({ reason, observed }) => [reason, observed]))
  return {
    result: 'passed',
    reason: null,
    observed: [...lastOfEachKind.values()].join('; ') + pauseNote(record),
    ...NO_VIOLATION,
  }
}

function unfinished(record: RunRecord): Judgement {
  const cause = findingOf(record, 'unfinished')?.message
  return inconclusive('incomplete', cause ?? 'the run ended before the case was decided')
}

/** Tells a failure from others. Members, deadlines and times are left out, because they differ between runs. */
function signatureOf(record: RunRecord, { reason, expected }: JudgedExpectation): string {
  const [exit] = record.exits ? exitsOf(record) : []
  return `${reason}: ${reason === 'exited' && exit ? exitSignature(exit) : lineSignature(expected.replace(/ (?:within|for) \d.*/, ''))}`
}
