/** The words for the entries of `rankCosts`, in sentences and in tables. */
import type { ProfileCost } from '../../records/profile-report.ts'
import { goPackage } from '../../stacks/code-origin.ts'
import { briefName, distinctName } from '../../stacks/graph/wording.ts'

const NAMED_MAX = 3

/** The largest costs that an author can change, if there are any. */
export function leadingCosts<Cost extends ProfileCost>(costs: readonly Cost[]): Cost[] {
  const changeable = costs.filter(({ kind }) => kind !== 'runtime')
  return (changeable.length > 0 ? changeable : costs).slice(0, NAMED_MAX)
}

/** For a sentence: `logging`, `swim.(*Transport).listen` or `package express`. `all` may contain its namesakes. */
export function costName(cost: ProfileCost, all: readonly ProfileCost[]): string {
  if (cost.kind === 'package') return `package ${cost.name}`
  const short = { ...cost, name: withoutPath(cost.name) }
  const isAmbiguous = all.some(({ name }) => name !== cost.name && withoutPath(name) === short.name)
  const whole = distinctName(cost, all)
  return briefName(isAmbiguous ? whole : short.name + whole.slice(cost.name.length))
}

/** For a table: a function's whole name, and an activity with its main caller. */
export function costLabel(cost: ProfileCost, all: readonly ProfileCost[]): string {
  if (cost.kind === 'function') return distinctName(cost, all)
  const { caller } = cost
  if (caller === undefined) return costName(cost, all)
  return `${cost.name}, mostly in ${costName({ ...cost, ...caller, kind: 'function' }, [])}`
}

/** Removes the folders of a Go package, and the modules before a Rust or C++ type. */
function withoutPath(name: string): string {
  const folders = (goPackage(name) ?? '').lastIndexOf('/') + 1
  return name.slice(folders).replace(/^(?:[a-z_\d]+::)+(?=[A-Z])/, '')
}
