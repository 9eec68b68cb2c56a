/**
 * Analyzes the files that a tracer wrote, and writes a report page. If they belong to a run, the RTTs in the trace are
 * compared with those that the run's agents reported.
 */

import { basename, join } from 'node:path'
import { plural } from '../../analysis/formatting/format.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { syscallDocument } from '../../analysis/syscalls/report/syscall-document.ts'
import type { SyscallReportInput } from '../../analysis/syscalls/report/syscall-report-input.ts'
import { interrupted } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { exportPage } from '../pages/write-report.ts'
import { resolveRun } from '../store/store.ts'
import { analyzeFiles } from './files/analyze-files.ts'
import { readRunRtts } from './files/reported-rtts.ts'

export type AnalyzeRequest = {
  /** The run that the files belong to: its id, a prefix of its id, or a path. */
  readonly run: string | undefined
  /** Where to write the page. */
  readonly page: string | undefined
  readonly resultsDir: string
  readonly tracesDir: string
  readonly signal: AbortSignal
}

export async function analyzeCapture(
  files: readonly string[],
  { run, page, resultsDir, tracesDir, signal }: AnalyzeRequest,
): Promise<SyscallReportInput> {
  const storedRun = run === undefined ? undefined : await resolveRun(run, resultsDir)
  const rtts =
    storedRun === undefined ? undefined : await readRunRtts(join(tracesDir, storedRun.id))
  const options = { signal, ...(rtts !== undefined && { rtts }) }
  const analyzed = await analyzeFiles(files, options).catch((error: unknown) => {
    if (!signal.aborted) throw error
    throw interrupted('interrupted before the capture was read', error)
  })
  const { tool, report, warnings } = analyzed
  const [first = '-', ...otherFiles] = files
  const firstName = first === '-' ? 'standard input' : basename(first)
  const moreFilesText =
    otherFiles.length === 0 ? '' : ` and ${plural(otherFiles.length, 'more file')}`
  const wrongFormat = warnings.find(({ code }) => code === 'not-a-capture')
  if (wrongFormat !== undefined) {
    const suggestion = wrongFormat.advice ?? undefined
    refuse(`${firstName}${moreFilesText}: ${wrongFormat.message}`, suggestion)
  }
  const reportInput: SyscallReportInput = {
    title: `System calls in ${firstName}${moreFilesText}`,
    about: `${tool}${report.lines === null ? '' : `, ${plural(report.lines.lines, 'line')}`}${storedRun === undefined ? '' : `, from run ${storedRun.id}`}`,
    report,
    tool,
    cost: null,
    warnings: [...warnings, ...(rtts?.size === 0 ? [noRttsWarning(run ?? '')] : [])],
    facts: [['files', files.join(', ')]],
  }
  if (page !== undefined) await exportPage(page, syscallDocument(reportInput))
  return reportInput
}

function noRttsWarning(run: string): Finding {
  return {
    code: 'no-reported-rtts',
    message: `the traces of ${run} contain no RTTs with sequence numbers`,
    advice: 'Record the run with spans enabled or with --transport ffi.',
  }
}
