/** `swimbench report`: lists stored results, shows one, combines several runs, or exports them. */

import { basename, dirname, join } from 'node:path'
import { Args, Flags, type Interfaces } from '@oclif/core'
import type { Visualization } from '../../../analysis/report/visualization.ts'
import { refuse } from '../../machine/option.ts'
import { TABLE_FORMATS } from '../../report/table-formats.ts'
import type { DrawnFiles } from '../../report/visualize-files.ts'
import type { WrittenTable } from '../../report/write-tables.ts'
import { foldersOf, type OutFolders } from '../../store/out-folders.ts'
import type { StoredRun } from '../../store/store.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { outFlag } from '../flags/shared-flags.ts'
import { byFlag } from '../flags/table-flags.ts'

type ChartsResult = {
  readonly page: string
  readonly pictures: readonly string[]
  readonly measurements: readonly Pick<Visualization, 'name' | 'rtt' | 'lag' | 'notes'>[]
}
type ExportedRun = {
  readonly id: string
  readonly tables: readonly WrittenTable[]
  readonly sent: number
  /** Absent unless the trace of one of the slowest probes was sent. */
  readonly slowestTraceId?: string
}
type ReportFlags = Interfaces.InferredFlags<typeof Report.flags>

export default class Report extends ReportCommand {
  static override summary = 'List saved results, or show their reports.'
  static override description =
    'Without arguments, lists saved results of every kind; in the JSON, all but runs have a kind. A run that was killed is recovered from its raw data and marked as incomplete. With one id, prints that report. Several runs or swim-rs logs are combined on one page: percentiles, RTT over time, RTT distribution, rolling jitter and membership views. Logs in the same folder are treated as one cluster. A list or table of latencies from any tool gets its percentiles and charts.'
  static override usage = 'report [RUN...] [FLAGS]'
  static override examples = [
    '<%= config.bin %> report',
    {
      description: 'An index page with links to all reports',
      command: '<%= config.bin %> report --html measured.html',
    },
    {
      description: 'The last run, in the browser',
      command: '<%= config.bin %> report latest --open',
    },
    {
      description: 'Two runs on one page',
      command: '<%= config.bin %> report reference-steady reference-crash',
    },
    {
      description: 'The last run as tables for DuckDB or pandas',
      command: '<%= config.bin %> report latest --format parquet',
    },
    {
      description: 'Percentiles and charts of your own latencies',
      command: '<%= config.bin %> report rtt.csv',
    },
    {
      description: 'The logs of four swim-rs nodes',
      command: '<%= config.bin %> report logs/node*.log',
    },
    {
      description: 'List the ids of complete runs',
      command:
        '<%= config.bin %> report --json | jq -r \'.[] | select(.kind == null and .outcome == "complete") | .id\'',
    },
  ]
  static mainFlags: readonly string[] = [
    'open',
    'html',
    'by',
    'format',
    'to',
    'otlp',
    'full',
    'json',
  ]
  static override args = {
    run: Args.string({
      description:
        'The id or id prefix of a run, capture, comparison, bisection, sweep, check or field comparison; its folder or JSON file; "latest" for the last run or capture; a swim-rs log; or a file of latencies (FILE#COLUMN, LABEL:ms=FILE, or - for stdin).',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    open: Flags.boolean({ summary: 'Open the page in the browser.' }),
    html: Flags.string({
      summary: 'Write the page to this file (not for a single run or capture).',
      helpValue: '<file>',
    }),
    to: Flags.directory({
      summary: 'Output folder for the page and charts of several runs (default: in results/).',
      helpValue: '<folder>',
    }),
    format: Flags.option({
      summary: 'Export runs, or every run of a sweep, to tables/ in each run folder.',
      options: TABLE_FORMATS,
    })(),
    by: byFlag,
    // Not Flags.url, whose error would print an invalid URL with its password.
    otlp: Flags.string({
      summary: 'Send stored spans and metrics to this OTLP collector. OTEL_* variables apply.',
      helpValue: '<url>',
    }),
    out: outFlag,
  }

  override async run(): Promise<object> {
    const { args, flags } = await this.parse(Report)
    const names = args.run ?? []
    const [name] = names
    const folders = foldersOf(flags.out)
    const { recoverRuns } = await import('../../run/journal/recover-runs.ts')
    for (const problem of await recoverRuns(folders)) this.warn(problem)
    const isExport = flags.format !== undefined || flags.otlp !== undefined
    if (name === undefined && !isExport) return this.#list(folders, flags)
    if (name === undefined || isExport) return this.#export(names, folders, flags)
    const { areRecordings, isLog } = await import('../../report/visualize-files.ts')
    const { findResult, kindOf } = await import('../../report/result-kinds.ts')
    const isStored = (one: string) => findResult(one, folders).then(Boolean, () => false)
    if (await areRecordings(names, isStored)) return this.#drawRecordings(names, folders, flags)
    if (flags.by !== undefined) refuse('--by names the columns of a table', 'Omit --by.')
    const needsCharts = flags.to !== undefined || names.length > 1
    if (needsCharts || (await isLog(name))) return this.#drawCharts(names, folders, flags)
    const folder = await findResult(name, folders)
    const kind = kindOf(folder)
    const warn = (text: string) => this.warn(text)
    const request = { ...folders, folder, html: flags.html, warn }
    const { summary, document, files } = await kind.report(await kind.parse(folder), request)
    await this.show(document, files)
    const { pageIn } = await import('../../store/recorded-files.ts')
    if (flags.open) await this.openPage(pageIn(files, basename(folder)))
    return summary
  }

  async #list(folders: OutFolders, flags: ReportFlags): Promise<object[]> {
    const { html, open } = flags
    const { recordedDocument } = await import('../../../analysis/report/recorded-document.ts')
    const { listEntries, listRecorded } = await import('../../report/result-kinds.ts')
    const { exportPage } = await import('../../pages/write-report.ts')
    const page = html ?? (open ? join(folders.resultsDir, 'index.html') : undefined)
    const { recorded, broken } = await listRecorded(folders, dirname(page ?? '.'))
    for (const { problem } of broken) this.warn(problem)
    const document = recordedDocument(recorded, folders.resultsDir)
    if (page !== undefined) await exportPage(page, document)
    await this.show(document, page === undefined ? [] : [{ label: 'report', path: page }])
    if (open && page !== undefined) await this.openPage(page)
    return listEntries(recorded)
  }

  /** Draws several runs or logs on one page. */
  async #drawCharts(
    names: readonly string[],
    { resultsDir }: OutFolders,
    { to, html, open }: ReportFlags,
  ): Promise<ChartsResult> {
    const { visualizeFiles } = await import('../../report/visualize-files.ts')
    const drawn = await visualizeFiles(names, { resultsDir, to, page: html })
    const measurements = drawn.visualizations.map(({ name, rtt, lag, notes }) => {
      return { name, rtt, lag, notes }
    })
    return { ...(await this.#showDrawn(drawn, open)), measurements }
  }

  async #drawRecordings(
    names: readonly string[],
    { resultsDir }: OutFolders,
    { to, html, open, by }: ReportFlags,
  ): Promise<object> {
    const { visualizeRecordings } = await import('../../report/visualize-files.ts')
    const drawn = await visualizeRecordings(names, { resultsDir, to, page: html }, by)
    const measurements = drawn.visualizations.map(({ charts: _, ...summary }) => summary)
    return { ...(await this.#showDrawn(drawn, open)), measurements }
  }

  async #showDrawn(
    { document, page, pictures, folder }: DrawnFiles<unknown>,
    open: boolean,
  ): Promise<Omit<ChartsResult, 'measurements'>> {
    const files = [
      { label: 'page', path: page },
      { label: 'pictures', path: folder },
    ]
    await this.show(document, files)
    if (open) await this.openPage(page)
    return { page, pictures }
  }

  /** Exports runs as tables, or sends their telemetry to a collector. */
  async #export(
    names: readonly string[],
    { resultsDir, tracesDir }: OutFolders,
    { format, otlp, to }: ReportFlags,
  ): Promise<ExportedRun[]> {
    const { runsToExport } = await import('../../report/runs-to-export.ts')
    const { writeTables } = await import('../../report/write-tables.ts')
    const { sendRun } = await import('../../run/record/send-run.ts')
    const { plural } = await import('../../../analysis/formatting/format.ts')
    if (names.length === 0) {
      refuse(
        'no run was specified',
        'Name one or more, as in `swimbench report latest --format csv`.',
      )
    }
    const exportedRuns: ExportedRun[] = []
    /** A set, because every run of a sweep may have the same problem. */
    const problems = new Set<string>()
    const exportRun = async (run: StoredRun) => {
      const { id } = run
      const written =
        format && (await writeTables(run, format, to === undefined ? undefined : join(to, id)))
      for (const problem of written?.problems ?? []) problems.add(problem)
      const tables = written?.written ?? []
      for (const { path, rows } of tables) this.log(`${path}  ${plural(rows, 'row')}`)
      const sent =
        otlp === undefined ? undefined : await sendRun(run.record, join(tracesDir, id), otlp)
      for (const warning of sent?.warnings ?? []) problems.add(warning)
      for (const line of sent?.lines ?? []) this.log(line)
      const slowestTraceId = sent?.slowestTraceId
      exportedRuns.push({
        id,
        tables,
        sent: sent?.requests ?? 0,
        ...(slowestTraceId && { slowestTraceId }),
      })
    }
    for (const name of names) {
      for await (const run of runsToExport(name, resultsDir)) await exportRun(run)
    }
    for (const problem of problems) this.warn(problem)
    return exportedRuns
  }
}
