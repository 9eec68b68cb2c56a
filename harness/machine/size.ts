/** Parses human-readable sizes: `500MB`, `2GB`, `1.5 TiB`. A number without a unit is rejected, except 0. */

const UNITS = ['', 'K', 'M', 'G', 'T']
const SIZE = /^(\d+\.?\d*|\.\d+) ?([KMGT]?)(i?)B$/i

/** Returns the size in bytes, or undefined if the text is not a valid size. */
export function parseSize(text: string): number | undefined {
  const trimmed = text.trim()
  if (trimmed === '0') return 0
  const [, amount, unit = '', binary] = SIZE.exec(trimmed) ?? []
  if (amount === undefined) return undefined
  return Math.round(Number(amount) * (binary ? 1024 : 1000) ** UNITS.indexOf(unit.toUpperCase()))
}
