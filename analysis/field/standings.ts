/** Estimates each metric of a field comparison, ranks the implementations, and finds where our agent loses. */

import { formatNumber, plural } from '../formatting/format.ts'
import { CATALOGUE, type Definition, labelOf } from '../metrics/catalogue.ts'
import type { Entry, Field, FieldRun, Variant } from '../records/field.ts'
import {
  ascending,
  type Estimate,
  type Interval,
  meanOfRuns,
  medianOfRuns,
  RUNS_MIN,
  rankSumP,
  rateOfRuns,
} from './estimate.ts'

/** A metric of the catalogue as field reports show it. Lower is better for all of them. */
export type Metric = Required<Definition>['field'] & Pick<Definition, 'title' | 'estimator'>

export const FIELD_METRICS: readonly Metric[] = CATALOGUE.flatMap(({ id, estimator, field }) =>
  // Remove the unit from the title, because field reports show their own unit.
  field ? { ...field, estimator, title: labelOf(id).replace(/ \(.*\)$/, '') } : [],
)
export const DETECTION = FIELD_METRICS.find(({ key }) => key === 'detectionS') as Metric
export const VARIANTS: readonly Variant[] = ['defaults', 'tuned']

/** The runs that are compared with each other. */
export type Group = { readonly variant: Variant; readonly nodes: number }
export type Standing = { readonly entry: Entry; readonly estimate: Estimate | undefined }

/** Another implementation is ahead if its estimate is below this share of ours. */
const AHEAD_BELOW = 0.95
const CLEAR_P_MAX = 0.05

export function hasValues({ values }: Pick<FieldRun, 'values'>): boolean {
  return Object.keys(values).length > 0
}

/** The runs of complete rounds, or all runs until one round is complete. Cost runs are serial, so they always count. */
export function countedRuns({ runs, wholeRounds }: Field): FieldRun[] {
  return runs.filter(({ kind, round }) => !wholeRounds || kind === 'cost' || round <= wholeRounds)
}

/** The variants to report. Without tuned runs, the tuned results would only repeat the default results. */
export function variantsOf(field: Field): Variant[] {
  const isTuned = countedRuns(field).some(({ variant }) => variant === 'tuned')
  return isTuned ? [...VARIANTS] : ['defaults']
}

export function groupsOf(field: Field, variants: readonly Variant[] = variantsOf(field)): Group[] {
  const first = field.design.nodes
  const sizes = [...new Set([first, ...field.runs.map(({ nodes = first }) => nodes)])].sort(
    ascending,
  )
  return variants.flatMap((variant) =>
    (variant === 'tuned' ? [first] : sizes).map((nodes) => ({ variant, nodes })),
  )
}

/** The ranked metrics that the group's own runs have measured. */
export function metricsOf(field: Field, group: Group): Metric[] {
  const runs = runsOf(field, group)
  return FIELD_METRICS.filter(
    ({ key, isUnranked }) => !isUnranked && runs.some(({ values }) => key in values),
  )
}

export function runsOf(field: Field, group: Group): FieldRun[] {
  return countedRuns(field).filter(
    ({ variant, nodes = field.design.nodes }) => variant === group.variant && nodes === group.nodes,
  )
}

/** Whether the entry's runs with default settings are also used as its tuned results. */
export function keepsDefaults({ tuned }: Entry): boolean {
  return tuned === 'on-target' || tuned === 'preset'
}

/** Undefined if it was not measured. */
export function estimateOf(
  field: Field,
  entry: Entry,
  { variant, nodes }: Group,
  { key, estimator, miss, scale = 1 }: Metric,
): Estimate | undefined {
  const storedValues = runsOf(field, {
    variant: keepsDefaults(entry) ? 'defaults' : variant,
    nodes,
  })
    .filter(({ name }) => name === entry.name)
    .map(({ values }) => values[key] ?? [])
  if (estimator === 'rate') {
    const counts = storedValues.flatMap((one) => (Array.isArray(one) || one.hours === 0 ? [] : one))
    return counts.length === 0 ? undefined : rateOfRuns(counts, nodes - 1)
  }
  const samples = storedValues.flatMap((one) => (Array.isArray(one) && one.length > 0 ? [one] : []))
  if (samples.length === 0) return undefined
  return miss === undefined ? meanOfRuns(samples, scale) : medianOfRuns(samples)
}

