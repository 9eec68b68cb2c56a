/**
 * Decides a comparison. `settle` gives the verdict from the statistics, the failed runs and the findings. `rule` puts that
 * result to `decide`, for the mark and the exit codes. Reports and commands read the stored decision, and judge nothing.
 */

import { formatPercent } from '../../formatting/format.ts'
import { countsForVerdict } from '../../metrics/comparison/compare-sides.ts'
import type {
  Change,
  Comparison,
  ComparisonDecision,
  Section,
  Side,
  SideFinding,
} from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import { evidenceFor, usableRun } from '../../records/evidence.ts'
import type { RunFailure } from '../../records/failures.ts'
import type { Finding } from '../../records/findings/finding.ts'
import { denying, kindOf } from '../../records/findings/finding.ts'
import {
  blamedSide,
  type FailureCounts,
  failuresText,
  isSuspected,
} from '../failures/failed-runs.ts'
import { failureName, neverStarts } from '../failures/run-failures.ts'
import type { Question } from './decide.ts'
import { decide } from './decide.ts'

export type ComparisonEvidence = {
  /** What the question needs for a ✓. If any of it is missing, only a regression is a verdict. Without a list there is no ✓. */
  readonly required?: readonly Evidence[] | undefined
  readonly failures?: FailureCounts | undefined
  readonly findings?: readonly SideFinding[] | undefined
  /** Why too few valid runs were left, if that is the case. */
  readonly shortfall?: string | undefined
}

type Settled = Pick<
  Comparison,
  'verdict' | 'reason' | 'changes' | 'failures' | 'flaws' | 'evidence'
>

const COMPARISON_GATES = ['regression', 'any-regression', 'inconclusive'] as const

/** If the candidate lacks updates in this share of its runs, and the base fails too, the measurement has failed. */
const OVERLOADED_SHARE = 0.25

/** `timings` compares the valid runs. */
export function settle<T extends Settled>(timings: T, evidence: ComparisonEvidence): T & Settled {
  const { required = [], failures, findings = [], shortfall } = evidence
  const flaws = findings.map(({ code, ...rest }) => ({ kind: code, ...rest }))
  const hasGap = flaws.some((flaw) => flaw.isUnmeasured) || required.some((one) => !one.isPresent)
  const isUnmeasured = hasGap && timings.verdict !== 'regression'
  // Whatever differs between two runs of one program is not the commit's doing.
  if (flaws.some(({ kind }) => kind === 'shared-file'))
    return { ...timings, verdict: 'inconclusive', changes: [], flaws }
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
function isOnStop(failure: RunFailure | undefined): boolean {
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

/** The clauses of the stored findings, and of missed deliveries: a candidate that missed any gets no ✓, even if the base missed as many. */
export function caveatsOf({ flaws = [], metrics = [], warnings }: Comparison): string[] {
  const { baseLevel, candidateLevel } = metrics.find((one) => one.metric === 'updates.missed') ?? {}
  const isRepeated = ({ code, message }: Finding): boolean =>
    flaws.some((flaw) => kindOf(flaw.kind) === kindOf(code) || flaw.message === message)
  const others = denying(warnings, 'compare').filter((one) => !isRepeated(one))
  // One of each kind is enough for a headline.
  const examples = [...Map.groupBy(others, ({ code }) => code).values()].flatMap(
    ([first]) => first ?? [],
  )
  const messages = [...flaws, ...examples].map(({ message }) => message)
  if (!candidateLevel) return messages
  const [base, candidate] = [baseLevel, candidateLevel].map(formatPercent)
  return [...messages, `the candidate missed ${candidate} of deliveries, and the base ${base}`]
}

/** A ✓ needs all the evidence, a conclusive verdict, no failed run, no finding and no other regression. */
export function rule(comparison: Comparison, sentence = ''): ComparisonDecision {
  const { verdict, failures, changes = [] } = comparison
  const counts = failures ? [failures.base, failures.candidate] : []
  const isBlamed = failures?.blamed === 'candidate'
  const isVoid = comparison.flaws?.some(({ kind }) => kind === 'shared-file') === true
  const isUnstartable = counts.some(neverStarts)
  const hasExits = counts.some(({ exited }) => exited > 0)
  // A blamed candidate has no timing verdict either, so it fails every gate.
  const isUndecided = verdict === 'inconclusive' || isBlamed
  // A commit that repairs a failing base has no timings to compare, and must still be able to pass the gate.
  const isRepair = failures?.blamed === 'base' && failures.candidate.failed === 0
  const areBothBroken = failures?.blamed === 'both'
  const isNotCompared = areBothBroken || isVoid
  // The failures that blame a side are all the evidence that there can be.
  const isDecidedByFailures = isBlamed || isRepair || areBothBroken
  const question: Question<(typeof COMPARISON_GATES)[number]> = {
    evidence: isDecidedByFailures ? [] : (comparison.evidence ?? formerEvidence(comparison)),
    findings: [
      verdict === 'regression' && 'regression',
      isNotCompared && 'not-compared',
      isNotCompared && hasExits && 'not-done',
      isUnstartable ? 'never-starts' : isUndecided && 'inconclusive',
      changes.some((one) => one.verdict === 'regression') && 'secondary-regression',
      comparison.flaws?.some(({ isNew }) => isNew) && 'secondary-regression',
      failures && 'failed-runs',
      caveatsOf(comparison).length > 0 && 'doubtful-runs',
    ],
    gates: COMPARISON_GATES,
  }
  return decide(question, sentence)
}

/** A comparison of an earlier release, or of `compareSides`, lists no evidence. Its verdict and its values are all that it has. */
function formerEvidence({ verdict, metrics = [], cost }: Comparison): Evidence[] {
  const compared = metrics.filter(({ role, change }) => role === 'primary' && change !== null)
  const count = compared.length + (cost?.phases.length ?? 0)
  return verdict === 'inconclusive' ? [] : [evidenceFor('a metric that both sides have', count)]
}

/** What a comparison of runs needs: a usable run of each side, and values for the metrics that decide its verdict. */
export function evidenceOfRuns(
  sides: Readonly<Record<'base' | 'candidate', Side>>,
  { metrics, options, sections }: Comparison,
): Evidence[] {
  const usable = (['base', 'candidate'] as const).map((side) =>
    usableRun(sides[side].runs.length, `the ${side}`),
  )
  if (sections !== undefined) return [...usable, ...sectionEvidence(sections)]
  const values = metrics
    .filter((metric) => countsForVerdict(metric, options))
    .map(({ title, change }) => evidenceFor(`${title} on both sides`, change !== null))
  return [...usable, ...values]
}

/** A subject without updates has no such section to show. The cost section lists its own evidence. */
function sectionEvidence(sections: readonly Section[]): Evidence[] {
  return sections
    .filter(({ name, isInapplicable }) => name !== 'cost' && !isInapplicable)
    .map(({ name, verdict }) => evidenceFor(`the ${name} section`, verdict !== 'unmeasured'))
}
