/** Diagnoses log lines in this process. */
import { diagnose } from '../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { explainResult } from '../../analysis/explain/report/explain-result.ts'
import { readLogs } from './read-logs.ts'

export const explained = (files, kubernetes) => explainResult(diagnosed(files, kubernetes))

export function diagnosed(files, kubernetes) {
  const texts = Object.entries(Array.isArray(files) ? { oak: files } : files)
  const { observations, coverage } = readLogs(
    Object.fromEntries(texts.map(([name, lines]) => [`${name}.log`, lines.join('\n')])),
  )
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnose(
    store,
    coverage.map((source) => ({ ...source, kubernetes })),
  )
}

/** Causes, with ? if unconfirmed, or else the status. */
export const verdict = ({ status, findings }) =>
  findings.map(({ cause, isCertain }) => `${cause}${isCertain ? '' : '?'}`).join(' ') || status
