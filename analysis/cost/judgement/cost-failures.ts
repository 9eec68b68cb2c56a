/** Decides which failures of cost runs count against the subject. Valgrind is blamed only on proof. */

import { failedRunOf, whyVoid } from '../../judgement/failures/conduct.ts'
import type { FailureCounts } from '../../judgement/failures/failed-runs.ts'
import type { Failure } from '../../judgement/failures/failure.ts'
import { isReported } from '../../judgement/failures/failure.ts'
import { countFailures, describeFailure } from '../../judgement/failures/run-failures.ts'
import { commonFindings } from '../../judgement/findings/common-findings.ts'
import { denyingIn } from '../../judgement/findings/use-of-run.ts'
import { reportOf } from '../../readers/crash-report.ts'
import type { SideFinding } from '../../records/comparison.ts'
import type { Conduct } from '../../records/conduct.ts'
import {
  COST_PHASES,
  type CostMeasurement,
  type CostPhaseName,
  type CostRun,
} from '../../records/cost.ts'
import type { FailedRun } from '../../records/failures.ts'
import { effectOf } from '../../records/findings/finding.ts'
import { fisherP } from '../../statistics/fisher.ts'

type AllRuns = Pick<CostMeasurement, 'runs' | 'explainingRuns' | 'soakRuns'>

/** How a cost run ended. */
export type CostRunOutcome = {
  readonly conduct: Conduct
  /** The work that the member left undone. */
  readonly undone?: Failure | undefined
  /** The error with which one of our instruments ended the run. */
  readonly breakdown?: string | undefined
  /** The address of the member that is measured. */
  readonly measured?: string | undefined
}

/**
 * Valgrind is the cause if failures are this unlikely to fall on the counted runs alone by chance. Six clean runs without
 * it excuse a failure in every counted run, and never a failure in one of three.
 */
const CHANCE_MAX = 0.04

/** Under Valgrind a member may fall behind, or meet an instruction that Valgrind does not know. Its copies run without it. */
export function judgeOutcome(
  { name, isCounted }: Pick<CostRun, 'name' | 'isCounted'>,
  { conduct, undone, breakdown, measured = '' }: CostRunOutcome,
): Pick<CostRun, 'failure' | 'undecided' | 'spoiledBy'> {
  const ofCluster = whyVoid(conduct)
  const failure = failedRunOf(name, conduct, undone && ofCluster === undefined ? [undone] : [])
  const spoiledBy = ofCluster ?? breakdown
  if (failure === undefined) return spoiledBy === undefined ? {} : { spoiledBy }
  const { exits, shown = [] } = failure
  const isCertain =
    shown.some(isReported) ||
    exits.some((exit) => reportOf(exit)?.isFatal) ||
    exits[0]?.members.includes(measured) === false
  return isCounted && !isCertain ? { undecided: failure } : { failure }
}

/** The findings of a cost run that deny a ✓ without being failures, in their stored form. */
export function warningsOfRun({ conduct }: CostRunOutcome): Pick<CostRun, 'warnings'> {
  const warnings = denyingIn(conduct, 'compare').map(({ code, message, advice }) => ({
    code,
    message,
    advice,
  }))
  return warnings.length === 0 ? {} : { warnings }
}

export function findingsOfRuns(runs: readonly CostRun[]): SideFinding[] {
  return (['base', 'candidate'] as const).flatMap((side) => {
    const ofSide = runs.filter((run) => run.side === side).map(({ warnings = [] }) => warnings)
    return commonFindings(ofSide, `the ${side}'s`)
  })
}

/** Whether the member only left work undone. It has then neither exited nor reported a fault of its own. */
export function hasOnlyLeftWork({ failure, undecided }: ReturnType<typeof judgeOutcome>): boolean {
  const { exits, shown = [] } = failure ?? undecided ?? {}
  return exits?.length === 0 && !shown.some(isReported)
}

/** As in any comparison, a member that froze, lost a thread or kept a wrong list has not done the work that its values claim. */
export function keepsValues({
  failure,
  undecided,
  spoiledBy,
}: ReturnType<typeof judgeOutcome>): boolean {
  const { shown = [] } = failure ?? undecided ?? {}
  return spoiledBy === undefined && shown.every(({ kind }) => effectOf(kind, 'compare') !== 'fail')
}

