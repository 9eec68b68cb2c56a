/** Adds rounds of cost runs until there is a verdict, and falls back to CPU time if instructions cannot be counted. */
import { basename } from 'node:path'
import { formatCount, formatPercent } from '../../../analysis/formatting/format.ts'
import {
  type CostCriteria,
  type CostJudgement,
  judgeCost,
  type Measured,
} from '../../../analysis/judgement/cost/judge-cost.ts'
import { blamedSide, isSuspected } from '../../../analysis/judgement/failures/failed-runs.ts'
import type { CostRun } from '../../../analysis/records/cost.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import { nodeIndex } from '../../cluster/processes/tool-launch.ts'
import { type ExperimentObserver, roughly } from '../../experiment/progress.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import type { Machine } from '../../machine/doctor/finding.ts'
import { callgrindAvailability } from '../../machine/tools/callgrind.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { type CostSetup, type PerformedRun, performPairs, protocolOf } from './cost-runs.ts'

export type CostPlan = {
  readonly criteria: CostCriteria
  /** A fixed number of runs of each side, instead of rounds until there is a verdict. */
  readonly runs?: number | undefined
  /** No further round starts after this time. */
  readonly budgetMs: number
  readonly observer: Pick<ExperimentObserver, 'note' | 'busy'>
}

/** Tests pass their own. */
export type CostBackend = { readonly machine: Machine; readonly perform: typeof performPairs }

export type CostResult = {
  readonly measured: Measured
  readonly performed: readonly PerformedRun[]
  readonly warnings: readonly Warning[]
}

type Uncounted = { readonly reason: string; readonly advice: string | null }

/** On a busy machine, a second round must still be able to start. */
export const COST_BUDGET_MS = 180_000
export const ROUND_RUNS = 3
/** The replay of our agent is deterministic, and takes longer to start than any other run. */
const AGENT_ROUND_RUNS = 2
const ROUNDS_MAX = { counted: 3, timed: 6 }
/** Fisher's test cannot blame a side with fewer runs than these rounds have. */
const FAILURE_ROUNDS = 2
/** Counts that differ this much between the runs of one build are no better than CPU time. */
const DEVIATION_MAX = 0.15
const STATUS_MS = 1000
const JIT_RUNTIME = /^(?:node|java|dotnet|deno|bun)$/

/** An interruption keeps the finished rounds. */
export async function measureCost(
  setup: CostSetup,
  plan: CostPlan,
  { machine, perform }: CostBackend = { machine: thisMachine(), perform: performPairs },
): Promise<CostResult> {
  const rounds = new Rounds(setup, plan, perform)
  const uncounted = (await whyUncountable(setup, machine)) ?? (await rounds.count())
  if (uncounted === undefined) return rounds.result(undefined)
  plan.observer.note(`Comparing CPU time instead of instructions: ${uncounted.reason}.`)
  await rounds.time(uncounted.reason)
  const result = rounds.result(uncounted.reason)
  // If a side failed in every run, no CPU time is compared either.
  if (judgeCost(result.measured, plan.criteria).cost.phases.length === 0) return result
  const message = `CPU time stands in for instructions, and is far less precise: ${uncounted.reason}`
  const warning = { code: 'cost-uncounted', message, advice: uncounted.advice }
  return { ...result, warnings: [warning, ...result.warnings] }
}

