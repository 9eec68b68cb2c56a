/**
 * Converts a chart's JSON into an echarts option by replacing markers with colours and functions. SVG export and pages
 * both use it, so they draw the same chart.
 */
import {
  ABSENT,
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatNumber,
  formatPercent,
} from '../formatting/format.ts'

/** A copy of `node` in which `{$color}` and `{$fn}` have been replaced. */
export function reviveOption(node: unknown, palette: Readonly<Record<string, string>>): unknown {
  if (Array.isArray(node)) return node.map((item) => reviveOption(item, palette))
  if (node === null || typeof node !== 'object') return node
  const object = node as Record<string, unknown>
  if (typeof object['$color'] === 'string') return palette[object['$color']]
  if (typeof object['$fn'] === 'string') return chartFunction(object['$fn'], palette)
  const copy: Record<string, unknown> = {}
  for (const key of Object.keys(object)) copy[key] = reviveOption(object[key], palette)
  return copy
}

const FORMATS = {
  duration: formatDuration,
  'duration-short': formatDurationShort,
  'log-duration': (value) => formatDuration(10 ** value),
  'log-duration-short': (value) => formatDurationShort(10 ** value),
  'log-number': (value) => formatNumber(10 ** value),
  'log-number-short': (value) => String(Number((10 ** value).toPrecision(3))),
  percent: formatPercent,
  'percent-short': (value) => `${Number((100 * value).toPrecision(3))} %`,
  count: formatCount,
  number: formatNumber,
  'number-short': (value) => formatNumber(value).replace(/(\.\d*[1-9])0+$|\.0+$/, '$1'),
  bytes: formatBytes,
  'bytes-short': (value) => formatBytes(value).replace(/\.0+ /, ' '),
  // 1 → 90 %, 2 → 99 %, 3 → 99.9 %: the axis counts nines.
  'tail-percent': (nines) => `${Number((100 - 100 * 10 ** -nines).toPrecision(6))} %`,
  'utc-time': (atS) => new Date(atS * 1000).toISOString().slice(11, 19),
  'utc-date-time': (atS) => new Date(atS * 1000).toISOString().slice(5, 16).replace('T', ' '),
} satisfies Record<string, (value: number) => string>

/** The functions that a chart can refer to. */
export type FunctionName = keyof typeof FORMATS | 'strip' | 'cross' | 'cell'

function chartFunction(name: string, palette: Readonly<Record<string, string>>): unknown {
  if (name === 'strip') return stripRenderer(palette)
  if (name === 'cell') return cellRenderer(palette)
  if (name === 'cross') return drawCross
  if (!Object.hasOwn(FORMATS, name)) throw new Error(`unknown chart function ${name}`)
  const format = FORMATS[name as keyof typeof FORMATS]
  // echarts passes a number, an object that holds it, or (for "no value") undefined, "-" or NaN.
  return (argument: unknown) => {
    const value = (argument as { value?: unknown } | undefined)?.value ?? argument
    return typeof value === 'number' && !Number.isNaN(value) ? format(value) : ABSENT
  }
}

type Api = {
  value(dimension: number): number
  coord(point: readonly [number, number]): [number, number]
  size(extent: readonly [number, number]): [number, number]
  visual(what: 'color'): string
}

/** Draws `[x, y, x from, x to, y from, y to, is strong]`: two bars that cross. */
function drawCross(_parameters: unknown, api: Api): unknown {
  const at = (x: number, y: number) => api.coord([api.value(x), api.value(y)])
  const [[x, y], [left], [right]] = [at(0, 1), at(2, 1), at(3, 1)]
  const [[, bottom], [, top]] = [at(0, 4), at(0, 5)]
  const style = { stroke: api.visual('color'), lineWidth: api.value(6) === 1 ? 2 : 1, fill: 'none' }
  const line = (...points: readonly (readonly [number, number])[]) => {
    return { type: 'polyline', shape: { points }, style }
  }
  return {
    type: 'group',
    children: [line([left, y], [right, y]), line([x, bottom], [x, top])],
  }
}

/** The symbols that a cell can show in addition to its colour. */
export const CELL_MARKS = ['empty', 'none', 'question', 'cross', 'dash'] as const
export type CellMark = (typeof CELL_MARKS)[number]
const LETTERS = ['', '', '?', '×', '–']
const LETTER_ROOM_PX = 14

/** Draws `[column, row, mark]`. */
function cellRenderer(palette: Readonly<Record<string, string>>): unknown {
  return (_parameters: unknown, api: Api) => {
    const [x, y] = api.coord([api.value(0), api.value(1)])
    const [width, height] = api.size([1, 1])
    // An empty cell also covers the grid lines.
    const gap = api.value(2) === 0 || Math.min(width, height) < 6 ? -1 : 1
    const letter = Math.min(width, height) < LETTER_ROOM_PX ? '' : LETTERS[api.value(2)]
    const shape = { x: x - width / 2 + gap, y: y - height / 2 + gap }
    const text = { text: letter, x, y, align: 'center', verticalAlign: 'middle' }
    return {
      type: 'group',
      children: [
        {
          type: 'rect',
          shape: { ...shape, width: width - 2 * gap, height: height - 2 * gap },
          style: { fill: api.visual('color') },
        },
        {
          type: 'text',
          style: { ...text, fill: palette['background'], font: '600 14px system-ui, sans-serif' },
        },
      ],
    }
  }
}

/**
 * Draws `[row, from, to, low, high, status]` as a strip. `low` and `high` are shares of the row's height, and negative
 * values reach into the gap under the row.
 */
function stripRenderer(palette: Readonly<Record<string, string>>): unknown {
  const names = ['alive', 'suspect', 'dead', 'left', 'ink', 'first', 'second', 'third', 'faint']
  const colors = names.map((name) => palette[name])
  return (_parameters: unknown, api: Api) => {
    const from = api.coord([api.value(1), api.value(0)])
    const to = api.coord([api.value(2), api.value(0)])
    const rowHeight = api.size([0, 1])[1]
    const height = Math.max(1, rowHeight - Math.min(6, rowHeight * 0.3))
    const bottom = from[1] + height / 2
    const shape = {
      x: from[0],
      y: bottom - api.value(4) * height,
      width: Math.max(1, to[0] - from[0]),
      height: (api.value(4) - api.value(3)) * height,
    }
    return { type: 'rect', shape, style: { fill: colors[api.value(5)] } }
  }
}
