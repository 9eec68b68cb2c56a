/**
 * Decides which series of two sources are compared. If each side has one, or the arguments choose one on each side, those
 * two are. Otherwise every series is compared with the one of the same name. Both series of a pair get one unit and one
 * direction.
 */

import { resolve } from 'node:path'
import { changedColumns } from '../../../analysis/compare/samples/changed-columns.ts'
import { isNumeric } from '../../../analysis/compare/samples/column-context.ts'
import { layoutsOf } from '../../../analysis/compare/samples/layout.ts'
import {
  matchSeries,
  namesakeOf,
  type SeriesPair,
} from '../../../analysis/compare/samples/match-series.ts'
import {
  type Series,
  type SharedLayout,
  shownName,
} from '../../../analysis/compare/samples/series.ts'
import {
  follows,
  sharedLayout,
  withMeasured,
} from '../../../analysis/compare/samples/shared-layout.ts'
import {
  columnsNamed,
  columnsWith,
  type TableColumn,
} from '../../../analysis/compare/samples/table-column.ts'
import { type Direction, isFiller, withoutUnit } from '../../../analysis/compare/samples/units.ts'
import { firstFew } from '../../../analysis/formatting/format.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { SideFinding } from '../../../analysis/records/comparison.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import {
  chosenSeries,
  everySeries,
  inUnit,
  isBare,
  isScaled,
  type Losses,
  lossesOf,
  noSamples,
  runCount,
  statedBetter,
} from './plain-samples.ts'
import type { SampleSource } from './sample-source.ts'

export type Sources = Readonly<Record<SideName, SampleSource>>

export type Pairing = {
  readonly pairs: readonly SeriesPair[]
  readonly losses: Readonly<Record<SideName, Losses>>
  readonly findings: readonly SideFinding[]
  readonly warnings: readonly Finding[]
}

const NAMES_SHOWN = 3

export function pairSeries(sources: Sources): Pairing {
  return isWholeComparison(sources) ? pairAll(sources) : pairChosen(sources)
}

/** Each table was guessed alone. This gives both one layout, and then measures the columns that it would hide a change in. */
export function withOneLayout(given: Sources): Sources {
  const [base, candidate] = SIDES.map((side) => layoutsOf(listedOf(given[side])))
  if (!base?.[0] || !candidate?.[0]) return given
  const shared = sharedLayout(base, candidate, given.base.isWhole && given.candidate.isWhole)
  const divided = reread(given, shared)
  const { measure } = changedColumns(listedOf(divided.base), listedOf(divided.candidate))
  if (measure.length === 0) return divided
  return reread(given, withMeasured(shared, measure))
}

function reread({ base, candidate }: Sources, shared: SharedLayout): Sources {
  const following = (source: SampleSource, own: SharedLayout): SampleSource => {
    if (layoutsOf(listedOf(source)).every((layout) => follows(layout, own))) return source
    const file = source.files[0].reread?.(own)
    return file ? { ...source, files: [{ ...file, path: source.pattern }] } : source
  }
  return {
    base: following(base, { ...shared, earlier: undefined }),
    candidate: following(candidate, shared),
  }
}

function listedOf(source: SampleSource): Series[] {
  const chosen = source.files[0].chosen
  return chosen ? [chosen] : allOf(source).filter(isListed)
}

/** A table with a row for each benchmark would otherwise list every deviation and setting of each. */
function isListed({ isMinor, group }: Series): boolean {
  return !isMinor || group === undefined
}

function columnsOf(source: SampleSource): readonly TableColumn[] {
  return layoutsOf(listedOf(source))[0]?.columns ?? []
}

function allOf({ files }: SampleSource): readonly Series[] {
  return files[0].all()
}

function isOneFile({ base, candidate }: Sources): boolean {
  return resolve(base.pattern) === resolve(candidate.pattern)
}

