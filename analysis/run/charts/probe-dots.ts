/**
 * Individual probe cycles as dots, labelled with prober and target. The slowest cycles get a ring that links to their
 * details on the page.
 */

import { log, round } from '../../charts/axes.ts'
import { type ChartOption, color, fn, type Json } from '../../charts/chart.ts'
import { shortNames } from '../../charts/short-names.ts'
import type { TimedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { ProbeTable } from '../../records/probe-table.ts'
import type { SlowCycle } from '../../records/run-record.ts'

/** Shifts a dot on the upper edge of the axis down into the plot. */
const TOP_EDGE_STYLE: ChartOption = {
  symbolOffset: [0, 6],
  tooltip: { formatter: '{b}: timed out' },
}

/** Converts rows of a probe table to points. Unanswered probes are placed at `topLog`, the top of the axis. */
export function dotsOf(probes: ProbeTable, topLog: number): (row: number) => ChartOption {
  const shortName = shortNames(probes.addresses)
  const nameOf = (id: number | undefined) => shortName(probes.addresses[id ?? -1] ?? '')
  return (row) => {
    const name = `${nameOf(probes.agent[row])} → ${nameOf(probes.target[row])}`
    const atS = round(probes.sentAtS[row] as number)
    const answerS = probes.answerS[row] as number
    return Number.isNaN(answerS)
      ? { name, value: [atS, topLog], ...TOP_EDGE_STYLE }
      : { name, value: [atS, log(answerS)] }
  }
}

/** Options shared by all dot series. A tooltip describes one dot rather than everything at that time. */
export const DOT_STYLE: ChartOption = {
  type: 'scatter',
  encode: { x: 0, y: 1, tooltip: [1] },
  tooltip: { trigger: 'item', valueFormatter: fn('log-duration') },
}

/** The element id of a slow cycle's details, from its index among the slowest cycles. */
export function cycleId(index: number): string {
  return `cycle-${index + 1}`
}

const RING_PX = 15

/** `leadsTo` and `linkLabel` are for the page's script, which puts a link over each ring. */
export function ringsOf(
  probes: ProbeTable,
  slowest: readonly SlowCycle[],
  dotOf: (row: number) => ChartOption,
  nouns: TimedNouns,
): ChartOption {
  return {
    ...DOT_STYLE,
    name: `slowest ${nouns.probe}s`,
    symbol: 'circle',
    symbolSize: RING_PX,
    itemStyle: { color: 'transparent', borderColor: color('ink'), borderWidth: 1.5 },
    data: slowest.flatMap((cycle, index): Json[] => {
      const row = rowOf(probes, cycle)
      return row === undefined
        ? []
        : [{ ...dotOf(row), leadsTo: cycleId(index), linkLabel: `slow ${nouns.cycle}` }]
    }),
  }
}

/**
 * Finds the row with the same prober and target that is nearest in time, because tables on disk have fewer digits than
 * records.
 */
function rowOf(probes: ProbeTable, { agent, target, atS }: SlowCycle): number | undefined {
  const [from, to] = [probes.addresses.indexOf(agent), probes.addresses.indexOf(target)]
  let nearest: number | undefined
  let nearestOffsetS = 1e-3
  for (let row = 0; row < probes.length; row += 1) {
    if (probes.agent[row] !== from || probes.target[row] !== to) continue
    const offsetS = Math.abs((probes.intendedAtS[row] as number) - atS)
    if (offsetS >= nearestOffsetS) continue
    nearest = row
    nearestOffsetS = offsetS
  }
  return nearest
}
