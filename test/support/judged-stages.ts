/** The verdict of `compare --all` on synthetic runs. */

import { evidenceOfRuns } from '../../analysis/compare/judgement/comparison.ts'
import { decideComparison } from '../../analysis/compare/judgement/decide-comparison.ts'
import { requiredMetrics } from '../../analysis/compare/sections/checks.ts'
import { STAGE_LOOKS } from '../../analysis/compare/sections/judge-metrics.ts'
import {
  errorShareOf,
  evidenceOf,
  isStageDecided,
  withSections,
} from '../../analysis/compare/sections/judge-sections.ts'
import { countFailures } from '../../analysis/judgement/failures/run-failures.ts'
import { outcomesOf } from '../../analysis/judgement/findings/assess-sides.ts'
import { type Behaviour, stagedRuns } from './staged-runs.ts'

/** Measures each stage until it is decided, as `compare --all` does, but for at most three looks. */
export function judged(candidate: Behaviour, base: Behaviour = {}, seed = 1, noise = 0.01) {
  const runOf = stagedRuns(seed, noise)
  const measure = (stage: 'steady' | 'crash' | 'updates') => {
    const runs = { base: [] as never[], candidate: [] as never[] }
    const sideOf = (attempts: never[]) => ({ attempts, compared: attempts })
    const looks = STAGE_LOOKS[stage].slice(0, 3)
    for (;;) {
      runs.base.push(runOf(stage, base) as never)
      runs.candidate.push(runOf(stage, candidate) as never)
      if (!looks.includes(runs.base.length)) continue
      const question = {
        command: 'compare',
        primary: requiredMetrics(stage),
        isPaired: true,
      } as const
      const outcomes = outcomesOf(
        { base: sideOf(runs.base), candidate: sideOf(runs.candidate) },
        question,
      )
      const counts = {
        base: countFailures(outcomes.base),
        candidate: countFailures(outcomes.candidate),
      }
      const measured = {
        ...runs,
        failures: { ...counts, errorShare: errorShareOf(stage) },
        flags: [stage],
      }
      if (runs.base.length === looks.at(-1) || isStageDecided(stage, measured, 0.05))
        return measured
    }
  }
  const stages = {
    steady: measure('steady'),
    crash: measure('crash'),
    updates:
      base.cannotPublish || candidate.cannotPublish
        ? 'the subject cannot publish updates'
        : measure('updates'),
  }
  const sectioned = withSections({ metrics: [], options: {} } as never, stages, 0.05)
  const sides = { base: { runs: stages.steady.base }, candidate: { runs: stages.steady.candidate } }
  const { comparison: result, ruling } = decideComparison(sectioned, [
    {
      ...evidenceOf(stages),
      required: evidenceOfRuns(sides, sectioned),
    },
  ])
  const others = result.sections?.filter(({ verdict }) => verdict !== 'equivalent')
  return {
    ...result,
    ...ruling,
    found: others?.map(({ name, verdict }) => `${name} ${verdict}`),
  }
}
