/** `swimbench trace-syscalls`: what a process asks of the kernel, watched now or captured before. */
import type { CaptureRecord } from '../../../../analysis/records/capture-record.ts'
import type { Warning } from '../../../../analysis/records/run-record.ts'
import type { SyscallReport } from '../../../../analysis/records/syscall-report.ts'
import { CaptureCommand } from '../../command-line/capture-command.ts'
import { listenForInterruption } from '../../command-line/interruption.ts'
import { foldersOf } from '../../flags/run-flags.ts'
import {
  traceArgs,
  traceFlags,
  traceOptionsFrom,
  traceSubjectFrom,
} from '../../flags/trace-flags.ts'

type Analysis = {
  readonly tool: string
  readonly syscalls: SyscallReport
  readonly warnings: readonly Warning[]
}
type FileOptions = {
  readonly html: string | undefined
  readonly run: string | undefined
  readonly open: boolean
  readonly out: string
}

export default class TraceSyscalls extends CaptureCommand {
  static override summary = 'Say what a process asks of the kernel, live or from a file.'
  static override description =
    'Watches whoever is bound to the address; where nobody is, an agent of ours is started there. Datagrams of ours are read: calls belong to probe cycles, and round trips stand beside what the agent says of them. Leaves results/<capture>/ (report.html, report.md, capture.json) and traces/<capture>/ (what the tool wrote). Ctrl-C ends the capture early and keeps what was seen. Of files it reads what strace writes with any of its options, gzipped or not, all files of one strace -ff together, and what perf trace and bpftrace wrote for it. Every line is accounted for. A file says most when times and datagrams are there: strace -f -ttt -T -yy -x -s 1500 -o FILE.'
  static override usage = 'trace-syscalls [ADDRESS | FILE...] [FLAGS]'
  static override examples = [
    '<%= config.bin %> trace-syscalls :9000',
    {
      description: 'An agent of ours that joins a cluster for as long as it is watched',
      command: '<%= config.bin %> trace-syscalls :9010 --join 127.0.0.1:9000',
    },
    {
      description: 'Every call of any process, with its arguments',
      command: '<%= config.bin %> trace-syscalls --pid 4022 --tool strace --filter all',
    },
    {
      description: 'What strace wrote before, all threads of strace -ff -o capture',
      command: '<%= config.bin %> trace-syscalls capture.*',
    },
    {
      description: 'The same from standard input, as data',
      command: 'zcat capture.gz | <%= config.bin %> trace-syscalls - --json',
    },
    {
      description: 'Two captures side by side',
      command: '<%= config.bin %> trace-syscalls diff 20261122-1933 latest',
    },
  ]
  static override args = traceArgs
  static override flags = traceFlags

  override async run(): Promise<CaptureRecord | Analysis> {
    const { args, flags, raw } = await this.parse(TraceSyscalls)
    const given = raw.flatMap((token) => (token.type === 'flag' ? [token.flag] : []))
    const subject = traceSubjectFrom(args.subject ?? [], flags, given)
    if ('files' in subject) return this.#analyze(subject.files, flags)
    const { recordTrace } = await import('../../../inspect/tracing/record-trace.ts')
    const request = { address: subject.address, pid: flags.pid }
    return this.capture(flags.open, async (signal, observer) =>
      recordTrace(traceOptionsFrom(flags, request, signal), observer),
    )
  }

  async #analyze(
    paths: readonly string[],
    { html, run, out, open }: FileOptions,
  ): Promise<Analysis> {
    using interruption = listenForInterruption(() => {})
    const { analyzeCapture } = await import('../../../inspect/tracing/analyze-capture.ts')
    const { syscallDocument } = await import(
      '../../../../analysis/reports/syscalls/syscall-document.ts'
    )
    const { signal } = interruption
    const findings = await analyzeCapture(paths, { run, page: html, ...foldersOf(out), signal })
    const files = html === undefined ? [] : [{ label: 'report', path: html }]
    await this.show(syscallDocument(findings), files)
    if (open && html !== undefined) await this.openPage(html)
    const { tool, report, warnings } = findings
    return { tool: tool ?? 'unknown', syscalls: report, warnings }
  }
}
