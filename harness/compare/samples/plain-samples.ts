/**
 * Turns one series of another tool's results into runs. If a pattern matches several files, each file is a run. If a JSON
 * file has several lists, each list is a run. In a single flat list, each number is the result of one run.
 */

import { basename } from 'node:path'
import { median } from 'simple-statistics'
import {
  measureId,
  SAMPLE_UNITS,
  type SampleRuns,
  sampleRuns,
} from '../../../analysis/compare/samples/sample-runs.ts'
import type { Problems, Series } from '../../../analysis/compare/samples/series.ts'
import { isRate, timeUnit, type Unit } from '../../../analysis/compare/samples/units.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import type { Side } from '../../../analysis/records/comparison.ts'
import type { Quantity, SeriesOfMetric } from '../../../analysis/records/quantity.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { GROUPING_ADVICE, openSamples, RUNS_MAX, type SampleSource } from './sample-source.ts'

/** The entries that were left out. */
export type Losses = {
  /** Each with its file and line. */
  readonly problems: readonly string[]
  /** The runs that the files report as failed. */
  readonly failedRuns: number
  /** The other entries that could not be used. Empty files count as one each. */
  readonly unreadable: number
}

/** A series over all of a source's files, with the meaning that the argument gives it. */
export type SourceSeries = Series & { readonly listNames?: readonly string[] }

export type PlainSamples = Losses &
  Pick<Series, 'name' | 'better' | 'origins'> & {
    readonly side: Side
    /** Where the direction is unknown, these say `lower`. */
    readonly quantities: readonly Quantity[]
    /** Describes which part of the input was treated as one run. */
    readonly about: string
  }

export async function readPlainSamples(argument: string): Promise<PlainSamples> {
  const source = await openSamples(argument)
  const series = chosenSeries(source)
  const { runs, quantities } = withOtherMeasures(runsOfSeries(series), series)
  const { name, better, origins } = series
  const side = { label: source.label, runs }
  return {
    name,
    better,
    origins,
    side,
    quantities,
    about: describeSeries(series),
    ...lossesOf(source),
  }
}

/** Adds a metric for each of a Go benchmark's measures beside its time. */
function withOtherMeasures(
  timed: SampleRuns,
  { name = '', shape, otherMeasures = [] }: Series,
): SampleRuns {
  const runs = timed.runs.map((run) => ({ ...run, values: { ...run.values } }))
  const quantities = [...timed.quantities]
  for (const other of otherMeasures) {
    const measure = other.name ?? ''
    const id = measureId(measure, name, shape)
    const read = runsOfSeries(other)
    for (const [index, { position }] of other.origins.entries()) {
      const run = runs[position - 1]
      if (run) run.values[id] = read.runs[index]?.values['value'] ?? null
    }
    const series: SeriesOfMetric = {
      name,
      kind: 'benchmark',
      measure,
      ...(other.better === undefined && { isDirectionUnknown: true }),
    }
    quantities.push(...read.quantities.map((one) => ({ ...one, id, title: id, series })))
  }
  return { runs, quantities }
}

/** Refuses a source that leaves the choice open, or has no samples. */
export function chosenSeries(source: SampleSource): SourceSeries {
  const { pattern, isPattern, files } = source
  const parts = files.flatMap(({ path, chosen }) =>
    chosen && runCount(chosen) > 0 ? { ...withStatedMeaning(chosen, source, path), path } : [],
  )
  const first = parts.find(({ unit }) => unit !== undefined) ?? parts[0]
  if (first === undefined) {
    throw new UserError(`no samples could be read from ${pattern}`, {
      suggestion: lossesOf(source).problems[0] ?? 'Use one number per line.',
    })
  }
  for (const { unit, path } of parts) {
    if (unit === undefined && first.timeUnits)
      refuse(`${first.path} states its unit, but ${path} does not`, 'Write them alike.')
    if (unit !== undefined && unit.kind !== first.unit?.kind)
      refuse(`${first.path} and ${path} do not have the same kind of unit`, 'Write them alike.')
  }
  const series: SourceSeries = {
    ...first,
    ...(isPattern && { shape: 'runs', origins: [], otherMeasures: measuresPerFile(parts) }),
    lists: parts.flatMap((part) => inUnit(part, first.unit).lists),
    listNames: parts.flatMap(({ path, lists }) =>
      lists.map((_, index) => `${basename(path)}${lists.length === 1 ? '' : `[${index}]`}`),
    ),
  }
  refuseTooManyRuns(series, source)
  return series
}

/** Each file is one run, so it gives one value of a measure such as `B/op`: its median. */
function measuresPerFile(files: readonly Series[]): Series[] {
  const entries = files.flatMap(({ otherMeasures = [] }, index) =>
    otherMeasures.map((measure) => ({ measure, position: index + 1 })),
  )
  return [...Map.groupBy(entries, ({ measure }) => measure.keys[0]).values()].flatMap((group) => {
    const first = group.find(({ measure }) => measure.better) ?? group[0]
    const values = group.map(({ measure }) => median(measure.lists.flat()))
    const origins = group.map(({ position }) => ({ position }))
    return first ? { ...first.measure, lists: [values], origins } : []
  })
}

export function refuseTooManyRuns(series: Series, { pattern }: SampleSource): void {
  if (runCount(series) <= RUNS_MAX) return
  refuse(
    `${pattern} has ${describeSeries(series)}: at most ${formatCount(RUNS_MAX)} are read`,
    GROUPING_ADVICE,
  )
}

