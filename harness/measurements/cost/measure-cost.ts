/** Adds rounds of cost runs until there is a verdict, and falls back to CPU time if instructions cannot be counted. */
import { basename } from 'node:path'
import { formatPercent } from '../../../analysis/formatting/format.ts'
import { failureCountsOf, undecidedRuns } from '../../../analysis/judgement/cost/cost-failures.ts'
import {
  type CostCriteria,
  type CostJudgement,
  judgeCost,
} from '../../../analysis/judgement/cost/judge-cost.ts'
import { judgedRuns } from '../../../analysis/judgement/cost/required-evidence.ts'
import { blamedSide, isSuspected } from '../../../analysis/judgement/failures/failed-runs.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { nodeIndex } from '../../cluster/processes/tool-launch.ts'
import { SERIAL_ADVICE } from '../../experiment/untimed.ts'
import { callgrindAvailability } from '../../machine/tools/callgrind.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { SIDES } from '../blocks/block-set.ts'
import type { CostFile } from './cost-store.ts'
import { type CostSetup, numbersAfter, performRuns, protocolOf } from './cost-trials.ts'
import { functionsBehind } from './explain-cost.ts'

export type CostPlan = {
  readonly criteria: CostCriteria
  /** A fixed number of runs of each side, instead of rounds until there is a verdict. */
  readonly runs?: number | undefined
  /** No further round starts after this time. */
  readonly budgetMs: number
}

type RoundKind = 'counted' | 'plain'
type Uncounted = { readonly reason: string; readonly advice: string | null }

/** On a busy machine, a second round must still be able to start. */
export const COST_BUDGET_MS = 180_000
export const ROUND_RUNS = 3
/** The replay of our agent is deterministic, and takes longer to start than any other run. */
const AGENT_ROUND_RUNS = 2
const ROUNDS_MAX = { counted: 3, timed: 6 }
/** Fisher's test can blame neither a side nor Valgrind with fewer runs than these rounds have. */
const FAILURE_ROUNDS = 2
/** Counts that differ this much between the runs of one build are no better than CPU time. */
const DEVIATION_MAX = 0.15
const JIT_RUNTIME = /^(?:node|java|dotnet|deno|bun)$/

/**
 * Leaves the runs in `file`, which stays unfinished if it is interrupted. A resumed measurement goes through the same
 * rounds, and the engine skips the runs that are stored. A finished one gets no second chance.
 */
export async function measureCost(setup: CostSetup, plan: CostPlan, file: CostFile): Promise<void> {
  if (!file.measurement.isUnfinished) return
  await file.save()
  const rounds = new Rounds(setup, plan, file)
  const { uncountedBecause: earlier } = file.measurement
  const uncounted =
    (await whyUncountable(setup)) ??
    (earlier === undefined ? await rounds.count() : { reason: earlier, advice: null })
  if (uncounted !== undefined) await rounds.time(uncounted.reason)
  await rounds.repeatFailures()
  const judgement = judgeCost(file.measurement, plan.criteria)
  // If a side failed in every run, no CPU time is compared either.
  const isTimed = uncounted !== undefined && judgement.cost.phases.length > 0
  const message = `CPU time stands in for instructions, and is far less precise: ${uncounted?.reason}`
  await file.save({
    ...(!setup.signal.aborted && { isUnfinished: undefined }),
    functions: functionsBehind(judgement, file.runs.performed),
    warnings: [
      ...(isTimed ? [{ code: 'cost-uncounted', message, advice: uncounted.advice }] : []),
      ...runWarnings(file, setup),
    ],
  })
}

export async function whyUncountable(setup: CostSetup): Promise<Uncounted | undefined> {
  const available = await callgrindAvailability(setup.machine)
  if (!available.ok) return available
  const isCompiledJustInTime = SIDES.some((side) => {
    const { program, executed } = setup.builds[side]
    if (program.isOurs) return program.build === undefined
    const { file, args } = sampleCommand(program, protocolOf(setup, side))
    const files = [file, ...(executed?.files.map(({ path }) => path) ?? [])]
    return nodeIndex([file, ...args]) >= 0 || files.some((one) => JIT_RUNTIME.test(basename(one)))
  })
  if (!isCompiledJustInTime) return undefined
  return { reason: 'the counts of a runtime with a JIT compiler do not repeat', advice: null }
}

class Rounds {
  readonly #setup: CostSetup
  readonly #plan: CostPlan
  readonly #file: CostFile
  readonly #startedAtMs = performance.now()
  /** The number of runs of each side so far. */
  readonly #planned: Record<RoundKind, number> = { counted: 0, plain: 0 }

  constructor(setup: CostSetup, plan: CostPlan, file: CostFile) {
    this.#setup = setup
    this.#plan = plan
    this.#file = file
  }

