/**
 * Parses and writes durations in Go's format: `30s`, `1m30s`, `1.5h`, `500ms`, `100µs`. A number without a unit is
 * ambiguous and is rejected, except for 0.
 */

export type ParsedDuration =
  { readonly ok: true; readonly ms: number } | { readonly ok: false; readonly problem: string }

const UNIT_NS: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
}
const DURATION = /^(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+$/
const DURATION_PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h)/g

/** Reads a duration as milliseconds, which are exact to the nanosecond up to eleven days. */
export function parseDuration(text: string): ParsedDuration {
  const trimmed = text.trim()
  if (trimmed === '0') return { ok: true, ms: 0 }
  if (trimmed.startsWith('-')) return { ok: false, problem: `${text} is negative` }
  if (/^\d+\.?\d*$/.test(trimmed)) {
    return { ok: false, problem: `${text} has no unit: write ${trimmed}s or ${trimmed}ms` }
  }
  if (!DURATION.test(trimmed)) {
    return {
      ok: false,
      problem: `${JSON.stringify(text)} is not a duration such as 30s, 1m30s or 500ms`,
    }
  }
  let totalNs = 0
  for (const [, amount, unit] of trimmed.matchAll(DURATION_PART)) {
    totalNs += Number(amount) * (UNIT_NS[unit ?? ''] ?? 0)
  }
  if (totalNs > Number.MAX_SAFE_INTEGER) return { ok: false, problem: `${text} is over 100 days` }
  return { ok: true, ms: Math.round(totalNs) / 1e6 }
}

/** Writes a duration in the shortest form that `parseDuration` reads back, to the nanosecond. */
export function writeDuration(ms: number): string {
  const totalNs = Math.round(ms * 1e6)
  if (totalNs === 0) return '0s'
  if (totalNs < 1e3) return `${totalNs}ns`
  if (totalNs < 1e6) return `${totalNs / 1e3}µs`
  if (totalNs < 1e9) return `${totalNs / 1e6}ms`
  const hours = Math.floor(totalNs / 3600e9)
  const minutes = Math.floor((totalNs % 3600e9) / 60e9)
  const seconds = (totalNs % 60e9) / 1e9
  const parts = [
    hours > 0 ? `${hours}h` : '',
    minutes > 0 ? `${minutes}m` : '',
    seconds > 0 ? `${seconds.toFixed(9).replace(/\.?0+$/, '')}s` : '',
  ]
  return parts.join('')
}
