/** What all library functions share: cancellation, progress, errors and the form of the result. */
import { describeFailure } from '../cli/command-line/failure.ts'
import { withFormerJson } from '../cli/compat/former-json.ts'
import { UserError } from '../machine/errors.ts'
import { enterHostProcess } from '../machine/host-process.ts'
import { invalidOption } from './to-arguments.ts'

type Controls<Event> = {
  readonly signal: AbortSignal | undefined
  readonly onProgress: ((event: Event) => void) | undefined
}

export async function libraryCall<Event, Result>(
  { signal = new AbortController().signal, onProgress = () => {} }: Controls<Event>,
  work: (signal: AbortSignal, report: (event: Event) => void) => Promise<Result>,
): Promise<Result> {
  if (!(signal instanceof AbortSignal)) throw invalidOption('signal', 'an AbortSignal', signal)
  if (typeof onProgress !== 'function') throw invalidOption('onProgress', 'a function', onProgress)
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
    return JSON.parse(JSON.stringify(withFormerJson(result)))
  } catch (error) {
    callbackFailed.signal.throwIfAborted()
    signal.throwIfAborted()
    const { message, suggestion, exitCode } = describeFailure(error)
    throw new UserError(message, { suggestion, exitCode, cause: error })
  }
}
