/**
 * Membership views over time: a strip per member, filled by the share of agents that saw it as alive, suspect, dead or
 * left. In large clusters, members that were always seen alive share one strip, so that the chart is as readable at two
 * hundred agents as at four.
 */

import { categoryAxis, round, timeAxis, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  type DataTable,
  type Json,
  keyLegend,
} from '../../charts/chart.ts'
import { stripSeries } from '../../charts/series.ts'
import { shortNames } from '../../charts/short-names.ts'
import { formatDuration, formatDurationShort, plural } from '../../formatting/format.ts'
import { type Outage, outagesOf } from '../../metrics/detection/outages.ts'
import { VIEW_STATUSES, type ViewCounts, viewCounts } from '../../metrics/views/view-counts.ts'
import { viewIntervals } from '../../metrics/views/view-intervals.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { runsOf } from '../../statistics/runs-of.ts'

/** In a cluster of up to this many members, every member gets its own strip. */
const ALL_ROWS_MAX = 16
/** At most this many members get their own strip, chosen by how long they were not seen as alive. */
const INDIVIDUAL_ROWS_MAX = 40
const COLUMNS = 800
/** The stacking order from the bottom of a strip, worst state first. */
const STACKED = [2, 1, 3, 0] as const
/** The label for the ground truth, which is drawn next to the agents' views. */
const DOWN = 'actually down'

export type MemberViewsInput = {
  readonly changes: readonly ViewChange[]
  readonly members: readonly string[]
  readonly durationS: number
  readonly faults: RunRecord['faults']
}

type Strip = {
  readonly name: string
  /** Undefined for the strip that combines several members. */
  readonly member: string | undefined
  readonly steps: readonly ViewCounts[]
}

type Part = { row: number; fromS: number; toS: number; low: number; high: number }

export function memberViewsChart({ changes, members, durationS, faults }: MemberViewsInput): Chart {
  const range = { fromS: 0, toS: durationS, resolutionS: durationS / COLUMNS }
  const outages = outagesOf(faults)
  const counts = viewCounts(viewIntervals(changes, durationS, outages), members, outages, range)
  const strips = stripsOf(counts, shortNames(members))
  const presentStatuses = VIEW_STATUSES.filter((_, status) =>
    strips.some((strip) => strip.steps.some((step) => (step.counts[status] as number) > 0)),
  )
  const labels = strips.map((strip) => strip.name)
  const legendNames = [...presentStatuses, ...(outages.length > 0 ? [DOWN] : [])]
  const rowPx = Math.min(30, Math.max(14, 320 / strips.length))
  return {
    id: 'member-views',
    title: 'Members’ views over time',
    summary: summarize(counts, outages),
    heightPx: Math.round(84 + strips.length * rowPx),
    option: baseOption({
      legend: keyLegend(legendNames),
      tooltip: { show: false },
      xAxis: titled('Time', timeAxis(0, durationS)),
      yAxis: categoryAxis('Member', labels, {
        inverse: true,
        axisLabel: { color: color('muted'), interval: 0, fontSize: rowPx < 16 ? 10 : 12 },
      }),
      series: [
        ...VIEW_STATUSES.map((name, status) => statusSeries(name, status, strips)),
        outageSeries(strips, outages, durationS),
      ],
    }),
    table: statePeriodsTable(counts),
  }
}

function statusSeries(
  name: (typeof VIEW_STATUSES)[number],
  status: number,
  strips: readonly Strip[],
) {
  const parts: Part[] = []
  strips.forEach((strip, row) => {
    for (const step of strip.steps) {
      const total = step.counts.reduce((sum, count) => sum + count, 0)
      const share = step.counts[status] as number
      if (share === 0) continue
      let below = 0
      for (const other of STACKED) {
        if (other === status) break
        below += step.counts[other] as number
      }
      const [low, high] = [round(below / total), round((below + share) / total)]
      const last = parts.at(-1)
      // Merge adjacent parts with the same shares, because a seam would suggest a change.
      if (last?.row === row && last.toS === step.fromS && last.low === low && last.high === high) {
        last.toS = step.toS
      } else parts.push({ row, fromS: step.fromS, toS: step.toS, low, high })
    }
  })
  const data = parts.map(
    ({ row, fromS, toS, low, high }): Json => [row, round(fromS), round(toS), low, high, status],
  )
  return stripSeries(name, name, { data, silent: true })
}

