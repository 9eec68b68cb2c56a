/**
 * The one rule for how long a round is timed. It has its usual length, unless a look at the RTTs shows a large change, or too few
 * samples. A look costs CPU time beside the timed members, so looks stop once the end is known.
 */
import { mean, sum } from 'simple-statistics'
import { isLargeChange, LARGE_CHANGE } from '../../../analysis/compare/metrics/sequential.ts'
import { samplesFor } from '../../../analysis/metrics/undecidable.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { waitFor } from '../../machine/wait.ts'
import type { SideName } from '../../measurements/side-names.ts'
import type { Glimpse, OpenWindow } from '../../run/run-options.ts'
import type { BlockTrial } from './block-trials.ts'

export type WindowGoal = {
  readonly usualMs: number
  /** The samples that each run needs for a high percentile that the user named. */
  readonly samplesNeeded: number
  /** With this many samples of each run, the window ends before its usual length, but not before `leastMs`. */
  readonly samplesEnough: number
  readonly leastMs: number
  readonly leavesEarly: boolean
}

/** `logRatios` has one value for each block of the measurement whose sides both have a median so far. */
export type Sighting = {
  readonly elapsedMs: number
  readonly runs: readonly (Glimpse & { readonly side: SideName })[]
  readonly logRatios: readonly number[]
}

/** When the window ends, or when it is looked at again. */
export type NextStep = { readonly atMs: number; readonly isEnd: boolean }

/** A look takes about half a second, during which the timing goes on. */
const FIRST_LOOK_MS = 2500
const WINDOW_MS_MIN = 3000
const LOOK_GROWTH = 1.5
/** With fewer samples, a run's rate and median are too uncertain to plan by. */
const SAMPLES_TO_PLAN = 30
/** The mean samples of a run for its median, and the longest wait for them, which is the time for which the inference keeps messages. */
const FOR_MEDIAN = { samples: 10, msMax: 110_000 }
/** Members may stop probing, so even a named percentile is not awaited for longer. */
const FOR_PERCENTILE_MS_MAX = 600_000
const FOR_RECOGNITION_MS = 30_000
/** If fewer runs lack their RTT, their blocks are replaced sooner than all others could wait. */
const LACKING_SHARE_MAX = 1 / 8

export function nextStep(goal: WindowGoal, sighting: Sighting): NextStep {
  const { usualMs, samplesNeeded, samplesEnough, leastMs, leavesEarly } = goal
  const { elapsedMs, runs, logRatios } = sighting
  const samples = runs.map((run) => run.samples)
  const fewest = Math.min(...samples)
  if (leavesEarly && fewest >= samplesFor('rtt.p50') && mayLeave(sighting))
    return { atMs: elapsedMs, isEnd: true }

  const lookMs = LOOK_GROWTH * elapsedMs
  const mayBeLarge = leavesEarly && seemsLarge(logRatios)
  if (fewest >= SAMPLES_TO_PLAN && fewest >= samplesNeeded) {
    const endMs = Math.min(usualMs, Math.max(leastMs, (elapsedMs * samplesEnough) / fewest))
    return mayBeLarge && lookMs < endMs
      ? { atMs: lookMs, isEnd: false }
      : { atMs: endMs, isEnd: true }
  }
  if (elapsedMs < usualMs) return { atMs: Math.min(usualMs, lookMs), isEnd: false }

  const counted = samples.filter((count) => count > 0)
  const unrecognized = runs.filter(({ awaitsMessages }) => awaitsMessages).length / runs.length
  if (unrecognized > LACKING_SHARE_MAX && elapsedMs < FOR_RECOGNITION_MS)
    return { atMs: Math.min(FOR_RECOGNITION_MS, lookMs), isEnd: false }
  if (counted.length === 0) return { atMs: elapsedMs, isEnd: true }
  const forMedianMs = Math.min(FOR_MEDIAN.msMax, (elapsedMs * FOR_MEDIAN.samples) / mean(counted))
  const forNamedMs = Math.min(FOR_PERCENTILE_MS_MAX, (elapsedMs * samplesNeeded) / mean(counted))
  const endMs = Math.max(elapsedMs, forMedianMs, forNamedMs)
  return { atMs: Math.min(endMs, lookMs), isEnd: endMs <= lookMs }
}

function seemsLarge(logRatios: readonly number[]): boolean {
  return logRatios.length > 0 && Math.abs(mean([...logRatios])) > LARGE_CHANGE.bound
}

