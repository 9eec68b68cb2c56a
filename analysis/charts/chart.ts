/**
 * A chart as data: an echarts option in plain JSON, a caption, and a table of the same values. Markers take the place
 * of functions and theme colours, and `revive.ts` resolves them.
 */
import type { ColorName } from './palette.ts'
import type { FunctionName } from './revive.ts'

export type Json =
  string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json }

export type ChartOption = { readonly [key: string]: Json }

export type Chart = {
  /** Kebab-case; used as the file name of the exported image. */
  readonly id: string
  readonly title: string
  /** Caption and alternative text. */
  readonly summary: string
  readonly heightPx: number
  readonly option: ChartOption
  readonly table: DataTable
}

export type DataTable = {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** A marker for a function. */
export function fn(name: FunctionName): Json {
  return { $fn: name }
}

/** A marker for a palette colour. */
export function color(name: ColorName): Json {
  return { $color: name }
}

export const TOOLTIP: ChartOption = {
  trigger: 'axis',
  confine: true,
  backgroundColor: color('background'),
  borderColor: color('grid'),
  textStyle: { color: color('ink'), fontSize: 12 },
}

/** The margins of a chart without a legend. */
export const TIGHT_GRID: ChartOption = {
  left: 4,
  right: 18,
  top: 16,
  bottom: 0,
  outerBoundsMode: 'same',
}

/** Adds the defaults that all charts share. `grid.top` leaves room for one line of legend. */
export function baseOption(option: ChartOption): ChartOption {
  return {
    animation: false,
    backgroundColor: 'transparent',
    textStyle: { fontFamily: "system-ui, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif" },
    grid: { left: 4, right: 18, top: 40, bottom: 8, outerBoundsMode: 'same' },
    tooltip: TOOLTIP,
    ...option,
  }
}

/** The legend icon for lines: a flat bar. The default icon of echarts has a circle on it. */
const LINE_ICON = 'path://M0,0H16V2.5H0Z'

/** A legend in one line above the plot, naming each of `series` once; none for a single name. */
export function legend(series: readonly ChartOption[]): ChartOption {
  const icons = new Map<string, string>()
  for (const { name, type, symbol } of series) {
    if (type === 'scatter')
      icons.set(String(name), symbol === undefined ? 'circle' : String(symbol))
    else icons.set(String(name), type === 'line' ? LINE_ICON : 'roundRect')
  }
  return {
    show: icons.size > 1,
    data: [...icons].map(([name, icon]): Json => ({ name, icon })),
    left: 0,
    top: 0,
    itemWidth: 16,
    itemHeight: 8,
    itemGap: 14,
    textStyle: { color: color('muted'), fontSize: 12 },
    inactiveColor: color('grid'),
  }
}

/** A legend that only explains colours: it shows even a single name, and cannot hide a series. */
export function keyLegend(names: readonly string[]): ChartOption {
  return { ...legend(names.map((name) => ({ name }))), show: true, selectedMode: false }
}
