/** The terminal summary of a stored run. */

import type { Document } from '../../analysis/documents/document.ts'
import { hasMisconfiguration } from '../../analysis/metrics/detection/misconfigurations.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { withPreviousRun } from '../../analysis/run/report/previous-run.ts'
import { runDocument } from '../../analysis/run/report/run-document.ts'
import { UserError } from '../machine/errors.ts'
import { previousRun } from './previous-run.ts'

/** After an injected misconfiguration the metrics may look normal, so the diagnosis comes first. */
export async function runSummary(record: RunRecord, resultsDir: string): Promise<Document> {
  const previous = await previousRun(record, resultsDir)
  const own = runDocument(record)
  const document = previous ? withPreviousRun(own, record, previous) : own
  if (!hasMisconfiguration(record.faults)) return document
  const { diagnoseRun } = await import('../explain/diagnose-run.ts')
  const { diagnosisPart } = await import('../../analysis/explain/report/run-diagnosis.ts')
  try {
    const { diagnosis } = await diagnoseRun(record.id, resultsDir)
    return { ...document, blocks: [diagnosisPart(diagnosis, record.id), ...document.blocks] }
  } catch (error) {
    // A run that kept no tables still has a summary.
    if (error instanceof UserError) return document
    throw error
  }
}
