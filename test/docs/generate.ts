/** Writes the pages of the manual that are derived from the code or from stored data: `npm run docs`. */
import { writeFileSync } from 'node:fs'
import { commandReference } from './command-reference.ts'
import { fieldChart, fieldResults } from './field-results.ts'
import { findingReference } from './finding-reference.ts'
import { metricReference } from './metric-reference.ts'

export const GENERATED: Readonly<Record<string, () => string | Promise<string>>> = {
  'docs/reference/commands.md': commandReference,
  'docs/reference/metrics.md': metricReference,
  'docs/reference/findings.md': findingReference,
  'docs/evidence/field-results.md': fieldResults,
  'docs/images/field-defaults.svg': () => fieldChart('defaults'),
  'docs/images/field-tuned.svg': () => fieldChart('tuned'),
}

if (import.meta.main) {
  for (const [path, generate] of Object.entries(GENERATED)) writeFileSync(path, await generate())
}
