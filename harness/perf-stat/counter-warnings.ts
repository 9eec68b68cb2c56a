/** Warnings about `perf stat` output, whether it was captured now or read from a file. */
import { plural } from '../../analysis/formatting/format.ts'
import type { ParsedPerfStat } from '../../analysis/perf-stat/parse-perf-stat.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'

const USER_ONLY = {
  code: 'user-space-only',
  message: 'some counters cover user space only',
} as const
const FOR_FILES = 'To include the kernel, record as root, or with kernel.perf_event_paranoid=1.'

/** `remedy` is for counters of this machine. */
export function counterWarnings(
  { counters, unrecognized }: ParsedPerfStat,
  remedy = FOR_FILES,
): Finding[] {
  const warnings = counters.some(({ isUserOnly }) => isUserOnly)
    ? [{ ...USER_ONLY, advice: remedy }]
    : []
  if (unrecognized.count === 0) return warnings
  const message = `skipped ${plural(unrecognized.count, 'unrecognized or duplicate line')}, starting with: ${unrecognized.first[0]}`
  return [...warnings, { code: 'capture-unrecognized', message, advice: null }]
}
