/**
 * The base classes of all commands. With --json, stdout holds only the returned record, or `{"error": {message,
 * suggestion, exitCode}}` on failure. Logged text may quote untrusted input, so it is escaped.
 */

import { stripVTControlCharacters } from 'node:util'
import { Command, Flags, type Interfaces } from '@oclif/core'
import type { Document, Link } from '../../../analysis/documents/document.ts'
import { maskedJson, maskSecrets } from '../../machine/credentials.ts'
import type { Input } from '../../machine/option.ts'
import { isOutputOption, type OutputOption } from '../../pages/output-formats.ts'
import { describeFailure, isOrderlyExit } from './failure.ts'

export abstract class BaseCommand extends Command {
  #escapeText = stripVTControlCharacters

  protected override async init(): Promise<void> {
    await super.init()
    // Loaded only when a command runs, so that --help stays fast.
    this.#escapeText = (await import('../../../analysis/formatting/printable.ts')).printableLines
  }

  /** Every command parses its arguments here, so none can forget to protect its inputs from its outputs. */
  protected override async parse<Own extends Input, Base extends Input, Args extends Input>(
    options?: Interfaces.Input<Own, Base, Args>,
    argv?: string[],
  ): Promise<Interfaces.ParserOutput<Own, Base, Args>> {
    const parsed = await super.parse(options, argv)
    const [ours, used]: readonly Input[] = [this.ctor.flags, options?.flags ?? this.ctor.flags]
    // A scenario may declare a flag of the same name, which is then its own.
    const isOutput = (flag: string): flag is OutputOption =>
      isOutputOption(flag) && used?.[flag] === ours?.[flag]
    if (Object.keys(parsed.flags).some(isOutput)) {
      const { refuseWrongOutputs } = await import('./wrong-outputs.ts')
      await refuseWrongOutputs(parsed.raw, isOutput)
    }
    return parsed
  }

  protected override async catch(error: Error): Promise<void> {
    if (isOrderlyExit(error) || !this.jsonEnabled()) throw error
    const { message, suggestion, exitCode } = describeFailure(error)
    process.exitCode = exitCode
    this.logJson({ error: { message, suggestion: suggestion ?? null, exitCode } })
  }

  /** Prints text that a renderer has already escaped and coloured. With --json it prints nothing. */
  protected print(rendered: string): void {
    super.log(rendered)
  }

  override log(text = ''): void {
    super.log(this.#escapeText(maskSecrets(text)))
  }

  override logToStderr(text = ''): void {
    super.logToStderr(this.#escapeText(maskSecrets(text)))
  }

  override warn(problem: string): string {
    super.warn(this.#escapeText(problem.replace(/\s+/g, ' ')))
    return problem
  }

  /** Escaping control characters does not change the parsed value of the JSON. */
  protected override logJson(value: unknown): void {
    process.stdout.write(`${this.#escapeText(maskedJson(value, 2))}\n`)
  }
}

/** Base of the commands that print a report: a summary, or all of it with --full. */
export abstract class ReportCommand extends BaseCommand {
  static override enableJsonFlag = true
  static override baseFlags = {
    full: Flags.boolean({
      helpGroup: 'GLOBAL',
      summary: 'Print the full report instead of the summary.',
    }),
  }

  /** `files` are listed at the end of the report. The main page comes first. */
  protected async show(document: Document, files: readonly Link[] = []): Promise<void> {
    const { forTerminal } = await import('../terminal/render-document.ts')
    this.print(forTerminal(document, files, this.argv.includes('--full')))
  }

  protected async openPage(path: string): Promise<void> {
    const { openInBrowser } = await import('../../machine/open-in-browser.ts')
    await openInBrowser(path)
  }
}
