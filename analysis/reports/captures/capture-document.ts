/** The report of a stored capture of any kind. */

import type { Profile } from '../../readers/profiles/profile.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import type { Document } from '../document.ts'
import { traceDocument } from '../syscalls/syscall-document.ts'
import { clinicDocument } from './clinic-blocks.ts'
import { perfStatDocument } from './perf-stat-blocks.ts'
import { profileDocument } from './profile-blocks.ts'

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