/** The argument overrules what a header suggests, but must not contradict a unit that the file states. */
export function withStatedMeaning(
  series: Series,
  source: SampleSource,
  path = source.pattern,
): Series {
  const stated = SAMPLE_UNITS[source.unit ?? '']
  if (source.unit === undefined || stated === undefined || stated.unit === 'number')
    return { ...series, better: source.better ?? series.better }
  const { timeUnits, unit: own } = series
  if (timeUnits && !timeUnits.includes(timeUnit(source.unit) ?? '')) {
    // `joins_sec` was read as a time, but left the direction open because it may be a rate.
    const mayBeRate = series.better === undefined && timeUnits.join() === 's'
    const written = timeUnits[0] === 's' ? 'seconds' : timeUnits[0]
    if (!(mayBeRate && stated.unit === 'per-second'))
      refuse(`the times in ${path} are in ${written}, not ${source.unit}`, 'Omit the unit.')
  } else if (timeUnits) return { ...series, better: stated.better }
  // `updates_s` can be seconds, but no other rate is a time.
  if (isRate(own) && stated.unit === 'seconds' && !/_s(?:ecs?|econds)?$/.test(series.name ?? ''))
    refuse(`the values in ${path} are in ${own?.name}, not ${source.unit}`, 'Omit the unit.')
  const unit: Unit = { name: source.unit, kind: stated.unit, factor: stated.factor }
  return { ...series, unit: isMorePrecise(own, unit) ? own : unit, better: stated.better }
}

/** `/s` stands for any rate, and a size for any size. `KiB` only says what the file means by `KB`. */
function isMorePrecise(own: Unit | undefined, stated: Unit): boolean {
  if (isRate(own)) return isRate(stated)
  if (own?.kind !== 'bytes' || stated.kind !== 'bytes') return false
  return Math.round(Math.log10(own.factor / stated.factor)) !== 0
}

/** Whether the argument or the cells give a unit that is not the base unit, as milliseconds are not. */
export function isScaled({ timeUnits = [] }: Series, { unit }: SampleSource): boolean {
  return [unit, ...timeUnits].some((one) => one !== undefined && SAMPLE_UNITS[one]?.factor !== 1)
}

/** Converts to a unit of the same kind. Numbers without a unit are taken to be in it already. */
export function inUnit<T extends Series>(series: T, unit: Unit | undefined): T {
  const factor = series.unit && unit ? series.unit.factor / unit.factor : 1
  if (factor === 1) return { ...series, unit }
  return { ...series, unit, lists: series.lists.map((list) => list.map((value) => value * factor)) }
}

/** The values are in base units, except for a rate of bytes, which has none in reports and stays as it is written. */
export function runsOfSeries(series: SourceSeries): SampleRuns {
  const { shape, listNames, origins, machine, better = 'lower' } = series
  const kind = series.unit?.kind ?? 'number'
  const unit = kind === 'bytes-per-second' ? 'per-second' : kind
  const factor = kind === 'bytes-per-second' ? 1 : (series.unit?.factor ?? 1)
  const lists = series.lists.map((list, index) => ({
    name: listNames?.[index] ?? '',
    samples: list.map((value) => value * factor),
  }))
  const { runs, quantities } = sampleRuns(shape, lists, undefined)
  return {
    runs: runs.map((run, index) => ({
      ...run,
      ...(origins[index] && { id: `#${origins[index].position}` }),
      ...(machine && { circumstances: machine }),
    })),
    quantities: quantities.map((quantity) => ({ ...quantity, unit, better })),
  }
}

export function runCount({ shape, lists }: Series): number {
  return lists.reduce(
    (sum, { length }) => sum + (shape === 'values' ? length : Math.sign(length)),
    0,
  )
}

export function describeSeries(series: Series): string {
  const of = series.listedAs === undefined ? '' : ` of ${series.listedAs}`
  return series.shape === 'values'
    ? `${plural(runCount(series), 'number')}${of}, each treated as the result of one run`
    : `${plural(runCount(series), 'list')}${of}, each treated as the samples of one run`
}

/** What was left out of the chosen series, or of these series of the source's only file. */
export function lossesOf({ files, pattern }: SampleSource, series?: readonly Series[]): Losses {
  const parts = series
    ? [...new Set(series.map(({ problems }) => problems))].map((one) => lossesIn(pattern, one))
    : files.map(({ path, chosen, refusal }): Losses => {
        if (chosen && chosen.problems.bad + runCount(chosen) > 0)
          return lossesIn(path, chosen.problems)
        return {
          problems: [`${path}: ${chosen ? 'it is empty' : refusal}`],
          failedRuns: 0,
          unreadable: 1,
        }
      })
  return {
    problems: [...new Set(parts.flatMap(({ problems }) => problems))],
    failedRuns: parts.reduce((sum, { failedRuns }) => sum + failedRuns, 0),
    unreadable: parts.reduce((sum, { unreadable }) => sum + unreadable, 0),
  }
}

function lossesIn(path: string, { bad, failedRuns, problems }: Problems): Losses {
  const unlisted = bad > problems.length ? [`${bad - problems.length} more like these`] : []
  return {
    problems: [...problems, ...unlisted].map((problem) => `${path}: ${problem}`),
    failedRuns,
    unreadable: bad - failedRuns,
  }
}
