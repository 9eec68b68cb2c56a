/** A sparkline: a series as one line of block characters, with marks under its change points. */

const BLOCKS = '▁▂▃▄▅▆▇█'
const MISSING = ' '
/** The vertical scale spans at least this fraction of the largest magnitude, so that small variations look flat. */
const SPAN_MIN = 0.2

export type Sparkline = {
  readonly line: string
  /** A line with a marker under each change point; empty if there are none. */
  readonly marks: string
}

/** If there are more points than columns, adjacent points are averaged into one block. `steps` are point indexes. */
export function sparkline(
  values: readonly (number | null)[],
  steps: readonly number[],
  columns: number,
): Sparkline {
  const pointsPerBlock = Math.max(1, Math.ceil(values.length / columns))
  const slots = Array.from({ length: Math.ceil(values.length / pointsPerBlock) }, (_, slot) =>
    meanOf(values.slice(slot * pointsPerBlock, (slot + 1) * pointsPerBlock)),
  )
  const presentValues = slots.filter((value) => value !== undefined)
  if (presentValues.length === 0) return { line: '', marks: '' }
  const [low, high] = [Math.min(...presentValues), Math.max(...presentValues)]
  const span = Math.max(high - low, SPAN_MIN * Math.max(Math.abs(low), Math.abs(high)))
  const base = (low + high - span) / 2
  const marked = new Set(steps.map((step) => Math.floor(step / pointsPerBlock)))
  return {
    line: slots.map((value) => blockAt(value, base, span)).join(''),
    marks: slots
      .map((_, slot) => (marked.has(slot) ? '▲' : ' '))
      .join('')
      .trimEnd(),
  }
}

function blockAt(value: number | undefined, base: number, span: number): string {
  if (value === undefined) return MISSING
  const share = span === 0 ? 0.5 : (value - base) / span
  // Rounding can put the lowest value slightly below zero.
  const height = Math.max(0, Math.floor(share * BLOCKS.length))
  return BLOCKS[Math.min(BLOCKS.length - 1, height)] ?? MISSING
}

function meanOf(values: readonly (number | null)[]): number | undefined {
  const presentValues = values.filter((value) => value !== null)
  if (presentValues.length === 0) return undefined
  return presentValues.reduce((sum, value) => sum + value, 0) / presentValues.length
}
