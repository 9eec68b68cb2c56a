/** Names the inspected process in titles, with the load that it was under if swimbench generated it. */
import { formatDurationShort } from '../../formatting/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'

export function targetLabel({ address, pid, cluster }: CaptureRecord['target']): string {
  const name = address ?? `process ${pid}`
  if (cluster === undefined) return name
  const { nodes, subject = 'swimbench', version, settings } = cluster
  const isBuiltIn = subject === 'swimbench'
  const member = isBuiltIn ? name : `${[subject, version ?? []].flat().join(' ')} on ${name}`
  if (nodes === 1) return `${member} (no peers)`
  const [kind, intervalMs] =
    cluster.probeIntervalMs === undefined
      ? ['gossip', settings?.['gossipIntervalMs']]
      : ['probe', cluster.probeIntervalMs]
  const rate =
    typeof intervalMs === 'number'
      ? `, ${kind} interval ${formatDurationShort(intervalMs / 1000)}`
      : ''
  return `${member} (${nodes} ${isBuiltIn ? 'agents' : 'members'}${rate})`
}
