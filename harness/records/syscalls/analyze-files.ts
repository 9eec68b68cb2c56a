/** Files of a capture → what they say. */

import { SyscallSummary } from '../../../analysis/figures/syscalls/summarize.ts'
import { syscallWarnings } from '../../../analysis/figures/syscalls/syscall-warnings.ts'
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { SyscallReport } from '../../../analysis/records/syscall-report.ts'
import type { TracingTool } from './capture-formats.ts'
import { DatagramWatch } from './datagram-watch.ts'
import { type ReadOptions, readCapture } from './read-capture.ts'
import type { ReportedRtts } from './reported-rtts.ts'

export type AnalyzeOptions = ReadOptions & {
  /** Who was watched, where that is known. */
  readonly address?: string | undefined
  readonly rtts?: ReportedRtts
  readonly threadNames?: ReadonlyMap<number, string>
}

export type AnalyzedTrace = {
  readonly tool: TracingTool
  readonly report: SyscallReport
  readonly warnings: readonly Warning[]
}

/** `-` among `paths` is standard input. */
export async function analyzeFiles(
  paths: readonly string[],
  { address, rtts, threadNames, ...reading }: AnalyzeOptions = {},
): Promise<AnalyzedTrace> {
  const datagrams = new DatagramWatch(address)
  const { decode } = datagrams
  const summary = new SyscallSummary(
    rtts === undefined ? { decode } : { decode, reportedRtt: rtts.lookup },
  )
  const { tool, outcome, warnings } = await readCapture(paths, summary, reading)
  const report = summary.summary(threadNames === undefined ? { outcome } : { outcome, threadNames })
  const doubts = [...syscallWarnings(report, tool), ...datagrams.warnings(tool)]
  const blind = tool === 'perf' && report.sent.datagrams + report.received.datagrams > 0
  return { tool, report, warnings: [...warnings, ...(blind ? [NO_DATAGRAMS] : []), ...doubts] }
}

const NO_DATAGRAMS: Warning = {
  code: 'no-datagrams',
  message:
    'perf does not capture datagram addresses or contents, so probe cycles, RTTs and suspicions are not reported',
  advice: 'Use --tool bpftrace or --tool strace.',
}
