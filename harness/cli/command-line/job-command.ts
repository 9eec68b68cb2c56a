/** Base of `run`, `simulate` and `compare`: performs a job, prints its report and sets the exit code. */
import { join } from 'node:path'
import type { WrittenSurvey } from '../../compare/survey/write-survey.ts'
import { INTERRUPTED_EXIT_CODE, MISSED_EXIT_CODE } from '../../machine/errors.ts'
import { foldersOf } from '../flags/run-flags.ts'
import type { Frontend } from '../jobs/frontend.ts'
import type { Outcome, RunOutcome } from '../jobs/outcome.ts'
import { comparisonExitCode } from './exit-codes.ts'
import { ReportCommand } from './report-command.ts'

type Report = Pick<WrittenSurvey, 'document' | 'files' | 'page' | 'output'>

export abstract class JobCommand extends ReportCommand {
  protected abstract readonly job: (argv: readonly string[], frontend: Frontend) => Promise<Outcome>

  override async run(): Promise<Outcome['result']> {
    // The job parses the arguments; oclif would warn that the command did not.
    this.parsed = true
    const { TerminalFrontend } = await import('./terminal-frontend.ts')
    await using terminal = new TerminalFrontend((text) => this.logToStderr(text))
    const outcome = await this.job(this.argv, terminal).finally(() => terminal.closeDisplay())
    const report = outcome.kind === 'run' ? await runReport(outcome) : outcome.report
    if (report.output === undefined) await this.show(report.document, report.files)
    else this.log(report.output.trimEnd())
    process.exitCode = exitCodeOf(outcome, terminal.signal)
    await terminal.page?.end(report.page)
    if (outcome.flags.open) await this.openPage(report.page)
    return outcome.result
  }
}

async function runReport({ result, flags }: RunOutcome): Promise<Report> {
  const { runSummary } = await import('../../inspect/explain/run-summary.ts')
  const { recordedFiles } = await import('../terminal/recorded-files.ts')
  const { resultsDir, tracesDir } = foldersOf(flags.out)
  const results = join(resultsDir, result.id)
  return {
    document: await runSummary(result, resultsDir),
    files: recordedFiles({ results, traces: join(tracesDir, result.id) }),
    page: join(results, 'report.html'),
    output: undefined,
  }
}

function exitCodeOf(outcome: Outcome, signal: AbortSignal): number {
  switch (outcome.kind) {
    case 'run':
      if (outcome.result.outcome === 'failed') return 1
      if (outcome.result.outcome === 'interrupted') return INTERRUPTED_EXIT_CODE
      return outcome.result.thresholds.every(({ isMet }) => isMet) ? 0 : MISSED_EXIT_CODE
    case 'sweep':
      if (signal.aborted) return INTERRUPTED_EXIT_CODE
      if (outcome.problems.length > 0) return 1
      return outcome.report.missed > 0 ? MISSED_EXIT_CODE : 0
    case 'comparison':
      return comparisonExitCode(
        outcome.result,
        outcome.report.isInterrupted,
        outcome.flags['fail-on'] ?? [],
      )
  }
}
