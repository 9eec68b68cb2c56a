/** `swimbench bisect`: finds the commit that changed a metric or the result of a conformance case. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Args } from '@oclif/core'
import type { Bisection } from '../../../analysis/records/bisection.ts'
import { bisectOptions, performBisect } from '../../bisect/perform-bisect.ts'
import { exitWith } from '../command-line/exit-codes.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

export default class Bisect extends LibraryCommand {
  static override summary = 'Find the commit behind a slowdown, a cost or a failure.'
  static override description =
    'Measures BAD against GOOD, then searches the commits between them, including merged branches. It follows the median RTT, the share of slow probes or a new crash, unless you choose --metric, --cost, --error or --case. Commits are built outside your repository, and those that do not build or that fail in another way are skipped. Names one commit with at least 95 % confidence, or exits with 3 if it finds only a range, no difference or no decision.'
  static override usage = 'bisect GOOD BAD [FOLDER] [FLAGS]'
  static override examples = [
    '<%= config.bin %> bisect v1.2 HEAD',
    {
      description: 'Bisect tail latency, which needs longer runs',
      command: '<%= config.bin %> bisect HEAD~20 HEAD --metric rtt.p99 --duration 30s',
    },
    {
      description: 'Find the commit that broke or fixed a conformance case',
      command: '<%= config.bin %> bisect v0.2.4 v0.3.1 --case interface-down --simulate',
    },
    {
      description: 'Continue after Ctrl-C',
      command: '<%= config.bin %> bisect --resume latest',
    },
  ]
  static mainFlags: readonly string[] = [
    'metric',
    'cost',
    'case',
    'schedule',
    'scenario',
    'build',
    'start',
    'resume',
  ]
  static override args = {
    good: Args.string({ description: 'A commit before the change.', ignoreStdin: true }),
    bad: Args.string({ description: 'A commit after the change.', ignoreStdin: true }),
    folder: Args.string({
      description: 'The project. Default: the current folder.',
      ignoreStdin: true,
    }),
  }
  static override flags = flagsOf({ ...bisectOptions, quiet: terminalOptions.quiet })

  override async run(): Promise<Bisection> {
    const { args, input } = await this.parseOptions(bisectOptions)
    const { result, folder } = await this.measure(input, (options, session) =>
      performBisect(args, options, session),
    )
    const { bisectionDocument } = await import('../../../analysis/bisect/bisection-document.ts')
    const page = join(folder, 'report.html')
    const files = existsSync(page) ? [{ label: 'report', path: page }] : []
    await this.show(bisectionDocument(result), files)
    if (result.decision) exitWith(result.decision)
    return result
  }
}
