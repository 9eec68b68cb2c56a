/** The two sides of a comparison of another tool's samples. Each pair of series becomes a metric of the sides' runs. */

import { changedColumns } from '../../../analysis/compare/samples/changed-columns.ts'
import { layoutLine, layoutsOf } from '../../../analysis/compare/samples/layout.ts'
import { matchSeries, type SeriesPair } from '../../../analysis/compare/samples/match-series.ts'
import { pooledPeerNotes } from '../../../analysis/compare/samples/pooled-peers.ts'
import { poolingNotes } from '../../../analysis/compare/samples/possible-settings.ts'
import {
  percentilesOf,
  recordedPercentiles,
  sameShareP,
} from '../../../analysis/compare/samples/recording.ts'
import { measureId } from '../../../analysis/compare/samples/sample-runs.ts'
import { quoted, RUNS_MAX, type Series } from '../../../analysis/compare/samples/series.ts'
import { isFiller, isRate } from '../../../analysis/compare/samples/units.ts'
import { firstFew, formatBytes, plural } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { Side, SideFinding } from '../../../analysis/records/comparison.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Quantity, SeriesOfMetric } from '../../../analysis/records/quantity.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { pairSeries, type Sources, seriesOf, withOneLayout } from './pair-series.ts'
import {
  baseFactor,
  describeSeries,
  isBare,
  type Losses,
  runCount,
  runsOfMetrics,
  type SeriesMetric,
  uniqueNames,
} from './plain-samples.ts'

type SampleSide = { readonly side: Side; readonly about: string; readonly stored: readonly [] }

/** The fields of `ComparedSides` that samples have. */
type SampleSides = Readonly<Record<SideName, SampleSide>> & {
  readonly design: 'recorded'
  readonly facts: readonly string[]
  readonly warnings: readonly Finding[]
  readonly findings: readonly SideFinding[]
  readonly metrics: readonly Quantity[]
  readonly primary?: readonly string[]
  readonly isSelf: false
}

type PairedMetric = SeriesPair & Omit<SeriesMetric, 'own'>

const NAMES_SHOWN = 8
const LONG_NAME_CHARS = 40
/** Above the rounding of Go's figures. */
const WORK_CHANGE_MIN = 0.02

const ONE_RECORDING: Finding = {
  code: 'numbers-as-runs',
  message: 'one recording a side cannot show the spread between runs',
  advice:
    "To allow for it, record several runs, and pass one file for each: 'old-*.txt' 'new-*.txt'.",
}

