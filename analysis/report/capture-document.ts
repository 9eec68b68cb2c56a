/** The report of a stored capture of any kind. */

import { clinicDocument } from '../clinic/clinic-document.ts'
import type { Document } from '../documents/document.ts'
import { perfStatDocument } from '../perf-stat/perf-stat-document.ts'
import { profileDocument } from '../profiles/report/profile-document.ts'
import type { CaptureRecord } from '../records/capture-record.ts'
import type { Profile } from '../stacks/profile.ts'
import { traceDocument } from '../syscalls/report/syscall-document.ts'

/** Pass `profiles` to include a flame graph. */
export function captureDocument(
  record: CaptureRecord,
  profiles: readonly Profile[] = [],
): Document {
  switch (record.kind) {
    case 'syscalls':
      return traceDocument(record)
    case 'perf-stat':
      return perfStatDocument(record)
    case 'flamegraph':
      return profileDocument(record, profiles)
    case 'clinic':
      return clinicDocument(record)
  }
}
