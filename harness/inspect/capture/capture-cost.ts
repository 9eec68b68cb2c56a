/** The overhead of a tool: the CPU use and RTT of the inspected process, with and without the tool. */

import { summarizeLatency } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { CaptureCost } from '../../../analysis/records/capture-record.ts'
import type { WindowUsage } from './usage-window.ts'

export function captureCost(
  control: WindowUsage | undefined,
  watched: WindowUsage,
  rttSource: string,
): CaptureCost {
  const withAndWithout = (measure: (usage: WindowUsage) => number | null | undefined) => ({
    control: control === undefined ? null : (measure(control) ?? null),
    watched: measure(watched) ?? null,
  })
  return {
    durationS: withAndWithout(({ durationS }) => durationS),
    cpuCores: withAndWithout(({ cpuCores }) => cpuCores),
    rttP50S: withAndWithout(({ rttS }) => medianS(rttS)),
    rttSamples: withAndWithout(({ rttS }) => rttS?.length),
    rttSource: watched.rttS === undefined ? null : rttSource,
  }
}

function medianS(rttS: readonly number[] | undefined): number | null {
  return rttS === undefined || rttS.length === 0
    ? null
    : summarizeLatency([Float64Array.from(rttS)]).p50
}
