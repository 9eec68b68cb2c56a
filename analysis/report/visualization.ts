/** Charts and percentiles for one or more measurements, which need no run record. */
import type { Chart } from '../charts/chart.ts'
import {
  asideOf,
  chartsOf,
  type Document,
  type Part,
  part,
  presentOf,
  tableOf,
  textOf,
} from '../documents/document.ts'
import { plural } from '../formatting/format.ts'
import { figuresOf } from '../metrics/latency/cycle-figures.ts'
import { roughPercentiles } from '../metrics/latency/missing-percentile.ts'
import { rank } from '../metrics/latency/ranked.ts'
import { rttsOf } from '../metrics/latency/time-buckets.ts'
import type { ProbeTable } from '../records/probe-table.ts'
import type { Distribution, RunRecord } from '../records/run-record.ts'
import type { ViewChange } from '../records/view-change.ts'
import { memberViewsChart } from '../run/charts/member-views.ts'
import { probeCharts } from '../run/charts/run-charts.ts'
import { latencyTable } from '../run/report/latency-table.ts'
import { chartsTogether, type Measured } from './overlay.ts'

export type Measurements = {
  /** Display name, such as a run id or file name. */
  readonly name: string
  readonly probes: ProbeTable
  readonly changes: readonly ViewChange[]
  readonly durationS: number
  readonly probeTimeoutS: number | undefined
  readonly faults: RunRecord['faults']
  /** Caveats about the data. */
  readonly notes: readonly string[]
}

export type Visualization = Measured & {
  readonly rtt: Distribution
  readonly relayed: Distribution
  readonly lag: Distribution
  readonly charts: readonly Chart[]
  readonly notes: readonly string[]
}

export function visualize(measurements: Measurements): Visualization {
  const { name, probes, changes, durationS, faults, notes } = measurements
  const { rtt, relayed, lag } = figuresOf(probes)
  const members = [...new Set(changes.map(({ member }) => member))].sort()
  return {
    name,
    probes,
    durationS,
    notes,
    rtt,
    relayed,
    lag,
    charts: [
      ...probeCharts(measurements),
      ...(members.length === 0 || durationS <= 0
        ? []
        : [memberViewsChart({ changes, members, durationS, faults })]),
    ],
  }
}

export function visualizationDocument(visualizations: readonly Visualization[]): Document {
  const only = visualizations.length === 1 ? visualizations[0] : undefined
  return {
    command: 'report',
    title: only?.name ?? plural(visualizations.length, 'input'),
    about: [],
    blocks: presentOf([
      overlayPart(visualizations),
      ...visualizations.map((one, index) =>
        measurementPart(one, `m${index + 1}`, only ? 'Round trips' : one.name),
      ),
    ]),
  }
}

function overlayPart(visualizations: readonly Visualization[]): Part | undefined {
  const charts = chartsTogether(visualizations)
  const [first] = charts
  return part('answer', 'together', 'All inputs on one scale', [
    chartsOf(charts, [first && tableOf('Statistics by input', first.table)]),
  ])
}

/** All measurements have the same chart ids, so each gets a prefix to keep them unique in the page. */
function measurementPart(
  { probes, rtt, relayed, lag, charts, notes }: Visualization,
  id: string,
  heading: string,
): Part | undefined {
  const [first, ...otherCharts] = charts.map((chart) => ({ ...chart, id: `${id}-${chart.id}` }))
  const withRough = { ...rtt, rough: roughPercentiles(rtt, rank([rttsOf(probes)])) }
  return part('answer', id, heading, [
    ...notes.map(asideOf),
    first === undefined ? textOf('no answered probe was found') : undefined,
    chartsOf([first]),
    chartsOf(otherCharts),
    // A source that does not say when a ping was due gives every probe a lag of zero.
    latencyTable({ rtt: withRough, relayed, lag: lag.max === 0 ? null : lag }),
  ])
}