export function sampleSides(given: Sources): SampleSides {
  const sources = withOneLayout(given)
  const { pairs, losses, findings, warnings } = pairSeries(sources)
  const isSuite = pairs.length > 1
  const ids = isSuite ? uniqueNames(pairs.map(({ base, candidate }) => base ?? candidate)) : []
  const paired = pairs
    .flatMap((pair, index) => metricsOf(pair, ids[index], sources))
    .flatMap(withPercentiles)
  const [bases, candidates] = [seriesOf(pairs, 'base'), seriesOf(pairs, 'candidate')]
  const { measure, warn, mention } = changedColumns(bases, candidates)
  const hidden = [...measure, ...warn].map((name) => quoted(name))
  const layout = layoutLine([...bases, ...candidates], mention)
  const peerNotes = pooledPeerNotes([...bases, ...candidates])
  const missing = pairs.filter(({ base, candidate }) => base && !base.isMinor && !candidate)
  const others = pairs.filter((pair) => !missing.includes(pair))
  const isRecording = paired.some(({ recorded }) => recorded)
  const describe = isRecording
    ? (one: Series) => `a recording of ${plural(runCount(one), 'value')}`
    : describeSeries
  const metrics = new Map<string, Quantity>()
  const sideOf = (name: SideName, series: readonly Series[]): SampleSide => {
    const { label, files } = sources[name]
    const own = paired.map((one) => ({ ...one, own: one[name] }))
    const { runs, quantities } = runsOfMetrics(own, sources[name])
    for (const quantity of quantities) metrics.set(quantity.id, quantity)
    const [first] = series
    const count = first?.group ? `${series.length} series` : plural(series.length, files[0].kind)
    return { side: { label, runs }, about: first && !isSuite ? describe(first) : count, stored: [] }
  }
  const sides = { base: sideOf('base', bases), candidate: sideOf('candidate', candidates) }
  return {
    ...sides,
    design: 'recorded',
    facts: ['plain samples, not interleaved'],
    warnings: [
      ...when(layout !== '', 'table-layout', layout, 'To divide the rows differently, use --by.'),
      ...warnings,
      ...(peerNotes.length > 0 ? peerNotes : poolingNotes(layoutsOf([...bases, ...candidates]))),
      ...SIDES.flatMap((side) => unmatchedWarnings(others, side, sources[side].label)),
      ...(isRecording ? [ONE_RECORDING] : assumedRunWarnings(pairs, sources)),
      ...SIDES.flatMap((side) => losses[side].problems).map(
        (message): Finding => ({ code: 'unreadable-sample', message, advice: null }),
      ),
    ],
    findings: [
      ...findings,
      ...when(
        hidden.length > 0,
        'column-changed',
        `${firstFew(hidden, NAMES_SHOWN)} changed without being compared`,
        `Choose what to compare with --by, or with FILE#NAME. If ${hidden[0]} is a setting, call its column param_${hidden[0]}.`,
      ),
      ...SIDES.flatMap((side) => lossFindings(losses[side], side, seriesOf(pairs, side))),
      ...pairs.flatMap(changedWork),
      ...missingFindings(seriesOf(missing, 'base'), sources),
    ],
    metrics: [...metrics.values()],
    ...((isSuite || isRecording) && { primary: paired.filter(isPrimary).map(({ id }) => id) }),
    isSelf: false,
  }
}

/** A percentile without an interval is shown, but decides nothing. */
function isPrimary({ base, candidate, series, recorded }: PairedMetric): boolean {
  if (!base || !candidate || series.measure) return false
  if (runCount(base) + runCount(candidate) === 0) return false
  return series.percentile === 50 || SIDES.every((side) => recorded?.[side].interval !== null)
}

/** Adds the percentiles of two recordings. If their values are few enough to be runs, their means are compared too. */
function withPercentiles(metric: PairedMetric): PairedMetric[] {
  const { id, title, base, candidate } = metric
  const { areRunsAssumed, ...series } = metric.series
  const mayBeRuns = [base, candidate].every((one) => !one || runCount(one) <= RUNS_MAX)
  if (!base || !candidate) return mayBeRuns ? [metric] : []
  const percentiles =
    !mayBeRuns || (areRunsAssumed && !base.isMinor) ? percentilesOf(base, candidate) : []
  if (percentiles.length === 0) return [metric]
  const [ofBase, ofCandidate] = [base, candidate].map((one) =>
    recordedPercentiles(one.lists[0] ?? [], percentiles, baseFactor(one)),
  )
  const rows = percentiles.flatMap((percentile, index): PairedMetric[] => {
    const [before, after] = [ofBase?.[index], ofCandidate?.[index]]
    if (!before || !after) return []
    const between = (before.value + after.value) / 2 / baseFactor(base)
    const p = sameShareP(base.lists[0] ?? [], candidate.lists[0] ?? [], between)
    const named = (name: string): string => `${name === 'value' ? '' : `${name} `}p${percentile}`
    const asRun = (one: Series, value: number): Series => ({
      ...one,
      lists: [[value / baseFactor(one)]],
    })
    return [
      {
        id: named(id),
        title: named(title),
        series: { ...series, percentile },
        base: asRun(base, before.value),
        candidate: asRun(candidate, after.value),
        recorded: { base: before, candidate: after, p },
      },
    ]
  })
  return mayBeRuns ? [metric, ...rows] : rows
}

