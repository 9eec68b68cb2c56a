/** What all commands that end with a report do alike: ten lines of it, or all with --full. */
import { join } from 'node:path'
import { Flags } from '@oclif/core'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Document, Link } from '../../../analysis/reports/document.ts'
import { INTERRUPTED_EXIT_CODE, MISSED_EXIT_CODE } from '../../machine/errors.ts'
import type { LivePage } from '../../run/live/live-page.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { BaseCommand } from './base-command.ts'

export abstract class ReportCommand extends BaseCommand {
  static override enableJsonFlag = true
  static override baseFlags = {
    full: Flags.boolean({
      helpGroup: 'GLOBAL',
      summary: 'Print the whole report, and not only what it comes to.',
    }),
  }

  /** `files` are named at the end, the page to look at first. */
  protected async show(document: Document, files: readonly Link[] = []): Promise<void> {
    const { forTerminal } = await import('../terminal/render-document.ts')
    this.print(forTerminal(document, files, this.argv.includes('--full')))
  }

  /** What a single run comes to: its report, also on the page that has shown it, and the exit code. */
  protected async concludeRun(
    record: RunRecord,
    { resultsDir, tracesDir }: Pick<RunOptions, 'resultsDir' | 'tracesDir'>,
    { page, open }: { readonly page: LivePage | undefined; readonly open: boolean },
  ): Promise<RunRecord> {
    const { runDocument } = await import('../../../analysis/reports/run/run-document.ts')
    const { recordedFiles } = await import('../terminal/recorded-files.ts')
    const results = join(resultsDir, record.id)
    const files = recordedFiles({ results, traces: join(tracesDir, record.id) })
    await this.show(runDocument(record), files)
    if (record.thresholds.some(({ isMet }) => !isMet)) process.exitCode = MISSED_EXIT_CODE
    if (record.outcome === 'interrupted') process.exitCode = INTERRUPTED_EXIT_CODE
    if (record.outcome === 'failed') process.exitCode = 1
    await page?.end(join(results, 'report.html'))
    if (open) await this.openPage(join(results, 'report.html'))
    return record
  }

  protected async openPage(path: string): Promise<void> {
    const { openInBrowser } = await import('../../machine/open-in-browser.ts')
    await openInBrowser(path)
  }
}
