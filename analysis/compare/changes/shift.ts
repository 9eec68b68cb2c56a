/**
 * Decides whether a quantity differs between the members of the base and those of the candidate. Members of one cluster
 * are not independent, so a significance test alone would give too many false positives. The difference (the shift)
 * must also be large enough to matter, and appear between every base cluster and every candidate cluster.
 */
import { mean, sampleVariance, sum } from 'simple-statistics'
import { isChange, verdictOf } from '../../judgement/rule.ts'
import type { Change } from '../../records/comparison.ts'
import type { Explanation, MemberTrial, Period } from '../../records/explanation.ts'
import { studentTWithin } from '../../statistics/student-t.ts'

/**
 * The false positive rate allowed for each of five families of tests: system calls, messages, functions, memory and
 * instructions.
 */
export const FAMILY_ALPHA = 0.002

/** The values of the base and the candidate, indexed by cluster and then by member. */
export type Sides<T> = Readonly<Record<'base' | 'candidate', readonly (readonly T[])[]>>
/** The mean value of each side. */
export type Levels = { readonly base: number; readonly candidate: number }

export type UnjudgedChange = Omit<Change, 'verdict'>

type Clusters = Sides<number>['base']
/** A side's mean, with the variance of that mean and its degrees of freedom. */
type Estimate = Readonly<Record<'mean' | 'variance' | 'degrees', number>>

export type Criterion = {
  readonly alpha: number
  /** The smallest difference that matters, given the lower of the two levels. */
  readonly threshold: (lower: number) => number
  /** A lower bound on the variance of a member's value at this mean, from counting or sampling error alone. */
  readonly varianceMin?: (level: number) => number
}

export function mapSides<T, U>(
  sides: Sides<T>,
  of: (member: T, cluster: readonly T[]) => U,
): Sides<U> {
  const map = (clusters: Sides<T>['base']) =>
    clusters.map((cluster) => cluster.map((member) => of(member, cluster)))
  return { base: map(sides.base), candidate: map(sides.candidate) }
}

export function allOf<T>({ base, candidate }: Sides<T>): T[] {
  return [...base, ...candidate].flat()
}

/** One instrument's readings, from the clusters in which every member has one. Undefined unless both sides have two. */
export function readingsOf<Key extends keyof MemberTrial>(
  explanation: Explanation,
  key: Key,
): Sides<NonNullable<MemberTrial[Key]>> | undefined {
  const { base, candidate } = mapSides(explanation, (member) => member[key])
  const isRead = (cluster: readonly unknown[]): boolean =>
    cluster.length > 0 && !cluster.includes(undefined)
  const readings = { base: base.filter(isRead), candidate: candidate.filter(isRead) }
  if (readings.base.length < 2 || readings.candidate.length < 2) return undefined
  return readings as Sides<NonNullable<MemberTrial[Key]>>
}

export function difference({ base, candidate }: Levels): number {
  return candidate - base
}

export function levelsOf({ base, candidate }: Sides<number>): Levels {
  return { base: mean(base.flat()), candidate: mean(candidate.flat()) }
}

/**
 * Returns the mean of each side if their difference meets the criterion, otherwise undefined. The values must not be
 * negative.
 */
export function shiftOf(values: Sides<number>, criterion: Criterion): Levels | undefined {
  const levels = levelsOf(values)
  const sign = Math.sign(levels.candidate - levels.base)
  const lower = Math.min(levels.base, levels.candidate)
  const threshold = criterion.threshold(lower)
  const repeats = values.base.every((one) =>
    values.candidate.every((other) => sign * (mean([...other]) - mean([...one])) >= threshold),
  )
  if (!repeats || sign === 0) return undefined
  // A few very slow members (for example, with late JIT compilation) can hide a shift on a linear scale but not on a
  // logarithmic scale, so both scales are tested.
  const scales = [(value: number) => value, (value: number) => Math.log(value + threshold)]
  const allPValues = scales.flatMap((scale) => {
    const floors = [levels.base, levels.candidate].map(
      (level) =>
        (scale(level + Math.sqrt(criterion.varianceMin?.(level) ?? 0)) - scale(level)) ** 2,
    )
    const margin = scale(lower + threshold / 2) - scale(lower)
    return pValues(mapSides(values, scale), { sign, margin, varianceMin: sum(floors) })
  })
  const verdict = verdictOf({
    change: levels.candidate - levels.base,
    interval: null,
    margin: threshold,
    isEstablished: allPValues.length * Math.min(...allPValues) <= criterion.alpha,
  })
  return isChange(verdict) ? levels : undefined
}

/**
 * The p-values of four t tests, whose null hypothesis is that the difference is at most `margin`. Members have roles: the seed may
 * get nine times the pings of another. That is no noise, and two of the tests leave it out.
 */
