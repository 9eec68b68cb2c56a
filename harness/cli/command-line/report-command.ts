/** Base of the commands that print a report: a summary, or all of it with --full. */
import { Flags } from '@oclif/core'
import type { Document, Link } from '../../../analysis/reports/document.ts'
import { BaseCommand } from './base-command.ts'

export abstract class ReportCommand extends BaseCommand {
  static override enableJsonFlag = true
  static override baseFlags = {
    full: Flags.boolean({
      helpGroup: 'GLOBAL',
      summary: 'Print the full report instead of the summary.',
    }),
  }

  /** `files` are named at the end, the page to look at first. */
  protected async show(document: Document, files: readonly Link[] = []): Promise<void> {
    const { forTerminal } = await import('../terminal/render-document.ts')
    this.print(forTerminal(document, files, this.argv.includes('--full')))
  }

  protected async openPage(path: string): Promise<void> {
    const { openInBrowser } = await import('../../machine/open-in-browser.ts')
    await openInBrowser(path)
  }
}
