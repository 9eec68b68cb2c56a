/** Judges one run of the random case from its record. Unlike a fixed case, a run can have several failures. */

import {
  type Failure,
  failureOf,
  hidesOthers,
  isCrashKind,
  isRelative,
} from '../../judgement/failures/failure.ts'
import { failuresOf } from '../../judgement/failures/failures-of.ts'
import { exitsOf } from '../../judgement/failures/member-exits.ts'
import { loggedErrors } from '../../judgement/failures/reported-failures.ts'
import type { RunFinding } from '../../judgement/findings/assess-run.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { denyingIn } from '../../judgement/findings/use-of-run.ts'
import { lineSignature } from '../../judgement/signatures/signature.ts'
import type { FailureKind } from '../../records/failures.ts'
import type { MemberError } from '../../records/member-errors.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { judgementOfFailure } from '../case-failure.ts'
import { type JudgedExpectation, judgeExpectations } from '../expectations.ts'
import { flood, hungAtStart } from '../invariants.ts'
import {
  INTERRUPTED,
  inconclusive,
  machineShortage,
  missedExpectation,
  violation,
  whyBroken,
} from '../judge.ts'
import type { Limits } from '../limits.ts'
import type { Judgement } from '../result.ts'
import { type History, MARKS } from '../verdict.ts'
import { excessAfterHealing } from './aftermath.ts'
import { healedAtS, RANDOM_MARKS } from './marks.ts'
import { misleads, type Schedule } from './schedule.ts'
import { unexplainedRemoval } from './unexplained-removal.ts'

export type JudgedRun = {
  /** Worst first. */
  readonly failures: readonly Failure[]
  /** What fails a commit only if its base lacks it: logged errors, and a CPU shortage that the members caused. */
  readonly relative?: readonly Failure[]
  /** How each of these failures fails the case, by signature. The record that this needs is not kept. */
  readonly judgements?: ReadonlyMap<string, Judgement>
  /** The signatures that appeared before healing. */
  readonly early?: readonly string[]
  /** What members logged. Empty if the schedule misleads them. */
  readonly errors: readonly MemberError[]
  /** Why the run was not judged in full. Its failures are certain all the same. */
  readonly doubt: Judgement | undefined
  /** The doubt is due to our own instruments or to a shortage of memory, so it says nothing about the subject. */
  readonly isInstrumentFailure?: boolean
  /** Describes a running member's removal without a fault. A stall of the machine can cause one, so it is no failure. */
  readonly removal?: string | undefined
  /** The run's findings that deny a ✓ without being failures. Empty if the schedule misleads the members. */
  readonly denying?: readonly RunFinding[]
  /** The kinds of step that took effect, and `views` if those were judged. */
  readonly exercised: readonly string[]
}

const ENDINGS: readonly FailureKind[] = ['exit', 'exit-on-stop', 'flood', 'growth']
/** Bursts of updates and calls may cause this much more traffic than an idle cluster is allowed. */
const LOAD_FACTOR = 5
/** Packets of this mean size are mostly the fragments or segments of fewer, large messages. */
const BULK_PACKET_BYTES = 1000

export function judgeRun(
  record: RunRecord,
  schedule: Schedule,
  limits: Limits,
  stopsItself?: RegExp,
): JudgedRun {
  const { timeline, marks = [], durationS } = record
  const history = timeline && { ...timeline, marks, endS: durationS }
  const missed = history ? missedExpectations(record, history, schedule, limits, stopsItself) : []
  const ofCase = missed.map(({ judgement, kind }) => missedExpectation(judgement, kind))
  // Members that are told falsehoods may break their contracts and log errors, but must not crash.
  const isMisled = misleads(schedule)
  const all = failuresOf(record, 'check', { ofCase, stopsItself }).filter(
    ({ kind }) => !isMisled || (kind !== 'violation' && kind !== 'logged-error'),
  )
  const judgements = all.map((failure): [string, Judgement] => {
    const details = missed.find(({ judgement }) => judgement.signature === failure.signature)
    return [failure.signature, judgementOfFailure(failure, record, details?.judgement)]
  })
  const failures = all.filter(({ kind }) => !isRelative(kind))
  const doubt = doubtAbout(record, failures)
  const names = marks.map(({ name }) => name)
  const steps = names.filter((name) => name.startsWith(RANDOM_MARKS.step))
  const hasViews =
    names.includes('recovered') &&
    doubt === undefined &&
    !failures.some(({ kind }) => isCrashKind(kind))
  const healedS = (history && healedAtS(history)) ?? Number.POSITIVE_INFINITY
  const early = all.filter(({ kind, atS }) => !isRelative(kind) && isEarly(kind, atS, healedS))
  return {
    failures,
    relative: all.filter(({ kind }) => isRelative(kind)),
    judgements: new Map(judgements),
    early: early.map(({ signature }) => signature),
    errors: isMisled ? [] : loggedErrors(record),
    doubt,
    isInstrumentFailure: whyBroken(record) !== undefined,
    removal: doubt === undefined && history ? unexplainedRemoval(history, schedule) : undefined,
    denying: isMisled ? [] : denyingIn(record, 'check'),
    exercised: [
      ...new Set(steps.map((name) => name.slice(RANDOM_MARKS.step.length))),
      ...(hasViews ? ['views'] : []),
    ],
  }
}

/** An exit before healing ends the run, so a run that was healed had its exits later. */
function isEarly(kind: FailureKind, atS: number | null, healedS: number): boolean {
  if (!Number.isFinite(healedS)) return true
  return !ENDINGS.includes(kind) && atS !== null && atS < healedS
}

