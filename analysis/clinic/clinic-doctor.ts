/** Reads clinic doctor's conclusion from the data embedded in its page, the only place where clinic writes it. */
import type { ClinicConclusion } from '../records/capture-record.ts'

const ANALYSIS = /"issues":\s*(\{.{0,500}?\}),\s*"issueCategory":\s*"([\w-]+)"/s
const FLAGGED = /"(\w+)":\s*"performance"/g

export function parseClinicConclusion(page: string): ClinicConclusion | undefined {
  const [, issues = '', category] = ANALYSIS.exec(page) ?? []
  if (category === undefined) return undefined
  return { category, flagged: [...issues.matchAll(FLAGGED)].map(([, metric = '']) => metric) }
}
