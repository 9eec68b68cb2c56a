import { parseSamples } from '../../analysis/compare/samples/parse-samples.ts'
import type { SeriesChoice } from '../../analysis/compare/samples/series.ts'

/** The series that is read from a text, with its problems, as one flat value. */
export function chosenSeries(text: string, choice: SeriesChoice = {}) {
  const { kind, chosen, refusal } = parseSamples(text, choice)
  if (chosen === undefined) return { shape: 'values', lists: [[]], bad: 1, problems: [refusal] }
  const { shape, lists, unit, better, timeUnits, listedAs } = chosen
  const { bad, problems, failedRuns } = chosen.problems
  return {
    shape,
    lists,
    bad,
    problems,
    ...(timeUnits ? { unit: 's', writtenUnits: timeUnits } : unit && { namedUnit: unit.name }),
    ...(kind !== 'column' && { failedRuns }),
    ...(listedAs !== undefined && { series: listedAs }),
    ...(better === 'higher' && { isHigherBetter: true }),
  }
}
