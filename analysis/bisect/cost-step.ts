/** Judges one commit of `bisect --cost` from its runs against GOOD. */

import { valuesOf } from '../cost/judgement/cost-cells.ts'
import type { CostTarget } from '../cost/metrics/cost-metrics.ts'
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import type { CostRun } from '../records/cost.ts'
import { decideCommit, decideEnds, type Look } from './decide.ts'

const VERDICTS = { moved: 'bad', 'not-moved': 'good', undecided: 'undecided' } as const

/** The first commit is BAD. Any other is bad if it is closer to BAD than to GOOD. */
export function judgeCostStep(
  runs: readonly CostRun[],
  target: CostTarget,
  look: Look,
  { steps: [ends], margin }: Pick<Bisection, 'steps' | 'margin'>,
): Omit<BisectionStep, 'sha'> {
  const ofGood = valuesOf(runs, 'base', target)
  const differences = valuesOf(runs, 'candidate', target).flatMap((value, index) => {
    const good = ofGood[index]
    return good === undefined ? [] : [Math.log(value / good)]
  })
  const { verdict, estimate, interval, confidence } = ends
    ? decideCommit(differences, Math.log1p(ends.change ?? 0), look)
    : decideEnds(differences, Math.log1p(margin), look)
  const [low, high] = interval
  return {
    verdict: VERDICTS[verdict],
    blocks: differences.length,
    change: differences.length >= 1 ? Math.expm1(estimate) : null,
    interval: differences.length >= 2 ? [Math.expm1(low), Math.expm1(high)] : null,
    confidence: verdict === 'undecided' ? null : confidence,
    reason: null,
  }
}