/** When a member was really down, as a thin line under its strip. */
function outageSeries(
  strips: readonly Strip[],
  outages: readonly Outage[],
  durationS: number,
): ChartOption {
  const rows = new Map(strips.map(({ member }, row) => [member, row]))
  const data: Json[] = outages.flatMap(({ member, fromS, toS }): Json[] => {
    const row = rows.get(member)
    const end = Math.min(toS, durationS)
    return row === undefined ? [] : [[row, round(fromS), end, -0.16, -0.02, 4]]
  })
  return stripSeries(DOWN, 'ink', { data, silent: true })
}

/** Returns the individual strips in address order, then one strip that combines all other members. */
function stripsOf(
  counts: ReadonlyMap<string, readonly ViewCounts[]>,
  shortName: (address: string) => string,
): Strip[] {
  const memberStrips = [...counts].map(([member, steps]) => ({
    name: shortName(member),
    member,
    steps,
    notAliveS: notAliveS(steps),
  }))
  if (memberStrips.length <= ALL_ROWS_MAX) return memberStrips
  const individualStrips = new Set(
    memberStrips
      .filter((strip) => strip.notAliveS > 0)
      .sort((a, b) => b.notAliveS - a.notAliveS)
      .slice(0, INDIVIDUAL_ROWS_MAX),
  )
  const combinedStrips = memberStrips.filter((strip) => !individualStrips.has(strip))
  const strips: Strip[] = memberStrips.filter((strip) => individualStrips.has(strip))
  if (combinedStrips.length === 0) return strips
  const steps = sumOf(combinedStrips.map((strip) => strip.steps))
  return [...strips, { name: `${combinedStrips.length} others`, member: undefined, steps }]
}

/** The time in seconds during which at least one agent did not see the member as alive. */
function notAliveS(steps: readonly ViewCounts[]): number {
  return steps.filter(isDoubted).reduce((sum, step) => sum + step.toS - step.fromS, 0)
}

function isDoubted({ counts: [, suspect, dead, left] }: ViewCounts): boolean {
  return suspect + dead + left > 0
}

function sumOf(lists: readonly (readonly ViewCounts[])[]): ViewCounts[] {
  const boundaries = [...new Set(lists.flat().flatMap((step) => [step.fromS, step.toS]))].sort(
    (a, b) => a - b,
  )
  const cursors = lists.map(() => 0)
  return boundaries.slice(0, -1).map((fromS, boundaryIndex) => {
    const counts: [number, number, number, number] = [0, 0, 0, 0]
    lists.forEach((steps, index) => {
      while ((steps[cursors[index] as number]?.toS ?? Number.POSITIVE_INFINITY) <= fromS) {
        cursors[index] = (cursors[index] as number) + 1
      }
      const step = steps[cursors[index] as number]
      if (step === undefined || step.fromS > fromS) return
      for (const status of STACKED) counts[status] += step.counts[status]
    })
    return { fromS, toS: boundaries[boundaryIndex + 1] as number, counts }
  })
}

function summarize(
  counts: ReadonlyMap<string, readonly ViewCounts[]>,
  outages: readonly Outage[],
): string {
  const affected = [...counts.values()].filter((steps) => notAliveS(steps) > 0).length
  const memberCount = plural(counts.size, 'member')
  if (counts.size === 0) return 'No member was seen.'
  const outageNote =
    outages.length === 0 ? '' : ' The line under a strip marks when the member was actually down.'
  const heightNote = `The height of a colour is the share of running agents that reported that state.${outageNote}`
  return affected === 0
    ? `Every agent saw ${memberCount === '1 member' ? 'the one member' : `all ${memberCount}`} alive throughout. ${heightNote}`
    : `${affected} of ${memberCount} were marked suspect, dead or left at some point. ${heightNote}`
}

const ROWS_MAX = 200

/** A chronological table of the periods in which any observer saw a member as suspect, dead or left. */
function statePeriodsTable(counts: ReadonlyMap<string, readonly ViewCounts[]>): DataTable {
  const periods = [...counts].flatMap(([member, steps]) =>
    runsOf(steps, (earlier, later) => isDoubted(earlier) && isDoubted(later))
      .filter((run) => run.every(isDoubted))
      .map((run) => ({ member, run, fromS: run[0]?.fromS ?? 0, toS: run.at(-1)?.toS ?? 0 })),
  )
  periods.sort((a, b) => a.fromS - b.fromS)
  const rows = periods.slice(0, ROWS_MAX).map(({ member, run, fromS, toS }) => {
    const most = [1, 2, 3].map((status) => Math.max(...run.map((step) => step.counts[status] ?? 0)))
    return [member, formatDurationShort(fromS), formatDuration(toS - fromS), ...most.map(String)]
  })
  return {
    columns: [
      'member',
      'start',
      'duration',
      'suspected by (max)',
      'declared dead by (max)',
      'seen as left by (max)',
    ],
    rows,
  }
}
