/** Waits for a scenario's condition. The cluster evaluates it while handling events, so its errors are rethrown later. */
import type { Cluster } from '../../cluster/members/cluster.ts'
import { refuse } from '../../machine/option.ts'

/** For conditions on time or traffic, which no event announces. */
const POLL_MS = 250

export async function waitUntil(
  cluster: Cluster,
  condition: () => unknown,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (!Number.isFinite(timeoutMs)) {
    refuse(
      `until: invalid timeout ${timeoutMs}`,
      'Pass a number of milliseconds: until(condition, 30_000).',
    )
  }
  const errors: unknown[] = []
  const shouldStopWaiting = () => {
    try {
      const result = condition()
      if (!(result instanceof Promise)) return Boolean(result)
      result.catch(() => {})
      return refuse(
        'until: the condition returned a promise',
        'Pass a synchronous function, or poll in a loop with wait.',
      )
    } catch (error) {
      errors.push(error)
      return true
    }
  }
  const deadlineNs = cluster.nowNs() + Math.round(timeoutMs * 1e6)
  let isMet = shouldStopWaiting()
  while (!isMet && !signal.aborted && cluster.nowNs() < deadlineNs) {
    const leftMs = Math.max(1, (deadlineNs - cluster.nowNs()) / 1e6)
    isMet =
      (await cluster.until(shouldStopWaiting, Math.min(POLL_MS, leftMs), signal)) ||
      shouldStopWaiting()
  }
  if (errors.length > 0) throw errors[0]
  return isMet
}