/** Every implementation, best first. */
export function standings(field: Field, group: Group, metric: Metric): Standing[] {
  return field.entries
    .map((entry) => ({ entry, estimate: estimateOf(field, entry, group, metric) }))
    .sort(
      (a, b) =>
        Number(!a.estimate) - Number(!b.estimate) ||
        ascending(a.estimate?.value ?? 0, b.estimate?.value ?? 0) ||
        a.entry.name.localeCompare(b.entry.name, 'en'),
    )
}

export type Loss = {
  readonly group: Group
  readonly metric: Metric
  readonly estimate: Estimate
  /** Best first. */
  readonly ahead: readonly { name: string; estimate: Estimate; isClear: boolean }[]
}

/**
 * Every case in which another implementation is ahead of `ours`. If both keep their defaults in the tuned variant, the
 * case is not listed again for that variant.
 */
export function lossesOf(field: Field, ours: Entry): Loss[] {
  return groupsOf(field).flatMap((group) =>
    metricsOf(field, group).flatMap((metric) => {
      const ourEstimate = estimateOf(field, ours, group, metric)
      if (ourEstimate === undefined) return []
      const ahead = standings(field, group, metric).flatMap(({ entry, estimate }) => {
        const isRepeat = group.variant === 'tuned' && keepsDefaults(ours) && keepsDefaults(entry)
        if (
          entry.isOurs ||
          isRepeat ||
          !estimate ||
          estimate.value >= AHEAD_BELOW * ourEstimate.value
        )
          return []
        return { name: entry.name, estimate, isClear: isClearlyLower(estimate, ourEstimate) }
      })
      return ahead.length === 0 ? [] : { group, metric, estimate: ourEstimate, ahead }
    }),
  )
}

function isClearlyLower(one: Estimate, other: Estimate): boolean {
  const hasEnough = Math.min(one.runs.length, other.runs.length) >= RUNS_MIN
  return hasEnough && rankSumP(one.runs, other.runs) <= CLEAR_P_MAX
}

/** Where an estimate lies relative to a range. It is outside only if its whole interval is. */
export function placeIn(
  estimate: Estimate | undefined,
  [low, high]: Interval,
): 'within' | 'below' | 'above' | 'inconclusive' {
  if (estimate === undefined) return 'inconclusive'
  if (low <= estimate.value && estimate.value <= high) return 'within'
  if (estimate.interval === undefined) return 'inconclusive'
  if (estimate.interval[1] < low) return 'below'
  return estimate.interval[0] > high ? 'above' : 'inconclusive'
}

/** The detection times that count as equal to the target. */
export function targetRange(targetS: number): Interval {
  return [0.85 * targetS, 1.15 * targetS]
}

/** Formats a value. A timeout is shown as a lower bound, and a small non-zero value is never rounded to zero. */
export function valueText(value: number, timeoutS: number): string {
  if (value === Number.POSITIVE_INFINITY) return `> ${timeoutS}`
  if (value === 0) return '0'
  return value < 0.001 ? value.toPrecision(1) : formatNumber(value)
}

/** The estimate with its interval and timeouts. */
export function estimateText(
  estimate: Estimate | undefined,
  metric: Metric,
  timeoutS: number,
): string {
  if (estimate === undefined) return 'not measured'
  const { value, interval, runs, missed } = estimate
  const timeouts = missed && `${missed.count} of ${missed.of}`
  if (value === Number.POSITIVE_INFINITY) return `${metric.miss} within ${timeoutS} s (${timeouts})`
  const [low, high] = interval?.map((end) => valueText(end, timeoutS)) ?? []
  const label =
    value === 0 && metric.miss === undefined ? 'none observed' : valueText(value, timeoutS)
  const range = label === 'none observed' ? `at most ${high}` : `${low} … ${high}`
  const spread = interval ? range : `${plural(runs.length, 'run')}, no interval`
  return `${label} (${spread}${timeouts ? `; ${timeouts} timed out` : ''})`
}
