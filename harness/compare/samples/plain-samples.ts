/**
 * Turns the series of another tool's results into runs. If a pattern matches several files, each file is a run. If a JSON
 * file has several lists, each list is a run. In a single flat list, each number is the result of one run.
 */

import { basename, parse } from 'node:path'
import {
  haveMostlyFailed,
  pastFailureNotes,
} from '../../../analysis/compare/samples/failed-rows.ts'
import { layoutLine } from '../../../analysis/compare/samples/layout.ts'
import { mergeFiles } from '../../../analysis/compare/samples/merge-files.ts'
import { pooledPeerNotes } from '../../../analysis/compare/samples/pooled-peers.ts'
import {
  measureId,
  SAMPLE_UNITS,
  type SampleRuns,
  sampleRuns,
} from '../../../analysis/compare/samples/sample-runs.ts'
import {
  MEASUREMENTS_MAX,
  type Origin,
  Problems,
  RUNS_MAX,
  SERIES_MAX,
  type Series,
  withRepeatsNumbered,
} from '../../../analysis/compare/samples/series.ts'
import {
  type Direction,
  isFiller,
  isRate,
  meaningOf,
  rateUnitOf,
  timeUnit,
  type Unit,
} from '../../../analysis/compare/samples/units.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import type { RunValues, Side } from '../../../analysis/records/comparison.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { Quantity, SeriesOfMetric } from '../../../analysis/records/quantity.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { hasSeveral, isPlainSamples, openSamples, type SampleSource } from './sample-source.ts'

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

export type PlainSamples = Losses & {
  readonly side: Side
  /** What to call a single series. */
  readonly title: string
  /** Where each run is in the file. Empty if each run is a list. */
  readonly origins: readonly Origin[]
  /** Where the direction is unknown, these say `lower`. */
  readonly quantities: readonly Quantity[]
  /** Those that are shown unless others are asked for. */
  readonly usual: readonly Quantity[]
  /** Describes which part of the input was treated as one run. */
  readonly about: string
  /** The layout line for the metrics with these ids. */
  readonly layoutOf: (shown: ReadonlySet<string>) => string
  readonly notes: readonly Finding[]
}

/** A series as a metric. A series with a list per run gives one for each statistic instead, named after that. */
export type SeriesMetric = Pick<Quantity, 'id' | 'title' | 'recorded'> & {
  readonly series: SeriesOfMetric
  readonly own: Series | undefined
}

/** Reads the chosen series of a history, or else all. */
export async function readPlainSamples(argument: string, by?: string): Promise<PlainSamples> {
  const source = await openSamples(argument, { isHistory: true, by })
  const { label, files } = source
  const chosen =
    !source.isPattern && hasSeveral(files[0], source.name) ? undefined : chosenSeries(source)
  const all = (chosen ? [chosen] : everySeries(source)).map((one) => ({
    ...one,
    better: statedBetter(one, source),
  }))
  const losses = lossesOf(source, chosen ? undefined : all.filter(({ isMinor }) => !isMinor))
  const names = chosen ? [] : uniqueNames(all)
  const metrics = all.flatMap((series, index) => withMeasures(series, names[index], files[0].kind))
  const { runs, quantities } = runsOfMetrics(metrics, source)
  if (runs.length === 0) throw noSamples(source, losses)
  const telling = new Set(metrics.filter(isTelling).map(({ id }) => id))
  const origins = all.flatMap((one) => one.origins).sort((a, b) => a.position - b.position)
  return {
    side: { label, runs },
    title: isPlainSamples(argument) ? label : (chosen?.name ?? basename(label)),
    origins: origins.filter(({ position }, at) => position !== origins[at - 1]?.position),
    quantities,
    usual: quantities.filter(({ id }, index) => telling.has(id) || (chosen && index === 0)),
    about: chosen ? describeSeries(chosen) : `${all.length} series`,
    layoutOf: (shown) =>
      layoutLine(
        chosen ? all : metrics.flatMap(({ id, own }) => (own && shown.has(id) ? own : [])),
      ),
    notes: [...pastFailureNotes(all), ...pooledPeerNotes(all)],
    ...losses,
  }
}