function isWholeComparison(sources: Sources): boolean {
  const both = [sources.base, sources.candidate]
  const areParts = both.every(({ files }) => files[0].isPart)
  if (areParts && both.some(({ files }) => !files[0].chosen)) return true
  if (isOneFile(sources) || both.some(({ name, isPattern }) => isPattern || name !== undefined))
    return false
  const [base, candidate] = both.map(({ files }) => files[0].chosen)
  if (base && candidate && namesakeOf(base, [candidate])) return false
  const [bases = [], candidates = []] = both.map(allOf)
  if (!base || !candidate)
    return [bases, candidates].every((all) =>
      all.some(({ name, columnName }) => name || (columnName && all.length > 1)),
    )
  // The label `new` also fits a BenchmarkNew that was added beside the base's only benchmark.
  if (bases.length === 1) return namesakeOf(base, candidates) !== undefined
  return candidates.length === 1 && namesakeOf(candidate, bases) !== undefined
}

function pairAll(sources: Sources): Pairing {
  const matched = matchSeries(everySeries(sources.base), everySeries(sources.candidate))
    .filter((pair) => SIDES.some((side) => pair[side] && isListed(pair[side])))
    .map((pair) => agreed(pair, sources))
  const skipped = new Set(sources.base.files[0].kind === 'column' ? skippedPairs(matched) : [])
  const pairs = matched.filter((pair) => !skipped.has(pair))
  const lossesOfSide = (side: SideName): Losses => lossesOf(sources[side], seriesOf(pairs, side))
  const losses = { base: lossesOfSide('base'), candidate: lossesOfSide('candidate') }
  if (pairs.every(hasNoValues)) throw noSamples(sources.base, losses.base)
  if (!pairs.some(({ base, candidate }) => base && candidate)) {
    const { base, candidate } = sources
    const choices = [base, candidate].flatMap(({ pattern, files: [file] }) =>
      file.chosen ? [] : `${pattern}: ${file.refusal}`,
    )
    const empty = SIDES.filter((side) => !seriesOf(pairs, side).some(runCount))
    const faults = empty.flatMap((side) => losses[side].problems.slice(0, 1))
    const kind = SIDES.some((side) => seriesOf(pairs, side)[0]?.group)
      ? 'series'
      : base.files[0].kind
    throw new UserError(
      `${base.pattern} and ${candidate.pattern} have no ${kind} of the same name`,
      { suggestion: [...faults, ...disjointKeys(sources), ...choices].join('\n') },
    )
  }
  const skippedNames = [...skipped].map(({ base }) => base?.name ?? 'value')
  return {
    pairs,
    losses,
    findings: [...emptiedColumns(pairs, sources.candidate), ...doubtfulNamesakes(pairs)],
    warnings: when(
      skipped.size > 0,
      'unmatched-series',
      `without values in both files, and not compared: ${firstFew(skippedNames, NAMES_SHOWN)}`,
      null,
    ),
  }
}

export function seriesOf(pairs: readonly SeriesPair[], side: SideName): Series[] {
  return pairs.flatMap((pair) => pair[side] ?? [])
}

function hasNoValues(pair: SeriesPair): boolean {
  return SIDES.every((side) => !pair[side] || runCount(pair[side]) === 0)
}

/** The series that have no value on either side, provided that a suite remains without them. */
function skippedPairs(pairs: readonly SeriesPair[]): SeriesPair[] {
  const shared = pairs.filter(({ base, candidate }) => base && candidate)
  const empty = shared.filter(hasNoValues)
  return shared.length - empty.length > 1 ? empty : []
}

/** Explains why no rows match, if two tables share no value of a key. */
function disjointKeys({ base, candidate }: Sources): string[] {
  return columnsWith('key', columnsOf(base)).flatMap(({ name: heading, cells: own }) => {
    const other = new Set(columnsNamed([heading], columnsOf(candidate))[0]?.cells)
    if (other.size === 0 || own.some((cell) => other.has(cell))) return []
    const [one, another] = [own, other].map(([cell]) => shownName(`${heading}=${cell}`))
    return `They share no value of ${shownName(heading)}: ${base.pattern} begins with ${one}, and ${candidate.pattern} with ${another}. Measure both with the same settings, or name the other settings with --by.`
  })
}

/** A column that the candidate still has, but without a number, is a measurement that failed. */
function emptiedColumns(pairs: readonly SeriesPair[], source: SampleSource): SideFinding[] {
  const headings = columnsOf(source).flatMap((one) => (isNumeric(one) ? [] : (one.heading ?? [])))
  const emptyKeys = new Set(headings.map((heading) => withoutUnit(heading) || heading))
  const names = pairs.flatMap(({ base, candidate }) =>
    !candidate && base?.keys.some((key) => emptyKeys.has(key))
      ? (base.name ?? base.listedAs ?? [])
      : [],
  )
  return when(
    names.length > 0,
    'unreadable-sample',
    `${source.label} has no values for ${firstFew(names, NAMES_SHOWN)}`,
    'Measure again, or remove the empty columns.',
  ).map((finding) => ({ ...finding, isUnmeasured: true }))
}

