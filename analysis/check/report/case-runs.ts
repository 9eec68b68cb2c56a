/** How the runs of each conformance case ended. */

import { categoryAxis, linearAxis, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, color, keyLegend } from '../../charts/chart.ts'
import { formatCount, plural } from '../../formatting/format.ts'

type Case = { readonly name: string; readonly runs: readonly { readonly result: string }[] }

const RESULTS = [
  ['failed', 'dead'],
  ['inconclusive', 'suspect'],
  ['not-guaranteed', 'left'],
  ['passed', 'faint'],
] as const
const HEIGHT_PX = { frame: 80, row: 18 }

/** Undefined if no case has runs. */
export function caseRunsChart(all: readonly Case[]): Chart | undefined {
  const cases = all.filter(({ runs }) => runs.length > 0)
  if (cases.length === 0) return undefined
  const countOf = ({ runs }: Case, result: string): number =>
    runs.filter((run) => run.result === result).length
  const shown = RESULTS.filter(([result]) => cases.some((one) => countOf(one, result) > 0))
  const names = cases.map(({ name }) => name)
  return {
    id: 'case-runs',
    title: 'Runs by case',
    summary: `${plural(cases.flatMap(({ runs }) => runs).length, 'run')} of ${plural(cases.length, 'case')}.`,
    heightPx: HEIGHT_PX.frame + HEIGHT_PX.row * cases.length,
    option: baseOption({
      legend: keyLegend(shown.map(([result]) => result)),
      xAxis: titled('Runs', { ...linearAxis('count'), minInterval: 1 }),
      yAxis: categoryAxis('', names, { inverse: true }),
      series: shown.map(([result, hue]) => ({
        name: result,
        type: 'bar',
        stack: 'runs',
        itemStyle: { color: color(hue) },
        data: cases.map((one) => countOf(one, result)),
      })),
    }),
    table: {
      columns: ['case', ...shown.map(([result]) => result)],
      rows: cases.map((one) => [
        one.name,
        ...shown.map(([result]) => formatCount(countOf(one, result))),
      ]),
    },
  }
}
