/** `swimbench overhead`: what measuring costs what it measures. */

import type { Overhead as Measured } from '../../../analysis/reports/overhead-document.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import { listenForInterruption } from '../command-line/interruption.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { overheadFlags, overheadOptionsFrom } from '../flags/overhead-flags.ts'

export default class Overhead extends ReportCommand {
  static override summary = 'Measure the overhead of spans, bpftrace and strace.'
  static override description =
    'Runs the same cluster in several configurations (arms): without telemetry, with spans, with ' +
    'trace context in messages, and with spans under each available tracer. Each round runs every ' +
    'arm once, in random order. Confidence intervals come from the variation between rounds; an ' +
    'interval containing 1 means no significant difference. Ctrl-C stops early and keeps the ' +
    'finished runs.'
  static override usage = 'overhead [FLAGS]'
  static override examples = [
    '<%= config.bin %> overhead',
    {
      description: 'Measure only the overhead of spans, with narrower intervals',
      command: '<%= config.bin %> overhead --arm spans-on --rounds 20',
    },
    {
      description: 'Also save the individual runs',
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
      display.note('Stopping; finished runs are kept. Press Ctrl-C again to quit immediately.'),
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
