/**
 * Decides which side of a comparison is at fault when runs fail. An implementation that crashes occasionally does so on
 * both sides, so a side is blamed only if Fisher's exact test shows that it fails more often. The test is repeated
 * after every block, and the significance levels are lowered to allow for the repetition.
 */

import type { Trial } from '../../records/explanation.ts'
import type { FailureCount, Failures } from '../../records/failures.ts'
import { fisherP } from '../../statistics/fisher.ts'
import { describeFailures, preventsProfiling } from '../run-failures.ts'

export type FailureCounts = Pick<Failures, 'base' | 'candidate' | 'errorShare'>

/**
 * Significance levels for three cases: only this side has failed, only this side has had member exits, and both sides
 * have failed but this one more often.
 */
const ALPHA = { alone: 0.03, exitsAlone: 0.005, more: 0.002 }

export function blamedSide({
  base,
  candidate,
  errorShare = 1,
}: FailureCounts): 'base' | 'candidate' | undefined {
  if (failsMoreOften(candidate, base, errorShare)) return 'candidate'
  return failsMoreOften(base, candidate, errorShare) ? 'base' : undefined
}

/** Whether the candidate alone fails, in a way that makes further runs of it pointless. */
export function isCandidateBroken(failures: FailureCounts): boolean {
  return blamedSide(failures) === 'candidate' && preventsProfiling(failures.candidate)
}

function failsMoreOften(one: FailureCount, other: FailureCount, share: number): boolean {
  if (one.failed < 2) return false
  if (fisherP(one, other) <= share * (other.failed === 0 ? ALPHA.alone : ALPHA.more)) return true
  const exits = ({ runs, exited }: FailureCount) => ({ runs, failed: exited })
  return (
    one.exited >= 2 &&
    other.exited === 0 &&
    fisherP(exits(one), exits(other)) <= share * ALPHA.exitsAlone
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
  return { ...counts, base: countOf('base'), candidate: countOf('candidate') }
}

/** Whether only the candidate has failed, but too rarely to be blamed. More runs may settle that. */
export function isSuspected(counts: FailureCounts): boolean {
  return counts.candidate.failed > 0 && counts.base.failed === 0 && !blamedSide(counts)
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
