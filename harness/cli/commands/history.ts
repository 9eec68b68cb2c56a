/** `swimbench history`: a metric over commits, and where it changed. */

import { Args, Flags, type Interfaces } from '@oclif/core'
import type { History as HistoryResult } from '../../../analysis/history/history.ts'
import type { HistoryOptions, SinceRequest } from '../../history/read-history.ts'
import { refuse } from '../../machine/option.ts'
import { foldersOf } from '../../store/out-folders.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { outFlag } from '../flags/shared-flags.ts'
import { byFlag } from '../flags/table-flags.ts'

const COMMIT_COUNT = /^\d{1,6}$/
const DATE = /^\d{4}-\d{2}-\d{2}(?:[T ].*)?$/

export const historyFlags = {
  metric: Flags.string({
    char: 'm',
    summary: 'Metric to show, such as rtt.p99. May be repeated.',
    multiple: true,
    multipleNonGreedy: true,
    helpValue: '<metric>',
    defaultHelp: async () => 'rtt.p50 and rtt.p99',
  }),
  since: Flags.string({
    summary: 'Start of the history: a number of commits, a date, or a commit.',
    helpValue: '<n|date|ref>',
  }),
  scenario: Flags.string({ summary: 'Only runs of this scenario.', helpValue: '<name>' }),
  like: Flags.string({
    summary:
      'Show runs with the same settings as this run (default: the settings that cover the most commits).',
    helpValue: '<run>',
  }),
  by: byFlag,
  html: Flags.file({ summary: 'Write a page with charts to this file.', helpValue: '<file>' }),
  out: outFlag,
}

export function historyOptionsFrom(
  flags: Interfaces.InferredFlags<typeof historyFlags>,
): HistoryOptions {
  return {
    metrics: flags.metric,
    since: flags.since === undefined ? undefined : sinceFrom(flags.since),
    scenario: flags.scenario,
    like: flags.like,
    ...(flags.by !== undefined && { by: flags.by }),
    resultsDir: foldersOf(flags.out).resultsDir,
    folder: flags.out,
  }
}

/** A number of up to six digits is a count of commits. An abbreviated commit hash is longer. */
function sinceFrom(text: string): SinceRequest {
  if (COMMIT_COUNT.test(text)) {
    if (Number(text) > 0) return { kind: 'last', commits: Number(text) }
    refuse('--since must be at least 1')
  }
  if (!DATE.test(text)) return { kind: 'ref', ref: text }
  if (!Number.isNaN(Date.parse(text))) return { kind: 'date', at: text }
  refuse(`--since ${text} is not a valid date`, 'Write it as 2026-11-01 or 2026-11-01T18:00Z.')
}

export default class History extends ReportCommand {
  static override summary = 'Show a metric over commits, and the commits that changed it.'
  static override description =
    'Shows the median of the stored runs for each first-parent commit of HEAD, and where the metric stands against where it began. Only runs with the same settings and machine are shown together; --like chooses others. Finding the commit of a change needs 20 commits. Runs with uncommitted changes are marked + and left out of that search.\n\nFor a file from another tool, each series gets a row, and eight runs can show a clear step.'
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
      description: "Another tool's results, with a row for each night",
      command: '<%= config.bin %> history nightly.csv',
    },
  ]
  static override args = {
    samples: Args.string({
      description:
        "Another tool's results: a table, a list of numbers, Go benchmarks or a hyperfine export. FILE#NAME chooses " +
        'a series, and LABEL:ms=FILE gives a unit. A quoted glob pattern reads one run per file.',
      ignoreStdin: true,
    }),
  }
  static override flags = historyFlags

  override async run(): Promise<HistoryResult> {
    const { args, flags } = await this.parse(History)
    const options = historyOptionsFrom(flags)
    const { readSampleHistory } = await import('../../history/read-samples.ts')
    const { readHistory } = await import('../../history/read-history.ts')
    const { decideHistory, historyDocument } = await import(
      '../../../analysis/history/history-document.ts'
    )
    const { history: read, problems } =
      args.samples === undefined
        ? await readHistory(options)
        : await readSampleHistory(args.samples, options)
    for (const problem of problems) this.warn(problem)
    const history = { ...read, decision: decideHistory(read) }
    const document = historyDocument(history)
    await this.show(document)
    if (flags.html !== undefined) {
      const { exportPage } = await import('../../pages/write-report.ts')
      await exportPage(flags.html, document)
      this.logToStderr(`Page: ${flags.html}`)
    }
    return history
  }
}
