/** `swimbench overhead`: measures how much spans and tracers slow a cluster down. */

import type { Overhead as OverheadResult } from '../../../analysis/overhead/overhead-document.ts'
import { overheadOptions, performOverhead } from '../../overhead/perform-overhead.ts'
import { exitAfter } from '../command-line/exit-codes.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

export default class Overhead extends LibraryCommand {
  static override summary = 'Measure the overhead of spans, bpftrace and strace.'
  static override description =
    'Runs the same cluster in several configurations (arms): without telemetry, with spans, with ' +
    'trace context in messages, and with spans under each available tracer. Each round runs every ' +
    'arm once, in random order. Confidence intervals come from the variation between rounds; an ' +
    'interval containing 1 means no significant difference. Ctrl-C stops early and keeps the ' +
    'finished runs, and --resume continues.'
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
  static mainFlags: readonly string[] = ['duration', 'rounds', 'arm', 'nodes', 'keep']
  static override flags = flagsOf({ ...overheadOptions, quiet: terminalOptions.quiet })

  override async run(): Promise<OverheadResult> {
    const { input } = await this.parseOptions(overheadOptions)
    const result = await this.measure(input, performOverhead)
    const { overheadDocument } = await import('../../../analysis/overhead/overhead-document.ts')
    await this.show(overheadDocument(result))
    exitAfter({ isInterrupted: result.outcome === 'interrupted' })
    return result
  }
}
