/** Gives a trace the RTT of its cluster's packets or events, where its own calls show none, or only the sizes of TCP messages. */
import type { SyscallReport } from '../../records/syscall-report.ts'
import { DurationHistogram } from './duration-histogram.ts'

/** If the trace alone finds a count that differs by more, it has timed other messages. */
const COUNT_RATIO_MAX = 1.3

/** `cycles` are those of the traced member, during the trace. */
export function withCycleRtt(
  report: SyscallReport,
  cycles: readonly { readonly rttS: number | undefined }[],
): SyscallReport {
  const rtts = new DurationHistogram()
  for (const { rttS } of cycles) if (rttS !== undefined) rtts.record(Math.round(rttS * 1e9))
  if (rtts.count === 0 || report.protocol?.cycles.rtt.count) return report
  const counts = [rtts.count, report.inferred?.rtt.count ?? 0]
  const isConfirmed = Math.max(...counts) <= COUNT_RATIO_MAX * Math.min(...counts)
  if (isConfirmed && !report.inferred?.isOverTcp) return report
  const { rttWithheld: _, ...rest } = report
  return { ...rest, inferred: null, cycleRtt: rtts.timing() }
}
