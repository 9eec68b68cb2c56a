/** The released form of a run's report, which makes the diagnosis and the table of system calls by itself. */

import type { Document, Link } from '../documents/document.ts'
import { runDiagnosis } from '../explain/report/run-diagnosis.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { RunTables } from '../records/run-tables.ts'
import { runDocument as assembleRunDocument, needsDiagnosis } from '../run/report/run-document.ts'
import { syscallBlocks } from '../syscalls/report/syscall-document.ts'
import type { SyscallReportInput } from '../syscalls/report/syscall-report-input.ts'

/** Optional data beyond the record. Charts are drawn for the data provided. */
export type RunDetails = RunTables & {
  /** Links to the run's files. */
  readonly links?: readonly Link[]
  /** System call trace of the agents. */
  readonly syscalls?: SyscallReportInput | undefined
}

export function runDocument(record: RunRecord, details: RunDetails = {}): Document {
  return assembleRunDocument(record, {
    ...details,
    diagnosis: needsDiagnosis(record, details) ? runDiagnosis(record, details) : [],
    syscalls: details.syscalls && syscallBlocks(details.syscalls),
  })
}
