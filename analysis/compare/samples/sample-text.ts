/** The public entry to the readers in `samples/`. */
import { parseSamples } from './parse-samples.ts'
import type { SampleFile } from './series.ts'

export type ParsedSamples = {
  /** `values`: one list of numbers. `runs`: one list per run. */
  readonly shape: 'values' | 'runs'
  /** A single list for `values`. */
  readonly lists: readonly (readonly number[])[]
  /** Number of entries that were left out, and of other problems. Headers and comments are not counted. */
  readonly bad: number
  /** The first few problems and their positions, unescaped. */
  readonly problems: readonly string[]
  /** Set if the numbers are times with a unit. They are converted to this one. */
  readonly unit?: 's'
  /** The time units that the file uses, as `label:ms=file` spells them. */
  readonly writtenUnits?: readonly string[]
  /** A unit that a header or the next column names. The numbers are not converted. */
  readonly namedUnit?: string
  /** Set if the format says that each number is one run. Counts the runs that failed, which are not in `lists`. */
  readonly failedRuns?: number
  /** The command, benchmark or column that was read, if the format names it. */
  readonly series?: string
  /** Set if more is better, as it is for a rate. */
  readonly isHigherBetter?: true
}

/** `command` selects one of several commands, benchmarks or columns. A number, as `Array.map` passes, is ignored. */
export function parseSampleText(text: string, command?: string | number): ParsedSamples {
  const label = typeof command === 'string' ? command : undefined
  return asParsedSamples(parseSamples(text, { label }))
}

/** The chosen series in the public form. */
export function asParsedSamples({ kind, chosen, refusal }: SampleFile): ParsedSamples {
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