/** The pair itself, and then the other measures that both of its series have. Outside a suite, its id is `value`. */
function metricsOf(
  pair: SeriesPair,
  nameInSuite: string | undefined,
  sources: Sources,
): PairedMetric[] {
  const files = SIDES.map((side) => sources[side].files[0])
  const { kind } = sources.base.files[0]
  const areCommands = files.every((file) => file.kind === 'command')
  // `#3` counts only the columns of numbers, so the title says which one that is.
  const position = sources.base.name && !pair.base?.name ? pair.base?.listedAs : undefined
  const name = nameInSuite ?? (areCommands ? titleOfCommands(pair) : (position ?? titleOf(pair)))
  const isUnlabelled = files.every((file) => file.chosen && isBare(file.chosen))
  const describe = ({ base, candidate }: SeriesPair): SeriesOfMetric => {
    const { better, column } = base ?? candidate ?? {}
    return {
      name,
      kind: isUnlabelled ? 'list' : kind,
      ...(better === undefined && { isDirectionUnknown: true }),
      ...(column && { column }),
      ...(base?.hasMostlyFailed !== candidate?.hasMostlyFailed && {
        failedSide: base?.hasMostlyFailed ? 'base' : 'candidate',
      }),
      ...(kind === 'column' && base?.shape === 'values' && { areRunsAssumed: true }),
    }
  }
  const others = measuresOf(pair).flatMap(({ base, candidate }): PairedMetric[] => {
    if (base === undefined || candidate === undefined) return []
    const better = base.better ?? candidate.better
    const other = { base: { ...base, better }, candidate: { ...candidate, better } }
    const measure = base.name ?? ''
    const title = `${name} ${measure}`
    const id = nameInSuite ? title : measureId(measure, name, pair.base?.shape ?? 'values')
    return [{ ...other, id, title, series: { ...describe(other), measure } }]
  })
  return [{ ...pair, id: nameInSuite ?? 'value', title: name, series: describe(pair) }, ...others]
}

function measuresOf({ base, candidate }: SeriesPair): SeriesPair[] {
  return matchSeries(base?.otherMeasures ?? [], candidate?.otherMeasures ?? [])
}

/** Two builds have two paths, so different commands are compared. The title names both, but hides their arguments. */
function titleOfCommands(pair: SeriesPair): string {
  const { base, candidate } = pair
  if (base?.keys[0] === candidate?.keys[0]) return titleOf(pair)
  const other = base?.name === candidate?.name ? undefined : base?.name
  return `${candidate?.name ?? 'value'} (against ${other ?? 'a different command line'})`
}

function titleOf({ base, candidate }: SeriesPair): string {
  const names = [base, candidate].flatMap((one) =>
    one?.name && !isFiller(one.name) ? one.name : [],
  )
  const [first = isRate(base?.unit) ? 'the rate' : 'value', second = first] = names
  const isOne =
    first === second ||
    (base?.keys.at(-1) === candidate?.keys.at(-1) && base?.keys.at(-1) !== 'value')
  const name = isOne ? first : `${second} (against ${first})`
  // The metric's own unit is `per-second` for any rate, so the title says what a rate of bytes counts.
  const unit = base?.unit?.kind === 'bytes-per-second' ? base.unit.name : ''
  return name.includes(unit) ? name : `${name} in ${unit}`
}

/**
 * The runs that a failing candidate has left over cannot show that it is as good as its base. And what could not be read
 * is often what was slowest, such as a line that says `timeout`.
 */