/** Blocks that cannot all run at once are kept short while each shows twice the bound, until there are enough to decide. */
function mayLeave({ runs, logRatios }: Sighting): boolean {
  const sign = Math.sign(logRatios[0] ?? 0)
  const isLarge =
    logRatios.length < LARGE_CHANGE.blocks
      ? sign !== 0 && logRatios.every((one) => sign * one > 2 * LARGE_CHANGE.bound)
      : isLargeChange(logRatios)
  const handlesOf = (side: SideName): number =>
    sum(runs.filter((run) => run.side === side).map(({ handles }) => handles))
  // A gain must not hide a slow leak, which only the usual length shows.
  const mayLeak = !hasBothSides(runs) || handlesOf('candidate') > handlesOf('base')
  return isLarge && (sign > 0 || !mayLeak)
}

function hasBothSides(runs: Sighting['runs']): boolean {
  return new Set(runs.map(({ side }) => side)).size > 1
}

type TimedRun = { readonly trial: BlockTrial; readonly window: OpenWindow }

/** Follows the RTTs of one round's runs while they are timed. */
export class RoundWatch {
  readonly #earlier: readonly number[]
  readonly #medians = new Map<number, Partial<Record<SideName, number | undefined>>>()
  readonly #windows = new Map<
    object,
    { runs: TimedRun[]; beganAtMs: number; ended: Promise<void> }
  >()

  readonly #interruption: AbortSignal

  /** `earlier` has the logarithm of each finished block's ratio. `interruption` ends every window. */
  constructor(earlier: readonly number[], interruption: AbortSignal) {
    this.#interruption = interruption
    this.#earlier = earlier
  }

  /** Whether a window of both sides has lasted long enough to be worth keeping. */
  get hasTimed(): boolean {
    return this.#windows
      .values()
      .some(
        ({ runs, beganAtMs }) => runs.length > 1 && performance.now() - beganAtMs >= WINDOW_MS_MIN,
      )
  }

  get #logRatios(): number[] {
    const own = [...this.#medians.values()].flatMap(({ base, candidate }) =>
      base && candidate ? Math.log(candidate / base) : [],
    )
    return [...this.#earlier, ...own]
  }

  /** Resolves at the end of the window. The runs of one `group` share it. */
  async time(run: TimedRun, group: object, goal: WindowGoal): Promise<void> {
    const shared = getOrInsert(this.#windows, group, () => {
      const runs: TimedRun[] = []
      const beganAtMs = performance.now()
      return { runs, beganAtMs, ended: this.#follow(runs, beganAtMs, goal) }
    })
    shared.runs.push(run)
    await shared.ended
  }

  async #see(runs: readonly TimedRun[]): Promise<Sighting['runs']> {
    await Promise.all(runs.map(({ window }) => window.catchUp()))
    return runs.map(({ trial: { block, arm }, window }) => {
      const glimpse = window.glimpse()
      getOrInsert(this.#medians, block, () => ({}))[arm] = glimpse.medianS
      return { ...glimpse, side: arm }
    })
  }

  /** Inferring the probes of many clusters takes seconds, so a few blocks speak for all, unless each run matters or the others may shorten the window. */
  async #look(
    runs: readonly TimedRun[],
    goal: WindowGoal,
    elapsedMs: number,
  ): Promise<Sighting['runs']> {
    const end = Math.min(...runs.map(({ trial }) => trial.block)) + LARGE_CHANGE.blocks
    const fromMs = performance.now()
    const first = await this.#see(runs.filter(({ trial }) => trial.block < end))
    const forAllMs = ((performance.now() - fromMs) * runs.length) / first.length
    const isOpen = seemsLarge(this.#logRatios) && !isLargeChange(this.#logRatios)
    const mayShorten = goal.leavesEarly && isOpen && elapsedMs + forAllMs < goal.usualMs
    if (goal.samplesNeeded === 0 && !mayShorten) return first
    return [...first, ...(await this.#see(runs.filter(({ trial }) => trial.block >= end)))]
  }

  /** `all` fills up as the runs begin. */
  async #follow(all: readonly TimedRun[], beganAtMs: number, goal: WindowGoal): Promise<void> {
    await Promise.resolve()
    const running = (): TimedRun[] => all.filter(({ window }) => !window.signal.aborted)
    let step: NextStep = { atMs: FIRST_LOOK_MS, isEnd: false }
    for (let [first] = running(); first !== undefined; [first] = running()) {
      const untilMs = step.isEnd ? Math.max(WINDOW_MS_MIN, step.atMs) : step.atMs
      const signal = AbortSignal.any([first.window.signal, this.#interruption])
      await waitFor(beganAtMs + untilMs - performance.now(), signal)
      if (this.#interruption.aborted && this.hasTimed) return
      // The others go on if one has failed.
      if (first.window.signal.aborted) continue
      if (step.isEnd) return
      const elapsedMs = performance.now() - beganAtMs
      const runs = await this.#look(running(), goal, elapsedMs)
      // Sides that take turns must get equal windows, so both go by the earlier blocks.
      const logRatios = hasBothSides(runs) ? this.#logRatios : this.#earlier
      step = nextStep(goal, { elapsedMs, runs, logRatios })
    }
  }
}
