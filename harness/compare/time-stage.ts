/** The stage that times both sides, and the one that traces them. */
import { rttChangeS } from '../../analysis/compare/changes/rtt-cause.ts'
import { needsTracing } from '../../analysis/compare/judgement/counted-stage.ts'
import type { Decided } from '../../analysis/compare/judgement/decide-comparison.ts'
import { rowsOf } from '../../analysis/compare/judgement/rows.ts'
import { interimText } from '../../analysis/compare/report/comparison-verdict.ts'
import { STAGE_LOOKS } from '../../analysis/compare/sections/judge-metrics.ts'
import { STEADY_DESIGN } from '../../analysis/compare/sections/plain-regressions.ts'
import { outweighsMedian } from '../../analysis/compare/tail/tail-row.ts'
import { costMetricNamed } from '../../analysis/cost/metrics/cost-metrics.ts'
import { isCandidateBroken } from '../../analysis/judgement/failures/failed-runs.ts'
import { isChange } from '../../analysis/judgement/rule.ts'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import { interrupted } from '../machine/errors.ts'
import {
  holdsBlocks,
  isComplete,
  type MeasuredBlocks,
  readBlocks,
  storedPlan,
} from './blocks/block-set.ts'
import type { Sides } from './blocks/block-trials.ts'
import { type Measured, measureBlocks } from './blocks/measure-blocks.ts'
import { judgeComparison } from './judge-sides.ts'
import { measuredSides } from './measured-sides.ts'
import type { ComparedSides } from './sides.ts'
import type { Stage, StagedSides, StagePlan } from './stage.ts'
import { explainingMs, explainSides, storedExplanation } from './traced-trials/explain-sides.ts'
import { Standby } from './traced-trials/standby.ts'
import { laterStagesMs, toExplain } from './workload-stage.ts'

export const time: Stage = {
  async measure(plan, sides) {
    const standby = plan.resources.use(standsBy(plan, sides) ? new Standby(plan) : undefined)
    const steady = plan.signal.aborted ? undefined : await timeBlocks(plan, sides, standby)
    if (!steady?.blocks.length) return await interruptedSides(plan, sides)
    return { ...measuredSides(steady), steady, standby, pairings: { steady: steady.pairing } }
  },
  read: async (blocks) => measuredSides(blocks),
}

export const trace: Stage = {
  async measure(plan, sides) {
    const request = await traceRequest(plan, sides)
    if (request === undefined) return undefined
    return { explanation: await explainSides(request, plan) }
  },
  read: async ({ folder }) => ({ explanation: await storedExplanation(folder) }),
}

/** Counts or later stages may make the tracing needless. The tools see only idle clusters of real members. */
function standsBy(
  { question, explains, runOptions }: StagePlan,
  { counted }: ComparedSides,
): boolean {
  const isIdle = !(runOptions.updates || runOptions.peers || runOptions.weather)
  return explains && isIdle && counted === undefined && question.kind !== 'all'
}

/** The steady runs of `--all` go on for as long as those of the plain command would. */
function answerAsPlain({ runOptions, criteria, seed }: StagePlan, blocks: MeasuredBlocks) {
  const sequential = { alpha: STEADY_DESIGN.alpha, looks: STAGE_LOOKS.steady }
  return judgeComparison(measuredSides({ ...blocks, sequential }), {
    ...runOptions,
    ...criteria,
    seed,
  })
}

/** An interruption before the first run throws, which must not cost the counts their report. This then returns undefined. */
async function timeBlocks(
  plan: StagePlan,
  { counted }: ComparedSides,
  bystander: Standby | undefined,
): Promise<Measured | undefined> {
  const { question, explains, built, signal } = plan
  const answerOf = (blocks: MeasuredBlocks): Promise<Decided> =>
    question.kind === 'all' ? answerAsPlain(plan, blocks) : plan.answerFor(blocks)
  const laterMs = (sides: Sides): number =>
    (question.kind === 'all' ? laterStagesMs(sides, question.budgetMs) : 0) +
    (explains ? explainingMs(sides, plan) : 0)
  try {
    return await measureBlocks(plan, built, { kind: 'first', laterMs, bystander, answerOf })
  } catch (error) {
    if (counted !== undefined && signal.aborted) return undefined
    throw error
  }
}

/** What the folder has of a comparison that was interrupted before it timed a block. Throws if that is nothing. */
async function interruptedSides(
  { id, folder, seed, built: { builds } }: StagePlan,
  { counted }: ComparedSides,
): Promise<Partial<ComparedSides>> {
  const stored = holdsBlocks(folder) ? await storedPlan(folder, folder) : undefined
  if (stored?.set.blocks.length) return measuredSides(await readBlocks(stored))
  if (typeof counted !== 'object' || counted.runs.length === 0)
    throw interrupted('interrupted before a block was finished: there is nothing to compare yet')
  return {
    facts: [`seed ${seed}`, id],
    findings: findingsOfCommits(builds.base.executed, builds.candidate.executed),
    shortfall: `the comparison was interrupted before it timed round trips. Continue with swimbench compare --resume ${id}`,
  }
}

/** What to trace, if a row has changed without a known cause or the counts leave out a part of the program. */
async function traceRequest(plan: StagePlan, sides: StagedSides) {
  const { runOptions, criteria, seed, folder } = plan
  const { steady, standby, workloads, pairings = {} } = sides
  if (!plan.explains || steady?.outcome !== 'complete' || steady.abandoned) return undefined
  if (!steady.blocks.some(isComplete) || isCandidateBroken(steady.failures)) return undefined
  const judgeOptions = { ...runOptions, ...criteria, seed }
  const { comparison, ruling, counts } = await judgeComparison(sides, judgeOptions)
  if (ruling.because === 'shared-file') return undefined
  const timed = (comparison.changes ?? []).filter(({ name }) => !costMetricNamed(name))
  // A count cannot say in which part of a round trip a few probes are slow.
  const hasSlowRow = comparison.extraRows?.some(({ verdict }) => verdict === 'regression')
  const isSteadyOpen = hasSlowRow || !counts || needsTracing(counts, timed)
  const changed = workloads && toExplain(workloads, criteria.margin)
  const isAnswered = ruling.because === 'worse-section'
  const pairing =
    (changed && pairings[changed]) ?? (isSteadyOpen && !isAnswered ? steady.pairing : undefined)
  if (pairing === undefined) return undefined
  const isSteady = pairing === steady.pairing
  const delayS = isSteady ? rttChangeS(comparison) : undefined
  return {
    ...pairing,
    folder,
    tail: isSteady && outweighsMedian(comparison) ? comparison.tail : undefined,
    delayS: delayS && delayS > 0 ? delayS : undefined,
    standby,
    isUnchanged:
      criteria.bound !== undefined && !rowsOf(comparison).some(({ verdict }) => isChange(verdict)),
    ignoresGrowth: hasSlowRow || comparison.verdict === 'regression',
    interim: interimText({ comparison, ruling }),
  }
}