function pValues(
  values: Sides<number>,
  { sign, margin, varianceMin }: Readonly<Record<'sign' | 'margin' | 'varianceMin', number>>,
): number[] {
  const count = Math.min(values.base.flat().length, values.candidate.flat().length)
  return [ofClusters, ofRoles, ofMembers, ofInnerMembers].map((estimate) => {
    const [before, after] = [estimate(values.base), estimate(values.candidate)]
    const variance = before.variance + after.variance
    const spread = sum([before, after].map((one) => one.variance ** 2 / one.degrees))
    const degrees = Math.floor(variance ** 2 / spread) || Math.min(before.degrees, after.degrees)
    const error = Math.sqrt(Math.max(variance, varianceMin / count))
    const excess = Math.max(0, sign * (after.mean - before.mean) - margin)
    return 1 - studentTWithin(excess / error || 0, degrees)
  })
}

function ofValues(values: number[]): Estimate {
  const { length } = values
  const variance = length > 1 ? sampleVariance(values) / length : Number.POSITIVE_INFINITY
  return { mean: mean(values), variance, degrees: Math.max(1, length - 1) }
}

function ofClusters(clusters: Clusters): Estimate {
  return ofValues(clusters.map((members) => mean([...members])))
}

function ofMembers(clusters: Clusters): Estimate {
  return ofValues(clusters.flat())
}

/** Only the differences between the members with the same index count as noise. */
function ofRoles(clusters: Clusters): Estimate {
  const roles = (clusters[0] ?? []).map((_, at) =>
    ofValues(clusters.flatMap((one) => one[at] ?? [])),
  )
  return {
    mean: mean(clusters.flat()),
    variance: sum(roles.map(({ variance }) => variance)) / roles.length ** 2,
    degrees: sum(roles.map(({ degrees }) => degrees)),
  }
}

/** Yuen's trimmed mean, which leaves out the lowest and the highest value, and so tolerates one disturbed member. */
function ofInnerMembers(clusters: Clusters): Estimate {
  const values = clusters.flat()
  const inner = values.toSorted((a, b) => a - b).slice(1, -1)
  if (inner.length < 2) return ofValues(values)
  const winsorized = [...inner, Math.min(...inner), Math.max(...inner)]
  const squares = sampleVariance(winsorized) * (values.length - 1)
  const degrees = inner.length - 1
  return { mean: mean(inner), variance: squares / (inner.length * degrees), degrees }
}

/**
 * The variance of a rate due to rounding: the count of a periodic event can be off by one, depending on when counting
 * starts.
 */
export function roundingVariance(exposure: number): number {
  return 1 / (6 * exposure ** 2)
}

/** Turns the totals of members into rates per probe cycle, or per second if the cycles are unknown or the cluster is under load. */
export class Rates<T extends Period> {
  readonly per: 'cycle' | 'second'
  readonly #readings: Sides<T>
  /** A member's mean number of cycles, or of seconds. */
  readonly exposure: number

  constructor(readings: Sides<T>, { updateRate }: Pick<Explanation, 'updateRate'> = {}) {
    this.#readings = readings
    const { base, candidate } = readings
    const hasCycles = [...base, ...candidate].every((cluster) => cyclesPerS(cluster) > 0)
    this.per = hasCycles && updateRate === undefined ? 'cycle' : 'second'
    this.exposure = mean(allOf(mapSides(readings, (one, cluster) => this.#divisor(one, cluster))))
  }

  of(total: (reading: T) => number): Sides<number> {
    return mapSides(this.#readings, (one, cluster) => total(one) / this.#divisor(one, cluster))
  }

  /**
   * Like `shiftOf`, for rates. A shift per cycle must also hold per second, so that miscounted cycles or a changed
   * probe rate alone are not reported as a change.
   */
  shift(total: (reading: T) => number, criterion: Criterion): Levels | undefined {
    const levels = shiftOf(this.of(total), criterion)
    if (levels === undefined || this.per === 'second') return levels
    const rate = cyclesPerS(allOf(this.#readings))
    const timeBasedRates = mapSides(this.#readings, (one) => total(one) / (one.durationS * rate))
    const other = shiftOf(timeBasedRates, criterion)
    const agrees = other && other.candidate > other.base === levels.candidate > levels.base
    return agrees ? levels : undefined
  }

  /** A member also answers its peers' probes, so its total is divided by the cluster's probe rate and not by its own. */
  #divisor({ durationS }: T, cluster: readonly T[]): number {
    return durationS * (this.per === 'cycle' ? cyclesPerS(cluster) : 1)
  }
}

/** The members' mean number of probe cycles per second; NaN if any member's count is unknown. */
function cyclesPerS(members: readonly Period[]): number {
  return mean(members.map(({ cycles, durationS }) => (cycles ?? Number.NaN) / durationS))
}