/** The series, and then a Go benchmark's measures beside its time. Outside a suite, its id is `value`. */
function withMeasures(
  series: Series,
  nameInSuite: string | undefined,
  kind: SeriesOfMetric['kind'],
): SeriesMetric[] {
  const name = nameInSuite ?? series.name ?? ''
  const metricOf = (own: Series, id: string, measure?: string): SeriesMetric => ({
    id,
    title: id,
    own,
    series: { name, kind, measure, ...(own.better === undefined && { isDirectionUnknown: true }) },
  })
  const measures = (series.otherMeasures ?? []).map((other) => {
    const id = nameInSuite
      ? `${name} ${other.name}`
      : measureId(other.name ?? '', name, series.shape)
    return metricOf(other, id, other.name)
  })
  return [metricOf(series, nameInSuite ?? 'value'), ...measures]
}

/** `MB/s` only repeats the time. */
function isTelling({ own, series: { measure } }: SeriesMetric): boolean {
  if (measure === undefined) return !own?.isMinor
  return measure !== 'MB/s' && own?.lists[0]?.some(Boolean) === true
}

/** The values at one position in all series make one run. */
export function runsOfMetrics(metrics: readonly SeriesMetric[], source: SampleSource): SampleRuns {
  const runs = new Map<number, RunValues & { values: Record<string, number | null> }>()
  const quantities: Quantity[] = []
  for (const { own, id, title, series, recorded } of metrics) {
    if (own === undefined) continue
    refuseTooManyRuns(own, source)
    const read = runsOfSeries(own)
    const isSingle = own.shape === 'values'
    const rateUnit = rateUnitOf(own.unit)
    quantities.push(
      ...read.quantities.map((one) => ({
        ...one,
        ...(recorded && { recorded }),
        ...(isSingle && { id, title }),
        series: { ...series, ...(rateUnit && { rateUnit }) },
      })),
    )
    for (const [index, run] of read.runs.entries()) {
      const position = own.origins[index]?.position ?? index + 1
      const { values } = getOrInsert(runs, position, () => ({
        ...run,
        values: Object.create(null),
      }))
      if (isSingle) values[id] = run.values['value'] ?? null
      else Object.assign(values, run.values)
    }
  }
  return { runs: [...runs].sort(([a], [b]) => a - b).map(([, run]) => run), quantities }
}

/** Names can coincide once their secrets are masked, or their ends cut off. */
export function uniqueNames(all: readonly (Series | undefined)[]): string[] {
  return withRepeatsNumbered(all.map((series) => series?.name || series?.listedAs || 'value'))
}

/** Whether a series has neither a name nor a unit. */
export function isBare({ name = '', unit, better }: Series): boolean {
  return isFiller(name) && unit === undefined && better === 'lower'
}

/** Undefined for numbers of which no unit, name or argument says what they are. Their own name or their file's may say that they are a cost. */
export function statedBetter(series: Series, source: SampleSource): Direction | undefined {
  if (!series.isDirectionAssumed || series.unit || source.better) return series.better
  const names = [series.name, parse(source.pattern).name]
  const isCost = (name = ''): boolean => !isFiller(name) && meaningOf(name).better === 'lower'
  return names.some(isCost) ? 'lower' : undefined
}

/** All series of a source's only file. Here the argument's unit or direction only adds what a series does not say itself. */
export function everySeries(source: SampleSource): Series[] {
  const all = source.files[0].all()
  const main = all.filter(({ isMinor }) => !isMinor)
  const benchmarks = new Set(all.map((one) => one.groupIndex ?? one))
  if (benchmarks.size > SERIES_MAX || main.length > MEASUREMENTS_MAX) {
    refuse(
      `${source.pattern} has too many series: at most ${formatCount(SERIES_MAX)} benchmarks with ${formatCount(MEASUREMENTS_MAX)} series in all are read`,
      source.files[0].kind === 'column'
        ? 'If its rows are values of one series, add --by none. Otherwise split the file, or choose one with FILE#NAME.'
        : 'Split the file, or choose one with FILE#NAME.',
    )
  }
  return all.map((series) => {
    const isOpen =
      series.better === undefined || isBare(series) || (series.isDirectionAssumed && !series.unit)
    const takesUnit =
      !series.unit && source.unit !== undefined && source.unit !== '/s' && series.better === 'lower'
    return isOpen || takesUnit ? withStatedMeaning(series, source) : series
  })
}

