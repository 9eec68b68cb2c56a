/** Applies the effects of a run's findings in a command: may its values be used, and did the subject fail? */

import type { Conduct } from '../../records/conduct.ts'
import type { FailedRun, StoredFailure } from '../../records/failures.ts'
import type { Command, TrialEffect } from '../../records/findings/declaration.ts'
import {
  declarationOf,
  effectOf,
  FINDING_KINDS,
  type FindingKind,
  kindsWith,
} from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { causeOf, type Failure, storedFailureOf } from '../failures/failure.ts'
import { failuresOf } from '../failures/failures-of.ts'
import { exitsOf } from '../failures/member-exits.ts'
import { assessRun, findingOf, type RunFinding } from './assess-run.ts'

export type RunUse = {
  /** The finding because of which the run's values may not be used. */
  readonly problem: RunFinding | undefined
  /** What counts against the subject. */
  readonly failure: FailedRun | undefined
}

const UNUSABLE: readonly TrialEffect[] = ['fail', 'discard', 'void']
const EFFECTIVE: readonly TrialEffect[] = [...UNUSABLE, 'count', 'weigh', 'deny']

/** Failures that only a run of full length can show, and only if its conditions were valid. */
export const FULL_RUN_FAILURES = FINDING_KINDS.filter(
  (kind) =>
    kind === 'crashes-missed' ||
    kind === 'not-recovered' ||
    declarationOf(kind).countedAs === 'updates',
)

/** `accepted` kinds are ignored, such as a CPU shortage that both sides of a comparison shared. */
export function useOfRun(
  record: RunRecord,
  command: Command,
  accepted: readonly FindingKind[] = [],
): RunUse {
  const findings = standingFindings(record, command, accepted)
  return {
    problem: findings.find(({ code }) => UNUSABLE.includes(effectOf(code, command))),
    failure: storedFailedRun(
      record.id,
      record,
      countedFailures(record, command, accepted),
      findings,
    ),
  }
}

/** The findings that have an effect in a command, up to the first that voids the run. */
export function standingFindings(
  record: Conduct,
  command: Command,
  accepted: readonly FindingKind[] = [],
): RunFinding[] {
  const kinds = kindsWith(command, ...EFFECTIVE).filter((kind) => !accepted.includes(kind))
  return upToVoiding(assessRun(record, kinds), command)
}

function upToVoiding(findings: RunFinding[], command: Command): RunFinding[] {
  const voidAt = findings.findIndex(({ code }) => effectOf(code, command) === 'void')
  return voidAt < 0 ? findings : findings.slice(0, voidAt + 1)
}

/** The findings that deny the command's result a ✓, and nothing else. */
export function denyingIn(record: Conduct, command: Command): RunFinding[] {
  const kinds = kindsWith(command, 'deny', 'void')
  return upToVoiding(assessRun(record, kinds), command).filter(
    ({ code }) => effectOf(code, command) === 'deny',
  )
}

/** The failures that count against the subject in this command, worst first. */
export function countedFailures(
  conduct: Conduct,
  command: Command,
  accepted: readonly FindingKind[] = [],
): Failure[] {
  return failuresOf(conduct, command, { accepted }).filter(({ kind }) =>
    ['fail', 'count'].includes(effectOf(kind, command)),
  )
}

/** The worst failure describes the run. `findings` are the standing ones. */
export function storedFailedRun(
  run: string,
  record: Conduct,
  failures: readonly Failure[],
  findings: readonly RunFinding[],
): FailedRun | undefined {
  const notFormed = findings.find(({ code }) => code === 'not-formed')
  // Many crashes have no message, so their time must tell a commit that never starts from one that fails later.
  const shown = failures.map((one) =>
    notFormed && one.kind === 'exit' ? atTheStart(storedFailureOf(one)) : storedFailureOf(one),
  )
  const [worst] = shown
  if (worst === undefined) return undefined
  const { kind } = worst
  const common = {
    run,
    nodes: record.config.nodes,
    exits: exitsOf(record),
    isAtStart: notFormed !== undefined,
    signature: causeOf(worst),
    shown,
  }
  if (kind === 'exit' || kind === 'exit-on-stop')
    return { name: 'exit', ...common, advice: notFormed?.advice ?? null }
  // A failure that only its caller saw, such as undone work, is not in the record. Its signature is then its predicate.
  const { countedAs: name = 'convergence', predicate: symptom = common.signature } =
    declarationOf(kind)
  const { message: detail = failures[0]?.observed, advice = null } = findingOf(record, kind) ?? {}
  return { name, ...common, symptom, detail, advice }
}

function atTheStart(failure: StoredFailure): StoredFailure {
  return { ...failure, signature: `${failure.signature} at the start` }
}
