/** `swimbench trace-syscalls diff`: two captures side by side. */
import { Args } from '@oclif/core'
import type { SyscallDiff } from '../../../../analysis/syscalls/metrics/diff.ts'
import { foldersOf } from '../../../store/out-folders.ts'
import { ReportCommand } from '../../command-line/base-command.ts'
import { outFlag } from '../../flags/shared-flags.ts'

const BASELINE_HELP =
  'The baseline: a capture id or id prefix, "latest", a capture directory, or an strace file.'

export default class TraceSyscallsDiff extends ReportCommand {
  static override summary = 'Compare two captures of system calls.'
  static override description =
    'Shows calls per probe cycle (or per second if there are no cycles), time per call, and calls that appear in only one capture. Sorted by the change in active time.'
  static override usage = 'trace-syscalls diff A B [FLAGS]'
  static override examples = [
    '<%= config.bin %> trace-syscalls diff 20261122-1933 latest',
    {
      description: 'Compare two strace files',
      command: '<%= config.bin %> trace-syscalls diff before.strace after.strace.gz',
    },
    {
      description: 'Print the comparison as JSON',
      command: '<%= config.bin %> trace-syscalls diff before.strace after.strace --json',
    },
  ]
  static override args = {
    a: Args.string({ description: BASELINE_HELP, required: true, ignoreStdin: true }),
    b: Args.string({
      description: 'The capture or file to compare with the baseline.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = { out: outFlag }

  override async run(): Promise<SyscallDiff> {
    const { args, flags } = await this.parse(TraceSyscallsDiff)
    const { diffTraces } = await import('../../../syscalls/diff-traces.ts')
    const { syscallDiffDocument } = await import(
      '../../../../analysis/syscalls/report/syscall-diff.ts'
    )
    const { resultsDir } = foldersOf(flags.out)
    const { diff, names, tools } = await diffTraces(args.a, args.b, resultsDir)
    await this.show(syscallDiffDocument(diff, names, tools))
    return diff
  }
}
