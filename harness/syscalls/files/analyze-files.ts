/** Analyzes the files of a system call trace, and returns its report and warnings. */

import { join } from 'node:path'
import {
  type DatagramDescription,
  describeDatagram,
} from '../../../agent/wire/describe-datagram.ts'
import { version1Describer } from '../../../agent/wire/describe-version-1.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SyscallReport } from '../../../analysis/records/syscall-report.ts'
import { withCountedCalls } from '../../../analysis/syscalls/metrics/counted-calls.ts'
import {
  type SummaryOptions,
  SyscallSummary,
} from '../../../analysis/syscalls/metrics/summarize.ts'
import { syscallWarnings } from '../../../analysis/syscalls/metrics/syscall-warnings.ts'
import type { SyscallReportInput } from '../../../analysis/syscalls/report/syscall-report-input.ts'
import { UserError } from '../../machine/errors.ts'
import { isRegular } from '../../machine/files/read.ts'
import { TOOLS } from '../tracers/registry.ts'
import { type ReadOptions, readCapture, type TracingTool } from './read-capture.ts'
import { type ReportedRtts, readRunRtts } from './reported-rtts.ts'

export type AnalyzeOptions = ReadOptions & {
  /** The address of the traced member, if it is known. */
  readonly address?: string | undefined
  readonly rtts?: ReportedRtts
  readonly threadNames?: ReadonlyMap<number, string>
}

export type AnalyzedTrace = {
  readonly tool: TracingTool
  readonly report: SyscallReport
  readonly warnings: readonly Finding[]
  /** The times of the first and last call, relative to `originS`. */
  readonly span: SyscallSummary['span']
  /** In Unix seconds; 0 if the tracer used CLOCK_MONOTONIC. */
  readonly originS: number
}

/** `-` among `paths` is standard input. */
export async function analyzeFiles(
  paths: readonly string[],
  { address, rtts, threadNames, ...readOptions }: AnalyzeOptions = {},
): Promise<AnalyzedTrace> {
  const datagrams = new DatagramWatch(address)
  const { decode } = datagrams
  const summary = new SyscallSummary({ decode, ...(rtts && { reportedRtt: rtts.lookup }) })
  const { tool, outcome, warnings, counted } = await readCapture(paths, summary, readOptions)
  const traced = summary.summary(threadNames === undefined ? { outcome } : { outcome, threadNames })
  const report = counted.length > 0 ? withCountedCalls(traced, counted) : traced
  const reportWarnings = [...syscallWarnings(report, tool), ...datagrams.warnings(tool)]
  const lacksDatagrams = tool === 'perf' && report.sent.calls + report.received.calls > 0
  const allWarnings = [...warnings, ...(lacksDatagrams ? [NO_DATAGRAMS] : []), ...reportWarnings]
  return { tool, report, warnings: allWarnings, span: summary.span, originS: outcome.originS }
}

const NO_DATAGRAMS: Finding = {
  code: 'no-datagrams',
  message:
    'perf does not capture datagram addresses or contents, so peers, RTTs and suspicions are not reported',
  advice: 'Use --tool bpftrace or --tool strace.',
}

/** Analyzes the trace of a run. Undefined if it has none that is usable; the run's warnings then say why. */
export async function syscallReportInputOfRun(
  tracesFolder: string,
  { id, environment }: RunRecord,
): Promise<SyscallReportInput | undefined> {
  const tool = Object.values(TOOLS).find(({ captureName }) =>
    isRegular(join(tracesFolder, captureName)),
  )
  if (tool === undefined) return undefined
  const rtts = await readRunRtts(tracesFolder)
  try {
    const { report, warnings } = await analyzeFiles([join(tracesFolder, tool.captureName)], {
      rtts,
    })
    return {
      title: `System calls of run ${id}`,
      about: `All agents combined, traced with ${tool.name} ${environment.tools[tool.name] ?? ''}`,
      cost: null,
      facts: [],
      tool: tool.name,
      report,
      warnings,
    }
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}

type Decode = NonNullable<SummaryOptions['decode']>

/**
 * Decodes the datagrams of a capture. It also counts suspicions about the traced member, because a tracer can slow the
 * member down enough to cause them.
 */
export class DatagramWatch {
  readonly #describeVersion1 = version1Describer()
  readonly #describeMemberlist = memberlistDescriber()
  readonly #tracedMember: string | undefined
  readonly #updateCounts = { suspect: 0, dead: 0 }

  /** `tracedMember` is the address of the traced member. */
  constructor(tracedMember: string | undefined) {
    this.#tracedMember = tracedMember
  }

  readonly decode: Decode = (bytes, sizeBytes) => {
    const described =
      describeDatagram(bytes, sizeBytes) ??
      this.#describeVersion1(bytes, sizeBytes) ??
      this.#describeMemberlist(bytes)
    if (described === undefined) return undefined
    for (const { member, status } of described.updates) {
      if (member !== this.#tracedMember) continue
      if (status === 'suspect' || status === 'dead') this.#updateCounts[status] += 1
    }
    return described
  }

  /** Warns if peers suspected the member, or declared it dead, while it was traced. */
  warnings(tool: string): Finding[] {
    const { suspect, dead } = this.#updateCounts
    if (suspect + dead === 0) return []
    const outcomeText =
      dead > 0
        ? `was declared dead (in ${plural(dead, 'datagram')}${suspect > 0 ? `; suspected in ${formatCount(suspect)}` : ''})`
        : `was suspected (in ${plural(suspect, 'datagram')})`
    const remedy =
      tool === 'bpftrace'
        ? 'Trace on an idle machine, or use a longer --probe-interval.'
        : 'Use --tool bpftrace or a shorter --duration.'
    return [
      {
        code: 'member-doubted',
        message: `${this.#tracedMember} ${outcomeText} during the capture`,
        advice: `${tool} may have slowed it down. ${remedy}`,
      },
    ]
  }
}

/** Like `describeDatagram`, for memberlist. It yields undefined for other protocols and for encrypted datagrams. */
export function memberlistDescriber(): (bytes: Uint8Array) => DatagramDescription | undefined {
  const decoder = new MemberlistDecoder()
  let isMemberlist = false
  return (payload) => {
    const { messages, problem } = decoder.datagram(payload, '', '')
    isMemberlist ||= messages.length > 0
    // Any bytes could be mistaken for application data, so accept such data only after seeing a memberlist message.
    if (!isMemberlist || (messages.length === 0 && problem !== undefined)) return undefined
    const updates = messages.filter((message) => message.kind === 'update')
    const main = messages.find((message) => 'sequence' in message)
    const updatesText = updates.length === 0 ? '' : `, ${updates.length} news`
    if (main === undefined) return { kind: 'gossip', text: `gossip${updatesText}`, updates }
    const { kind, sequence } = main
    const target = main.kind === 'ping-req' ? ` for ${main.target}` : ''
    return { kind, sequence, text: `${kind} #${sequence}${target}${updatesText}`, updates }
  }
}
