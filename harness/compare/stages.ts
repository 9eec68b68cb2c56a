/** A question is a list of stages. `compare.ts` measures them in this order, and a stored comparison is read in the same. */
import type { Decided } from '../../analysis/compare/judgement/decide-comparison.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'
import { countAlone, countForGate, countIfQuick } from './cost-stage.ts'
import { followLeaks } from './follow-leaks.ts'
import { type JudgeOptions, judgeComparison } from './judge-sides.ts'
import type { Question } from './plan.ts'
import { settleReports } from './settle-reports.ts'
import { type ComparedSides, sidesWithoutRuns } from './sides.ts'
import type { Stage } from './stage.ts'
import { time, trace } from './time-stage.ts'
import { timeWorkloads } from './workload-stage.ts'

export const STAGES: Readonly<Record<Question['kind'], readonly Stage[]>> = {
  plain: [settleReports, countIfQuick, time, trace],
  timed: [settleReports, time, trace],
  all: [settleReports, time, timeWorkloads, followLeaks, countForGate, trace],
  cost: [countAlone],
}

/** Reads every stage that the folder of these blocks has. */
export async function readSides(blocks: MeasuredBlocks): Promise<ComparedSides> {
  let sides = sidesWithoutRuns(blocks)
  for (const stage of blocks.criteria?.stage === 'steady' ? STAGES.all : STAGES.plain)
    sides = { ...sides, ...(await stage.read?.(blocks, sides)) }
  return sides
}

/** The answer for these blocks and the other stages in their folder. The blocks need not be stored or finished. */
export async function answerFor(blocks: MeasuredBlocks, options: JudgeOptions): Promise<Decided> {
  return await judgeComparison(await readSides(blocks), options)
}
