/** The two sides of a comparison of another tool's samples. Each pair of series becomes a metric of the sides' runs. */

import { matchSeries, type SeriesPair } from '../../../analysis/compare/samples/match-series.ts'
import { measureId } from '../../../analysis/compare/samples/sample-runs.ts'
import { isFiller, isRate } from '../../../analysis/compare/samples/units.ts'
import { firstFew, plural } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { RunValues, Side, SideFinding } from '../../../analysis/records/comparison.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { Quantity, SeriesOfMetric } from '../../../analysis/records/quantity.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { isBare, pairSeries, type Sources } from './pair-series.ts'
import { describeSeries, type Losses, runCount, runsOfSeries } from './plain-samples.ts'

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

/** A pair of series as a metric. A pair with a list per run gives one for each statistic instead, named after that. */
type PairedMetric = SeriesPair &
  Pick<Quantity, 'id' | 'title'> & { readonly series: SeriesOfMetric }

const NAMES_SHOWN = 8

export function sampleSides(sources: Sources): SampleSides {
  const { pairs, losses, findings, warnings } = pairSeries(sources)
  const isSuite = pairs.length > 1
  const ids = isSuite ? uniqueNames(pairs) : []
  const paired = pairs.flatMap((pair, index) => metricsOf(pair, ids[index], sources))
  const [base, candidate] = [collect(paired, 'base'), collect(paired, 'candidate')]
  const metrics = new Map([...base.quantities, ...candidate.quantities].map((one) => [one.id, one]))
  const sideOf = (name: SideName, runs: readonly RunValues[]): SampleSide => {
    const { label, files } = sources[name]
    const series = pairs.flatMap((pair) => pair[name] ?? [])
    const [first] = series
    const about =
      first && !isSuite ? describeSeries(first) : plural(series.length, files[0]?.kind ?? 'column')
    return { side: { label, runs }, about, stored: [] }
  }
  return {
    base: sideOf('base', base.runs),
    candidate: sideOf('candidate', candidate.runs),
    design: 'recorded',
    facts: ['plain samples, not interleaved'],
    warnings: [
      ...warnings,
      ...SIDES.flatMap((side) => unmatchedWarnings(pairs, side, sources[side].label)),
      ...assumedRunWarnings(pairs, sources),
      ...SIDES.flatMap((side) => losses[side].problems).map(
        (message): Finding => ({ code: 'unreadable-sample', message, advice: null }),
      ),
    ],
    findings: [...findings, ...SIDES.flatMap((side) => lossFindings(losses[side], side))],
    metrics: [...metrics.values()],
    ...(isSuite && {
      primary: ids.filter((_, index) => pairs[index]?.base && pairs[index].candidate),
    }),
    isSelf: false,
  }
}

/** Names can coincide once their secrets are masked, or their ends cut off. */
function uniqueNames(pairs: readonly SeriesPair[]): string[] {
  const counts = new Map<string, number>()
  return pairs.map(({ base, candidate }) => {
    const series = base ?? candidate
    const name = series?.name || series?.listedAs || 'value'
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    return count === 1 ? name : `${name} (${count})`
  })
}

