/**
 * The verdict on the primary metrics: `settle` gives it from the statistics, the failed runs and the gaps in the evidence.
 * `decide-comparison.ts` adds the other rows and the findings, and its answer replaces this verdict in the result.
 */
import {
  blamedSide,
  type FailureCounts,
  failuresText,
  isSuspected,
} from '../../judgement/failures/failed-runs.ts'
import { failureName } from '../../judgement/failures/run-failures.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import type { Change, Comparison, Side, SideFinding } from '../../records/comparison.ts'
import { type Evidence, evidenceFor, usableRun } from '../../records/evidence.ts'
import type { FailedRun } from '../../records/failures.ts'
import { countsForVerdict } from '../metrics/compare-sides.ts'

export type Settled = Pick<
  Comparison,
  'verdict' | 'reason' | 'changes' | 'failures' | 'flaws' | 'evidence'
>

/** If the candidate lacks updates in this share of its runs, and the base fails too, the measurement has failed. */
const OVERLOADED_SHARE = 0.25

/** `timings` compares the valid runs. */
export function settle<T extends Settled>(timings: T, evidence: ComparisonEvidence): T & Settled {
  const { required = [], failures, findings = [], shortfall } = evidence
  const flaws = flawsOf(findings)
  const isUnmeasured = hasGap(evidence) && timings.verdict !== 'regression'
  // Whatever differs between two runs of one program is not the commit's doing.
  if (ranOneProgram(findings)) return { ...timings, verdict: 'inconclusive', changes: [], flaws }
  const verdict = isUnmeasured ? 'inconclusive' : timings.verdict
  const reason = verdict === 'inconclusive' ? shortfall : undefined
  const comparison = {
    ...timings,
    verdict,
    ...(reason && { reason }),
    ...(flaws.length > 0 && { flaws }),
    evidence: required,
  }
  const hasFailures = failures !== undefined && failures.base.failed + failures.candidate.failed > 0
  return hasFailures ? (withFailures(comparison, failures) as T & Settled) : comparison
}

/** Whether something that the verdict needs was not measured. */
function hasGap({ required = [], findings = [] }: ComparisonEvidence): boolean {
  return findings.some((one) => one.isUnmeasured) || required.some((one) => !one.isPresent)
}

export function ranOneProgram(findings: readonly SideFinding[]): boolean {
  return findings.some(({ code }) => code === 'shared-file')
}

/** Whether both sides are meant to be one program, so that any difference is chance. */
export function hasOneProgram({
  isSelf,
  flaws = [],
}: Pick<Comparison, 'isSelf' | 'flaws'>): boolean {
  return (
    isSelf === true ||
    flaws.some(({ kind, dataDiffers }) => kind === 'identical-programs' && !dataDiffers)
  )
}

/** Whether the cost gave the verdict, as with `--cost`. */
export function isCostAlone({ cost, sections, options }: Comparison): boolean {
  return cost !== undefined && sections === undefined && options.primary.length === 0
}

/** Whether neither side has a reply of its own to time, and CPU use is judged in place of the RTT. */
export function isJudgedWithoutRtt({ rttPreventedBy, options }: Comparison): boolean {
  return rttPreventedBy === 'program' && options.primary.includes('cpu.perAgent')
}

/** The released form of the findings. Reports quote it, and nothing judges it. */
function flawsOf(findings: readonly SideFinding[]): NonNullable<Comparison['flaws']> {
  return findings.map(({ code, ...rest }) => ({ kind: code, ...rest }))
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
    ({ runs, failed, example }) => failed === runs && !isOnStop(example),
  )
  const lacksUpdates = !!candidate.undelivered || (!!base.undelivered && verdict === 'equivalent')
  const isOpen = !!reason || failsAlways || lacksUpdates || isSuspected(counts)
  return isOpen ? { ...judged, verdict: 'inconclusive', reason: failuresText(failures) } : judged
}

/** The timings of a run are complete before its members stop. */
function isOnStop(failure: FailedRun | undefined): boolean {
  return !!failure?.exits[0]?.isOnStop || failure?.shown?.[0]?.kind === 'hung-on-stop'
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

/** What a comparison of runs needs: a usable run of each side, and values for the metrics that decide its verdict. */
export function evidenceOfRuns(
  sides: Readonly<Record<'base' | 'candidate', Side>>,
  comparison: Comparison,
): Evidence[] {
  const { metrics, options, sections } = comparison
  const usable = (['base', 'candidate'] as const).map((side) =>
    usableRun(sides[side].runs.length, `the ${side}`),
  )
  const needsRtt = !isJudgedWithoutRtt(comparison)
  // The cost section lists its own evidence.
  const ofSections = sections
    ?.filter(({ name, isInapplicable }) => name !== 'cost' && !isInapplicable)
    .filter(({ name }) => needsRtt || name !== 'round-trips')
    .map(({ name, verdict }) => evidenceFor(`the ${name} section`, verdict !== 'unmeasured'))
  const ofMetrics = metrics
    .filter((metric) => countsForVerdict(metric, options))
    .filter(({ metric }) => needsRtt || !metric.startsWith('rtt.'))
    .map(({ title, change }) => evidenceFor(`${title} on both sides`, change !== null))
  return [...usable, ...(ofSections ?? ofMetrics)]
}