function lossFindings(
  { failedRuns, unreadable }: Losses,
  side: SideName,
  series: readonly Series[],
): SideFinding[] {
  const failing = series.filter(({ hasMostlyFailed }) => hasMostlyFailed)
  const failed = [...new Set(failing.map(({ group }) => group ?? 'the benchmark'))]
  const findings = [
    ...when(
      failedRuns > 0,
      'failed-runs',
      `${plural(failedRuns, 'run')} of the ${side} failed`,
      'Fix the command, and measure it again.',
    ),
    ...when(
      failed.length > 0,
      'unreadable-sample',
      `${firstFew(failed, 2)} failed in the ${side}`,
      'Fix the benchmark, and measure it again.',
    ),
    ...when(
      unreadable > 0 && failed.length === 0,
      'unreadable-sample',
      `the ${side}'s samples have ${plural(unreadable, 'problem')}`,
      'Correct these entries. A line that starts with # is a comment.',
    ),
  ]
  return side === 'base' ? findings : findings.map((one) => ({ ...one, isUnmeasured: true }))
}

/** Go derives MB/s from the time and the bytes that a benchmark declares, so their product shows whether an operation is the same work. */
function changedWork({ base, candidate }: SeriesPair): SideFinding[] {
  const [before = 0, after = 0] = [base, candidate].map((one) => {
    const rate = one?.otherMeasures?.find(({ name }) => name === 'MB/s')?.lists[0] ?? []
    const [seconds = [], [megabytes = 0]] = [one?.lists[0], rate]
    // The rate has two decimals, so a lower one is too coarse.
    return megabytes >= 1 && rate.length === seconds.length
      ? megabytes * 1e6 * (seconds[0] ?? 0)
      : 0
  })
  return when(
    before > 0 && after > 0 && Math.abs(after / before - 1) > WORK_CHANGE_MIN,
    'other-series',
    `an operation of ${base?.name} has ${formatBytes(after)} instead of ${formatBytes(before)}, so its times measure different work`,
    'Its row of MB/s compares the time for each byte. For a verdict, give both the same input.',
  )
}

/** A benchmark that crashes often leaves no line, and looks like one that was removed. */
function missingFindings(missing: readonly Series[], { base, candidate }: Sources): SideFinding[] {
  const names = missing.map(({ name, listedAs }) => name ?? listedAs ?? 'a series')
  return when(
    names.length > 0,
    'series-missing',
    `${candidate.label} lacks ${firstFew(names, 2)}`,
    `If it crashed, fix it. If it was removed or renamed, do the same in ${base.label}, or choose one series with FILE#NAME.`,
  )
}

/** Names the series that only this side has, and such measures as `B/op` if only this side ran with -benchmem. */
function unmatchedWarnings(pairs: readonly SeriesPair[], side: SideName, label: string): Finding[] {
  const namesIn = (pair: SeriesPair): string[] =>
    pair.base && pair.candidate
      ? measuresOf(pair).flatMap(namesIn)
      : [pair[side]?.name ?? []].flat()
  const names = [...new Set(pairs.flatMap(namesIn))]
  return when(
    names.length > 0,
    'unmatched-series',
    `only in ${label}, and not compared: ${firstFew(names, names.some(({ length }) => length > LONG_NAME_CHARS) ? 2 : NAMES_SHOWN)}`,
    'To compare two series of different names, add #NAME to both files.',
  )
}

function assumedRunWarnings(pairs: readonly SeriesPair[], sources: Sources): Finding[] {
  const compared = pairs.find(({ base, candidate }) => base && candidate)
  const counts = SIDES.flatMap((side) => {
    const { label, files } = sources[side]
    const series = compared?.[side]
    return series?.shape === 'values' && files[0].kind === 'column' && runCount(series) > 1
      ? `${runCount(series)} for ${label}`
      : []
  })
  return when(
    counts.length > 0,
    'numbers-as-runs',
    `each number was taken for the result of a separate run (${counts.join(', ')}), and the values are geometric means if all are positive`,
    'If they are single latencies of one run, this verdict does not hold. Measure several runs, and pass one file for each: "old:ms=old-*.txt".',
  )
}
