/**
 * Decides a comparison. `settle` gives the verdict from the statistics, the failed runs and the flaws. `rule` puts that
 * result to `decide`, for the mark and the exit codes. Reports and commands read the stored decision, and judge nothing.
 */

import { formatPercent } from '../../formatting/format.ts'
import { countsForVerdict } from '../../metrics/comparison/compare-sides.ts'
import {
  type Change,
  type Comparison,
  type ComparisonFlaw,
  type Decision,
  SAME_PROGRAM,
  type Section,
  type Side,
} from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'
import {
  blamedSide,
  type FailureCounts,
  failuresText,
  isSuspected,
} from '../failures/failed-runs.ts'
import { failureName, neverStarts } from '../failures/run-failures.ts'
import { CANNOT_PUBLISH } from '../sections/checks.ts'
import { decide, usableRun } from './decide.ts'

export type ComparisonEvidence = {
  /** What the question needs for a ✓. If any of it is missing, only a regression is a verdict. Without a list there is no ✓. */
  readonly required?: readonly Evidence[] | undefined
  readonly failures?: FailureCounts | undefined
  readonly flaws?: readonly ComparisonFlaw[] | undefined
  /** Why too few valid runs were left, if that is the case. */
  readonly shortfall?: string | undefined
}

type Settled = Pick<
  Comparison,
  'verdict' | 'reason' | 'changes' | 'failures' | 'flaws' | 'evidence'
>

/** If the candidate lacks updates in this share of its runs, and the base fails too, the measurement has failed. */
const OVERLOADED_SHARE = 0.25

/** `timings` compares the valid runs. */
export function settle<T extends Settled>(timings: T, evidence: ComparisonEvidence): T & Settled {
  const { required = [], failures, flaws = [], shortfall } = evidence
  const hasGap = flaws.some((flaw) => flaw.isUnmeasured) || required.some((one) => !one.isPresent)
  const isUnmeasured = hasGap && timings.verdict !== 'regression'
  // Whatever differs between two runs of one program is not the commit's doing.
  if (flaws.some(({ kind }) => kind === SAME_PROGRAM))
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

/** A ✓ needs all the evidence, a conclusive verdict, no failed run, no flaw and no other regression. */
export function rule(comparison: Comparison, sentence = ''): Omit<Decision, 'label'> {
  const { verdict, failures, changes = [] } = comparison
  const counts = failures ? [failures.base, failures.candidate] : []
  const isBlamed = failures?.blamed === 'candidate'
  const isVoid = comparison.flaws?.some(({ kind }) => kind === SAME_PROGRAM) === true
  const isUnstartable = counts.some(neverStarts)
  const hasExits = counts.some(({ exited }) => exited > 0)
  // A blamed candidate has no timing verdict either, so it fails every gate.
  const isUndecided = verdict === 'inconclusive' || isBlamed
  // A commit that repairs a failing base has no timings to compare, and must still be able to pass the gate.
  const isRepair = failures?.blamed === 'base' && failures.candidate.failed === 0
  const areBothBroken = failures?.blamed === 'both'
  const { error, failed, inconclusive } = EXIT_CODES
  const { headline, exitCodeUnder } = decide({
    // The failures that blame a side are all the evidence that there can be.
    required:
      isBlamed || isRepair || areBothBroken
        ? []
        : (comparison.evidence ?? formerEvidence(comparison)),
    objections: [
      verdict === 'regression' && {
        mark: 'bad',
        exitCodes: { regression: failed, 'any-regression': failed },
      },
      (areBothBroken || isVoid) && {
        mark: 'bad',
        exitCodes: hasExits ? { always: error } : { gated: error },
      },
      isUnstartable && { mark: 'attention', exitCodes: { always: error } },
      isUndecided && !isUnstartable && { mark: 'attention', exitCodes: { inconclusive } },
      changes.some((one) => one.verdict === 'regression') && {
        mark: 'attention',
        exitCodes: { 'any-regression': failed },
      },
      (failures !== undefined || flawsOf(comparison).length > 0) && { mark: 'attention' },
    ],
    sentence,
  })
  return {
    mark: headline.tone,
    sentence: headline.text,
    exitCodes: {
      none: exitCodeUnder([]),
      regression: exitCodeUnder(['regression']),
      'any-regression': exitCodeUnder(['any-regression']),
      inconclusive: exitCodeUnder(['inconclusive']),
    },
  }
}

/** A comparison of an earlier release, or of `compareSides`, lists no evidence. Its verdict is all that it has. */
function formerEvidence({ verdict }: Comparison): Evidence[] {
  return verdict === 'inconclusive' ? [] : [{ name: 'a conclusive verdict', isPresent: true }]
}

/** What a comparison of runs needs: a usable run of each side, and values for the metrics that decide its verdict. */
export function evidenceOfRuns(
  sides: Readonly<Record<'base' | 'candidate', Side>>,
  { metrics, options, sections }: Comparison,
): Evidence[] {
  const usable = (['base', 'candidate'] as const).map((side) =>
    usableRun(sides[side].runs.length > 0, `the ${side}`),
  )
  if (sections !== undefined) return [...usable, ...sectionEvidence(sections)]
  const values = metrics
    .filter((metric) => countsForVerdict(metric, options))
    .map(({ title, change }) => ({ name: `${title} on both sides`, isPresent: change !== null }))
  return [...usable, ...values]
}

/** A subject without updates has no such section to show. The cost section lists its own evidence. */
function sectionEvidence(sections: readonly Section[]): Evidence[] {
  return sections
    .filter(({ name, summary }) => name !== 'cost' && summary !== CANNOT_PUBLISH)
    .map(({ name, verdict }) => ({
      name: `the ${name} section`,
      isPresent: verdict !== 'unmeasured',
    }))
}

/** The exit code under these `--fail-on` values: the highest that any of them gives. */
export function exitCodeUnder(
  { exitCodes }: Pick<Decision, 'exitCodes'>,
  failOn: readonly string[],
): number {
  const gates = Object.entries(exitCodes).filter(([gate]) => failOn.includes(gate))
  return Math.max(exitCodes.none, ...gates.map(([, code]) => code))
}
