/** The values from one attempt at a field run, and whether the run should be repeated. */

import { costValues, fieldValues } from '../../analysis/field/run-values.ts'
import { hasValues } from '../../analysis/field/standings.ts'
import { isReported } from '../../analysis/judgement/failures/failure.ts'
import { findingOf } from '../../analysis/judgement/findings/assess-run.ts'
import {
  countedFailures,
  denyingIn,
  useOfRun,
} from '../../analysis/judgement/findings/use-of-run.ts'
import { cpuShortage } from '../../analysis/metrics/cpu-shortage.ts'
import { firstRemoval } from '../../analysis/metrics/detection/member-lists.ts'
import type { FieldRun, RunKind } from '../../analysis/records/field.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { Timeline } from '../../analysis/records/timeline.ts'
import type { Attempt } from '../measurements/experiment/trial.ts'
import { publishable } from './entrants.ts'

export type Outcome = Pick<FieldRun, 'values' | 'problem'>

const EXITED = 'a member exited unexpectedly'
const REMOVED = 'a running member was removed before any fault was injected'

/** Phases that ended before a failure or a CPU shortage keep their values. */
export function outcomeOf(kind: RunKind, { record, error }: Attempt): Outcome {
  const shortage = record && shortageOf(record)
  if (error || !record)
    return { values: {}, problem: shortage ?? publishable(error?.message ?? 'no record') }
  const { timeline, marks = [], outcome, cpuDelay } = record
  if (!timeline || timeline.isTruncated)
    return { values: {}, problem: shortage ?? 'the timeline is incomplete' }
  const exit = record.faults.find((fault) => fault.kind === 'died')
  const validUntilS = Math.min(
    exit?.startedAtS ?? Number.POSITIVE_INFINITY,
    shortage === undefined ? Number.POSITIVE_INFINITY : (cpuDelay?.validUntilS ?? 0),
  )
  const validMarks = marks.filter(({ atS }) => atS < validUntilS)
  const values = fieldValues(timeline, validMarks)
  if (shortage !== undefined) return { values, problem: shortage }
  if (exit !== undefined) return { values, problem: EXITED }
  if (outcome === 'complete') {
    const survived = countedFailures(record, 'field').find(isReported)
    const noticed = survived?.signature ?? denyingIn(record, 'field')[0]?.summary
    const problem = noticed === undefined ? earlyRemovalOf(record, timeline) : publishable(noticed)
    return {
      values: kind === 'cost' ? costValues(record) : values,
      ...(problem && { problem }),
    }
  }
  const problem = findingOf(record, 'unfinished')?.message ?? `run outcome: ${outcome}`
  return { values, problem: publishable(problem) }
}

/**
 * Returns why the run should be repeated, if it should. The scenarios wait for convergence themselves, so a run with
 * any values is usable. A run that was short of CPU is repeated to measure its later phases, unless the cluster's own
 * load would cause the shortage again.
 */
export function reasonToRepeat(
  outcome: Outcome,
  record: RunRecord | undefined,
): Finding | undefined {
  const { problem: message = 'no values' } = outcome
  const mayImprove = record?.cpuDelay?.isShort && !record.cpuDelay.isOwnLoad
  if (hasValues(outcome) && !mayImprove) return undefined
  return {
    code: (record && useOfRun(record, 'field').problem?.code) ?? 'unfinished',
    message,
    advice: null,
  }
}

/** Returns the later outcome, unless it had a problem and gave fewer values than the earlier attempt. */
export function betterOf(earlier: Outcome | undefined, later: Outcome): Outcome {
  const count = ({ values }: Outcome): number => Object.keys(values).length
  return earlier && later.problem !== undefined && count(earlier) > count(later) ? earlier : later
}

/** The subject's own failure in an attempt. A repeat that succeeds must not wipe it out. */
export function failureIn({ record }: Attempt): string | undefined {
  const [failure] = record ? countedFailures(record, 'field') : []
  return failure && (failure.kind === 'exit' ? EXITED : publishable(failure.signature))
}

/** The subject's failure in a run that an earlier command stored, and that is now repeated. */
export function storedFailureIn({ problem }: Outcome): string | undefined {
  return problem?.endsWith(EXITED) ? EXITED : undefined
}

export function withEarlierFailure(outcome: Outcome, failure: string | undefined): Outcome {
  if (failure === undefined || outcome.problem?.includes(failure)) return outcome
  const problems = [outcome.problem ?? [], `in one attempt, ${failure}`]
  return { ...outcome, problem: problems.flat().join('; ') }
}

/** The phases count false positives only under their own faults. A join gives no reason to remove a member. */
function earlyRemovalOf({ faults }: RunRecord, timeline: Timeline): string | undefined {
  const startsS = faults.filter(({ kind }) => kind !== 'join').map(({ startedAtS }) => startedAtS)
  return firstRemoval(timeline, Number.NEGATIVE_INFINITY, Math.min(...startsS)) && REMOVED
}

function shortageOf(record: RunRecord): string | undefined {
  const shortage = cpuShortage(record)
  const cause = record.cpuDelay?.isOwnLoad ? ' under its own load' : ''
  return shortage === undefined ? undefined : `short of CPU${cause}: ${shortage}`
}
