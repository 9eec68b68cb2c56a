/** `swimbench trace-syscalls`: traces a process's system calls, or analyzes a saved trace. */
import type { CaptureRecord } from '../../../../analysis/records/capture-record.ts'
import type { Finding } from '../../../../analysis/records/findings/finding.ts'
import type { SyscallReport } from '../../../../analysis/records/syscall-report.ts'
import { listenForInterruption } from '../../../machine/interruption.ts'
import type { Values } from '../../../machine/option.ts'
import { foldersOf } from '../../../store/out-folders.ts'
import { CaptureCommand } from '../../command-line/capture-command.ts'
import { flagsOf } from '../../flags/option-flags.ts'
import {
  traceArgs,
  traceOptions,
  traceOptionsFrom,
  traceSubjectFrom,
} from '../../flags/trace-flags.ts'

type Analysis = {
  readonly tool: string
  readonly syscalls: SyscallReport
  readonly warnings: readonly Finding[]
}

export default class TraceSyscalls extends CaptureCommand {
  static override summary = "Trace a process's system calls, or analyze a saved trace."
  static override description =
    "Starts a cluster of SUBJECT and traces one member, or attaches to the process at ADDRESS. Reports calls per second and per probe cycle, their durations, and RTT. Writes results/<capture>/ (report.html, report.md, capture.json) and the raw trace to traces/<capture>/. Ctrl-C stops early and keeps the trace.\n\nFILE is output from strace (including all files from strace -ff), perf trace or swimbench's bpftrace program, optionally gzipped. For a complete report, record with: strace -f -ttt -T -yy -x -s 1500 -o FILE."
  static override usage = 'trace-syscalls [SUBJECT | ADDRESS | FILE...] [FLAGS]'
  static override examples = [
    '<%= config.bin %> trace-syscalls memberlist',
    '<%= config.bin %> trace-syscalls :9000',
    {
      description: 'Trace a new agent that joins a running swimbench cluster',
      command: '<%= config.bin %> trace-syscalls :9010 --join 127.0.0.1:9000',
    },
    {
      description: 'Trace all calls of a process, with their arguments',
      command: '<%= config.bin %> trace-syscalls --pid 4022 --tool strace --filter all',
    },
    {
      description: 'Analyze the per-thread files from strace -ff -o capture',
      command: '<%= config.bin %> trace-syscalls capture.*',
    },
    {
      description: 'Read a trace from standard input and print JSON',
      command: 'zcat capture.gz | <%= config.bin %> trace-syscalls - --json',
    },
    {
      description: 'Compare two captures',
      command: '<%= config.bin %> trace-syscalls diff 20261122-1933 latest',
    },
  ]
  static mainFlags: readonly string[] = [
    'duration',
    'tool',
    'filter',
    'pid',
    'probe-interval',
    'peers',
    'scenario',
    'open',
  ]
  static override args = traceArgs
  static override flags = flagsOf(traceOptions)

  override async run(): Promise<CaptureRecord | Analysis> {
    const { args, values, given, faults } = await this.parseCapture(traceOptions)
    const subject = await traceSubjectFrom(args, values, given)
    if ('files' in subject) return this.#analyze(subject.files, values)
    const { recordTrace } = await import('../../../syscalls/record-trace.ts')
    const { traceDocument } = await import(
      '../../../../analysis/syscalls/report/syscall-document.ts'
    )
    return this.capture(values, traceDocument, async (signal, observer) =>
      recordTrace({ ...traceOptionsFrom(values, subject.request, signal), faults }, observer),
    )
  }

  async #analyze(
    paths: readonly string[],
    { html, run, out, open }: Values<typeof traceOptions>,
  ): Promise<Analysis> {
    using interruption = listenForInterruption(() => {})
    const { analyzeCapture } = await import('../../../syscalls/analyze-capture.ts')
    const { syscallDocument } = await import(
      '../../../../analysis/syscalls/report/syscall-document.ts'
    )
    const { signal } = interruption
    const reportInput = await analyzeCapture(paths, { run, page: html, ...foldersOf(out), signal })
    const files = html === undefined ? [] : [{ label: 'report', path: html }]
    await this.show(syscallDocument(reportInput), files)
    if (open && html !== undefined) await this.openPage(html)
    const { tool, report, warnings } = reportInput
    return { tool: tool ?? 'unknown', syscalls: report, warnings }
  }
}
