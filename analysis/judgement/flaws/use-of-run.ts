/** Applies a command's column of the treatment table to a run: may its values be used, and did the subject fail? */
import type { Conduct } from '../../records/conduct.ts'
import type { InvalidRuns } from '../../records/cpu-delay.ts'
import type { FailureKind, RunFailure, ShownFailure } from '../../records/failures.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { causeOf, type Failure, shownOf } from '../failures/failure.ts'
import { failuresOf } from '../failures/failures-of.ts'
import { exitsOf } from '../failures/member-exits.ts'
import { assessRun, type Flaw } from './assess-run.ts'
import { type Command, FLAW_KINDS, type FlawKind, treatmentOf } from './treatments.ts'

/**
 * A `failed` run did not reach its end, or lost a member that exited or hung. The other kinds are invalid: they ran
 * under the wrong conditions.
 */
export type RunProblem = { readonly kind: keyof InvalidRuns | 'failed'; readonly message: string }

export type RunUse = {
  /** Why the run's values may not be used. */
  readonly problem: RunProblem | undefined
  /** What counts against the subject. */
  readonly failure: RunFailure | undefined
  /** The flaws that deny the result a ✓, and nothing else. */
  readonly notes: readonly Flaw[]
}

const INVALID: Partial<Record<FlawKind, RunProblem['kind']>> = {
  'short-of-cpu': 'cpuShortage',
  'not-converged': 'notConverged',
}

/** The stored name and the predicate of each failure other than an exit. */
const FAILURES: Partial<Record<FlawKind | FailureKind, readonly [RunFailure['name'], string]>> = {
  'not-formed': ['convergence', 'did not start'],
  'not-converged': ['convergence', 'failed to converge'],
  'peers-unknown': ['convergence', 'lost track of its peers'],
  overwhelmed: ['convergence', 'was overwhelmed'],
  hung: ['convergence', 'hung'],
  'probes-unanswered': ['convergence', 'left probes unanswered'],
  'wrong-member-list': ['convergence', 'kept a wrong member list'],
  'fell-apart': ['convergence', 'fell apart'],
  'thread-crash': ['convergence', 'had a thread crash'],
  'thread-crash-on-stop': ['convergence', 'had a thread crash when told to stop'],
  race: ['convergence', 'had a data race'],
  violation: ['convergence', 'had a violation'],
  'crashes-missed': ['convergence', 'missed a crash'],
  'not-recovered': ['convergence', 'did not recover'],
  saturated: ['updates', 'saturated'],
  'updates-damaged': ['updates', 'damaged its updates'],
  'updates-unknown': ['updates', 'reported unknown updates'],
  'updates-repeated': ['updates', 'repeated its updates'],
  backlog: ['updates', 'fell behind its updates'],
}

/** Flaws that only a run of full length can show, and only if its conditions were valid. */
export const FULL_RUN_FAILURES = FLAW_KINDS.filter(
  (kind) =>
    kind === 'crashes-missed' || kind === 'not-recovered' || FAILURES[kind]?.[0] === 'updates',
)

/** `accepted` kinds are ignored, such as a CPU shortage that both sides of a comparison shared. */
export function useOfRun(
  record: RunRecord,
  command: Command,
  accepted: readonly FlawKind[] = [],
): RunUse {
  const flaws = standingFlaws(record, command, accepted)
  const treated = (...treatments: string[]): Flaw[] =>
    flaws.filter(({ kind }) => treatments.includes(treatmentOf(kind, command)))
  const [unusable] = treated('fail', 'discard', 'void')
  const counted = countedFailures(record, command, accepted)
  return {
    problem: unusable && { kind: INVALID[unusable.kind] ?? 'failed', message: unusable.detail },
    failure: storedFailure(record.id, record, counted, flaws),
    notes: treated('note'),
  }
}

/** The flaws that matter to a command, up to the first that voids the run. */
export function standingFlaws(
  record: Conduct,
  command: Command,
  accepted: readonly FlawKind[] = [],
): Flaw[] {
  const flaws = assessRun(
    record,
    FLAW_KINDS.filter((kind) => treatmentOf(kind, command) !== 'keep' && !accepted.includes(kind)),
  )
  const voidAt = flaws.findIndex(({ kind }) => treatmentOf(kind, command) === 'void')
  return voidAt < 0 ? flaws : flaws.slice(0, voidAt + 1)
}

/** The failures that count against the subject in this command, worst first. */
export function countedFailures(
  conduct: Conduct,
  command: Command,
  accepted: readonly FlawKind[] = [],
): Failure[] {
  return failuresOf(conduct, command, { accepted }).filter(({ kind }) =>
    ['fail', 'count'].includes(treatmentOf(kind, command)),
  )
}

/** The worst failure describes the run. `flaws` are the standing ones. */
export function storedFailure(
  run: string,
  record: Conduct,
  failures: readonly Failure[],
  flaws: readonly Flaw[],
): RunFailure | undefined {
  const notFormed = flaws.find(({ kind }) => kind === 'not-formed')
  // Many crashes have no message, so their time must tell a commit that never starts from one that fails later.
  const shown = failures.map((one) =>
    notFormed && one.kind === 'exit' ? atTheStart(shownOf(one)) : shownOf(one),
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
  // A failure that only its caller saw, such as undone work, has no flaw. Its signature is then its predicate.
  const [name, symptom] = FAILURES[kind] ?? ['convergence', common.signature]
  const flaw = assessRun(
    record,
    FLAW_KINDS.filter((one) => one === kind),
  )[0]
  const { detail = failures[0]?.evidence.observed, advice = null } = flaw ?? {}
  return { name, ...common, symptom, detail, advice }
}

function atTheStart(failure: ShownFailure): ShownFailure {
  const { signature, formerSignatures } = failure
  const timed = (name: string): string => `${name} at the start`
  const former = formerSignatures && { formerSignatures: formerSignatures.map(timed) }
  return { ...failure, signature: timed(signature), ...former }
}
