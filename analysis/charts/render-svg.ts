/** Renders a chart as SVG with echarts, without a browser. The output is deterministic. */
import type { Chart, ChartOption } from './chart.ts'
import type { Palette } from './palette.ts'
import { reviveOption } from './revive.ts'

export type Picture = {
  readonly palette: Palette
  readonly widthPx: number
}

export async function renderSvg(chart: Chart, { palette, widthPx }: Picture): Promise<string> {
  const echarts = await loadEcharts()
  const canvas = echarts.init(null, null, {
    renderer: 'svg',
    ssr: true,
    width: widthPx,
    height: chart.heightPx + TITLE_PX,
  })
  try {
    canvas.setOption(reviveOption(withTitle(chart), palette) as Record<string, unknown>)
    return withStableIds(validXml(canvas.renderToSVGString()))
  } finally {
    canvas.dispose()
  }
}

/** Loads the single file that pages embed, because the main entry's hundreds of modules take a second to load. */
export async function loadEcharts(): Promise<typeof import('echarts')> {
  // @ts-expect-error echarts has types only for its main entry.
  return (await import('echarts/dist/echarts.min.js')).default
}

/** Labels may come from logs, and XML does not allow control characters, even as entities. */
function validXml(svg: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what this replaces
  return svg.replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd')
}

export const TITLE_PX = 34
const MARGIN_PX = 12

type Grid = ChartOption & { top: number; left: number; right: number; bottom?: number }

/** A standalone image needs its own title, background and margins, and has no tooltip. */
function withTitle(chart: Chart): ChartOption {
  const option = chart.option
  const grids = Array.isArray(option['grid']) ? option['grid'] : [option['grid']]
  return {
    ...option,
    backgroundColor: { $color: 'background' },
    tooltip: { show: false },
    title: {
      text: chart.title,
      left: MARGIN_PX,
      top: 8,
      textStyle: { color: { $color: 'ink' }, fontSize: 15, fontWeight: 600 },
    },
    legend: { ...(option['legend'] as ChartOption), left: MARGIN_PX, top: TITLE_PX, itemGap: 28 },
    grid: (grids as Grid[]).map((grid) => ({
      ...grid,
      top: grid.top + TITLE_PX,
      left: grid.left + MARGIN_PX,
      right: grid.right + MARGIN_PX,
      ...(grid.bottom === undefined ? {} : { bottom: grid.bottom + MARGIN_PX }),
    })),
  }
}

/** echarts numbers its ids process-wide. Renumbering them from zero in every SVG makes the output deterministic. */
function withStableIds(svg: string): string {
  const names = new Map<string, string>()
  return svg.replace(/zr\d+-[A-Za-z0-9-]+/g, (name) => {
    const stableId = names.get(name) ?? `p${names.size}`
    names.set(name, stableId)
    return stableId
  })
}