/** Soaks, and the runs that explain a change, count only if one of them failed, as untimed trials do. */
export function failureCountsOf({
  runs,
  explainingRuns = [],
  soakRuns = [],
}: AllRuns): FailureCounts {
  const further = [explainingRuns, soakRuns].filter((some) => some.some(({ failure }) => failure))
  const all = [...runs, ...further.flat()]
  const countOf = (side: CostRun['side']) => {
    const ofSide = all.filter((run) => run.side === side && run.spoiledBy === undefined)
    return countFailures(
      ofSide
        .filter(({ undecided }) => undecided === undefined || isConfirmed(undecided, ofSide))
        .map(({ failure, undecided }) => failure ?? undecided),
    )
  }
  return { base: countOf('base'), candidate: countOf('candidate') }
}

/** The runs that failed under Valgrind, although it is not proven to be the cause, and no run without it has failed so. */
export function undecidedRuns(runs: readonly CostRun[]): CostRun[] {
  return (['candidate', 'base'] as const).flatMap((side) => {
    const ofSide = runs.filter((run) => run.side === side && run.spoiledBy === undefined)
    const open = ofSide.filter(({ undecided }) => undecided && !isConfirmed(undecided, ofSide))
    const plain = ofSide.filter(({ isCounted }) => !isCounted)
    if (open.length === 0 || plain.length === 0) return open
    // A verdict claims nothing about the base's health, so its repeats need only pass.
    if (side === 'base') return []
    const counted = { runs: ofSide.length - plain.length, failed: open.length }
    return fisherP(counted, { runs: plain.length, failed: 0 }) <= CHANCE_MAX ? [] : open
  })
}

/** Even if it takes Valgrind to show a failure, the commit has a part in it unless the base fails in the same way. */
export function onlyUnderValgrind({ runs, explainingRuns = [] }: AllRuns): SideFinding[] {
  const all = [...runs, ...explainingRuns]
  const isOnBase = ({ signature }: FailedRun): boolean =>
    all.some((run) => run.side === 'base' && run.undecided?.signature === signature)
  const open = [...undecidedRuns(runs), ...undecidedRuns(explainingRuns)]
  const ofCandidate = all.filter(({ side }) => side === 'candidate')
  const own = ofCandidate
    .filter((run) => !open.includes(run))
    .flatMap(({ undecided }) => undecided ?? [])
    .find((failure) => !isOnBase(failure) && !isConfirmed(failure, ofCandidate))
  if (own === undefined) return []
  const message = `under Valgrind, but not without it, ${describeFailure(own, 'the candidate')}`
  return [{ code: 'cost-undecided', message, advice: null }]
}

/** With Valgrind's own words, if it had any. */
export function describeUndecided({ side, undecided, valgrindSaid }: CostRun): string | undefined {
  const quote = valgrindSaid === undefined ? '' : ` (Valgrind said: ${valgrindSaid})`
  return undecided && `${describeFailure(undecided, `the ${side}`)}${quote}`
}

/** The first phase that most of the base's runs without Valgrind do not get beyond, unless it is the first of all. */
export function unachievedByBase(runs: readonly CostRun[]): CostMeasurement['unachieved'] {
  const ofBase = runs.filter(
    (run) => run.side === 'base' && !run.isCounted && run.spoiledBy === undefined,
  )
  const undone = ofBase.filter(({ undoneIn }) => undoneIn !== undefined)
  const phase = COST_PHASES.find((name) => undone.some(({ undoneIn }) => undoneIn === name))
  if (phase === undefined || phase === COST_PHASES[0] || 2 * undone.length <= ofBase.length)
    return undefined
  const { symptom = 'failed' } = undone.find(({ undoneIn }) => undoneIn === phase)?.failure ?? {}
  return { phase, symptom }
}

/** Work that the base does not achieve is not asked of either side. */
export function excusedFrom(phase: CostPhaseName, run: CostRun): CostRun {
  const { failure, undecided, ...rest } = run
  const isExcused =
    run.undoneIn !== undefined && COST_PHASES.indexOf(run.undoneIn) >= COST_PHASES.indexOf(phase)
  return isExcused ? { ...rest, excused: failure ?? undecided } : run
}

function isConfirmed({ signature }: FailedRun, ofSide: readonly CostRun[]): boolean {
  return ofSide.some(({ failure }) => failure !== undefined && failure.signature === signature)
}
