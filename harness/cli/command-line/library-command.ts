/** The base of the commands that call a library function. It parses their options and connects them to the terminal. */
import { join } from 'node:path'
import type { ComparisonOutcome } from '../../compare/perform-compare.ts'
import { type Input, readOptions } from '../../machine/option.ts'
import type { Session } from '../../measurements/session.ts'
import type { RunOutcome } from '../../run/run-session.ts'
import type { SweepOutcome } from '../../sweep/write-sweep.ts'
import { terminalOptions } from '../flags/terminal-options.ts'
import { exitWith } from './exit-codes.ts'
import { ScenarioCommand } from './scenario-command.ts'

type Outcome = RunOutcome | SweepOutcome | ComparisonOutcome
type Report = Pick<SweepOutcome, 'document' | 'files' | 'page' | 'output'>

/** A run's summary is printed before these are rendered. */
const PAGES = ['report.html', 'report.md']

export abstract class LibraryCommand extends ScenarioCommand {
  /** Calls a library function that has no live page. The caller prints the report. */
  protected async measure<Result>(
    { open, quiet, ...input }: Input,
    libraryFunction: (input: Input, session: Session) => Promise<Result>,
  ): Promise<Result> {
    const { TerminalSession } = await import('./terminal-session.ts')
    await using session = new TerminalSession(this.id ?? '', { quiet: quiet === true })
    return await session.conclude(libraryFunction(input, session))
  }

  /** Calls `run`, `simulate` or `compare`, prints its report and sets the exit code. */
  protected async performAndReport(
    { open, ui, uiAt, quiet, ...input }: Input,
    libraryFunction: (input: Input, session: Session) => Promise<Outcome>,
    failOn: readonly string[] = [],
  ): Promise<Outcome['result']> {
    const { TerminalSession } = await import('./terminal-session.ts')
    await using session = new TerminalSession(
      this.id ?? '',
      readOptions(terminalOptions, { ui, uiAt, quiet }),
    )
    session.failOn = failOn
    const print = async ({ document, files, output }: Report): Promise<void> => {
      if (output === undefined) await this.show(document, files)
      else this.log(output.trimEnd())
    }
    let early: { readonly report: Report; readonly warningCount: number } | undefined
    const printEarly = async (stored: RunOutcome): Promise<void> => {
      session.closeDisplay()
      session.onInterruption = () => this.logToStderr(renderingNote(stored))
      const report = await runReport(stored, PAGES)
      await print(report)
      early = { report, warningCount: stored.result.warnings.length }
    }
    // A failure must not cost the run its pages. It recurs below.
    session.onStored = (stored) => printEarly(stored).catch(() => {})
    const outcome = await session.conclude(libraryFunction(input, session))
    session.onInterruption = () => {}
    const report = early?.report ?? ('folders' in outcome ? await runReport(outcome) : outcome)
    if (early === undefined) await print(report)
    else if ('folders' in outcome) {
      // Rendering may have failed since.
      for (const { message, advice } of outcome.result.warnings.slice(early.warningCount)) {
        this.logToStderr(`Warning: ${message}. ${advice ?? ''}`)
      }
    }
    await exitFor(outcome, session.signal, failOn)
    await session.page?.end(report.page)
    if (open) await this.openPage(report.page)
    return outcome.result
  }
}

/** The summary has named pages that a second Ctrl-C would leave unwritten. */
function renderingNote({ result }: RunOutcome): string {
  return `The record is saved, and its pages are being rendered. Press Ctrl-C again to exit; swimbench report ${result.id} renders them later.`
}

/** `coming`: the names of files that are listed although they are still to be written. */
async function runReport(
  { result, folders }: RunOutcome,
  coming: readonly string[] = [],
): Promise<Report> {
  const { runSummary } = await import('../../run/run-summary.ts')
  const { recordedFiles } = await import('../../store/recorded-files.ts')
  const results = join(folders.resultsDir, result.id)
  return {
    document: await runSummary(result, folders.resultsDir),
    files: recordedFiles({ results, traces: join(folders.tracesDir, result.id), coming }),
    page: join(results, 'report.html'),
    output: undefined,
  }
}

async function exitFor(
  outcome: Outcome,
  signal: AbortSignal,
  failOn: readonly string[],
): Promise<void> {
  if ('problems' in outcome) return exitWith(outcome.decision, failOn, signal.aborted)
  if ('reportInput' in outcome) {
    const { decisionOf } = await import('../../../analysis/compare/report/comparison-verdict.ts')
    return exitWith(decisionOf(outcome.result), outcome.failOn, outcome.isInterrupted)
  }
  const { runDecision } = await import('../../../analysis/run/report/run-verdict.ts')
  exitWith(runDecision(outcome.result), failOn)
}
