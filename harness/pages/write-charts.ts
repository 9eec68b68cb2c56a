/** Writes each chart as SVG, and also as PNG if a font is installed. Other processes draw them. */

import type { Chart } from '../../analysis/charts/chart.ts'
import { firstFew } from '../../analysis/formatting/format.ts'
import { messageOf } from '../machine/errors.ts'
import { type ChartRenderer, ChartRenderers } from './chart-renderers.ts'
import { writeBesideRecord } from './export-file.ts'
import { printWarning, type Warn } from './rendering.ts'

const NAMES_IN_WARNING_MAX = 3

type Drawing = {
  readonly warn?: Warn
  readonly write?: (folder: string, name: string, content: string | Uint8Array) => Promise<void>
  /** They are disposed of when the charts have been drawn. */
  readonly renderers?: ChartRenderers | undefined
}

/** Returns the names of the files, in the order of the charts. All files that fail share one warning. */
export async function writeCharts(
  folder: string,
  charts: readonly Chart[],
  prefix = '',
  {
    warn = printWarning,
    write = writeBesideRecord,
    renderers = new ChartRenderers(),
  }: Drawing = {},
): Promise<string[]> {
  const waiting = [...charts]
  const written = new Map<Chart, string[]>(charts.map((chart) => [chart, []]))
  const failures: { name: string; reason: string }[] = []
  const drawWaiting = async (renderer: ChartRenderer) => {
    await using _renderer = renderer
    for (let chart = waiting.shift(); chart !== undefined; chart = waiting.shift()) {
      const names = written.get(chart) ?? []
      const files = ['svg', 'png'].map((type) => `${prefix}${chart.id}.${type}`)
      try {
        for await (const content of renderer.draw(chart)) {
          const name = files[names.length] as string
          await write(folder, name, content)
          names.push(name)
        }
      } catch (error) {
        failures.push({ name: files[names.length] as string, reason: messageOf(error) })
      }
    }
  }
  await Promise.all(renderers.all.map(drawWaiting))
  if (failures.length > 0) {
    const names = failures.map(({ name }) => name).sort()
    warn(`${firstFew(names, NAMES_IN_WARNING_MAX)} could not be produced: ${failures[0]?.reason}`)
  }
  return [...written.values()].flat()
}
