/**
 * Errors that the user can act on. The command line prints the message and the suggestion, without a stack trace, and
 * exits with the error's code. Any other exception is a bug.
 */
import { EXIT_CODES } from '../../analysis/records/exit-codes.ts'
import { maskSecrets } from './credentials.ts'

/** The message and the suggestion may quote a command or its output, so credentials in both are masked. */
export class UserError extends Error {
  override readonly name: string = 'UserError'
  /** The remedy: a sentence or a command. */
  readonly suggestion: string | undefined
  /** 1 for a failure, 2 for a usage error. */
  readonly exitCode: number

  constructor(
    message: string,
    options: {
      readonly suggestion?: string | undefined
      readonly exitCode?: number
      readonly cause?: unknown
    } = {},
  ) {
    super(maskSecrets(message), options.cause === undefined ? undefined : { cause: options.cause })
    this.suggestion = options.suggestion && maskSecrets(options.suggestion)
    this.exitCode = options.exitCode ?? EXIT_CODES.error
  }
}

/** The exit code that shells report for a program ended by Ctrl-C. */
export const INTERRUPTED_EXIT_CODE: number = EXIT_CODES.interrupted

/** There is not enough data for a verdict. */
export const INCONCLUSIVE_EXIT_CODE: number = EXIT_CODES.inconclusive

/** A threshold was missed, or a regression found. */
export const MISSED_EXIT_CODE: number = EXIT_CODES.failed

/** The error for a Ctrl-C that comes before there is any result to keep. */
export function interrupted(message: string, cause?: unknown): UserError {
  return new UserError(message, { exitCode: INTERRUPTED_EXIT_CODE, cause })
}

export function isInterruption(error: unknown): boolean {
  return error instanceof UserError && error.exitCode === INTERRUPTED_EXIT_CODE
}

/** A program that is not installed, or may not be run. */
export class ToolUnavailableError extends UserError {
  override readonly name: string = 'ToolUnavailableError'
}

/** No repeat of the run can succeed, so it ends the whole measurement. */
export class LastingError extends UserError {}

/** The `code` of a failed system call (`ENOENT`), when `error` is one. */
export function systemCode(error: unknown): string | undefined {
  const code = (error as { code?: unknown } | undefined)?.code
  return typeof code === 'string' ? code : undefined
}

/** An error's message, for embedding in another message. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