export async function whyUncountable(
  setup: CostSetup,
  machine: Machine,
): Promise<Uncounted | undefined> {
  const available = await callgrindAvailability(machine)
  if (!available.ok) return available
  const isCompiledJustInTime = (['base', 'candidate'] as const).some((side) => {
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
  readonly #perform: CostBackend['perform']
  readonly #startedAtMs = performance.now()
  #performed: PerformedRun[] = []
  #nextNumber = 1

  constructor(setup: CostSetup, plan: CostPlan, perform: CostBackend['perform']) {
    this.#perform = perform
    this.#setup = setup
    this.#plan = plan
  }

  /** Returns why the counts cannot be used, if they cannot. */
  async count(): Promise<Uncounted | undefined> {
    const { builds, format } = this.#setup
    // Only our member programs report their memory. Real copies show it beside the counted member.
    const needsPlainRuns = format !== undefined && !builds.base.program.isBuiltIn
    const isAgent = builds.base.program.isOurs && this.#plan.runs === undefined
    for (let round = 0; this.#hasRoomFor(round, ROUNDS_MAX.counted); round++) {
      const kinds = [true, ...(needsPlainRuns && round === 0 ? [false] : [])]
      await this.#round(round, kinds, isAgent ? AGENT_ROUND_RUNS : ROUND_RUNS)
      const counted = this.#runs().filter(({ isCounted }) => isCounted)
      const spoiled = (['base', 'candidate'] as const).flatMap((side) => {
        const ofSide = counted.filter((run) => run.side === side)
        const lost = ofSide.filter(({ spoiledBy }) => spoiledBy !== undefined)
        return 2 * lost.length > ofSide.length ? lost : []
      })
      if (spoiled[0]) return { reason: `under Valgrind, ${spoiled[0].spoiledBy}`, advice: null }
      const judgement = this.#judge(undefined)
      const { failures } = judgement.evidence
      if (failures && blamedSide(failures)) break
      if (judgement.verdict === 'inconclusive' && judgement.deviation > DEVIATION_MAX) {
        const reason = `the counts of one build differ by ${formatPercent(judgement.deviation)} between runs`
        return { reason, advice: null }
      }
      if (!this.#needsMore(judgement)) break
    }
    const { failures } = this.#judge(undefined).evidence
    // Only runs without Valgrind can settle whether the failure is the candidate's.
    if (failures && isSuspected(failures)) await this.#round(0, [false])
    return undefined
  }

  async time(reason: string): Promise<void> {
    this.#performed = this.#performed.filter(({ run }) => !run.isCounted)
    for (let round = 0; round < ROUNDS_MAX.timed; round++) {
      const judgement = this.#judge(reason)
      const { failures } = judgement.evidence
      if (failures && blamedSide(failures)) return
      const haveAllFailed = round >= FAILURE_ROUNDS && judgement.cost.phases.length === 0
      const isNeeded =
        round === 0 || (failures !== undefined && isSuspected(failures) && round < FAILURE_ROUNDS)
      const isWanted = this.#hasRoomFor(round, ROUNDS_MAX.timed) && this.#needsMore(judgement)
      if (haveAllFailed || !(isNeeded || isWanted)) return
      await this.#round(round, [false])
    }
  }

  result(uncountedBecause: string | undefined): CostResult {
    const warnings = (['base', 'candidate'] as const).flatMap((side) => {
      const runs = this.#runs().filter((run) => run.side === side)
      const causes = runs.flatMap(({ spoiledBy }) => spoiledBy ?? [])
      const message = `${causes.length} of the ${side}'s ${runs.length} runs could not be used: ${causes[0]}`
      return causes.length === 0 ? [] : [{ code: 'cost-runs-spoiled', message, advice: null }]
    })
    return { measured: this.#measured(uncountedBecause), performed: this.#performed, warnings }
  }

  #hasRoomFor(round: number, roundsMax: number): boolean {
    const { runs, budgetMs } = this.#plan
    if (this.#setup.signal.aborted) return false
    if (runs !== undefined) return round * ROUND_RUNS < runs
    return round === 0 || (round < roundsMax && performance.now() - this.#startedAtMs < budgetMs)
  }

  #needsMore(judgement: CostJudgement): boolean {
    return this.#plan.runs !== undefined || judgement.isOpen
  }

  /** Each of `kinds` says whether its runs are counted. All run at once, because they spend much of their time waiting. */
  async #round(round: number, kinds: readonly boolean[], size: number = ROUND_RUNS): Promise<void> {
    const { observer, runs } = this.#plan
    const { signal, members } = this.#setup
    const left = runs === undefined ? size : runs - round * size
    const count = left > 0 ? Math.min(size, left) : size
    const first = this.#nextNumber
    this.#nextNumber += count
    using _status = setInterval(() => {
      const elapsed = roughly(performance.now() - this.#startedAtMs)
      observer.busy?.(`round ${round + 1}, at ${formatCount(members)} members, after ${elapsed}`)
    }, STATUS_MS)
    const outcomes = await Promise.allSettled(
      kinds.map((isCounted) =>
        this.#perform(
          this.#setup,
          { isCounted, label: isCounted ? 'counted' : 'plain' },
          first,
          count,
        ),
      ),
    )
    observer.busy?.(undefined)
    for (const outcome of outcomes) {
      if (outcome.status === 'fulfilled') this.#performed.push(...outcome.value)
      else if (!signal.aborted) throw outcome.reason
    }
  }

  #runs(): CostRun[] {
    return this.#performed.map(({ run }) => run)
  }

  #measured(uncountedBecause: string | undefined): Measured {
    const { members, format } = this.#setup
    return {
      members,
      among: format === undefined ? 'copies' : 'peers',
      ...(uncountedBecause !== undefined && { uncountedBecause }),
      functions: [],
      runs: this.#runs(),
    }
  }

  #judge(uncountedBecause: string | undefined): CostJudgement {
    return judgeCost(this.#measured(uncountedBecause), this.#plan.criteria)
  }
}
