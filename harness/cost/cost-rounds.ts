/** Adds rounds of cost runs to one profile, until there is a verdict or the cause of every failure is known. */

import { type CostCriteria, RUNS_MIN } from '../../analysis/cost/judgement/cost-cells.ts'
import {
  describeUndecided,
  excusedFrom,
  failureCountsOf,
  unachievedByBase,
  undecidedRuns,
} from '../../analysis/cost/judgement/cost-failures.ts'
import { type CostJudgement, judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { formatPercent } from '../../analysis/formatting/format.ts'
import { blamedSide, isSuspected } from '../../analysis/judgement/failures/failed-runs.ts'
import { describeFailure } from '../../analysis/judgement/failures/run-failures.ts'
import type { CostMeasurement, CostRun } from '../../analysis/records/cost.ts'
import type { Deadline } from '../measurements/experiment/deadline.ts'
import { SIDES } from '../measurements/side-names.ts'
import type { CostFile } from './cost-store.ts'
import {
  type CostSetup,
  continuing,
  needsPlainRuns,
  numbersAfter,
  type PerformedRun,
  performRuns,
  type RunList,
} from './cost-trials.ts'

export type CostPlan = {
  readonly criteria: CostCriteria
  /** A fixed number of runs of each side, instead of rounds until there is a verdict. */
  readonly runs?: number | undefined
  /** No further round starts after this time. */
  readonly budgetMs: number
  /** Set if the user did not ask for the cost. A long soak for growth that both sides have then needs a reason. */
  readonly soaksOnSuspicion?: boolean
  /** Whether the usual short soak may start beside the first round. */
  readonly soaksEarly?: boolean
  /** Tells the end of the time from an interruption, which both abort the setup's signal. */
  readonly deadline?: Pick<Deadline, 'hasPassed'> | undefined
  /**
   * Gets the measurement after its first rounds, before soaks, coverage and profiles. A regression in it is final. Any other
   * verdict may still get worse.
   */
  readonly onCounted?: ((early: CostMeasurement) => void) | undefined
}

type RoundKind = 'counted' | 'plain'

export const ROUND_RUNS = 3
/** Counts among scripted peers repeat so well that two runs usually decide. */
const COUNTED = { peers: { runs: 2, rounds: 4 }, copies: { runs: ROUND_RUNS, rounds: 3 } }
const TIMED_ROUNDS_MAX = 6
/** Fisher's test can blame neither a side nor Valgrind with fewer runs. */
const FAILURE_RUNS = 6
/** Counts that differ this much between the runs of one build are no better than CPU time. */
const DEVIATION_MAX = 0.15

/** A resumed measurement goes through the same rounds, and the engine skips the runs that are stored. */
export class Rounds {
  readonly #setup: CostSetup
  readonly #plan: CostPlan
  readonly #file: CostFile
  readonly #list: RunList
  #startedAtMs = performance.now()
  /** The number of runs of each side so far. */
  #planned: Record<RoundKind, number> = { counted: 0, plain: 0 }

  constructor(setup: CostSetup, plan: CostPlan, file: CostFile) {
    this.#setup = setup
    this.#plan = plan
    this.#file = file
    this.#list = file.listOf(setup.features !== undefined)
  }

  /** Returns why the counts cannot be used, if they cannot. */
  async count(): Promise<string | undefined> {
    const { format, builds } = this.#setup
    const { runs, rounds } = COUNTED[format === undefined ? 'copies' : 'peers']
    const { isBuiltIn, isOurs } = builds.base.program
    // A program that fails by itself shows that sooner without Valgrind, and leaves no doubt about the cause.
    if (!isBuiltIn && !isOurs) await this.#tryPlainly(this.#sizeOf(runs, 0))
    for (let round = 0; !this.#isOver() && this.#hasRoomFor(round, runs, rounds); round++) {
      const total = round * runs + this.#sizeOf(runs, round)
      const hasPlain = needsPlainRuns(this.#setup)
      const skipsCounts =
        hasPlain &&
        round > 0 &&
        this.#plan.runs === undefined &&
        this.#judge().areCountsSettled &&
        this.#judgeNarrowly().areCountsSettled
      await this.#extendTo({
        ...(!skipsCounts && { counted: total }),
        ...(hasPlain && { plain: total }),
      })
      if (this.#isOver()) break
      const loss = this.#commonLoss()
      if (loss !== undefined) return `under Valgrind, ${loss}`
      if (undecidedRuns(this.#runs).length > 0) await this.repeatFailures()
      const judgement = this.#judge()
      if (judgement.verdict === 'inconclusive' && judgement.deviation > DEVIATION_MAX)
        return `the counts of one build differ by ${formatPercent(judgement.deviation)} between runs`
      if (!this.#needsMore(judgement)) break
    }
    return undefined
  }

  async time(reason: string): Promise<void> {
    this.#setup.observer.note(`Comparing CPU time instead of instructions: ${reason}.`)
    await this.#file.save({ uncountedBecause: reason })
    for (let round = 0; this.#hasRoomFor(round, ROUND_RUNS, TIMED_ROUNDS_MAX); round++) {
      await this.#extendTo({ plain: round * ROUND_RUNS + this.#sizeOf(ROUND_RUNS, round) })
      const judgement = this.#judge()
      const haveAllFailed = judgement.cost.phases.length === 0
      if (haveAllFailed || this.#isOver() || !this.#needsMore(judgement)) return
    }
  }

  /** A change in a noisy measure is no verdict until a later round has it too, so that round is made whatever the budget. */
  async confirm(): Promise<void> {
    if (this.#isOver() || !this.#judge().awaitsRound) return
    const isPlain =
      needsPlainRuns(this.#setup) || this.#file.measurement.uncountedBecause !== undefined
    const kind = isPlain ? 'plain' : 'counted'
    await this.#extendTo({ [kind]: this.#planned[kind] + RUNS_MIN })
  }

  /** Only runs without Valgrind can settle whose a failure is, so they are made whatever the budget. */
  async repeatFailures(): Promise<void> {
    while (this.#planned.plain < FAILURE_RUNS && !this.#isOver()) {
      const runs = this.#runs
      if (undecidedRuns(runs).length === 0 && !isSuspected(failureCountsOf({ runs }))) return
      await this.#extendTo({ plain: Math.min(FAILURE_RUNS, this.#planned.plain + ROUND_RUNS) })
    }
  }

  get #runs(): CostRun[] {
    return this.#list.performed.map(({ run }) => run)
  }

  /** Real copies need no runs without Valgrind, so they get a short one, which is kept only if it fails. */
  async #tryPlainly(runs: number): Promise<void> {
    if (needsPlainRuns(this.#setup)) await this.#extendTo({ plain: runs })
    else if (this.#runs.length === 0) {
      const add = async (one: PerformedRun): Promise<void> => {
        if (one.run.failure !== undefined) await this.#list.add(one)
      }
      const kind = { label: 'short', isCounted: false, numbers: [1] }
      const { trialRuns } = this.#setup
      if (trialRuns) for (const one of trialRuns) await add(one)
      else await performRuns({ ...this.#setup, phases: ['join'] }, [kind], { performed: [], add })
    }
    await this.repeatFailures()
  }

  /** Why most counted runs of a side have no values, unless they failed by their own fault. */
  #commonLoss(): string | undefined {
    return SIDES.flatMap((side) => {
      const counted = this.#runs.filter((run) => run.isCounted && run.side === side)
      const losses = counted.flatMap((run) => {
        if (Object.keys(run.phases).length > 0) return []
        const quote = run.valgrindSaid === undefined ? '' : ` (Valgrind said: ${run.valgrindSaid})`
        return run.spoiledBy === undefined ? (describeUndecided(run) ?? []) : run.spoiledBy + quote
      })
      return 2 * losses.length > counted.length ? losses : []
    })[0]
  }

  #hasRoomFor(round: number, size: number, roundsMax: number): boolean {
    const { runs, budgetMs } = this.#plan
    if (this.#setup.signal.aborted) return false
    if (runs !== undefined) return round * size < runs
    return round === 0 || (round < roundsMax && performance.now() - this.#startedAtMs < budgetMs)
  }

  #sizeOf(size: number, round: number): number {
    return Math.min(size, (this.#plan.runs ?? Infinity) - round * size)
  }

  #needsMore(judgement: CostJudgement): boolean {
    if (this.#plan.runs !== undefined || judgement.isOpen) return true
    // A gate must also find what the narrower margins of a plain comparison would.
    return this.#setup.format !== undefined && this.#judgeNarrowly().isOpen
  }

  /** Adds runs until each side has this many of each kind. */
  async #extendTo(totals: Partial<Record<RoundKind, number>>): Promise<void> {
    const kinds = (['counted', 'plain'] as const).map((label) => {
      const numbers = numbersAfter(
        this.#planned[label],
        Math.max(0, (totals[label] ?? 0) - this.#planned[label]),
      )
      this.#planned[label] += numbers.length
      return { label, isCounted: label === 'counted', numbers }
    })
    const file = this.#file
    await performRuns(continuing(this.#setup, file.measurement), kinds, this.#list)
    if (this.#setup.features !== undefined) return await this.#abandonIfBaseFails()
    if (haveDifferentTimers(this.#runs)) {
      this.#setup.observer.note(
        'Only one side can stop its timers, so both are measured again by the clock.',
      )
      await file.save({ keepsTimers: true, runs: [] })
      this.#planned = { counted: 0, plain: 0 }
      return await this.#extendTo(totals)
    }
    const unachieved = unachievedByBase(this.#runs.filter(({ excused }) => excused === undefined))
    if (unachieved === undefined) return
    await file.save({
      unachieved,
      runs: this.#runs.map((run) => excusedFrom(unachieved.phase, run)),
    })
  }

  /** An older library may lack a feature, and the peers may be unable to follow one. */
  async #abandonIfBaseFails(): Promise<void> {
    const { secondProfile } = this.#file.measurement
    const ofBase = this.#runs.filter(
      ({ side, isCounted }) => side === 'base' && (!isCounted || !needsPlainRuns(this.#setup)),
    )
    const reasons = ofBase.flatMap(({ failure, spoiledBy }) =>
      failure ? describeFailure(failure, 'the base') : (spoiledBy ?? []),
    )
    if (secondProfile === undefined || 2 * reasons.length <= ofBase.length) return
    await this.#file.save({ secondProfile: { ...secondProfile, abandonedBecause: reasons[0] } })
  }

  #isOver(): boolean {
    const { signal, features } = this.#setup
    const isAbandoned = features && this.#file.measurement.secondProfile?.abandonedBecause
    return (
      signal.aborted ||
      Boolean(isAbandoned) ||
      blamedSide(failureCountsOf({ runs: this.#runs })) !== undefined
    )
  }

  #judgeNarrowly(): CostJudgement {
    return judgeCost(this.#file.measurement, { margin: this.#plan.criteria.margin })
  }

  #judge(): CostJudgement {
    return judgeCost(this.#file.measurement, this.#plan.criteria)
  }
}

/** Stopped timers make a phase cheaper, so both sides must have them, or neither. */
export function haveDifferentTimers(runs: readonly CostRun[]): boolean {
  return new Set(runs.flatMap(({ hasStoppedTimers }) => hasStoppedTimers ?? [])).size > 1
}
