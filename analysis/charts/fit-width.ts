/** Adapts a chart to its width: a legend that wraps onto more lines moves the plot down. */
import type { ChartOption, Json } from './chart.ts'

/** The height of one legend line. */
const LINE_PX = 22
/** The width of an entry's icon and gap, and the approximate width of a letter in its name. */
const ENTRY_PX = 35
const LETTER_PX = 6.8

type Entry = { readonly name: string }

/** The grid option for this width. Charts with several grids are left unchanged. */
export function gridFor({ legend, grid }: ChartOption, widthPx: number): Json {
  const { show = true, type = 'plain', data = [] } = (legend ?? {}) as ChartOption
  if (show === false || type === 'scroll' || Array.isArray(grid) || grid === undefined)
    return grid ?? null
  const lines = linesOf(
    (data as readonly Entry[]).map(({ name }) => name),
    widthPx,
  )
  const { top, ...otherGridOptions } = grid as ChartOption
  return { ...otherGridOptions, top: Math.max(Number(top), lines * LINE_PX) }
}

function linesOf(names: readonly string[], widthPx: number): number {
  let lines = 1
  let usedPx = 0
  for (const name of names) {
    const px = ENTRY_PX + name.length * LETTER_PX
    if (usedPx > 0 && usedPx + px > widthPx) {
      lines += 1
      usedPx = 0
    }
    usedPx += px
  }
  return lines
}