export function noSamples(source: SampleSource, { problems } = lossesOf(source)): UserError {
  return new UserError(`no samples could be read from ${source.pattern}`, {
    suggestion: problems[0] ?? 'Use one number per line.',
  })
}

/** Refuses a source that leaves the choice open, or has no samples. */
export function chosenSeries(source: SampleSource): SourceSeries {
  const { isPattern, files } = source
  const parts = files.flatMap(({ path, chosen }) =>
    chosen && runCount(chosen) > 0 ? { ...withStatedMeaning(chosen, source, path), path } : [],
  )
  const first = parts.find(({ unit }) => unit !== undefined) ?? parts[0]
  if (first === undefined) throw noSamples(source)
  for (const { unit, path } of parts) {
    if (unit === undefined && first.timeUnits)
      refuse(`${first.path} states its unit, but ${path} does not`, 'Write them alike.')
    if (unit !== undefined && unit.kind !== first.unit?.kind)
      refuse(`${first.path} and ${path} do not have the same kind of unit`, 'Write them alike.')
  }
  const measures = parts.map(({ path, otherMeasures = [] }) => ({
    name: basename(path),
    series: otherMeasures,
  }))
  return {
    ...first,
    ...(isPattern && { shape: 'runs', origins: [], otherMeasures: mergeFiles(measures) }),
    hasMostlyFailed: haveMostlyFailed(parts),
    lists: parts.flatMap((part) => inUnit(part, first.unit).lists),
    listNames: parts.flatMap(({ path, lists }) =>
      lists.map((_, index) => `${basename(path)}${lists.length === 1 ? '' : `[${index}]`}`),
    ),
  }
}

function refuseTooManyRuns(series: Series, { pattern }: SampleSource): void {
  if (runCount(series) <= RUNS_MAX) return
  refuse(
    `${pattern} has ${describeSeries(series)}: at most ${formatCount(RUNS_MAX)} are read`,
    'Group the samples by run: use one file per run (label="run-*.txt"), or JSON lists.',
  )
}

/** The argument overrules what a header suggests, but must not contradict a unit that the file states. */
function withStatedMeaning(series: Series, source: SampleSource, path = source.pattern): Series {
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

/** Converts values to their base unit. A rate of bytes has none in reports, and stays as it is written. */
export function baseFactor({ unit }: Series): number {
  return unit === undefined || unit.kind === 'bytes-per-second' ? 1 : unit.factor
}

function runsOfSeries(series: SourceSeries): SampleRuns {
  const { shape, listNames, origins, machine, better = 'lower' } = series
  const kind = series.unit?.kind ?? 'number'
  const unit = kind === 'bytes-per-second' ? 'per-second' : kind
  const factor = baseFactor(series)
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
  if (series) return lossesIn(pattern, Problems.union(series.map(({ problems }) => problems)))
  const parts = files.map(({ path, chosen, refusal }): Losses => {
    if (chosen && chosen.problems.bad + runCount(chosen) > 0) return lossesIn(path, chosen.problems)
    return lossesIn(path, { bad: 1, failedRuns: 0, problems: [chosen ? 'it is empty' : refusal] })
  })
  return {
    problems: parts.flatMap(({ problems }) => problems),
    failedRuns: parts.reduce((sum, { failedRuns }) => sum + failedRuns, 0),
    unreadable: parts.reduce((sum, { unreadable }) => sum + unreadable, 0),
  }
}

function lossesIn(path: string, found: Pick<Problems, 'bad' | 'failedRuns' | 'problems'>): Losses {
  const { bad, failedRuns, problems } = found
  const unlisted = bad > problems.length ? [`${bad - problems.length} more like these`] : []
  return {
    problems: [...problems, ...unlisted].map((problem) => `${path}: ${problem}`),
    failedRuns,
    unreadable: bad - failedRuns,
  }
}
