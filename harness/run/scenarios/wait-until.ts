/** Waits for a scenario's own condition. It runs inside the cluster's event handling, where it must not throw. */
import type { Cluster } from '../../cluster/cluster.ts'
import { UserError } from '../../machine/errors.ts'

/** Below the longest delay that `setTimeout` supports. */
const TIMEOUT_DAYS_MAX = 24

export async function waitUntil(
  cluster: Cluster,
  condition: () => unknown,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (!Number.isFinite(timeoutMs) || timeoutMs > TIMEOUT_DAYS_MAX * 86_400_000) {
    throw new UserError(`until: invalid timeout ${timeoutMs}`, {
      suggestion: `Pass milliseconds, up to ${TIMEOUT_DAYS_MAX} days: until(condition, 30_000).`,
      exitCode: 2,
    })
  }
  const errors: unknown[] = []
  const isOver = () => {
    try {
      return evaluate(condition)
    } catch (error) {
      errors.push(error)
      return true
    }
  }
  const isMet = await cluster.until(isOver, Math.max(0, timeoutMs), signal)
  if (errors.length > 0) throw errors[0]
  return isMet
}

function evaluate(condition: () => unknown): boolean {
  const result = condition()
  if (!(result instanceof Promise)) return Boolean(result)
  result.catch(() => {})
  throw new UserError('until: the condition returned a promise', {
    suggestion: 'Pass a synchronous function, or poll in a loop with wait.',
    exitCode: 2,
  })
}
