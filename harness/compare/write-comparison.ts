/** Writes the report of a comparison, with its JSON, CSV and JUnit files. */

import { basename } from 'node:path'
import { comparisonCsv } from '../../analysis/compare/report/comparison-csv.ts'
import { comparisonDocument } from '../../analysis/compare/report/comparison-document.ts'
import { comparisonJunit } from '../../analysis/compare/report/comparison-junit.ts'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { formatPercent } from '../../analysis/formatting/format.ts'
import { METRICS } from '../../analysis/metrics/catalogue.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { CostFile } from '../cost/cost-store.ts'
import { UserError } from '../machine/errors.ts'
import { rescueFolder } from '../machine/files/temporary-folder.ts'
import { type Destinations, type WrittenReport, writeReport } from '../pages/write-report.ts'
import { jsonText, writeStored } from '../store/json-files.ts'
import { COST_FILE } from '../store/recorded-folders.ts'
import type { NoiseFloor } from './noise-floor.ts'

export type WrittenComparison = WrittenReport & { readonly reportInput: ComparisonReportInput }

export async function writeComparison(
  reportInput: ComparisonReportInput,
  noise: NoiseFloor | undefined,
  folder: string,
  destinations: Destinations,
): Promise<WrittenComparison> {
  const { comparison } = reportInput
  const document = comparisonDocument(reportInput, noiseText(comparison, noise))
  const csv = { content: comparisonCsv(comparison), path: destinations.csv }
  const { junit: path } = destinations
  const junit = { label: 'JUnit', name: 'junit.xml', path, content: comparisonJunit(comparison) }
  const written = await writeReport(document, folder, destinations, [
    ...(path === undefined ? [] : [junit]),
    { label: 'CSV', name: 'comparison.csv', ...csv },
    { label: 'comparison', name: 'comparison.json', content: jsonText(comparison) },
  ])
  return { ...written, reportInput }
}

/** If the folder of `--cost` cannot be written, its runs and its report go to the temporary directory. */
export async function writeOrRescue(
  reportInput: ComparisonReportInput,
  file: CostFile,
  folder: string,
  destinations: Destinations,
): Promise<WrittenComparison> {
  try {
    if (file.failure !== undefined) throw file.failure
    return await writeComparison(reportInput, undefined, folder, destinations)
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    const spare = rescueFolder(basename(folder))
    const message = `${error.message}; the results were saved in ${spare} instead`
    const { comparison } = reportInput
    const warning: Finding = { code: 'not-saved', message, advice: error.suggestion ?? null }
    const warnings = [warning, ...comparison.warnings]
    const warned = { ...reportInput, comparison: { ...comparison, warnings } }
    try {
      await writeStored(spare, COST_FILE, file.measurement)
      return await writeComparison(warned, undefined, spare, destinations)
    } catch {
      const resume = `Then continue with swimbench compare --resume ${basename(folder)}`
      throw new UserError(`${error.message}. The verdict was: ${comparison.decision?.sentence}`, {
        suggestion: [error.suggestion ?? [], resume].flat().join(' '),
      })
    }
  }
}

function noiseText(
  { options }: ComparisonReportInput['comparison'],
  noise: NoiseFloor | undefined,
): string | undefined {
  if (noise === undefined) return undefined
  const floors = options.primary.flatMap((id) => {
    const floor = noise.floors[id]
    const title = METRICS.find((metric) => metric.id === id)?.title ?? id
    return floor === undefined ? [] : [`±${formatPercent(floor)} in ${title}`]
  })
  return `Noise floor saved: with these settings, identical builds differ by up to ${floors.join(', ')} on this machine. A smaller --margin will be refused.`
}