function pairChosen(given: Sources): Pairing {
  const sources = followingNames(given)
  // If the candidate's file has no results, a choice among those of the base would not help.
  const isOpen = !sources.base.files[0].chosen && allOf(sources.base).length > 1
  if (isOpen && allOf(sources.candidate).length <= 1) chosenSeries(sources.candidate)
  const [base, candidate] = [chosenSeries(sources.base), chosenSeries(sources.candidate)]
  const moved = SIDES.filter(
    (side) => sources[side] !== given[side] && given[side].name !== undefined,
  )
  return {
    pairs: [agreed({ base, candidate }, sources)],
    losses: { base: lossesOf(sources.base), candidate: lossesOf(sources.candidate) },
    findings: differentNames(base, candidate, sources),
    warnings: moved.map((side) => ({
      code: 'unmatched-series',
      message: `#${given[side].name} of ${given[side].label} is ${given[side].files[0].chosen?.name}, so ${base.name} was matched by name instead`,
      advice: 'Omit the # to compare the whole files.',
    })),
  }
}

/** A series that was chosen on one side only, or by one position on both, is looked up by name on the other side. */
function followingNames(sources: Sources): Sources {
  if (isOneFile(sources)) return sources
  const follow = (from: SampleSource, to: SampleSource): SampleSource | undefined => {
    const [wanted, file] = [from.files[0].chosen, to.files[0]]
    if (!wanted || (file.chosen && namesakeOf(wanted, [file.chosen]))) return undefined
    const isOpen = file.chosen ? isSamePosition(sources) : to.name === undefined
    const chosen = isOpen ? namesakeOf(wanted, file.all()) : undefined
    return chosen && { ...to, files: [{ ...file, chosen }] }
  }
  const candidate = follow(sources.base, sources.candidate)
  const base = follow(sources.candidate, sources.base)
  // If each file has the other's series, the position could mean either.
  if (base && candidate) {
    const [one, other] = SIDES.map(
      (side) => `${sources[side].files[0].chosen?.name} in ${sources[side].pattern}`,
    )
    refuse(
      `#${base.name} is ${one}, but ${other}`,
      'Choose by name, or omit the # to compare the whole files.',
    )
  }
  return { base: base ?? sources.base, candidate: candidate ?? sources.candidate }
}

function isSamePosition({ base, candidate }: Sources): boolean {
  return base.name === candidate.name && /^\d+$/.test(base.name ?? '')
}

/** Two series of different names get no ✓, unless the user paired them. Commands are exempt, because two builds have two paths. */
function differentNames(base: Series, candidate: Series, sources: Sources): SideFinding[] {
  const both = [sources.base, sources.candidate]
  const isByName = both.some(({ name }) => name !== undefined) && !isSamePosition(sources)
  const kinds = both.map(({ files }) => files[0].kind)
  if (isByName || isOneFile(sources) || kinds[0] !== kinds[1] || kinds[0] === 'command') return []
  if (namesakeOf(base, [candidate])) return doubtfulNamesakes([{ base, candidate }])
  const isBenchmark = kinds[0] === 'benchmark'
  // `old_ms` and `new_ms`, or MergeOld and MergeNew, name the sides of one measurement.
  const ofLabels = both.flatMap(({ label }) => withoutUnit(label).split(' '))
  const isOfSide = (word: string): boolean =>
    ofLabels.includes(word) || (!isBenchmark && isFiller(word))
  const [one, other] = [base, candidate].map(({ name = '' }) =>
    withoutUnit(name)
      .split(' ')
      .filter((word) => !isOfSide(word))
      .join(' '),
  )
  const [first, second] = [base, candidate].map(({ name = '' }) => statisticIn(name))
  const isOtherStatistic = first && second && first !== second
  if (!isOtherStatistic && (one === other || (!isBenchmark && (!one || !other))))
    return differentSuffixes({ base, candidate })
  const [ofBase, ofCandidate] = [base, candidate].map(
    base.suffix === candidate.suffix ? ({ name }) => name : withSuffix,
  )
  return [
    {
      code: 'other-series',
      message: `${sources.base.label} has ${ofBase} and ${sources.candidate.label} has ${ofCandidate}, which may measure different things`,
      advice: 'If they belong together, add #NAME to both files.',
      ...(isBenchmark && { isUnmeasured: true }),
    },
  ]
}

