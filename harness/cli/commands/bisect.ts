/** `swimbench bisect`: which commit moved a metric. */
import { Args } from '@oclif/core'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { bisectionExitCode } from '../command-line/exit-codes.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { bisectFlags, bisectRequestFrom } from '../flags/bisect-flags.ts'

export default class Bisect extends ReportCommand {
  static override summary = 'Find the commit that changed a metric.'
  static override description =
    'Measures BAD against GOOD, then does a binary search over the commits between them. Each commit is built in its own worktree and run against GOOD in interleaved blocks, with more blocks added until the result is significant. A commit is bad if its metric is significantly closer to BAD than to GOOD. All verdicts together have 95 % confidence. Commits that do not build are skipped. Exits with 3 if the result is inconclusive.'
  static override usage = 'bisect GOOD BAD [FLAGS]'
  static override examples = [
    '<%= config.bin %> bisect v1.2 HEAD',
    {
      description: 'Bisect tail latency, which needs longer runs',
      command: '<%= config.bin %> bisect HEAD~20 HEAD --metric rtt.p99 --duration 30s',
    },
    {
      description: 'Continue after Ctrl-C',
      command: '<%= config.bin %> bisect v1.2 HEAD --resume latest',
    },
  ]
  static override args = {
    good: Args.string({
      description: 'A commit before the change.',
      required: true,
      ignoreStdin: true,
    }),
    bad: Args.string({
      description: 'A commit after the change.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = bisectFlags

  override async run(): Promise<Bisection> {
    const { args, flags } = await this.parse(Bisect)
    const { bisectProgress, silentBisect } = await import('../terminal/bisect-progress.ts')
    const display = flags.quiet ? silentBisect : bisectProgress(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping and saving results. Press Ctrl-C again to quit immediately.'),
    )
    const request = await bisectRequestFrom(args, flags, interruption.signal, display)
    const { bisect } = await import('../../compare/bisect/bisect.ts')
    let bisection: Bisection
    try {
      bisection = await bisect(request)
    } finally {
      display.close()
    }
    const { bisectionDocument } = await import('../../../analysis/reports/bisection-document.ts')
    await this.show(bisectionDocument(bisection))
    process.exitCode = bisectionExitCode(bisection)
    return bisection
  }
}
