/** A run's report with its diagnosis and its table of system calls. */

import type { Document, Link } from '../../analysis/documents/document.ts'
import { runDiagnosis } from '../../analysis/explain/report/run-diagnosis.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { RunTables } from '../../analysis/records/run-tables.ts'
import {
  runDocument as assembleRunDocument,
  needsDiagnosis,
} from '../../analysis/run/report/run-document.ts'
import { syscallBlocks } from '../../analysis/syscalls/report/syscall-document.ts'
import type { SyscallReportInput } from '../../analysis/syscalls/report/syscall-report-input.ts'

/** Optional data beyond the record. Charts are drawn for the data provided. */
type RunDetails = RunTables & {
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
