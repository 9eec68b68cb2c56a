/** Describes the baseline RTT of a run. */
import { formatDuration, formatDurationShort } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'

/** Undefined if the run has no baseline or no RTT. */
export function bareRttText({ bareRtt, rtt }: RunRecord): string | undefined {
  if (bareRtt === null || rtt === null) return undefined
  const [before, after] = [bareRtt.before?.p50, bareRtt.after?.p50].map((p50) =>
    typeof p50 === 'number' ? formatDuration(p50) : 'not measured',
  )
  return `Baseline RTT p50 (a UDP echo every ${formatDurationShort(bareRtt.gapS)}, no protocol): ${before} before the run, ${after} after it. It shows whether the machine changed during the run, and is not comparable with the members' RTT`
}
