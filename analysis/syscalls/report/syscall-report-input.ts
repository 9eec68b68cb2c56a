/** The input for a system call report in any format. */

import { targetLabel } from '../../capture/target-label.ts'
import type { Fact } from '../../documents/document.ts'
import { formatDurationShort } from '../../formatting/format.ts'
import type { CaptureCost, CaptureOf } from '../../records/capture-record.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'

export type SyscallReportInput = {
  /** A title that names the traced process: `System calls of 127.0.0.1:9000`. */
  readonly title: string
  /** Capture, tool and time in one line. */
  readonly about: string
  readonly report: SyscallReport
  /** The tool that wrote the capture; null if unknown. */
  readonly tool: string | null
  /** The value of `--filter`, if that left calls out. */
  readonly filter?: string
  /** Tracing overhead; null if not measured. */
  readonly cost: CaptureCost | null
  /** With --updates: how many were published in the time that `report` spans. */
  readonly updates?: number
  readonly warnings: readonly Finding[]
  /** Details of the tool, its options, the target and the machine. */
  readonly facts: readonly Fact[]
}

type SyscallCapture = CaptureOf<'syscalls'>

export function syscallReportInput(record: SyscallCapture): SyscallReportInput {
  const { id, tool, target, durationS, environment, updates } = record
  const facts: Fact[] = [
    ['capture', id],
    ['started', record.startedAt],
    ['tool', [tool.name, tool.version, ...tool.options].join(' ')],
    ['process', `${target.pid}: ${target.command}`],
    [
      'host',
      `${environment.host}, ${environment.platform} ${environment.arch}, kernel ${environment.kernel}`,
    ],
    ['CPU', `${environment.cores} × ${environment.cpuModel}`],
    ['raw data', record.files.join(', ')],
  ]
  const filter = /--filter (.+)/.exec(tool.options.join('\n'))?.[1] ?? 'all'
  return {
    title: `System calls of ${targetLabel(target)}`,
    about: `${id}: ${[tool.name, ...tool.options].join(' ')} for ${formatDurationShort(durationS)}${target.startedByUs ? ', started by swimbench' : ''}`,
    report: record.syscalls,
    tool: tool.name,
    ...(filter !== 'all' && { filter }),
    cost: record.cost,
    // A tracer also records while it starts and stops.
    ...(updates?.published && {
      updates:
        updates.published + updates.rate * Math.max(0, (record.syscalls.spanS ?? 0) - durationS),
    }),
    warnings: record.warnings,
    facts,
  }
}
