/** What the failed runs of a comparison's two sides mean. `failures/attribute.ts` decides whose fault they are. */

import type { UntimedTrial } from '../../records/explanation.ts'
import type { FailedRun, FailureCount, Failures, StoredFailure } from '../../records/failures.ts'
import { failedRunOf } from './conduct.ts'
import { causeOf } from './failure.ts'
import { type AttributedFailure, attributeTallies, countShown } from './failure-tally.ts'
import {
  countFailures,
  describeFailures,
  neverStarts,
  preventsProfiling,
  quoteOf,
} from './run-failures.ts'

export type FailureCounts = Pick<Failures, 'base' | 'candidate' | 'errorShare'>

function attributed({ base, candidate, errorShare = 1 }: FailureCounts): AttributedFailure[] {
  return attributeTallies(candidate, base, { rank: 1 / errorShare })
}

/** The base is at fault only if it fails more often as a whole, and nothing is new in the candidate. */
export function blamedSide(counts: FailureCounts): 'base' | 'candidate' | undefined {
  const failures = attributed(counts)
  if (failures.some(({ status }) => status === 'new')) return 'candidate'
  const isFixed = failures.some(({ of, status }) => typeof of === 'string' && status === 'fixed')
  return isFixed ? 'base' : undefined
}

/** The worst failure that is new in the candidate, or else the worst that is suspected. Undefined for a group. */
export function ownFailureOf(
  counts: FailureCounts,
): (AttributedFailure & { readonly of: StoredFailure }) | undefined {
  const failures = attributed(counts).flatMap(({ of, ...one }) =>
    typeof of === 'string' ? [] : { ...one, of },
  )
  return failures.find(({ status }) => status === 'new') ?? failures.find((one) => one.isSuspicious)
}

/** Whether the candidate alone fails, in a way that makes further runs of it pointless. */
export function isCandidateBroken(failures: FailureCounts): boolean {
  return blamedSide(failures) === 'candidate' && preventsProfiling(failures.candidate)
}

export function candidateExitsAtStart({ blamed, candidate }: Failures): boolean {
  return blamed === 'candidate' && neverStarts(candidate) && candidate.exited > 0
}

/** If any untimed trial failed, adds all trials to their side's counts as runs. */
export function withTrialFailures(
  counts: FailureCounts | undefined,
  trials: readonly UntimedTrial[] = [],
): FailureCounts | undefined {
  const trialFailure = ({ name, nodes, exits, failure }: UntimedTrial): FailedRun | undefined =>
    failure ?? failedRunOf(name, { config: { nodes }, exits: [...exits], warnings: [] })
  if (!trials.some(trialFailure)) return counts
  const countOf = (side: UntimedTrial['side']): FailureCount => {
    const ofTrials = countFailures(trials.filter((trial) => trial.side === side).map(trialFailure))
    const ofRuns = counts?.[side]
    if (ofRuns === undefined) return ofTrials
    const shown = countShown(
      [...(ofRuns.shown ?? []), ...(ofTrials.shown ?? [])].flatMap(({ runs, ...one }) =>
        Array.from({ length: runs }, () => [one]),
      ),
    )
    const hasFirstExit = ofRuns.exited === 0 && ofTrials.exited > 0
    const example = hasFirstExit ? ofTrials.example : (ofRuns.example ?? ofTrials.example)
    return {
      ...ofRuns,
      runs: ofRuns.runs + ofTrials.runs,
      failed: ofRuns.failed + ofTrials.failed,
      exited: ofRuns.exited + ofTrials.exited,
      ...(shown.length > 0 && { shown }),
      ...(example && { example }),
    }
  }
  return { ...counts, base: countOf('base'), candidate: countOf('candidate') }
}

/** Whether the candidate has a failure of its own, but too rarely to be blamed. More runs may settle that. */
export function isSuspected(counts: FailureCounts): boolean {
  const isOpen = ({ of, status, isSuspicious }: AttributedFailure): boolean =>
    isSuspicious || (of === 'all' && status === 'undecided')
  return blamedSide(counts) === undefined && attributed(counts).some(isOpen)
}

/** The report of the candidate's own failure, which need not be its first. */
export function quoteOfFailures(counts: FailureCounts): string[] {
  return [...(ownFailureOf(counts)?.of.quote ?? quoteOf([counts.candidate, counts.base]))]
}

/** Describes the failures of each side and the conclusion drawn from them. */
export function failuresText(failures: Failures): string {
  return failureSentences(failures).join('. ')
}

/** The first is a clause for a headline. */
export function failureSentences(failures: Failures): string[] {
  const { base, candidate, blamed } = failures
  const isOccasional = blamed === null && base.failed > 0 && candidate.failed > 0
  const ofBase = describeFailures(base, 'the base', isOccasional || blamed === 'candidate')
  const ofCandidate = describeFailures(
    candidate,
    'the candidate',
    isOccasional || blamed === 'base',
  )
  if (ofBase === '') {
    const caveat = blamed === null ? ['That is too few to rule out chance; measure more runs'] : []
    return [ofCandidate, `None of the base's ${base.runs} runs failed`, ...caveat]
  }
  if (ofCandidate === '')
    return [
      `only the base failed: ${ofBase}`,
      `None of the candidate's ${candidate.runs} runs failed`,
    ]
  const isBaseFirst =
    blamed === 'base' || (blamed !== 'candidate' && base.exited > candidate.exited)
  const [first, second] = isBaseFirst ? [ofBase, ofCandidate] : [ofCandidate, ofBase]
  const { name, advice } = candidate.example ?? {}
  const [own] = ownFailureText(failures)
  return [
    `${blamed === 'both' ? 'the measurement failed on both sides: ' : ''}${own ?? first}`,
    ...(own === undefined ? [] : [`In all, ${first}`]),
    `Also, ${second}`,
    ...(name === 'updates' && advice && blamed === 'both' ? [advice] : []),
  ]
}

/** Names the failure that the candidate has more often, if the totals of both sides do not show it. */
function ownFailureText(failures: Failures): string[] {
  const own = ownFailureOf(failures)
  if (own === undefined || own.base.failed === failures.base.failed) return []
  const { of, candidate, base } = own
  return [
    `${candidate.failed} of the candidate's ${candidate.runs} runs failed with “${causeOf(of)}”${of.location ? ` at ${of.location}` : ''}, against ${base.failed} of the base's`,
  ]
}
