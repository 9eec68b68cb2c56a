/** `swimbench history`: a metric over commits, and where it changed. */
import { Args } from '@oclif/core'
import { withFormerHistory } from '../../../analysis/figures/history/former-history.ts'
import type { History as Shown } from '../../../analysis/figures/history/history.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { historyFlags, historyOptionsFrom } from '../flags/history-flags.ts'

export default class History extends ReportCommand {
  static override summary = 'Show a metric over commits, and the commits that changed it.'
  static override description =
    'Every run is stored with its commit. Runs are grouped by scenario, settings, machine, transport and tools; the group with the most commits is shown and the others are listed. Each first-parent commit of HEAD shows the median of its runs. With 20 or more commits, change points are detected (E-divisive). Runs with uncommitted changes are marked + and excluded from that.'
  static override examples = [
    '<%= config.bin %> history',
    {
      description: 'Tail latency over the last 50 commits, with charts',
      command: '<%= config.bin %> history --metric rtt.p99 --since 50 --html history.html',
    },
    {
      description: 'List the commits that changed a metric, for a script',
      command:
        "<%= config.bin %> history --json | jq -r '.points as $p | .series[].steps[] | $p[.to].sha'",
    },
    {
      description: "Another tool's results, one number per line",
      command: '<%= config.bin %> history nightly:ms=nightly.txt',
    },
  ]
  static override args = {
    samples: Args.string({
      description:
        'Results from another tool, as label=file. The file has one number per line, or JSON lists, ' +
        'in measurement order. Use label:ms=file to set a unit (ns, us, ms, s, B, KiB, MiB, %, /s). A ' +
        'quoted glob pattern reads one run per file.',
      ignoreStdin: true,
    }),
  }
  static override flags = historyFlags

  override async run(): Promise<Shown> {
    const { args, flags } = await this.parse(History)
    const options = historyOptionsFrom(flags)
    const { readHistory, readSampleHistory } = await import('../../compare/history/read-history.ts')
    const { historyDocument } = await import(
      '../../../analysis/reports/history/history-document.ts'
    )
    const { history, problems } =
      args.samples === undefined
        ? await readHistory(options)
        : await readSampleHistory(args.samples, options)
    for (const problem of problems) this.warn(problem)
    const document = historyDocument(history)
    await this.show(document)
    if (flags.html !== undefined) {
      const { writePage } = await import('../../records/write-page.ts')
      await writePage(flags.html, document)
      this.logToStderr(`Page: ${flags.html}`)
    }
    return withFormerHistory(history)
  }
}
