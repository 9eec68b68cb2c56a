/**
 * Single probe cycles as dots that say who probed whom. Those that the page tells more of have a ring,
 * which leads there.
 */
import type { ProbeTable } from '../records/probe-table.ts'
import type { SlowCycle } from '../records/run-record.ts'
import { log, round } from './axes.ts'
import { type ChartOption, color, fn, type Json } from './chart.ts'
import { shortNames } from './short-names.ts'

/** Hangs what lies on the upper end of the axis into the plot. */
const HANGING: ChartOption = {
  symbolOffset: [0, 6],
  tooltip: { formatter: '{b}: timed out' },
}

/** Rows of a probe table as points; what has no answer lies at `topLog`, the upper end of the axis. */
export function dotsOf(probes: ProbeTable, topLog: number): (row: number) => ChartOption {
  const short = shortNames(probes.addresses)
  const nameOf = (id: number | undefined) => short(probes.addresses[id ?? -1] ?? '')
  return (row) => {
    const name = `${nameOf(probes.agent[row])} → ${nameOf(probes.target[row])}`
    const atS = round(probes.sentAtS[row] as number)
    const answerS = probes.answerS[row] as number
    return Number.isNaN(answerS)
      ? { name, value: [atS, topLog], ...HANGING }
      : { name, value: [atS, log(answerS)] }
  }
}

/** What all series of dots have in common: each tells of itself, and not of its moment. */
export const DOT_LOOK: ChartOption = {
  type: 'scatter',
  encode: { x: 0, y: 1, tooltip: [1] },
  tooltip: { trigger: 'item', valueFormatter: fn('log-duration') },
}

/** The id of what the page tells of a slow cycle, by its place among them. */
export function cycleId(index: number): string {
  return `cycle-${index + 1}`
}

const RING_PX = 15

/** `leadsTo` is for the page's script, which puts a link over each ring. */
export function ringsOf(
  probes: ProbeTable,
  slowest: readonly SlowCycle[],
  dotOf: (row: number) => ChartOption,
): ChartOption {
  return {
    ...DOT_LOOK,
    name: 'slowest (listed below)',
    symbol: 'circle',
    symbolSize: RING_PX,
    itemStyle: { color: 'transparent', borderColor: color('ink'), borderWidth: 1.5 },
    data: slowest.flatMap((cycle, index): Json[] => {
      const row = rowOf(probes, cycle)
      return row === undefined ? [] : [{ ...dotOf(row), leadsTo: cycleId(index) }]
    }),
  }
}

/** Tables on disk have fewer digits than records: the row of the same two members that is nearest in time. */
function rowOf(probes: ProbeTable, { agent, target, atS }: SlowCycle): number | undefined {
  const [from, to] = [probes.addresses.indexOf(agent), probes.addresses.indexOf(target)]
  let nearest: number | undefined
  let leastS = 1e-3
  for (let row = 0; row < probes.length; row += 1) {
    if (probes.agent[row] !== from || probes.target[row] !== to) continue
    const offS = Math.abs((probes.intendedAtS[row] as number) - atS)
    if (offS >= leastS) continue
    nearest = row
    leastS = offS
  }
  return nearest
}
