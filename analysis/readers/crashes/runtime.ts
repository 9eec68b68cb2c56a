/** What the reader of one runtime's crash reports provides. */
import type { CrashReport } from '../../records/member-crash.ts'

export type Frame = {
  readonly function?: string | undefined
  readonly file?: string | undefined
  readonly line?: number | undefined
  /** The third-party package that it belongs to, if its file does not show that. */
  readonly package?: string | undefined
  /** The lines that it was read from. */
  readonly text: readonly string[]
}

/**
 * - `fatal`: the text itself shows that a thread or the process ended, or that a sanitizer found a bug.
 * - `fatal-on-exit`: a program can log the same text and continue, so it is fatal only if the process then failed.
 * - `caught`: the program caught the exception, and logged it.
 * - `sequel`: it only passes on an earlier crash, like the panic of a thread that joins another.
 */
export type Severity = 'fatal' | 'fatal-on-exit' | 'caught' | 'sequel'

export type Reading = {
  readonly severity: Severity
  readonly message: string
  readonly cause?: string | undefined
  /** Innermost first, without those of the runtime and its standard library. */
  readonly frames: readonly Frame[]
  readonly otherFrames?: readonly Frame[] | undefined
  /** Set if the runtime prints the innermost frame last. */
  readonly isInnermostLast?: true
  /** Puts the message around the lines of some frames, in a form that the reader can read again. */
  quote(frameLines: readonly string[]): string[]
}

/** Reads one report line by line, in bounded memory. Indentation may be missing, as in a quote. */
export interface ReportReader {
  /** Returns whether the line belongs to the report. Other threads may log in the middle of it. */
  take(line: string): boolean
  /** Undefined if the lines were not a report after all. */
  finish(): Reading | undefined
}

export type Runtime = {
  readonly name: CrashReport['runtime']
  /** Finds the first line of a report. Any text before the match is a prefix, which a log collector may have added. */
  readonly start: RegExp
  /** The same for first lines that ordinary log lines resemble. These do not interrupt another runtime's report. */
  readonly possibleStart?: RegExp
  /** The exit codes and signals with which the runtime ends a process after a fatal report. */
  readonly exitStatuses: readonly (number | string)[]
  /** `line` is without its prefix. */
  open(line: string, hasPrefix: boolean): ReportReader
}

/** Enough to show the cycle of a recursion. */
export const FRAMES_MAX = 100
/** The lines of a message that are quoted. */
export const MESSAGE_LINES_MAX = 4

/** Splits `path:line` or `path:line:column`. */
export function placeIn(text: string): Pick<Frame, 'file' | 'line'> {
  const position = /:(\d{1,9})(?::\d{1,9})?$/.exec(text)
  return position ? { file: text.slice(0, position.index), line: Number(position[1]) } : {}
}
