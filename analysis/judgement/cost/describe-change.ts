/** A change of cost in words, for headlines and for the section of `compare --all`. */
import { formatCount } from '../../formatting/format.ts'
import { sizeText } from '../../formatting/metric-text.ts'
import { MEASURES, PHASES } from '../../metrics/cost/measures.ts'
import type { Cost, CostFunction } from '../../records/cost.ts'
import type { CostCell } from './judge-cost.ts'

/** `replacing a peer takes 2.1 times the instructions`. */
export function costClause({ phase, measure, change }: CostCell): string {
  const { verb, noun, less } = MEASURES[measure]
  const factor = Number((1 + change).toPrecision(2))
  const amount =
    change >= 1
      ? `${factor >= 10 ? formatCount(factor) : factor} times the`
      : `${sizeText(change)} ${change > 0 ? 'more' : less}`
  return `${PHASES[phase].subject} ${verb} ${amount} ${noun}`
}

/** The function of the program under which most of the phase's change is. */
export function culpritOf({ functions }: Cost, { phase, change }: CostCell): string | undefined {
  const changed = functions.filter(
    (one) => one.phase === phase && (one.candidate - one.base) * change > 0,
  )
  // Those of the headline's own measure come first, and values of different units cannot be added.
  const byOwner = Map.groupBy(
    changed.filter(({ unit }) => unit === changed[0]?.unit),
    ({ name, caller }) => caller ?? name,
  )
  const size = (group: readonly CostFunction[]): number =>
    Math.abs(group.reduce((total, { base, candidate }) => total + candidate - base, 0))
  const [owner] = [...byOwner].toSorted(([, a], [, b]) => size(b) - size(a))[0] ?? []
  return owner === undefined ? undefined : shortName(owner)
}

/** Without the path of a Go package, Go's type arguments, or the trait of a Rust method. */
export function shortName(name: string): string {
  return name
    .replace(/^<(.+) as .+>::(?=[^<>]+$)/, '$1::')
    .replace(/\[go\.shape.*\]/, '[…]')
    .replace(/^[\w.~%-]+(?:\/[\w.~%-]+)*\//, '')
}
