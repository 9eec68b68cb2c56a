/** The stages of a timed comparison, in their order. Each stores its runs in the plan's folder, and makes only those that are missing. */
import { rttChangeS } from '../../analysis/compare/changes/rtt-cause.ts'
import { needsTracing } from '../../analysis/compare/judgement/counted-stage.ts'
import { interimText } from '../../analysis/compare/report/comparison-verdict.ts'
import type { StageName } from '../../analysis/compare/sections/checks.ts'
import { outweighsMedian } from '../../analysis/compare/tail/tail-row.ts'
import { costMetricNamed } from '../../analysis/cost/metrics/cost-metrics.ts'
import { isCandidateBroken } from '../../analysis/judgement/failures/failed-runs.ts'
import type { Explanation } from '../../analysis/records/explanation.ts'
import { withinDeadline } from '../measurements/experiment/deadline.ts'
import { hadConflict, isComplete } from './blocks/block-set.ts'
import type { Sides } from './blocks/block-trials.ts'
import { type Measured, measureBlocks } from './blocks/measure-blocks.ts'
import type { Pairing } from './blocks/round.ts'
import type { BuiltSides } from './build-sides.ts'
import { countFirst, countForGate, type FirstCounts } from './cost-stage.ts'
import { followLeaks } from './follow-leaks.ts'
import { judgeComparison } from './judge-sides.ts'
import type { Plan, PlanWithDeadline } from './plan.ts'
import { settleReports } from './settle-reports.ts'
import type { ComparedSides } from './sides.ts'
import { interruptedSides, type LocatedSides, locatedSides } from './staged-sides.ts'
import { laterStagesMs, measureLaterStages, toExplain } from './stages.ts'
import { explainingMs, explainSides } from './traced-trials/explain-sides.ts'
import { Tracing } from './traced-trials/tracing.ts'

type Pairings = Partial<Record<StageName, Pairing>>

export async function measureStages(plan: Plan, built: BuiltSides): Promise<LocatedSides> {
  await settleReports(built, plan)
  const counts = await countFirst(plan, built)
  const picture = counts.state === 'counted' ? counts.picture : undefined
  const { question, runOptions, observer } = plan
  // Counts or later stages may make the tracing needless. The tools see only idle clusters of real members.
  const isTracedFirst =
    plan.explains &&
    counts.state !== 'counted' &&
    question.kind !== 'all' &&
    !(runOptions.updates || runOptions.peers || runOptions.weather)
  using tracing = isTracedFirst ? new Tracing(built, (text) => observer.note(text)) : undefined
  const blocks = await time(plan, built, counts, tracing)
  if (!blocks?.blocks.length) return { ...(await interruptedSides(plan, built)), picture }

  const isSerial = plan.isSerial || hadConflict(blocks)
  const rest = { ...plan, isSerial, deadline: blocks.deadline }
  const pairings = await measureSections(rest, blocks)
  const located = await locatedSides(blocks)
  const explanation = await trace(rest, located.sides, blocks, pairings)
  return { ...located, explanation: explanation ?? located.explanation, picture }
}

/** An interruption before the first run throws, which must not cost the counts their report. This then returns undefined. */
async function time(
  plan: Plan,
  built: BuiltSides,
  { state }: FirstCounts,
  tracing: Tracing | undefined,
): Promise<Measured | undefined> {
  const { question, explains, signal } = plan
  const laterMs = (sides: Sides): number =>
    (question.kind === 'all' ? laterStagesMs(sides, question.budgetMs) : 0) +
    (explains ? explainingMs(sides, plan) : 0)
  const turn = { kind: 'first', laterMs, tracing } as const
  if (signal.aborted) return undefined
  return await measureBlocks(plan, built, turn).catch((error: unknown) => {
    if (state === 'counted' && signal.aborted) return undefined
    throw error
  })
}

/** What `--all` measures after its steady runs. Returns the sides of each timed stage. */
async function measureSections(plan: PlanWithDeadline, steady: Measured): Promise<Pairings> {
  if (plan.question.kind !== 'all') return { steady: steady.pairing }
  const { stages, budgetMs } = plan.question
  const later = await withinDeadline(plan, (limited) =>
    measureLaterStages(steady, limited, stages, budgetMs - steady.spentMs),
  )
  const pairings = { steady: steady.pairing, ...later }
  await withinDeadline(plan, (limited) => followLeaks(steady, pairings, limited))
  await withinDeadline(plan, (limited) => countForGate(steady, limited))
  return pairings
}

/** Completes the tracing, if a row has changed without a known cause or the counts leave out a part of the program. */
async function trace(
  plan: PlanWithDeadline,
  sides: ComparedSides,
  blocks: Measured,
  pairings: Pairings,
): Promise<Explanation | undefined> {
  const { runOptions, criteria, seed } = plan
  if (!plan.explains || blocks.outcome !== 'complete' || blocks.abandoned) return undefined
  if (!blocks.blocks.some(isComplete) || isCandidateBroken(blocks.failures)) return undefined
  const judgeOptions = { ...runOptions, ...criteria, seed }
  const { comparison, ruling, counts } = await judgeComparison(sides, judgeOptions)
  const timed = (comparison.changes ?? []).filter(({ name }) => !costMetricNamed(name))
  if (comparison.flaws?.some(({ kind }) => kind === 'shared-file')) return undefined
  // A count cannot say in which part of a round trip a few probes are slow.
  const hasSlowRow = comparison.extraRows?.some(({ verdict }) => verdict === 'regression')
  const isSteadyOpen = hasSlowRow || !counts || needsTracing(counts, timed)
  const ofSections = sides.all && toExplain(sides.all.stages, pairings)
  const isAnswered = sides.all && comparison.verdict === 'regression'
  const pairing = ofSections ?? (isSteadyOpen && !isAnswered ? blocks.pairing : undefined)
  if (pairing === undefined) return undefined
  const tail =
    pairing === blocks.pairing && outweighsMedian(comparison) ? comparison.tail : undefined
  const delayS = pairing === blocks.pairing ? rttChangeS(comparison) : undefined
  const request = {
    ...pairing,
    folder: blocks.folder,
    tail,
    delayS: delayS && delayS > 0 ? delayS : undefined,
    skipsSmallHeaps: hasSlowRow || comparison.verdict === 'regression',
    interim: interimText({ comparison, ruling }),
  }
  return await explainSides(request, plan)
}