  /** Returns why the counts cannot be used, if they cannot. */
  async count(): Promise<Uncounted | undefined> {
    const { builds, format, signal } = this.#setup
    // Only our member programs report their memory. Real copies show it beside the counted member.
    const needsPlainRuns = format !== undefined && !builds.base.program.isBuiltIn
    const isAgent = builds.base.program.isOurs && this.#plan.runs === undefined
    for (let round = 0; this.#hasRoomFor(round, ROUNDS_MAX.counted); round++) {
      await this.#round(
        needsPlainRuns && round === 0 ? ['counted', 'plain'] : ['counted'],
        isAgent ? AGENT_ROUND_RUNS : this.#sizeOf(round),
      )
      if (signal.aborted || this.#isBlamed()) break
      const loss = this.#commonLoss()
      if (loss !== undefined) return { reason: `under Valgrind, ${loss}`, advice: null }
      const judgement = this.#judge()
      if (judgement.verdict === 'inconclusive' && judgement.deviation > DEVIATION_MAX) {
        const reason = `the counts of one build differ by ${formatPercent(judgement.deviation)} between runs`
        return { reason, advice: null }
      }
      if (!this.#needsMore(judgement)) break
    }
    return undefined
  }

  async time(reason: string): Promise<void> {
    this.#setup.observer.note(`Comparing CPU time instead of instructions: ${reason}.`)
    await this.#file.save({ uncountedBecause: reason })
    this.#planned.plain = 0
    for (let round = 0; this.#hasRoomFor(round, ROUNDS_MAX.timed); round++) {
      await this.#round(['plain'], this.#sizeOf(round))
      const judgement = this.#judge()
      const haveAllFailed = judgement.cost.phases.length === 0
      if (haveAllFailed || this.#isBlamed() || !this.#needsMore(judgement)) return
    }
  }

  /** Only runs without Valgrind can settle whose a failure is, so they are made whatever the budget. */
  async repeatFailures(): Promise<void> {
    while (this.#planned.plain < FAILURE_ROUNDS * ROUND_RUNS && !this.#setup.signal.aborted) {
      const { measurement } = this.#file
      const isOpen =
        undecidedRuns(measurement.runs).length > 0 || isSuspected(failureCountsOf(measurement))
      if (!isOpen || this.#isBlamed()) return
      await this.#round(['plain'], ROUND_RUNS)
    }
  }

  /** Why most counted runs of a side have no values, unless they failed by their own fault. */
  #commonLoss(): string | undefined {
    return SIDES.flatMap((side) => {
      const counted = this.#file.measurement.runs.filter(
        (run) => run.isCounted && run.side === side,
      )
      const losses = counted.flatMap(({ phases, spoiledBy, undecided }) =>
        Object.keys(phases).length > 0
          ? []
          : (spoiledBy ?? (undecided ? describeFailure(undecided, `the ${side}`) : [])),
      )
      return 2 * losses.length > counted.length ? losses : []
    })[0]
  }

  #hasRoomFor(round: number, roundsMax: number): boolean {
    const { runs, budgetMs } = this.#plan
    if (this.#setup.signal.aborted) return false
    if (runs !== undefined) return round * ROUND_RUNS < runs
    return round === 0 || (round < roundsMax && performance.now() - this.#startedAtMs < budgetMs)
  }

  #sizeOf(round: number): number {
    return Math.min(ROUND_RUNS, (this.#plan.runs ?? Infinity) - round * ROUND_RUNS)
  }

  #needsMore(judgement: CostJudgement): boolean {
    return this.#plan.runs !== undefined || judgement.isOpen
  }

  async #round(labels: readonly RoundKind[], size: number): Promise<void> {
    const kinds = labels.map((label) => {
      const numbers = numbersAfter(this.#planned[label], size)
      this.#planned[label] += size
      return { label, isCounted: label === 'counted', numbers }
    })
    await performRuns(this.#setup, kinds, this.#file.runs)
  }

  #isBlamed(): boolean {
    return blamedSide(failureCountsOf(this.#file.measurement)) !== undefined
  }

  #judge(): CostJudgement {
    return judgeCost(this.#file.measurement, this.#plan.criteria)
  }
}

function runWarnings({ measurement }: CostFile, { isSerial }: CostSetup): Warning[] {
  const { base, candidate } = failureCountsOf(measurement)
  const spoiled = SIDES.flatMap((side) => {
    const runs = judgedRuns(measurement).filter((run) => run.side === side)
    const causes = runs.flatMap(({ spoiledBy }) => spoiledBy ?? [])
    const message = `${causes.length} of the ${side}'s ${runs.length} runs could not be used: ${causes[0]}`
    return causes.length === 0 ? [] : [{ code: 'cost-runs-spoiled', message, advice: null }]
  })
  const mayConflict = !isSerial && base.exited > 0 && candidate.exited > 0
  const conflict = 'members of both sides exited while several clusters ran at once'
  return [...spoiled, ...when(mayConflict, 'duet-failed', conflict, SERIAL_ADVICE)]
}
