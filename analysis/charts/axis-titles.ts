/** Axis titles. Units appear in the tick labels where they vary (µs, ms, %), and otherwise in the title. */
import { baseOption, type ChartOption, color } from './chart.ts'

/** `baseOption` with titled axes. An axis whose labels are names, such as metrics, may go without a title. */
export function titledOption(
  titles: { readonly x?: string; readonly y?: string },
  option: ChartOption,
): ChartOption {
  const titled = (axis: 'xAxis' | 'yAxis', name = ''): ChartOption => ({
    ...(option[axis] as ChartOption),
    name,
    nameLocation: 'middle',
    nameGap: 30,
    nameTextStyle: { color: color('muted') },
  })
  return baseOption({
    ...option,
    xAxis: titled('xAxis', titles.x),
    yAxis: titled('yAxis', titles.y),
  })
}
