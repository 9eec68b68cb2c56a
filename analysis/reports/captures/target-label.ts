/** Names the inspected process in titles, with the load that it was under if swimbench generated it. */
import { formatDurationShort } from '../../figures/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'

export function targetLabel({ address, pid, cluster }: CaptureRecord['target']): string {
  const name = address ?? `process ${pid}`
  if (cluster === undefined) return name
  if (cluster.nodes === 1) return `${name} (no peers)`
  return `${name} (${cluster.nodes} agents, probe interval ${formatDurationShort(cluster.probeIntervalMs / 1000)})`
}
