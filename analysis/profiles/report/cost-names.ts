/** The words for the entries of `rankCosts`, in sentences and in tables. */
import type { ProfileCost } from '../../records/profile-report.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import { withoutImportPath } from '../../stacks/code-origin.ts'
import { briefName, distinctName } from '../../stacks/graph/wording.ts'

const NAMED_MAX = 3

/** The largest costs that an author can change, or else those of the runtime. An entry point is never among them. */
export function leadingCosts<Cost extends ProfileCost>(costs: readonly Cost[]): Cost[] {
  const changeable = costs.filter(({ kind }) => kind !== 'runtime')
  return (changeable.length > 0 ? changeable : costs.filter((one) => !isEntryPoint(one))).slice(
    0,
    NAMED_MAX,
  )
}

/** For a sentence: `logging`, `swim.(*Transport).listen` or `package express`. `all` may contain its namesakes. */
export function costName(cost: ProfileCost, all: readonly ProfileCost[]): string {
  if (cost.kind === 'package') return `package ${cost.name}`
  const short = { ...cost, name: withoutPath(cost.name) }
  const isAmbiguous = all.some(({ name }) => name !== cost.name && withoutPath(name) === short.name)
  const whole = distinctName(cost, all)
  return briefName(isAmbiguous ? whole : short.name + whole.slice(cost.name.length))
}

/** For a table: a function's whole name, with its place. */
export function costLabel(cost: ProfileCost, all: readonly ProfileCost[]): string {
  const name = cost.kind === 'function' ? distinctName(cost, all) : costName(cost, all)
  return `${name}${costPlace(cost)}`
}

/** `, mostly in flush`: the main caller of an activity, or the main system call of a function. Empty if there is none. */
export function costPlace(cost: ProfileCost): string {
  const { caller, call } = cost
  const place = caller ? costName({ ...cost, ...caller, kind: 'function' }, []) : call
  return place === undefined ? '' : `, mostly in ${place}`
}

/** Removes the folders of a Go package, and the modules before a Rust or C++ type. */
function withoutPath(name: string): string {
  return withoutImportPath(name).replace(/^(?:[a-z_\d]+::)+(?=[A-Z])/, '')
}
