/** Describes the inspected process, and the load that it was under if swimbench generated it. */
import { formatBytes, formatDurationShort, plural } from '../formatting/format.ts'
import type { CaptureRecord } from '../records/capture-record.ts'

export function targetLabel({ address, pid, cluster }: CaptureRecord['target']): string {
  const name = address ?? `process ${pid}`
  if (cluster === undefined) return name
  const { nodes, peers, subject = 'swimbench', version, settings } = cluster
  const isBuiltIn = subject === 'swimbench'
  const program = isBuiltIn ? 'the built-in agent' : [subject, version ?? []].flat().join(' ')
  const member = `${program} on ${name}`
  if (nodes === 1 && peers === undefined) return `${member} (no peers)`
  const [kind, intervalMs] =
    cluster.probeIntervalMs === undefined
      ? ['gossip', settings?.['gossipIntervalMs']]
      : ['probe', cluster.probeIntervalMs]
  const rate =
    typeof intervalMs === 'number'
      ? `, ${kind} interval ${formatDurationShort(intervalMs / 1000)}`
      : ''
  const sizes = [
    nodes === 1 ? [] : `${nodes} ${isBuiltIn ? 'agents' : 'members'}`,
    peers === undefined ? [] : plural(peers, 'scripted peer'),
  ]
  return `${member} (${sizes.flat().join(', ')}${rate})`
}

/** The updates that were published. Empty for a capture without --updates. */
export function updateLoadText(updates: CaptureRecord['updates']): string {
  if (updates === undefined) return ''
  return `the cluster published ${plural(updates.published, 'update')} of ${formatBytes(updates.bytes)}. Figures per update are for one member, and include its failure detection`
}
