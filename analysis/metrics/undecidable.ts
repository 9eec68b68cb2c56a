/** Finds, before a run begins, thresholds that are certain to be missed because the run cannot measure their metric. */

import { formatCount, plural } from '../formatting/format.ts'
import { isFrom, needs } from './catalogue.ts'
import { durationFor, secondsFor } from './latency/missing-percentile.ts'
import { samplesNeeded } from './latency/quantile-interval.ts'
import { PERCENTILE_LABELS, PERCENTILE_NAMES, PERCENTILES } from './latency/summarize-latency.ts'
import type { Threshold } from './thresholds.ts'

/** The expected properties of a run's measurement. */
export type RunPlan = {
  readonly durationS: number
  readonly probeIntervalS: number
  readonly members: number
  /** The minimum number of probes that are answered per probe interval. */
  readonly answeredMin: number
  /** The time from one crash to the next. Undefined if the scenario has no crashes. */
  readonly crashS: number | undefined
  /** Whether the user can kill members interactively. */
  readonly isInteractive?: boolean
  /** The run ends after this many crashes, regardless of its duration. */
  readonly crashes: number | undefined
  readonly bareRtt: boolean
  /** The members may yield more than one sample per `probeIntervalS`. */
  readonly isRateUnknown?: boolean
}

export type Undecidable = { readonly problem: string; readonly advice: string }

/** Finds the most demanding threshold that the planned run cannot evaluate, if any. */
export function findUndecidable(
  thresholds: readonly Threshold[],
  plan: RunPlan,
): Undecidable | undefined {
  for (const { text, metric } of thresholds) {
    const problem = `${text} cannot be evaluated`
    if (needs(metric, 'crashes') && plan.crashS === undefined && !plan.isInteractive) {
      return {
        problem: `${problem}: no member crashes in this scenario`,
        advice: 'Add --scenario crash.',
      }
    }
    if (needs(metric, 'baseline') && !plan.bareRtt) {
      const advice = 'Leave out --no-bare-rtt.'
      return { problem: `${problem}: this run does not measure it`, advice }
    }
  }
  // This is an upper bound, so that a run which could succeed is never refused. It counts every probe as answered, and
  // adds one per member because a probe may fall on both ends of the measurement.
  const samples = Math.floor(plan.members * (plan.durationS / plan.probeIntervalS + 1))
  const strictest = mostDemanding(thresholds)
  if (strictest === undefined || samples >= strictest.samples || plan.isRateUnknown)
    return undefined
  const needed = strictest.samples
  return {
    problem: `${strictest.text} cannot be evaluated: it needs ${plural(needed, 'sample')}, and this run will have at most ${formatCount(samples)}`,
    advice: `Use ${sufficientOption(needed, plan)}, or a shorter --probe-interval.`,
  }
}

/** The threshold that needs the most answered probes, and their number. */
export function mostDemanding(
  thresholds: readonly Threshold[],
): { readonly text: string; readonly samples: number } | undefined {
  const needs = thresholds.map(({ text, metric }) => ({ text, samples: samplesFor(metric) }))
  return needs.toSorted((a, b) => b.samples - a.samples)[0]
}

function sufficientOption(samples: number, plan: RunPlan): string {
  const perSecond = plan.answeredMin / plan.probeIntervalS
  if (plan.crashes === undefined || plan.crashS === undefined) {
    return `--duration ${durationFor(samples, perSecond)}`
  }
  return `--crashes ${Math.ceil(secondsFor(samples, perSecond) / plan.crashS)}`
}

/** How many probes have to be answered before the metric has a value. */
export function samplesFor(metric: string): number {
  if (metric === 'probes.lost') return 1
  if (!isFrom(metric, 'rtt', 'lag')) return 0
  const percentile = PERCENTILE_NAMES.find((one) => metric.endsWith(`.${PERCENTILE_LABELS[one]}`))
  return percentile === undefined ? 1 : samplesNeeded(PERCENTILES[percentile])
}
