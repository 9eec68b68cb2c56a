/** Wraps a call from another program. It handles cancellation, progress and errors, and returns plain JSON data. */
import { maskedJson } from '../machine/credentials.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { enterHostProcess } from '../machine/host-process.ts'
import { type Input, invalidOption } from '../machine/option.ts'

type Controls<Event> = {
  readonly signal: AbortSignal | undefined
  readonly onProgress: ((event: Event) => void) | undefined
}

export async function hostCall<Event, Result>(
  { signal = new AbortController().signal, onProgress = () => {} }: Controls<Event>,
  work: (signal: AbortSignal, report: (event: Event) => void) => Promise<Result>,
): Promise<Result> {
  if (!(signal instanceof AbortSignal)) invalidOption('signal', 'an AbortSignal', signal)
  if (typeof onProgress !== 'function') invalidOption('onProgress', 'a function', onProgress)
  signal.throwIfAborted()
  using _host = enterHostProcess()
  // Progress comes from timers, where an exception from the callback would end the host process.
  const callbackFailed = new AbortController()
  const report = async (event: Event) => {
    try {
      await onProgress(event)
    } catch (error) {
      callbackFailed.abort(error)
    }
  }
  try {
    const result = await work(AbortSignal.any([signal, callbackFailed.signal]), report)
    callbackFailed.signal.throwIfAborted()
    // Exactly what --json prints: no undefined fields, and null for numbers that are not finite.
    return JSON.parse(maskedJson(result))
  } catch (error) {
    callbackFailed.signal.throwIfAborted()
    signal.throwIfAborted()
    const { message, suggestion, exitCode } = asUserError(error)
    throw new UserError(message, { suggestion, exitCode, cause: error })
  }
}

export function asUserError(error: unknown): UserError {
  if (error instanceof UserError) return error
  return new UserError(`swimbench failed unexpectedly: ${messageOf(error)}`, {
    suggestion: 'This is a bug. Please report it, with the stack trace that DEBUG=1 prints.',
  })
}

/** Validates the library options that are positional arguments on the command line, and returns their values. */
export function argumentsIn(options: Input): string[] {
  return Object.entries(options).flatMap(([name, values = []]) =>
    [values]
      .flat()
      .map((value) =>
        typeof value === 'string' && /^[^-]/.test(value)
          ? value
          : invalidOption(name, 'a non-empty string that does not start with "-"', value),
      ),
  )
}