/** `p99` for `rtt_p99_ms`. */
function statisticIn(name: string): string | undefined {
  const word = /\b(?:p\d{2,}|median|mean|avg|average|min|max)\b/.exec(withoutUnit(name))?.[0]
  return word?.replace('median', 'p50').replace(/avg|average/, 'mean')
}

/** The first pair that was matched although its names are not quite the same. */
function doubtfulNamesakes(pairs: readonly SeriesPair[]): SideFinding[] {
  return [...pairs.flatMap(differentPackages), ...pairs.flatMap(differentSuffixes)].slice(0, 1)
}

/** `A-100` and `A-10` differ in GOMAXPROCS or in a parameter. The files do not say which, and either can explain a change. */
function differentSuffixes({ base, candidate }: SeriesPair): SideFinding[] {
  if (base?.suffix === undefined || candidate?.suffix === undefined) return []
  return when(
    base.suffix !== candidate.suffix,
    'other-series',
    `${withSuffix(base)} was compared with ${withSuffix(candidate)}, which has another number of cores or another parameter`,
    'Run both with the same -cpu. If they belong together, add #NAME to both files.',
  )
}

function withSuffix({ name = '', suffix = '' }: Series): string {
  return name.endsWith(suffix) ? name : `${name}${suffix}`
}

/** A benchmark may have moved to another package, or only share its name with one there. */
function differentPackages({ base, candidate }: SeriesPair): SideFinding[] {
  const [one, other] = [base?.packageName, candidate?.packageName]
  return when(
    Boolean(one && other && one !== other),
    'other-series',
    `${base?.name} of the package ${one} was compared with that of ${other}, which may measure something else`,
    'If they belong together, add #NAME to both files, or remove the pkg: line from one.',
  )
}

/** Numbers without a unit take that of the other side, unless that side was converted, as milliseconds are to seconds. */
function agreed({ base, candidate }: SeriesPair, sources: Sources): SeriesPair {
  if (base === undefined || candidate === undefined) return { base, candidate }
  const isAlike =
    base.unit && candidate.unit
      ? base.unit.kind === candidate.unit.kind
      : !isScaled(base, sources.base) && !isScaled(candidate, sources.candidate)
  // A benchmark that failed has no values, and so no unit.
  if (!isAlike && base.unit !== candidate.unit && runCount(base) > 0 && runCount(candidate) > 0) {
    const [one, other] = [sources.base.label, sources.candidate.label]
    const units = [base, candidate].map(
      ({ unit, timeUnits }) => timeUnits?.[0] ?? unit?.name ?? 'none',
    )
    refuse(
      `the samples of ${one} and ${other} do not have the same kind of unit (${units.join(' and ')})`,
      `Give the unit of both, such as ${one}:ms=FILE ${other}:ms=FILE`,
    )
  }
  const unit = base.unit ?? candidate.unit
  const better = agreedDirection({ base, candidate }, sources)
  return {
    base: { ...inUnit(base, unit), better },
    candidate: { ...inUnit(candidate, unit), better },
  }
}

/** A direction in an argument comes before that of a name or a unit. */
function agreedDirection(
  pair: Readonly<Record<SideName, Series>>,
  sources: Sources,
): Direction | undefined {
  const stating = SIDES.filter((side) => sources[side].better !== undefined)
  const named = SIDES.filter((side) => !isBare(pair[side]))
  const deciding = [stating, named].find(({ length }) => length > 0) ?? SIDES
  const [better, opposite] = new Set(
    deciding.flatMap((side) => statedBetter(pair[side], sources[side]) ?? []),
  )
  if (opposite === undefined) return better
  return refuse(
    `${better} is better for the samples of ${sources.base.label}, but ${opposite} for those of ${sources.candidate.label}`,
    'If they measure the same, give both one direction: LABEL:higher=FILE or LABEL:lower=FILE',
  )
}
