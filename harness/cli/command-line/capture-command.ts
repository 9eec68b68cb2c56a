/** The base of the capture commands. It shows progress, ends the capture early on Ctrl-C, and prints the report. */

import type { Document } from '../../../analysis/documents/document.ts'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { CaptureObserver } from '../../capture/capture-progress.ts'
import type { Captured } from '../../capture/record-capture.ts'
import type { FaultRequest } from '../../capture/target/capture-faults.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import type { OptionTable, Values } from '../../machine/option.ts'
import { faultsFrom } from '../flags/capture-flags.ts'
import { givenNames, valuesOf } from '../flags/option-flags.ts'
import type { terminalOptions } from '../flags/terminal-options.ts'
import { exitAfter } from './exit-codes.ts'
import { ScenarioCommand } from './scenario-command.ts'

type ParsedCapture<Table extends OptionTable> = {
  readonly args: readonly string[]
  readonly values: Values<Table>
  /** The names of the options that the command line sets. */
  readonly given: readonly string[]
  readonly faults: FaultRequest | undefined
}

export abstract class CaptureCommand extends ScenarioCommand {
  protected async parseCapture<Table extends OptionTable>(
    table: Table,
  ): Promise<ParsedCapture<Table>> {
    const { args, flags, input } = await this.parseOptions(table)
    const values = valuesOf(table, flags['peers'] === undefined ? flags : { nodes: 1, ...flags })
    return { args, values, given: givenNames(table, flags), faults: await faultsFrom(input) }
  }

  /** With `open`, the report is opened in the browser at the end. */
  protected async capture<Stored extends CaptureRecord>(
    { open, quiet }: Partial<Values<Pick<typeof terminalOptions, 'open' | 'quiet'>>>,
    documentOf: (record: Stored) => Document,
    record: (signal: AbortSignal, observer: CaptureObserver) => Promise<Captured<Stored>>,
  ): Promise<CaptureRecord> {
    const { captureProgress, silentProgress } = await import('../terminal/progress-display.ts')
    const { filesOfCapture, pageIn } = await import('../../store/recorded-files.ts')
    const display = quiet ? silentProgress : captureProgress(process.stderr)
    using interruption = listenForInterruption(() =>
      display.note('Stopping and saving the capture. Press Ctrl-C again to exit immediately.'),
    )
    const recording = record(interruption.signal, display)
    const {
      record: captureRecord,
      folders,
      writeFailure,
    } = await recording.finally(() => display.close())
    const files = filesOfCapture(captureRecord, folders)
    await this.show(documentOf(captureRecord), files)
    if (writeFailure !== undefined) throw writeFailure
    exitAfter({
      hasFailed: captureRecord.warnings.some(({ code }) => code === 'scenario-failed'),
      isInterrupted: captureRecord.outcome === 'interrupted',
    })
    if (open) await this.openPage(pageIn(files, captureRecord.id))
    return captureRecord
  }
}
