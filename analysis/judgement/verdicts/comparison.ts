/**
 * Decides a comparison. `settle` gives the verdict from the statistics, the failed runs and the flaws. `rule` gives the
 * mark and the exit codes from that result alone. Reports and commands read the stored decision, and judge nothing.
 */
import { formatPercent } from '../../formatting/format.ts'
import {
  type Change,
  type Comparison,
  type ComparisonFlaw,
  type Decision,
  SAME_PROGRAM,
  type Verdict,
} from '../../records/comparison.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'
import {
  blamedSide,
  type FailureCounts,
  failuresText,
  isSuspected,
} from '../failures/failed-runs.ts'
import { failureName, neverStarts } from '../failures/run-failures.ts'

export type ComparisonEvidence = {
  readonly failures?: FailureCounts | undefined
  readonly flaws?: readonly ComparisonFlaw[] | undefined
  /** Why too few valid runs were left, if that is the case. */
  readonly shortfall?: string | undefined
}

type Settled = Pick<Comparison, 'verdict' | 'reason' | 'changes' | 'failures' | 'flaws'>

/** If the candidate lacks updates in this share of its runs, and the base fails too, the measurement has failed. */
const OVERLOADED_SHARE = 0.25

export const VERDICT_MARKS: Readonly<Record<Verdict, Decision['mark']>> = {
  regression: 'bad',
  improvement: 'good',
  equivalent: 'good',
  inconclusive: 'attention',
}

/** `timings` compares the valid runs. */
export function settle<T extends Settled>(timings: T, evidence: ComparisonEvidence): T & Settled {
  const { failures, flaws = [], shortfall } = evidence
  const isUnmeasured = flaws.some((flaw) => flaw.isUnmeasured) && timings.verdict !== 'regression'
  // Whatever differs between two runs of one program is not the commit's doing.
  if (flaws.some(({ kind }) => kind === SAME_PROGRAM))
    return { ...timings, verdict: 'inconclusive', changes: [], flaws }
  const verdict = isUnmeasured ? 'inconclusive' : timings.verdict
  const reason = timings.verdict === 'inconclusive' ? shortfall : undefined
  const comparison = {
    ...timings,
    verdict,
    ...(reason && { reason }),
    ...(flaws.length > 0 && { flaws }),
  }
  const hasFailures = failures !== undefined && failures.base.failed + failures.candidate.failed > 0
  return hasFailures ? (withFailures(comparison, failures) as T & Settled) : comparison
}

/**
 * A blamed candidate is a regression, whatever its timings. A suspected candidate is neither equivalent nor an
 * improvement. Sides that did not carry their updates are never equivalent. If only the base did not, and the timings
 * are no worse, the candidate is an improvement.
 */
function withFailures({ reason, ...timings }: Settled, counts: FailureCounts): Settled {
  const { base, candidate } = counts
  const { verdict } = timings
  const side = blamedSide(counts)
  const isOverloaded =
    (candidate.undelivered ?? 0) >= OVERLOADED_SHARE * candidate.runs && verdict !== 'regression'
  const areBothBroken = (!!reason || isOverloaded) && base.failed > 0 && candidate.failed > 0
  const failures = { ...counts, blamed: side ?? (areBothBroken ? ('both' as const) : null) }
  // A candidate that does not do its work saves nothing by it.
  const others = (timings.changes ?? []).filter(
    (one) => side !== 'candidate' || one.verdict !== 'improvement',
  )
  const changes = [...(side ? [changeOf(counts, side)] : []), ...others]
  const judged = { ...timings, failures, changes }
  if (side === 'candidate' || verdict === 'regression') return { ...judged, verdict: 'regression' }
  const isRepaired = side === 'base' && failureName(base) === 'updates' && candidate.failed === 0
  if (isRepaired && verdict !== 'inconclusive') return { ...judged, verdict: 'improvement' }
  const failsAlways = [base, candidate].some(
    ({ runs, failed, example }) => failed === runs && !example?.exits[0]?.isOnStop,
  )
  const lacksUpdates = !!candidate.undelivered || (!!base.undelivered && verdict === 'equivalent')
  const isOpen = !!reason || failsAlways || lacksUpdates || isSuspected(counts)
  return isOpen ? { ...judged, verdict: 'inconclusive', reason: failuresText(failures) } : judged
}

function changeOf(counts: FailureCounts, side: 'base' | 'candidate'): Change {
  return {
    kind: 'failure',
    name: failureName(counts[side]),
    base: counts.base.failed / counts.base.runs,
    candidate: counts.candidate.failed / counts.candidate.runs,
    unit: 'share',
    verdict: side === 'candidate' ? 'regression' : 'improvement',
  }
}

/** The stored flaws, and missed deliveries: a candidate that missed any gets no ✓, even if the base missed as many. */
export function flawsOf({ flaws = [], metrics = [] }: Comparison): readonly ComparisonFlaw[] {
  const { baseLevel, candidateLevel } = metrics.find((one) => one.metric === 'updates.missed') ?? {}
  if (!candidateLevel) return flaws
  const [base, candidate] = [baseLevel, candidateLevel].map(formatPercent)
  const message = `the candidate missed ${candidate} of deliveries, and the base ${base}`
  return [...flaws, { kind: 'updates-missed', message, advice: null }]
}

/** A ✓ needs a conclusive verdict, no failed run, no flaw and no other regression. It passes every gate. */
export function rule(comparison: Comparison): Omit<Decision, 'sentence'> {
  const { verdict, failures, changes = [] } = comparison
  const counts = failures ? [failures.base, failures.candidate] : []
  const isWorse = [{ verdict }, ...changes].some((one) => one.verdict === 'regression')
  const isVoid = comparison.flaws?.some(({ kind }) => kind === SAME_PROGRAM) === true
  const hasFailed = failures?.blamed === 'both' || isVoid
  const isClean = failures === undefined && flawsOf(comparison).length === 0 && !isWorse
  const isUnstartable = counts.some(neverStarts)
  const ofGate = isUnstartable || hasFailed ? EXIT_CODES.error : EXIT_CODES.passed
  const hasExits = counts.some(({ exited }) => exited > 0)
  // A blamed candidate has no timing verdict either, so it fails every gate.
  const isUndecided = verdict === 'inconclusive' || failures?.blamed === 'candidate'
  const mark = hasFailed ? 'bad' : VERDICT_MARKS[verdict]
  return {
    mark: mark === 'good' && !isClean ? 'attention' : mark,
    exitCodes: {
      none: isUnstartable || hasExits ? ofGate : EXIT_CODES.passed,
      regression: verdict === 'regression' ? EXIT_CODES.failed : ofGate,
      'any-regression': isWorse ? EXIT_CODES.failed : ofGate,
      inconclusive: isUndecided && !isUnstartable ? EXIT_CODES.inconclusive : ofGate,
    },
  }
}

/** The exit code under these `--fail-on` values: the highest that any of them gives. */
export function exitCodeUnder(
  { exitCodes }: Pick<Decision, 'exitCodes'>,
  failOn: readonly string[],
): number {
  const gates = Object.entries(exitCodes).filter(([gate]) => failOn.includes(gate))
  return Math.max(exitCodes.none, ...gates.map(([, code]) => code))
}
