/**
 * `--all` is the plain comparison and more. Its sections have wider margins and stricter tests, so its steady runs and its
 * counts are also judged as the plain command judges them. A regression in those is a regression of the whole.
 */
import type { CompareOptions, Comparison } from '../../records/comparison.ts'
import type { CountedStage } from '../judgement/counted-stage.ts'
import type { StageResult } from '../judgement/decide-comparison.ts'
import { changesOf } from '../judgement/rows.ts'
import { STAGE_LOOKS } from './judge-metrics.ts'

/** The level of each of the steady stage's four looks, at which together they keep 95 % confidence. */
export const STEADY_DESIGN: Pick<CompareOptions, 'alpha' | 'sequential'> = {
  alpha: 0.016,
  sequential: { looks: STAGE_LOOKS.steady },
}

/** The regressions of `plain` and `counts` that `all` does not have already. */
export function plainRegressions(
  all: Comparison,
  plain: Comparison,
  counts: CountedStage | undefined,
): StageResult {
  const known = new Set(changesOf(all).map(({ name }) => name))
  // Only growth that has levelled off in a long run is equivalent for a stated reason.
  const isRefuted = (id: string): boolean =>
    all.metrics.some(
      ({ metric, verdict, reason }) => metric === id && verdict === 'equivalent' && reason,
    )
  const changes = [...(counts?.changes ?? []), ...changesOf(plain)].filter(
    ({ kind, name, verdict }) =>
      kind === 'metric' && verdict === 'regression' && !known.has(name) && !isRefuted(name),
  )
  return { changes }
}
