/** The base of the capture commands. It shows progress, ends the capture early on Ctrl-C, and prints the report. */
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { CaptureObserver } from '../../inspect/capture/capture-progress.ts'
import type { Captured } from '../../inspect/capture/record-capture.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import type { Values } from '../../machine/option.ts'
import type { terminalOptions } from '../flags/terminal-options.ts'
import { ReportCommand } from './base-command.ts'
import { listenForInterruption } from './interruption.ts'

export abstract class CaptureCommand extends ReportCommand {
  /** With `open`, the report is opened in the browser at the end. */
  protected async capture(
    { open, quiet }: Partial<Values<Pick<typeof terminalOptions, 'open' | 'quiet'>>>,
    record: (signal: AbortSignal, observer: CaptureObserver) => Promise<Captured>,
  ): Promise<CaptureRecord> {
    const { captureProgress, silentProgress } = await import('../terminal/progress-display.ts')
    const { captureDocument } = await import(
      '../../../analysis/reports/captures/capture-document.ts'
    )
    const { filesOfCapture, pageIn } = await import('../terminal/recorded-files.ts')
    const display = quiet ? silentProgress : captureProgress(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping and saving the capture. Press Ctrl-C again to exit immediately.'),
    )
    const recording = record(interruption.signal, display)
    const { record: captureRecord, folders } = await recording.finally(() => display.close())
    const files = filesOfCapture(captureRecord, folders)
    await this.show(captureDocument(captureRecord), files)
    if (captureRecord.outcome === 'interrupted') process.exitCode = INTERRUPTED_EXIT_CODE
    if (open) await this.openPage(pageIn(files, captureRecord.id))
    return captureRecord
  }
}
