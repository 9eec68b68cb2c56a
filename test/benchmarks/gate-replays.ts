/**
 * How often `compare --all --fail-on regression` fails a no-op commit, replayed from recorded runs.
 *
 *   node test/benchmarks/gate-replays.ts FOLDER…
 *
 * Each folder is the result of `compare --all` on a no-op commit of the same subject. A replay draws blocks without
 * replacement, deals their runs to the sides at random, and applies the real stopping rule and judgement.
 */

import { shuffle } from 'simple-statistics'
import { evidenceOfRuns, settle } from '../../analysis/compare/judgement/comparison.ts'
import { ruleOnStored } from '../../analysis/compare/judgement/former-comparison.ts'
import { requiredMetrics, STAGES, type StageName } from '../../analysis/compare/sections/checks.ts'
import { STAGE_LOOKS } from '../../analysis/compare/sections/judge-metrics.ts'
import {
  errorShareOf,
  evidenceOf,
  isStageDecided,
  type MeasuredStage,
  withSections,
} from '../../analysis/compare/sections/judge-sections.ts'
import { countFailures } from '../../analysis/judgement/failures/run-failures.ts'
import { outcomesOf } from '../../analysis/judgement/findings/assess-sides.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import { readBlocks, storedPlan } from '../../harness/compare/blocks/block-set.ts'
import { readStages } from '../../harness/compare/workload-stage.ts'

const REPLAYS = 500
const MARGIN = 0.05
const random = seededRandom(1)
const recorded = await Promise.all(
  process.argv
    .slice(2)
    .map(async (folder) => readStages(await readBlocks(await storedPlan(folder, folder)))),
)

function poolOf(stage: StageName): RunRecord[][] {
  return recorded.flatMap(({ [stage]: runs }) =>
    typeof runs === 'object'
      ? runs.base.map((run, at) => [run, runs.candidate[at] as RunRecord])
      : [],
  )
}

function replay(stage: StageName): MeasuredStage | string {
  const pairs = shuffle(poolOf(stage), random).map((pair) => shuffle(pair, random))
  if (pairs.length === 0) return 'the subject cannot publish updates'
  const looks = STAGE_LOOKS[stage].map((count) => {
    const [base = [], candidate = []] = [0, 1].map((side) =>
      pairs.slice(0, count).flatMap((pair) => pair[side] ?? []),
    )
    const outcomes = outcomesOf(
      {
        base: { attempts: base, compared: base },
        candidate: { attempts: candidate, compared: candidate },
      },
      { command: 'compare', primary: requiredMetrics(stage).slice(0, 1), isPaired: true },
    )
    const counts = {
      base: countFailures(outcomes.base),
      candidate: countFailures(outcomes.candidate),
    }
    return { base, candidate, failures: { ...counts, errorShare: errorShareOf(stage) }, flags: [] }
  })
  return looks.find(
    (look, at) => at === looks.length - 1 || isStageDecided(stage, look, MARGIN),
  ) as MeasuredStage
}

const results = Array.from({ length: REPLAYS }, () => {
  const stages = Object.fromEntries(STAGES.map((stage) => [stage, replay(stage)]))
  const sectioned = withSections({ metrics: [], options: {} } as never, stages, MARGIN)
  const sides = { base: { runs: stages.steady.base }, candidate: { runs: stages.steady.candidate } }
  const result = settle(sectioned, {
    ...evidenceOf(stages),
    required: evidenceOfRuns(sides, sectioned),
  })
  return { ...result, hasFailed: ruleOnStored(result).exitCodes.regression !== 0 }
})
const count = (isCounted: (result: (typeof results)[number]) => boolean): number =>
  results.filter(isCounted).length
console.log(STAGES.map((stage) => `${poolOf(stage).length} ${stage} blocks`).join(', '))
console.log(
  `${REPLAYS} replays: ${count(({ hasFailed }) => hasFailed)} failed the gate, ${count(({ verdict }) => verdict === 'equivalent')} equivalent, ${count(({ verdict }) => verdict === 'inconclusive')} inconclusive`,
)