/** The pair itself, and then the other measures that both of its series have. Outside a suite, its id is `value`. */
function metricsOf(
  pair: SeriesPair,
  nameInSuite: string | undefined,
  sources: Sources,
): PairedMetric[] {
  const files = SIDES.map((side) => sources[side].files[0])
  const kind = files[0]?.kind ?? 'column'
  const areCommands = files.every((file) => file?.kind === 'command')
  const name = nameInSuite ?? (areCommands ? titleOfCommands(pair) : titleOf(pair))
  const isUnlabelled = files.every((file) => file?.chosen && isBare(file.chosen))
  const describe = ({ base, candidate }: SeriesPair): SeriesOfMetric => ({
    name,
    kind: isUnlabelled ? 'list' : kind,
    ...((base ?? candidate)?.better === undefined && { isDirectionUnknown: true }),
    ...(kind === 'column' && base?.shape === 'values' && { areRunsAssumed: true }),
  })
  const others = matchSeries(
    pair.base?.otherMeasures ?? [],
    pair.candidate?.otherMeasures ?? [],
  ).flatMap(({ base, candidate }): PairedMetric[] => {
    if (base === undefined || candidate === undefined) return []
    const better = base.better ?? candidate.better
    const other = { base: { ...base, better }, candidate: { ...candidate, better } }
    const measure = base.name ?? ''
    const title = `${name} ${measure}`
    return [
      {
        ...other,
        id: nameInSuite ? title : measureId(measure, name, pair.base?.shape ?? 'values'),
        title,
        series: { ...describe(other), measure },
      },
    ]
  })
  return [{ ...pair, id: nameInSuite ?? 'value', title: name, series: describe(pair) }, ...others]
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
  const isOne = first === second || base?.keys.at(-1) === candidate?.keys.at(-1)
  const name = isOne ? first : `${second} (against ${first})`
  // Reports write any rate as `/s`, so the title says what a rate of bytes counts.
  const unit = base?.unit?.kind === 'bytes-per-second' ? base.unit.name : ''
  return name.includes(unit) ? name : `${name} in ${unit}`
}

/** The n-th values of all of a side's series make its n-th run. */
function collect(
  paired: readonly PairedMetric[],
  side: SideName,
): { runs: RunValues[]; quantities: Quantity[] } {
  const runs = new Map<string, RunValues & { values: Record<string, number | null> }>()
  const quantities: Quantity[] = []
  for (const { [side]: own, id, title, series } of paired) {
    if (own === undefined) continue
    const read = runsOfSeries(own)
    if (own.shape === 'runs') {
      quantities.push(...read.quantities.map((one) => ({ ...one, series })))
      for (const [index, run] of read.runs.entries())
        runs.set(`#${index + 1}`, { ...run, values: { ...run.values } })
      continue
    }
    quantities.push(...read.quantities.map((one) => ({ ...one, id, title, series })))
    for (const run of read.runs) {
      const { values } = getOrInsert(runs, run.id, () => ({ ...run, values: Object.create(null) }))
      values[id] = run.values['value'] ?? null
    }
  }
  return { runs: [...runs.values()], quantities }
}

/**
 * The runs that a failing candidate has left over cannot show that it is as good as its base. And what could not be read
 * is often what was slowest, such as a line that says `timeout`.
 */
function lossFindings({ failedRuns, unreadable }: Losses, side: SideName): SideFinding[] {
  const findings = [
    ...when(
      failedRuns > 0,
      'failed-runs',
      `${plural(failedRuns, 'run')} of the ${side} failed`,
      'Fix the command, and measure it again.',
    ),
    ...when(
      unreadable > 0,
      'unreadable-sample',
      `the ${side}'s samples have ${plural(unreadable, 'problem')}`,
      'Correct these entries. A line that starts with # is a comment.',
    ),
  ]
  return side === 'base' ? findings : findings.map((one) => ({ ...one, isUnmeasured: true }))
}

/** Names the series that only this side has, and such measures as `B/op` if only this side ran with -benchmem. */
function unmatchedWarnings(pairs: readonly SeriesPair[], side: SideName, label: string): Finding[] {
  const namesIn = (pair: SeriesPair): string[] =>
    pair.base && pair.candidate
      ? matchSeries(pair.base.otherMeasures ?? [], pair.candidate.otherMeasures ?? []).flatMap(
          namesIn,
        )
      : [pair[side]?.name ?? []].flat()
  const names = [...new Set(pairs.flatMap(namesIn))]
  return when(
    names.length > 0,
    'unmatched-series',
    `only in ${label}, and not compared: ${firstFew(names, NAMES_SHOWN)}`,
    'To compare two series of different names, add #NAME to both files.',
  )
}

function assumedRunWarnings(pairs: readonly SeriesPair[], sources: Sources): Finding[] {
  const compared = pairs.find(({ base, candidate }) => base && candidate)
  const counts = SIDES.flatMap((side) => {
    const { label, files } = sources[side]
    const series = compared?.[side]
    return series?.shape === 'values' && files[0]?.kind === 'column'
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
