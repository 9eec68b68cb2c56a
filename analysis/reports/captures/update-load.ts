/** Describes the updates that were published during a capture. */
import { formatBytes, plural } from '../../formatting/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'

/** Empty for a capture without --updates. */
export function updateLoadText(updates: CaptureRecord['updates']): string {
  if (updates === undefined) return ''
  return `the cluster published ${plural(updates.published, 'update')} of ${formatBytes(updates.bytes)}. Figures per update are for one member, and include its failure detection`
}
