/** A change of cost in words, for headlines and for the section of `compare --all`. */
import { formatBytes, formatCount, formatDuration, formatNumber } from '../../formatting/format.ts'
import { sizeText } from '../../formatting/metric-text.ts'
import type { Cost, CostFunction, CostMeasure } from '../../records/cost.ts'
import { withoutImportPath } from '../../stacks/code-origin.ts'
import type { CostTarget } from '../metrics/cost-metrics.ts'
import { isLeakMeasure, isUsuallyZero, MEASURES, PHASES } from '../metrics/measures.ts'
import { type CostCell, findCell } from './cost-cells.ts'

/** A function with a smaller part of a change is listed, but not named in the headline. */
const CULPRIT_SHARE_MIN = 0.2
const DAY_S = 86_400
/** The measures in which each kind of function value is a part of the whole. */
const UNIT_MEASURES: Readonly<
  Record<NonNullable<CostFunction['unit']> | 'instructions', readonly CostMeasure[]>
> = {
  instructions: ['instructions'],
  seconds: ['cpuS'],
  calls: ['allocations', 'syscalls'],
  bytes: ['allocatedBytes', 'liveBytes', 'leakedBytes'],
  goroutines: ['goroutines'],
}

/** `replacing a peer takes 2.1 times the instructions`. */
export function costClause(
  cell: CostTarget & Pick<CostCell, 'change'> & Partial<CostCell>,
): string {
  const { phase, measure, change, base, candidate, hasFeatures } = cell
  const { verb, noun, less } = MEASURES[measure]
  const profile = hasFeatures ? 'with optional features, ' : ''
  const subject = profile + PHASES[phase].subject
  if (isUsuallyZero(measure) && base !== undefined && candidate !== undefined) {
    if (isLeakMeasure(measure)) return profile + leakClause(cell, base, candidate)
    return `${subject} ${verb} ${valueText(measure, candidate)} instead of ${valueText(measure, base)}`
  }
  const factor = Number((1 + change).toPrecision(2))
  const amount =
    change >= 1
      ? `${factor >= 10 ? formatCount(factor) : factor} times the`
      : `${sizeText(change)} ${change > 0 ? 'more' : less}`
  return `${subject} ${verb} ${amount} ${noun}`
}

/** With the size of the cluster. A soak has a small cluster of its own. */
export function sizedClause({ members }: Pick<Cost, 'members'>, cell: CostCell): string {
  if (isLeakMeasure(cell.measure)) return costClause(cell)
  return `${costClause(cell)} at ${formatCount(members)} members`
}

/** `each update leaves 130 B behind, or 1.05 GiB a day at 100 a second`. */
function leakClause({ phase, measure }: CostTarget, base: number, candidate: number): string {
  const { each } = PHASES[phase]
  const { noun, negligible } = MEASURES[measure]
  const isBytes = measure === 'leakedBytes'
  // A fraction of a descriptor means nothing to a reader.
  const isRare = !isBytes && [base, candidate].some((one) => one >= 0.01 && one < 0.95)
  const [before, after] = [base, candidate].map((one) =>
    isBytes ? valueText(measure, one) : formatCount(Math.round(isRare ? 100 * one : one)),
  )
  const subject = isRare ? `every 100 ${each}s leave` : `each ${each} leaves`
  const amount = isBytes ? after : `${after} ${after === '1' ? noun.slice(0, -1) : noun}`
  if (base >= (isRare ? 0.01 : negligible))
    return `${subject} ${amount} behind instead of ${before}`
  if (!isBytes) return `${subject} ${amount} behind`
  const perS = phase === 'updates' ? 100 : 1
  const perDay = formatBytes(candidate * perS * DAY_S)
  return `${subject} ${amount} behind, or ${perDay} a day at ${perS} a second`
}

export function valueText(measure: CostMeasure, value: number): string {
  const { unit } = MEASURES[measure]
  if (unit === 'seconds') return value === 0 ? '0' : formatDuration(value)
  if (unit === 'bytes') return formatBytes(Math.round(value))
  if (value >= 999_500) return `${formatNumber(value / 1e6)} M`
  if (value >= 999.5) return `${formatNumber(value / 1e3)} k`
  return Number.isInteger(value) && value < 10 ? String(value) : formatNumber(value)
}

/**
 * The function under which the largest part of the cell's change lies. `hasMost` is set if it is known to have more than
 * half. Files of 0.7.0 list functions of the runtime, each with the program's function that calls it.
 */
export function culpritOf(
  cost: Cost,
  cell: CostCell,
): { readonly name: string; readonly hasMost: boolean; readonly isChanged?: true } | undefined {
  // With the same instructions, time moves to whichever function wakes a thread or meets cold caches.
  const isIndirect =
    cell.measure === 'cpuS' &&
    findCell(cost, { ...cell, measure: 'instructions' })?.verdict === 'equivalent'
  const changed = cost.functions.filter(
    (one) =>
      (one.isChanged || !isIndirect) &&
      one.phase === cell.phase &&
      one.hasFeatures === cell.hasFeatures &&
      (one.candidate - one.base) * cell.change > 0,
  )
  // Those of the headline's own measure come first, and values of different units cannot be added.
  const [first] = changed
  if (first === undefined) return undefined
  const ownerOf = ({ name, caller, isChanged }: CostFunction): string =>
    isChanged ? name : (caller ?? name)
  const owned = changed.filter((one) => one.unit === first.unit && ownerOf(one) === ownerOf(first))
  const size = owned.reduce((total, { base, candidate }) => total + candidate - base, 0)
  const isPart = UNIT_MEASURES[first.unit ?? 'instructions'].includes(cell.measure)
  const share = isPart ? size / (cell.candidate - cell.base) : undefined
  if (share !== undefined && share < CULPRIT_SHARE_MIN) return undefined
  return {
    name: shortName(ownerOf(first)),
    hasMost: share !== undefined && share > 0.5,
    ...(first.isChanged && { isChanged: true }),
  }
}

/** Without the path of a Go package, Go's type arguments, or the trait of a Rust method. */
export function shortName(name: string): string {
  return withoutImportPath(name)
    .replace(/^<(.+) as .+>::(?=[^<>]+$)/, '$1::')
    .replace(/\[go\.shape.*\]/, '[…]')
}
