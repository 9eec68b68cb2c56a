/** Why a program exited, read from the whole of its output or from the lines that a record quotes. */
import type { CrashReport } from '../records/member-crash.ts'
import type { MemberExit } from '../records/member-exit.ts'
import { type Describing, quoteFrom, reportFrom } from './crashes/describe.ts'
import { type ExitStatus, ReportSequence } from './crashes/ending.ts'
import type { Sighting } from './crashes/scanner.ts'
import type { Level } from './logs/log-record.ts'
import { levelInFields, levelInHeader } from './logs/member-level.ts'
import { quotable } from './logs/redact.ts'
import { unwrap } from './logs/unwrap.ts'

const LINES_MAX = 5
const SHUTDOWN_LINES_MAX = 30
/** Matches blank lines and the carets that point into a source line, which are useless once indentation is removed. */
const NO_TEXT = /^[\s^~]*$/
const CRASH_SIGNALS: readonly string[] = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE']
const QUOTING: Describing = { mask: quotable }

type ExitDetails = Pick<MemberExit, 'code' | 'signal' | 'lastLines' | 'report'>

/**
 * Whether a process ended with a fatal signal or report. Its exit code alone shows nothing, because programs exit with
 * all kinds of codes when they are stopped or give up.
 */
export function isCrash(exit: ExitDetails): boolean {
  return CRASH_SIGNALS.includes(exit.signal ?? '') || reportOf(exit)?.isFatal === true
}

/** The report with which a process ended. Records of earlier versions have only its quote. */
export function reportOf(exit: ExitDetails): CrashReport | undefined {
  if (exit.report !== undefined) return exit.report
  const report = reportIn(exit.lastLines.join('\n'), exit)
  // A quote lacks the lines by which Node marks an exception as uncaught.
  return report?.runtime === 'node' ? { ...report, isFatal: true } : report
}

/** Maven follows its reason with advice on its own flags. */
export const MAVEN_EPILOGUE = / -> \S*\[Help 1\].*/s

/** The report that ends some output. */
export function reportIn(output: string, status?: ExitStatus): CrashReport | undefined {
  const ending = endingIn(output, status)
  return ending && reportFrom(ending, QUOTING)
}

/** The message and innermost frames of the report that ends some output, or else its last lines. */
export function lastLinesIn(output: string, status?: ExitStatus): string[] {
  const ending = endingIn(output, status)
  if (ending !== undefined) return quoteFrom(ending, QUOTING)
  const beforeEpilogue = output.replace(MAVEN_EPILOGUE, '')
  const lines = beforeEpilogue.split(/\r?\n/).filter((line) => !NO_TEXT.test(line))
  const last = lines.slice(-LINES_MAX)
  // A program that gives up may go on logging its shutdown, which would hide its reason.
  const isShutdown = last.every((line) => (levelOf(line) ?? 'error') !== 'error')
  const reason = isShutdown ? lines.slice(-SHUTDOWN_LINES_MAX).findLast(isError) : undefined
  return (reason === undefined ? last : [reason, ...last.slice(-1)]).map(quotable)
}

/** Go's structured loggers may leave the level out of a line that has an `err` field. */
function isError(line: string): boolean {
  const level = levelOf(line)
  return level === undefined ? /\berr(?:or)?=/.test(line) : level === 'error'
}

function levelOf(line: string): Level | undefined {
  const record = unwrap(line)
  return record.level ?? levelInFields(record) ?? levelInHeader(line)?.level
}

function endingIn(output: string, status: ExitStatus | undefined): Sighting | undefined {
  const sequence = new ReportSequence()
  for (const line of output.split('\n')) sequence.take(line)
  return sequence.end(status)
}