/** A flood, growth or an exit explains the deadlines that are missed after it, so those are not judged. */
function missedExpectations(
  record: RunRecord,
  history: History,
  schedule: Schedule,
  limits: Limits,
  stopsItself: RegExp | undefined,
): { readonly judgement: Judgement; readonly kind: FailureKind }[] {
  const excess = floodIn(history, limits) ?? excessAfterHealing(history, schedule, limits)
  if (excess !== undefined)
    return [
      {
        judgement: violation(record, excess),
        kind: excess.reason === 'flood' ? 'flood' : 'growth',
      },
    ]
  if (exitsOf(record, stopsItself).length > 0) return []
  return missedDeadlines(record, history, limits).map((expectation) => ({
    judgement: violation(record, expectation),
    kind: 'missed-expectation',
  }))
}

/** A run's failures by signature, with the relative ones. A run that did not get to its end is one of those. */
export function failuresBySignature({
  failures,
  relative = [],
  doubt,
  isInstrumentFailure,
}: JudgedRun): Map<string, Failure> {
  const all = [...failures, ...relative]
  if (!isInstrumentFailure && (doubt?.reason === 'not-formed' || doubt?.reason === 'incomplete')) {
    const { observed } = doubt
    const cause = lineSignature(observed.split(/[:;] /, 2).join(': '))
    all.push(failureOf('incomplete', cause, { observed }))
  }
  return new Map(all.map((one) => [one.signature, one]))
}

/** How one of the run's failures fails the case. That of a run which did not get to its end is described by the doubt. */
export function judgementIn({ judgements, doubt }: JudgedRun, failure: Failure): Judgement {
  return (
    judgements?.get(failure.signature) ??
    judgementOfFailure(failure, { faults: [], durationS: 0 }, doubt)
  )
}

/** The exit, flood or growth that ended the run early. */
export function endingOf({ failures }: JudgedRun): Failure | undefined {
  return failures.find(({ kind }) => ENDINGS.includes(kind))
}

/**
 * Whether the run would have shown a failure of this kind. An early end hides all, and a shortage of CPU hides
 * deadlines. A crashed thread hides all too, because it may be the one that would have failed.
 */
export function couldShow(run: JudgedRun, kind: FailureKind): boolean {
  const { doubt, failures } = run
  if (failures.some((one) => hidesOthers(one.kind))) return false
  return doubt === undefined || (doubt.reason === 'cpu-shortage' && kind !== 'missed-expectation')
}

/** The limit of the fixed cases applies once all faults and loads have ended, but not to the transfer of a large state. */
export function floodIn(history: History, limits: Limits): JudgedExpectation | undefined {
  const healedS = healedAtS(history)
  const traffic = (history.traffic ?? [])
    .filter(({ fromS }) => fromS > (healedS ?? history.endS))
    .map(({ udp, tcp, ...sample }) => ({ ...sample, udp: withoutBulk(udp), tcp: withoutBulk(tcp) }))
  const floodPacketsPerS = LOAD_FACTOR * limits.floodPacketsPerS
  return flood({ ...history, traffic }, limits) ?? flood(history, { ...limits, floodPacketsPerS })
}

function withoutBulk<Sent extends Record<'packets' | 'bytes', number>>(sent: Sent): Sent {
  return sent.bytes > BULK_PACKET_BYTES * sent.packets ? { ...sent, packets: 0 } : sent
}

export function hasDiedSinceHealing(history: History): boolean {
  const healedS = healedAtS(history) ?? Number.POSITIVE_INFINITY
  return history.lives.some(({ exit }) => exit?.outcome === 'died' && exit.atS >= healedS)
}

/** Missed deadlines. A cluster that never formed says nothing about the schedule. */
function missedDeadlines(record: RunRecord, history: History, limits: Limits): JudgedExpectation[] {
  const healedS = healedAtS(history)
  if (healedS === undefined || history.isTruncated || findingOf(record, 'pattern-unmatched'))
    return []
  // The expectations assume that the members stay the same.
  if (hasDiedSinceHealing(history)) return []
  // A member that starts during a fault may wait for its seeds.
  const lives = history.lives.filter(({ startedAtS }) => startedAtS > healedS)
  const hang = findingOf(record, 'unfinished') && hungAtStart({ ...history, lives })
  if (hang) return [hang]
  const stuck = history.lives.find(({ exit }) => exit?.isOverdue)
  // Under a fault, a member may wait for its peers to confirm the leave.
  if (stuck?.exit && record.faults.every(({ kind }) => kind === 'leave' || kind === 'join')) {
    const expected = 'a member that is told to leave exits'
    const observed = `${stuck.member} was told to leave, and had to be killed`
    return [{ state: 'violated', reason: 'unresponsive', expected, observed, atS: stuck.exit.atS }]
  }
  return judgeExpectations(history, limits).filter(({ state }) => state === 'violated')
}

/** A shortage of CPU that comes with a flood or with growth is its symptom, and no reason to doubt the run. */
function doubtAbout(record: RunRecord, failures: readonly Failure[]): Judgement | undefined {
  if (record.outcome === 'interrupted') return INTERRUPTED
  const broken = whyBroken(record)
  if (broken !== undefined) return inconclusive('incomplete', broken)
  const shortage = machineShortage(record)
  const isSymptom = failures.some(({ kind }) => kind === 'flood' || kind === 'growth')
  if (shortage !== undefined && !isSymptom) return inconclusive('cpu-shortage', shortage)
  const names = record.marks?.map(({ name }) => name) ?? []
  if (failures.length > 0 || names.includes(MARKS.finished)) return undefined
  const cause = (findingOf(record, 'not-formed') ?? findingOf(record, 'unfinished'))?.message
  return names.includes(MARKS.affected)
    ? inconclusive('incomplete', cause ?? 'the run ended before it was decided')
    : inconclusive('not-formed', cause ?? 'the cluster did not form')
}
