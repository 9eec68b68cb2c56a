/**
 * Decides which side of a comparison is at fault when runs fail. An implementation that crashes occasionally does so on
 * both sides, so a side is blamed only if Fisher's exact test shows that it fails more often. The test is repeated
 * after every block, and the significance levels are lowered to allow for the repetition.
 */
import type { Change, Comparison } from '../../records/comparison.ts'
import type { Trial } from '../../records/explanation.ts'
import type { FailureCount, Failures } from '../../records/failures.ts'
import { fisherP } from '../../statistics/fisher.ts'
import { describeFailures, failureName } from '../run-failures.ts'

export type FailureCounts = Pick<Failures, 'base' | 'candidate'>

/**
 * Significance levels for three cases: only this side has failed, only this side has had member exits, and both sides
 * have failed but this one more often.
 */
const ALPHA = { alone: 0.03, exitsAlone: 0.005, more: 0.002 }

/** If the candidate lacks updates in this share of its runs, and the base fails too, the measurement has failed. */
const OVERLOADED_SHARE = 0.25

export function blamedSide({ base, candidate }: FailureCounts): 'base' | 'candidate' | undefined {
  if (failsMoreOften(candidate, base)) return 'candidate'
  return failsMoreOften(base, candidate) ? 'base' : undefined
}

function failsMoreOften(one: FailureCount, other: FailureCount): boolean {
  if (one.failed < 2) return false
  if (fisherP(one, other) <= (other.failed === 0 ? ALPHA.alone : ALPHA.more)) return true
  const exits = ({ runs, exited }: FailureCount) => ({ runs, failed: exited })
  return (
    one.exited >= 2 && other.exited === 0 && fisherP(exits(one), exits(other)) <= ALPHA.exitsAlone
  )
}

/**
 * If a member exited in any untimed trial, adds all trials to their side's counts as runs. A trial with an exit counts
 * as a failed run.
 */
export function withTrialExits(
  counts: FailureCounts | undefined,
  trials: readonly Trial[] = [],
): FailureCounts | undefined {
  if (trials.every(({ exits }) => exits.length === 0)) return counts
  const countOf = (side: Trial['side']): FailureCount => {
    const { runs = 0, failed = 0, exited = 0, example } = counts?.[side] ?? {}
    const sideTrials = trials.filter((trial) => trial.side === side)
    const failures = sideTrials
      .filter(({ exits }) => exits.length > 0)
      .map(({ name: run, nodes, exits }) => ({
        name: 'exit' as const,
        run,
        nodes,
        exits,
        isAtStart: false,
        advice: null,
      }))
    const firstFailure = exited > 0 ? example : (failures[0] ?? example)
    return {
      ...counts?.[side],
      runs: runs + sideTrials.length,
      failed: failed + failures.length,
      exited: exited + failures.length,
      ...(firstFailure && { example: firstFailure }),
    }
  }
  return { base: countOf('base'), candidate: countOf('candidate') }
}

/** Whether only the candidate has failed, but too rarely to be blamed. More runs may settle that. */
export function isSuspected(counts: FailureCounts): boolean {
  return counts.candidate.failed > 0 && counts.base.failed === 0 && !blamedSide(counts)
}

/**
 * Adds the failures to a comparison of the valid runs. A blamed candidate is a regression, whatever its timings. A
 * suspected candidate is neither equivalent nor an improvement. `lacksRuns` means that too few valid runs were left.
 * Sides that did not carry their updates are never equivalent. If only the base did not, and the timings are no worse,
 * the candidate is an improvement.
 */
export function withFailures(
  comparison: Comparison,
  counts: FailureCounts | undefined,
  lacksRuns: boolean,
): Comparison {
  if (counts === undefined || counts.base.failed + counts.candidate.failed === 0) return comparison
  const { base, candidate } = counts
  const isUndecided = comparison.verdict === 'inconclusive' && lacksRuns
  const failsAlways = [base, candidate].some(
    ({ runs, failed, example }) => failed === runs && !example?.exits[0]?.isOnStop,
  )
  const side = blamedSide(counts)
  const isOverloaded =
    (candidate.undelivered ?? 0) >= OVERLOADED_SHARE * candidate.runs &&
    comparison.verdict !== 'regression'
  const areBothBroken = (isUndecided || isOverloaded) && base.failed > 0 && candidate.failed > 0
  const lacksUpdates =
    !!candidate.undelivered || (!!base.undelivered && comparison.verdict === 'equivalent')
  const failures = { ...counts, blamed: side ?? (areBothBroken ? ('both' as const) : null) }
  const changes = [...(side ? [changeOf(counts, side)] : []), ...(comparison.changes ?? [])]
  const { reason: _, ...judged } = { ...comparison, failures, changes }
  if (side === 'candidate') return { ...judged, verdict: 'regression' }
  if (comparison.verdict === 'regression') return judged
  const isRepaired = side === 'base' && failureName(base) === 'updates' && candidate.failed === 0
  if (isRepaired && comparison.verdict !== 'inconclusive')
    return { ...judged, verdict: 'improvement' }
  if (!isUndecided && !failsAlways && !lacksUpdates && !isSuspected(counts))
    return { ...comparison, failures, changes }
  return { ...judged, verdict: 'inconclusive', reason: failuresText(failures) }
}

function changeOf(counts: FailureCounts, side: 'base' | 'candidate'): Change {
  const share = ({ runs, failed }: FailureCount): number => failed / runs
  return {
    kind: 'failure',
    name: failureName(counts[side]),
    base: share(counts.base),
    candidate: share(counts.candidate),
    unit: 'share',
    verdict: side === 'candidate' ? 'regression' : 'improvement',
  }
}

/** Describes the failures of each side and the conclusion drawn from them. */
export function failuresText(failures: Failures): string {
  const { base, candidate, blamed } = failures
  const isOccasional = blamed === null && base.failed > 0 && candidate.failed > 0
  const ofBase = describeFailures(base, 'the base', isOccasional || blamed === 'candidate')
  const ofCandidate = describeFailures(
    candidate,
    'the candidate',
    isOccasional || blamed === 'base',
  )
  if (ofBase === '') {
    const caveat = blamed === null ? '. That is too few to rule out chance; measure more runs' : ''
    return `${ofCandidate}. None of the base's ${base.runs} runs failed${caveat}`
  }
  if (ofCandidate === '')
    return `only the base failed: ${ofBase}. None of the candidate's ${candidate.runs} runs failed`
  const isBaseFirst =
    blamed === 'base' || (blamed !== 'candidate' && base.exited > candidate.exited)
  const both = isBaseFirst ? [ofBase, ofCandidate] : [ofCandidate, ofBase]
  const { name, advice } = candidate.example ?? {}
  const remedy = name === 'updates' && advice && blamed === 'both' ? `. ${advice}` : ''
  return `${blamed === 'both' ? 'the measurement failed on both sides: ' : ''}${both.join('. Also, ')}${remedy}`
}
