/** The pairs of axes that several charts share, as complete options. */
import { durationAxis, linearAxis, shareAxis, tailAxis, timeAxis, titled } from './axes.ts'
import { baseOption, type ChartOption, color, legend } from './chart.ts'

/** Values over the time of a run. The legend names `series`, and not `marks`. */
export function timeOption(
  range: { readonly fromS: number; readonly toS: number },
  yAxis: ChartOption,
  series: readonly ChartOption[],
  marks: readonly ChartOption[] = [],
): ChartOption {
  const xAxis = titled('Time', timeAxis(range.fromS, range.toS))
  return baseOption({ legend: legend(series), xAxis, yAxis, series: [...series, ...marks] })
}

/** The share of round trips by RTT. `endsS` are the RTTs that the horizontal axis must include. */
export function cumulativeOption(series: ChartOption[], endsS: number[]): ChartOption {
  const [xAxis, yAxis] = [durationAxis('RTT (log scale)', endsS), shareAxis('Cumulative share')]
  return baseOption({ legend: legend(series), xAxis, yAxis, series })
}

/** RTT by percentile, up to this many nines. */
export function tailOption(series: ChartOption[], nines: number, endsS: number[]): ChartOption {
  const [xAxis, yAxis] = [
    titled('Percentile', tailAxis(nines)),
    durationAxis('RTT (log scale)', endsS),
  ]
  return baseOption({ legend: legend(series), xAxis, yAxis, series })
}

/** Detection time along `xAxis`, and its cost along `yAxis`. The legend names the series of dots. */
export function tradeOffOption(
  series: ChartOption[],
  xAxis: ChartOption,
  yAxis: ChartOption,
): ChartOption {
  return baseOption({
    grid: { left: 4, right: 24, top: 64, bottom: 8, outerBoundsMode: 'same' },
    legend: legend(series.filter(({ type }) => type === 'scatter')),
    tooltip: { show: false },
    xAxis: { ...linearAxis('duration-short'), ...xAxis, nameLocation: 'middle', nameGap: 26 },
    yAxis: {
      ...yAxis,
      nameLocation: 'end',
      nameTextStyle: { align: 'left', color: color('muted') },
    },
    series,
  })
}
