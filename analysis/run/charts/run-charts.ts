/** The charts of a run, in report order. */

import type { Chart } from '../../charts/chart.ts'
import { clusterSizeChart } from '../../charts/cluster-size.ts'
import { rank } from '../../metrics/latency/ranked.ts'
import { rttsOf } from '../../metrics/latency/time-buckets.ts'
import { clusterSizesOf } from '../../metrics/views/cluster-sizes.ts'
import { memberCostCharts } from '../../peers/cost-charts.ts'
import { cyclesWith, type ProbeTable } from '../../records/probe-table.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { resultsOfRun } from '../run-results.ts'
import { detectionChart } from './detection-chart.ts'
import {
  cumulativeChart,
  type DistributionInput,
  distributionChart,
  tailChart,
} from './distribution.ts'
import { memberLinksChart } from './member-links.ts'
import { memberViewsChart } from './member-views.ts'
import { messageLoadChart } from './message-load.ts'
import { resourcesChart } from './resources.ts'
import { rollingJitterChart, rttOverTime, type TimeChartInput } from './rtt-over-time.ts'
import { segmentsChart } from './segments-chart.ts'

/** Charts that need only probe cycles, from any source. Empty if there are no RTTs. */
export function probeCharts(
  input: TimeChartInput & Pick<DistributionInput, 'stated' | 'areAllAnswered'>,
): Chart[] {
  const { probes } = input
  const rtts = rank([rttsOf(probes)])
  if (rtts.count === 0) return []
  const relayed = cyclesWith(probes, 'acked-indirect')
  const timedOut = cyclesWith(probes, 'timed-out')
  const distribution = { ...input, rtts, relayed, timedOut }
  return [
    rttOverTime(input),
    distributionChart(distribution),
    cumulativeChart(distribution),
    tailChart(distribution),
    rollingJitterChart(input),
  ]
}

/** All charts of a run. Without `probes`, the charts that need them are omitted. */
export function runCharts(
  record: RunRecord,
  probes: ProbeTable | undefined,
  changes: readonly ViewChange[],
): Chart[] {
  if (record.peers !== undefined) return memberCostCharts(record.peers, record.faults)
  const { probeTimeoutS } = record.implementation.settings
  const { durationS, faults, messages } = record
  const measuredMembers = record.perAgent.map(({ agent }) => agent)
  // In a large cluster, only some members have per-agent metrics.
  const hasAllMembers = record.config.nodes <= measuredMembers.length
  const members = hasAllMembers
    ? measuredMembers
    : [...new Set([...measuredMembers, ...changes.map(({ member }) => member)])]
  const observers = new Set(changes.map(({ agent }) => agent)).size
  const isSampled =
    observers < record.config.nodes &&
    record.warnings.some(({ code }) => code === 'details-left-out')
  const charts: (Chart | undefined)[] = [
    ...(probes === undefined || record.parallel !== undefined
      ? []
      : probeCharts({
          probes,
          durationS,
          faults,
          slowest: record.slowest,
          rttAssumptions: record.rttAssumptions,
          areAllAnswered: resultsOfRun(record).areProbesAnswered,
          stated: record.rtt ?? undefined,
          probeTimeoutS: typeof probeTimeoutS === 'number' ? probeTimeoutS : undefined,
        })),
    segmentsChart(record),
    memberLinksChart(record),
    detectionChart(record),
    ...(changes.length === 0
      ? []
      : [
          clusterSizeChart(record.sizes ?? clusterSizesOf(changes, members, record), {
            members,
            durationS,
            faults,
            sampled: isSampled ? observers : undefined,
          }),
          memberViewsChart({ changes, members, durationS, faults }),
        ]),
    messages === null
      ? undefined
      : messageLoadChart({ byType: messages.byType, members: record.config.nodes, durationS }),
    resourcesChart(record.perAgent),
  ]
  return charts.filter((chart) => chart !== undefined)
}
