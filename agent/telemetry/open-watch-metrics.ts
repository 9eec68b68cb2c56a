/** Loads `watch-metrics.ts` only when metrics are wanted, because that takes half a second. */
import { exportersOf } from './environment.ts'
import type { WatchMetrics, WatchMetricsOptions } from './watch-metrics.ts'

/** Resolves to undefined if no destination is configured. Rejects if the port is in use. */
export async function openWatchMetrics(
  options: WatchMetricsOptions,
): Promise<WatchMetrics | undefined> {
  const isExported = exportersOf(options.environment, 'metrics').length > 0
  if (!isExported && options.prometheus === undefined) return undefined
  const { startWatchMetrics } = await import('./watch-metrics.ts')
  return startWatchMetrics(options)
}
