/** Runs in-memory files through the log reader. */

import { labelFiles } from '../../analysis/explain/logs/file-labels.ts'
import { LogReader } from '../../analysis/explain/logs/log-reader.ts'
import type { SourceCoverage } from '../../analysis/explain/model/coverage.ts'
import type { Observation } from '../../analysis/records/observation.ts'
import { inPieces } from './in-pieces.ts'
import { START_S } from './log-formats.ts'

export type ReadLogs = { readonly observations: Observation[]; readonly coverage: SourceCoverage[] }

export function readLogs(
  files: Readonly<Record<string, string | Uint8Array>>,
  chunkBytes = 4096,
): ReadLogs {
  const observations: Observation[] = []
  const reader = new LogReader((observation) => observations.push(observation), START_S)
  const labels = labelFiles(Object.keys(files))
  for (const [path, content] of Object.entries(files)) {
    const file = reader.open(path, labels.get(path) ?? path)
    for (const chunk of inPieces(Buffer.from(content), chunkBytes)) file.push(chunk)
    file.end()
  }
  reader.finish()
  return { observations, coverage: reader.coverage() }
}

/** The kind and subject, then the other values by field name. A flag appears as its name. */
export function factText({
  kind,
  subject,
  atS,
  observer,
  isWan,
  ref,
  ...details
}: Observation): string {
  const values = Object.entries(details)
    .sort()
    .map(([name, value]) => (value === true ? name : String(value || '')))
  return [kind, subject, ...values].filter(Boolean).join(' ')
}
