/** What all stages of a comparison have in common. `stages.ts` lists them for each question. */
import type { Decided } from '../../analysis/compare/judgement/decide-comparison.ts'
import type { StageName } from '../../analysis/compare/sections/checks.ts'
import type { CostFile } from '../cost/cost-store.ts'
import type { MeasuredBlocks } from './blocks/block-set.ts'
import type { Measured } from './blocks/measure-blocks.ts'
import type { Pairing } from './blocks/round.ts'
import type { BuiltSides } from './build-sides.ts'
import type { PlanWithDeadline } from './plan.ts'
import type { ComparedSides } from './sides.ts'
import type { Standby } from './traced-trials/standby.ts'

/** Both methods get what the earlier stages have found, and return what this one adds. */
export type Stage = {
  /** Makes and stores the runs that the plan's folder lacks. If it returns undefined, the stage is read instead. */
  measure(plan: StagePlan, sides: StagedSides): Promise<Partial<StagedSides> | undefined>
  /** Reads what is stored beside these timed blocks. */
  read?(blocks: MeasuredBlocks, sides: ComparedSides): Promise<Partial<ComparedSides>>
}

export type StagePlan = PlanWithDeadline & {
  readonly built: BuiltSides
  /** They are disposed of after the last stage. */
  readonly resources: AsyncDisposableStack
  /** The answer that the report would give if the timing ended with these blocks. */
  answerFor(blocks: MeasuredBlocks): Promise<Decided>
}

/** The sides, with what only the command that measures them has. */
export type StagedSides = ComparedSides & {
  /** The first timed blocks. Absent before them, and if none was finished. */
  readonly steady?: Measured
  /** The sides of each workload that was timed. */
  readonly pairings?: Partial<Record<StageName, Pairing>>
  /** The untimed clusters that have started beside the timed ones. */
  readonly standby?: Standby | undefined
  /** The runs of `--cost`, which are rescued with the report if their folder cannot be written. */
  readonly costFile?: CostFile
}
