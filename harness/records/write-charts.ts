/** Writes each chart as SVG, and also as PNG if a font is installed. */
import { LIGHT } from '../../analysis/charts/palette.ts'
import { renderSvg } from '../../analysis/charts/render-svg.ts'
import type { Visualization } from '../../analysis/reports/visualization.ts'
import { writeWhole } from '../machine/files/write.ts'
import { pngOf } from './png.ts'

const WIDTH_PX = 960

type Chart = Visualization['charts'][number]

/** Returns the names of the files, in the order of the charts. */
export async function writeCharts(
  folder: string,
  charts: readonly Chart[],
  prefix = '',
): Promise<string[]> {
  // PNGs are rasterized on other threads, in parallel.
  const names = await Promise.all(charts.map((chart) => writeChart(folder, chart, prefix)))
  return names.flat()
}

async function writeChart(folder: string, chart: Chart, prefix: string): Promise<string[]> {
  const name = `${prefix}${chart.id}`
  const svg = await renderSvg(chart, { palette: LIGHT, widthPx: WIDTH_PX })
  const [png] = await Promise.all([pngOf(svg), writeWhole(folder, `${name}.svg`, svg)])
  if (png === undefined) return [`${name}.svg`]
  await writeWhole(folder, `${name}.png`, png)
  return [`${name}.svg`, `${name}.png`]
}
