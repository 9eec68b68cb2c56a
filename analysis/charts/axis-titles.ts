/** Axis titles. Units appear in the tick labels where they vary (µs, ms, %), and otherwise in the title. */
import { baseOption, type ChartOption, color, type Json } from './chart.ts'

/** A chart with several panels has one title per panel. */
type Titles = string | readonly string[]

/** `baseOption` with titled axes. An axis whose labels are names, such as metrics, may go without a title. */
export function titledOption(
  titles: { readonly x?: Titles; readonly y?: Titles },
  option: ChartOption,
): ChartOption {
  return baseOption({
    ...option,
    xAxis: withTitles(option['xAxis'], titles.x),
    yAxis: withTitles(option['yAxis'], titles.y),
  })
}

function withTitles(axes: Json | undefined, titles: Titles = []): Json {
  const names = [titles].flat()
  const titled = (axis: ChartOption, index: number): ChartOption => ({
    nameGap: 30,
    ...axis,
    name: names[index] ?? '',
    nameLocation: 'middle',
    nameTextStyle: { color: color('muted') },
  })
  return Array.isArray(axes) ? axes.map(titled) : titled(axes as ChartOption, 0)
}
