/**
 * The crash runs and the runs with updates of `compare --all`. Its steady runs are an ordinary comparison, whose folder has a
 * subfolder with the blocks of each further workload. All of them share the builds and one time budget.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { CheckedMetric, StageName } from '../../analysis/compare/sections/checks.ts'
import { seemsImproved, seemsRegressed } from '../../analysis/compare/sections/judge-metrics.ts'
import {
  checkedIn,
  type MeasuredStage,
  type Stages,
} from '../../analysis/compare/sections/judge-sections.ts'
import { isCandidateBroken } from '../../analysis/judgement/failures/failed-runs.ts'
import { missesChangedCode } from '../../analysis/metrics/program-relation.ts'
import { canPublish } from '../../analysis/metrics/updates.ts'
import { writeDuration } from '../machine/duration.ts'
import { UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import type { BlockRunOptions } from '../measurements/block-run-options.ts'
import { withinDeadline } from '../measurements/experiment/deadline.ts'
import {
  comparedRuns,
  holdsBlocks,
  isComplete,
  type MeasuredBlocks,
  readBlocks,
  storedPlan,
} from './blocks/block-set.ts'
import type { Sides } from './blocks/block-trials.ts'
import { type Measured, measureBlocks } from './blocks/measure-blocks.ts'
import type { Pairing } from './blocks/round.ts'
import { buildSides } from './build-sides.ts'
import {
  type LaterStage,
  type Plan,
  type PlanWithDeadline,
  type QuestionOf,
  STEADY_SHARE,
} from './plan.ts'
import type { Stage } from './stage.ts'

/** The file in a stage's folder that says why its runs could not be made. */
export const FAILURE_FILE = 'failure.txt'

/** Each stage may exceed the budget for the blocks that a verdict needs, and long runs for leaks and the cost runs follow. */
const OVERRUN_MS = 420_000
/** Crash runs that take turns need eight minutes, and subjects that need a long warm-up are as slow. */
const SLOW_OVERRUN_MS = 1_200_000
const TIME_UP = 'the time was up; continue with --resume'

/** The most time that the stages after the steady one may take, of a whole budget of `budgetMs`. */
export function laterStagesMs({ builds, runOptions }: Sides, budgetMs: number): number {
  const isSlow = !runOptions.isDuet || Object.values(builds).some(({ program }) => program.warmupMs)
  return (1 - STEADY_SHARE) * budgetMs + (isSlow ? SLOW_OVERRUN_MS : OVERRUN_MS)
}

export const timeWorkloads: Stage = {
  async measure(plan, { steady }) {
    const { question } = plan
    if (steady === undefined || question.kind !== 'all') return undefined
    const later = await withinDeadline(plan, (limited) =>
      measureLaterStages(steady, limited, question),
    )
    return { pairings: { steady: steady.pairing, ...later }, workloads: await readStages(steady) }
  },
  read: async (steady) => ({ workloads: await readStages(steady) }),
}

/** Returns the sides of each workload, for the long runs and the explanation. */
async function measureLaterStages(
  steady: Measured,
  plan: PlanWithDeadline,
  { stages, budgetMs }: QuestionOf<'all'>,
): Promise<Partial<Record<LaterStage, Pairing>>> {
  const { observer, signal, deadline } = plan
  const endsAtMs = performance.now() + budgetMs - steady.spentMs
  const pairings: Partial<Record<LaterStage, Pairing>> = {}
  for (const stage of ['crash', 'updates'] as const) {
    if (whySkipped(stage, steady) !== undefined) continue
    const folder = join(steady.folder, stage)
    const { runOptions, limit } = stages[stage]
    const ms = Math.max(1, endsAtMs - performance.now())
    const tracesDir = join(runOptions.tracesDir, steady.id)
    const ofStage: Plan = {
      ...plan,
      ...stages[stage],
      folder,
      runOptions: { ...runOptions, resultsDir: steady.folder, tracesDir },
      limit: limit.kind === 'time' ? { ...limit, ms } : limit,
    }
    try {
      signal.throwIfAborted()
      observer.note(stage === 'crash' ? 'Measuring failure detection.' : 'Measuring updates.')
      await removeLeftovers([join(folder, FAILURE_FILE)])
      const built = await buildSides(ofStage)
      const measured = await measureBlocks(ofStage, built, { kind: 'later', stage })
      pairings[stage] = measured.pairing
      if (measured.outcome === 'complete') continue
    } catch (error) {
      if (!signal.aborted) {
        if (!(error instanceof UserError)) throw error
        await writeWhole(folder, FAILURE_FILE, error.message)
        continue
      }
    }
    if (deadline?.hasPassed) await writeWhole(folder, FAILURE_FILE, TIME_UP)
  }
  return pairings
}

export function whySkipped(stage: LaterStage | 'cost', steady: MeasuredBlocks): string | undefined {
  const { failures, blocks, executed } = steady
  if (isCandidateBroken(failures) || !blocks.some(isComplete))
    return 'not tried, because the steady runs failed'
  if (missesChangedCode(executed?.base, executed?.candidate))
    return 'not tried, because both sides run one program'
  const bothPublish = Object.values(comparedRuns(blocks)).every(canPublish)
  return stage === 'updates' && !bothPublish ? 'the subject cannot publish updates' : undefined
}

/** The stored runs of every stage, or why it has none. */
export async function readStages(steady: MeasuredBlocks): Promise<Stages> {
  const read = async (stage: LaterStage): Promise<MeasuredStage | string> => {
    const folder = join(steady.folder, stage)
    if (existsSync(join(folder, FAILURE_FILE))) return await readText(join(folder, FAILURE_FILE))
    if (!holdsBlocks(folder)) return whySkipped(stage, steady) ?? 'the comparison was interrupted'
    const measured = await readBlocks(await storedPlan(folder, steady.folder))
    return measured.outcome === 'complete' ? stageOf(measured) : 'the comparison was interrupted'
  }
  return { steady: stageOf(steady), crash: await read('crash'), updates: await read('updates') }
}

function stageOf({ blocks, failures, options = {} }: MeasuredBlocks): MeasuredStage {
  const { scenario, durationMs, updates, project } = options as BlockRunOptions
  const flags = [
    ...projectFlags(project),
    ...(scenario === 'crash'
      ? ['--scenario', scenario, '--duration', writeDuration(durationMs), '--jobs', 'auto']
      : []),
    ...(updates ? ['--updates', String(updates.rate)] : []),
  ]
  return { ...comparedRuns(blocks), failures, flags }
}

export function projectFlags(project: BlockRunOptions['project']): string[] {
  return Object.entries(project ?? {}).flatMap(([name, command]) =>
    command ? [`--${name}`, command] : [],
  )
}

/** Why a stage is worth profiling, most important first. */
const REASONS_TO_EXPLAIN: readonly ((checked: CheckedMetric) => boolean)[] = [
  ({ result }) => result.verdict === 'regression',
  seemsRegressed,
  (checked) => checked.result.verdict === 'improvement' || seemsImproved(checked),
]

/** The stage with the most important change that a profile or a trace can explain. */
export function toExplain(stages: Stages, margin: number): StageName | undefined {
  const checked = checkedIn(stages, margin).filter(({ stage }) => stage !== 'crash')
  return REASONS_TO_EXPLAIN.flatMap((applies) => checked.filter(applies))[0]?.stage
}
