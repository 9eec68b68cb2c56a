/** Makes sure, before anything is started, that a run can evaluate its thresholds. */

import { plural } from '../../analysis/formatting/format.ts'
import { needs } from '../../analysis/metrics/catalogue.ts'
import { secondsFor } from '../../analysis/metrics/latency/missing-percentile.ts'
import { findUndecidable, mostDemanding } from '../../analysis/metrics/undecidable.ts'
import { writeDuration } from '../machine/duration.ts'
import { refuse } from '../machine/option.ts'
import { refuseScriptedMetrics } from '../peers/peer-options.ts'
import type { RunObserver, RunOptions } from './run-options.ts'
import { type PlannedScenario, plannedScenario } from './scenarios/planned-scenario.ts'

/** Members may probe more slowly than planned. A run then lasts up to this many times its planned duration. */
const OVERRUN_MAX = 5

/** Extends a run that has no explicit duration until it can collect the samples that its thresholds need. */
export async function extendedForThresholds(
  options: RunOptions,
  observer: Pick<RunObserver, 'note'>,
): Promise<RunOptions> {
  const { thresholds = [], nodes, protocol, weather: conditions } = options
  if (options.peers !== undefined) return options
  const strictest = mostDemanding(thresholds)
  if (strictest === undefined || strictest.samples === 0) return options
  const planned = await plannedScenario(options)
  // Both the ping and its ack must arrive.
  const answersPerInterval = answeredMin(nodes, planned) * (1 - (conditions?.loss ?? 0)) ** 2
  if (planned.endsRun || answersPerInterval <= 0) return options
  const durationMs =
    1000 * secondsFor(strictest.samples, (1000 * answersPerInterval) / protocol.probeIntervalMs)
  const maxMs = OVERRUN_MAX * Math.max(durationMs, options.durationMs)
  const untilSamples = { samples: strictest.samples, maxMs }
  if (durationMs <= options.durationMs) return { ...options, untilSamples }
  observer.note(
    `Measuring for ${writeDuration(durationMs)}, because ${strictest.text} needs ${plural(strictest.samples, 'sample')}. A shorter --probe-interval is quicker.`,
  )
  return { ...options, durationMs, untilSamples }
}

/** The fewest answered probes per interval. A crashed member sends none, and the probe that goes to it is not answered. */
function answeredMin(nodes: number, { crashMs }: PlannedScenario): number {
  return crashMs === undefined ? nodes : nodes - 2
}

/** In an interactive run, the user may kill members. */
export function refuseUndecidable(
  options: RunOptions,
  planned: PlannedScenario,
  isInteractive = false,
): void {
  const { thresholds = [], nodes, protocol, durationMs, bareRtt, program, preset } = options
  const metrics = thresholds.map(({ metric }) => metric)
  if (options.peers !== undefined) refuseScriptedMetrics(metrics)
  const updateMetric = metrics.find((id) => needs(id, 'load'))
  if (updateMetric !== undefined && options.updates === undefined) {
    refuse(`${updateMetric} is measured only under load`, 'Add a rate, such as --updates 10.')
  }
  if (options.simulator === undefined) refuseUncountedTraffic(metrics, planned)
  else refuseUnsimulated(metrics)
  const crashS = planned.crashMs === undefined ? undefined : planned.crashMs / 1000
  const crashes = planned.endsRun ? planned.options['crashes'] : undefined
  // A crash that has begun is followed to its end, even beyond the planned duration.
  const durationS =
    crashS === undefined || crashes === undefined
      ? durationMs / 1000 + (crashS ?? 0)
      : crashes * crashS
  const undecidable = findUndecidable(thresholds, {
    durationS,
    probeIntervalS: protocol.probeIntervalMs / 1000,
    members: nodes,
    answeredMin: answeredMin(nodes, planned),
    // For such programs the probe interval is only assumed, or other requests count as probes too.
    isRateUnknown: !program.isOurs && (preset === null || program.decoder === undefined),
    crashS,
    crashes,
    isInteractive,
    bareRtt,
  })
  if (undecidable === undefined) return
  refuse(undecidable.problem, undecidable.advice)
}

function refuseUnsimulated(metrics: readonly string[]): void {
  const metric = metrics.find((id) => needs(id, 'no-simulator'))
  if (metric === undefined) return
  refuse(
    `${metric} is not measured when a library is simulated`,
    'Use metrics of detection, false positives or traffic, or use swimbench run.',
  )
}

/** Traffic is counted in a virtual network, and on a loopback interface whose packets are captured. */
function refuseUncountedTraffic(metrics: readonly string[], planned: PlannedScenario): void {
  const { world, loopback } = planned
  const metric = metrics.find((id) => needs(id, 'traffic-counts'))
  if (metric === undefined || world === 'virtual-network') return
  if (loopback === 'private' || loopback === 'captured') return
  refuse(
    `${metric} is measured only in a virtual network`,
    world === 'simulated'
      ? 'Use messages.perAgent or messages.bytesPerAgent.'
      : 'Add --network virtual.',
  )
}
