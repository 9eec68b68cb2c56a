/**
 * Computes the overhead of instruments. An arm is one way of measuring the same cluster, such as with spans or under
 * strace, and each round runs every arm once in random order. Two arms are compared by the geometric mean of their
 * per-round ratios, so that anything which slows a whole round cancels out.
 */
import { mean } from 'simple-statistics'
import { estimateMean } from '../statistics/student-t.ts'

/** Results of one run of an arm (an instrumentation configuration). Values with too few samples are null. */
export type ArmRun = {
  readonly round: number
  readonly rttP50S: number | null
  readonly rttP99S: number | null
  /** The CPU usage of an agent's process in cores, averaged over the agents. */
  readonly cpuCores: number | null
  readonly probes: number
  readonly timedOut: number
}

export const OVERHEAD_METRICS = ['rttP50S', 'rttP99S', 'cpuCores'] as const
export type OverheadMetric = (typeof OVERHEAD_METRICS)[number]

export type Ratio = {
  /** Number of rounds in which both arms measured the metric. */
  readonly rounds: number
  readonly ratio: number | null
  /** 95 % interval; null with too few rounds. */
  readonly interval: readonly [number, number] | null
}

export type ArmComparison = { readonly baseline: string } & Readonly<Record<OverheadMetric, Ratio>>

export type ArmCost = {
  readonly name: string
  readonly runs: readonly ArmRun[]
  /** Geometric mean over the arm's runs. */
  readonly typical: Readonly<Record<OverheadMetric, number | null>>
  readonly comparisons: readonly ArmComparison[]
}

export type MeasuredArm = {
  readonly name: string
  readonly runs: readonly ArmRun[]
  /** Names of the arms it is compared with. */
  readonly baselines: readonly string[]
}

/** With fewer rounds, an interval would reflect chance more than overhead. */
export const ROUNDS_MIN = 3

export function armCosts(arms: readonly MeasuredArm[]): ArmCost[] {
  const runsOf = new Map(arms.map(({ name, runs }) => [name, runs]))
  return arms.map(({ name, runs, baselines }) => ({
    name,
    runs,
    typical: byMetric((metric) => geometricMean(runs.flatMap((run) => positiveValue(run, metric)))),
    comparisons: baselines.flatMap((baseline) => {
      const baselineRuns = runsOf.get(baseline)
      if (baselineRuns === undefined) return []
      return [{ baseline, ...byMetric((metric) => ratioOf(runs, baselineRuns, metric)) }]
    }),
  }))
}

/** How `runs` compare with those of the `baseline` in the same rounds. */
export function ratioOf(
  runs: readonly ArmRun[],
  baseline: readonly ArmRun[],
  metric: OverheadMetric,
): Ratio {
  const logs = runs.flatMap((run) => {
    const baselineRun = baseline.find(({ round }) => round === run.round)
    const [value] = positiveValue(run, metric)
    const [base] = baselineRun === undefined ? [] : positiveValue(baselineRun, metric)
    return value === undefined || base === undefined ? [] : [Math.log(value / base)]
  })
  const estimate = estimateMean(logs)
  if (estimate === undefined) return { rounds: 0, ratio: null, interval: null }
  const { count, interval } = estimate
  return {
    rounds: count,
    ratio: Math.exp(estimate.mean),
    interval:
      interval === undefined || count < ROUNDS_MIN
        ? null
        : [Math.exp(interval[0]), Math.exp(interval[1])],
  }
}

/** The metric's value if it is positive. A missing or zero value cannot be used in a ratio. */
function positiveValue(run: ArmRun, metric: OverheadMetric): [number] | [] {
  const value = run[metric]
  return value !== null && value > 0 ? [value] : []
}

function geometricMean(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.exp(mean(values.map(Math.log)))
}

function byMetric<T>(of: (metric: OverheadMetric) => T): Record<OverheadMetric, T> {
  return { rttP50S: of('rttP50S'), rttP99S: of('rttP99S'), cpuCores: of('cpuCores') }
}
