/** `swimbench overhead`: what measuring costs what it measures. */

import type { Overhead as Measured } from '../../../analysis/reports/overhead-document.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { overheadFlags, overheadOptionsFrom } from '../flags/overhead-flags.ts'

export default class Overhead extends ReportCommand {
  static override summary = 'Measure what spans, bpftrace and strace cost.'
  static override description =
    'Runs the same cluster again and again: without telemetry, with spans, with trace context in the messages, and with spans under each tool that works here. Each round runs every arm once, in random order, so that ratios compare runs of the same minutes; their intervals come from the spread between rounds. A ratio whose interval holds 1 is no difference that was seen. Ctrl-C ends it early and keeps the runs that were finished.'
  static override usage = 'overhead [FLAGS]'
  static override examples = [
    '<%= config.bin %> overhead',
    {
      description: 'Only what spans cost, more exactly',
      command: '<%= config.bin %> overhead --arm spans-on --rounds 20',
    },
    {
      description: 'The runs too, to look into',
      command: '<%= config.bin %> overhead --keep /tmp/overhead',
    },
  ]
  static override flags = overheadFlags

  override async run(): Promise<Measured> {
    const { flags } = await this.parse(Overhead)
    const { overheadProgress } = await import('../terminal/overhead-progress.ts')
    const { silentProgress } = await import('../terminal/progress-display.ts')
    const display = flags.quiet ? silentProgress : overheadProgress(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping; finished runs are kept. Ctrl-C again ends at once.'),
    )
    const options = overheadOptionsFrom(flags, interruption.signal)
    const { measureOverhead } = await import('../../compare/overhead/measure-overhead.ts')
    let measured: Measured
    try {
      measured = await measureOverhead(options, display)
    } finally {
      display.close()
    }
    const { overheadDocument } = await import('../../../analysis/reports/overhead-document.ts')
    await this.show(overheadDocument(measured))
    if (measured.outcome === 'interrupted') process.exitCode = INTERRUPTED_EXIT_CODE
    return measured
  }
}
