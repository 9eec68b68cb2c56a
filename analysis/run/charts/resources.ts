/** The CPU and memory use of the agents, with a bar per process. */

import { bytesAxis, categoryAxis, linearAxis, round, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, type ChartOption, legend } from '../../charts/chart.ts'
import { panelBars } from '../../charts/series.ts'
import { shortNames } from '../../charts/short-names.ts'
import { formatBytes, formatPercent, plural } from '../../formatting/format.ts'
import { processOf } from '../../metrics/process-of.ts'
import type { AgentRecord } from '../../records/run-record.ts'

type Process = {
  readonly name: string
  readonly cpuCores: number | null
  readonly rssBytes: number | null
}

/** Returns undefined if neither CPU nor memory was measured. */
export function resourcesChart(agents: readonly AgentRecord[]): Chart | undefined {
  const processes = processesOf(agents)
  const cpu = processes.flatMap(({ cpuCores }) => cpuCores ?? [])
  const rss = processes.flatMap(({ rssBytes }) => rssBytes ?? [])
  if (cpu.length === 0 && rss.length === 0) return undefined
  const names = processes.map(({ name }) => name)
  const bars = (key: 'cpuCores' | 'rssBytes'): ChartOption => ({
    barMaxWidth: 36,
    data: processes.map(({ [key]: value }) => (value === null ? null : round(value))),
  })
  const series = [
    panelBars(0, 'CPU, share of a core', 'percent', bars('cpuCores')),
    panelBars(1, 'memory (resident)', 'bytes', bars('rssBytes')),
  ]
  return {
    id: 'resources',
    title: 'CPU and memory',
    summary:
      `${plural(processes.length, 'process', 'processes')} for ${plural(agents.length, 'agent')}. ` +
      `CPU ${extent(cpu, formatPercent)} of a core, memory ${extent(rss, formatBytes)} per process.`,
    heightPx: 366,
    option: baseOption({
      legend: legend(series),
      grid: [40, 196].map((top) => ({
        left: 4,
        right: 18,
        top,
        height: 120,
        outerBoundsMode: 'same',
      })),
      xAxis: ['', 'Process'].map((title, gridIndex) => categoryAxis(title, names, { gridIndex })),
      yAxis: [
        titled('CPU (of a core)', { ...linearAxis('percent-short'), gridIndex: 0, splitNumber: 3 }),
        titled('Memory (RSS)', { ...bytesAxis(rss), gridIndex: 1 }),
      ],
      series,
    }),
    table: {
      columns: ['process', 'CPU, share of a core', 'memory'],
      rows: processes.map(({ name, cpuCores, rssBytes }) => [
        name,
        formatPercent(cpuCores),
        formatBytes(rssBytes),
      ]),
    },
  }
}

/** Agents in one process report the same values, so they share a bar named after the first. */
function processesOf(agents: readonly AgentRecord[]): Process[] {
  const short = shortNames(agents.map(({ agent }) => agent))
  return [...Map.groupBy(agents, processOf).values()].map((group) => {
    const [first] = group as [AgentRecord]
    const name = short(first.agent)
    return {
      name: group.length === 1 ? name : `${name} +${group.length - 1}`,
      cpuCores: first.cpuCores,
      rssBytes: first.rssBytes,
    }
  })
}

function extent(values: readonly number[], format: (value: number) => string): string {
  if (values.length === 0) return 'unknown'
  const [low, high] = [format(Math.min(...values)), format(Math.max(...values))]
  return low === high ? low : `${low} to ${high}`
}
