/** Writes the report of a comparison, with its JSON, CSV and JUnit files. */

import { comparisonCsv } from '../../analysis/compare/report/comparison-csv.ts'
import { comparisonDocument } from '../../analysis/compare/report/comparison-document.ts'
import { comparisonJunit } from '../../analysis/compare/report/comparison-junit.ts'
import type { ComparisonReportInput } from '../../analysis/compare/report/comparison-report-input.ts'
import { formatPercent } from '../../analysis/formatting/format.ts'
import { METRICS } from '../../analysis/metrics/catalogue.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { SideName } from '../measurements/side-names.ts'
import { type Destinations, type WrittenReport, writeReport } from '../pages/write-report.ts'
import { jsonText } from '../store/json-files.ts'
import type { BuiltSides } from './build-sides.ts'
import type { NoiseFloor } from './noise-floor.ts'

export async function writeComparison(
  reportInput: ComparisonReportInput,
  noise: NoiseFloor | undefined,
  folder: string,
  destinations: Destinations,
): Promise<WrittenReport> {
  const { comparison } = reportInput
  const document = comparisonDocument(reportInput, noiseText(comparison, noise))
  const csv = { content: comparisonCsv(comparison), path: destinations.csv }
  const { junit: path } = destinations
  const junit = { label: 'JUnit', name: 'junit.xml', path, content: comparisonJunit(comparison) }
  return await writeReport(document, folder, destinations, [
    ...(path === undefined ? [] : [junit]),
    { label: 'CSV', name: 'comparison.csv', ...csv },
    { label: 'comparison', name: 'comparison.json', content: jsonText(comparison) },
  ])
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

export function reportWithoutRuns(
  comparison: Comparison,
  builds: BuiltSides['builds'],
): ComparisonReportInput {
  const sideOf = (side: SideName) => ({ label: comparison[side], runs: [] })
  const aboutOf = (side: SideName) => ({
    label: comparison[side],
    about: builds[side].revision.subject,
  })
  return {
    comparison,
    sides: { base: sideOf('base'), candidate: sideOf('candidate') },
    about: { base: aboutOf('base'), candidate: aboutOf('candidate') },
    facts: [],
    rtts: undefined,
    shift: undefined,
    segments: undefined,
    syscalls: undefined,
    captures: [],
  }
}
