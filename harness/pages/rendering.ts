/** Keeps a renderer's failure from costing a result: it becomes a warning, and the command goes on. */

import { printableLines } from '../../analysis/formatting/printable.ts'
import { callWithTimeout } from '../machine/call-with-timeout.ts'
import { messageOf } from '../machine/errors.ts'
import { isHostProcess } from '../machine/host-process.ts'

/** A renderer takes less than a second, so after this long it is considered to hang. */
export const RENDER_MS_MAX = 30_000

/** Takes a description of an output that could not be produced. */
export type Warn = (problem: string) => void

export const printWarning: Warn = (problem) => {
  if (isHostProcess()) process.emitWarning(problem, 'SwimbenchWarning')
  else process.stderr.write(`Warning: ${printableLines(problem)}. The result is not affected.\n`)
}

/** Runs `render`, and interrupts it with an error if it hangs. */
export function withinDeadline<T>(render: () => T, timeoutMs = RENDER_MS_MAX): T {
  return callWithTimeout(render, timeoutMs)
}

/** Returns undefined after a warning if `produce` fails. `name` is the subject of the warning. */
export async function unlessFailing<T>(
  name: string,
  produce: () => T | Promise<T>,
  warn: Warn = printWarning,
): Promise<T | undefined> {
  try {
    return await produce()
  } catch (error) {
    warn(`${name} could not be produced: ${messageOf(error)}`)
    return undefined
  }
}
