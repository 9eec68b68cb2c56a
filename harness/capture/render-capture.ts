/**
 * Renders the reports of a capture from its record. A flame graph needs the full profiles, so it is rendered only when
 * they are passed in. clinic.js writes its own page.
 */

import type { Document } from '../../analysis/documents/document.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { writeBesideRecord } from '../pages/export-file.ts'
import { unlessFailing, withinDeadline } from '../pages/rendering.ts'
import { markdownOf, pageOf } from '../pages/write-report.ts'

export async function renderCapture<Stored extends CaptureRecord>(
  record: Stored,
  folder: string,
  documentOf: (record: Stored, profiles: readonly Profile[]) => Document,
  profiles: readonly Profile[] = [],
): Promise<void> {
  if (record.kind === 'clinic') return
  const name = record.kind === 'flamegraph' ? 'flamegraph' : 'report'
  await unlessFailing('the report', async () => {
    const document = withinDeadline(() => documentOf(record, profiles))
    await writeBesideRecord(folder, `${name}.md`, markdownOf(document))
    if (record.kind === 'syscalls' || profiles.length > 0) {
      await writeBesideRecord(folder, `${name}.html`, pageOf(document))
    }
  })
}
