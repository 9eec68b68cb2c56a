/** Puts the rows of a search in order: what has worked in this command or an earlier one, and then the table. */
import { isDeepStrictEqual } from 'node:util'
import { namespaceObstacle } from '../../network/network-access.ts'
import type { ClusterOptions } from '../processes/cluster-options.ts'
import { recipeOf } from './choose-network.ts'
import { keptRecipe } from './kept-recipes.ts'
import { type Needs, type NetworkOption, type Recipe, settledRecipe, suits } from './recipe.ts'
import { tableOf } from './table.ts'

export type RecipeRequest = Pick<ClusterOptions, 'program' | 'protocol' | 'signal' | 'isRemote'> & {
  readonly needs: Needs
  readonly note?: ((text: string) => void) | undefined
  /** Replaces the table. Nothing is then kept for later commands. */
  readonly rows?: readonly Recipe[] | undefined
  /** Tests even a row that has no rival. */
  readonly isProof?: boolean
  /** The clusters of an experiment have to stay alike, so they start again only for a late event. */
  readonly isSettled?: boolean
}

export type SearchPlan = {
  /** Never empty. An adapter has one row, which says nothing. */
  readonly rows: readonly Recipe[]
  /** The row that has passed in an earlier command. */
  readonly kept?: Recipe | undefined
  /** The needs on this machine, under which a row that passes is kept. Undefined if it is not to be kept. */
  readonly keptFor?: Needs
}

export async function planSearch(request: RecipeRequest): Promise<SearchPlan> {
  const { program, rows, isSettled } = request
  if (rows !== undefined) return { rows }
  if (isSettled) return { rows: [recipeOf(program, request.needs)] }
  if (program.typedCommand === undefined) return { rows: [{}] }
  const needs = { ...request.needs, network: await networkNeeded(request.needs) }
  const { network, basePort, hasOnePort, prefersHosts } = needs
  const kept = keptRecipe(program, needs)
  const table = tableOf(program.typedCommand, needs)
  // `chooseNetwork` refuses such a command.
  if (table.length === 0) return { rows: [{}] }
  const fits = (row: Recipe | undefined): row is Recipe =>
    row !== undefined && suits(row, network) && (!prefersHosts || row.place === table[0]?.place)
  const [settled, ofPlainRun] = [settledRecipe(program), keptRecipe(program, { basePort })]
  // The seed that the first member accepts seldom depends on its place.
  const { firstSeed } = settled ?? ofPlainRun ?? {}
  const all = [
    ...[settled, kept, hasOnePort ? undefined : ofPlainRun].filter(fits),
    ...table.filter((row) => row.firstSeed === firstSeed).slice(0, 1),
    ...table,
  ]
  const distinct = all.filter(
    (row, at) => all.findIndex((one) => isDeepStrictEqual(one, row)) === at,
  )
  return {
    rows: distinct,
    kept: distinct.find((row) => isDeepStrictEqual(row, kept)) ?? kept,
    keptFor: needs,
  }
}

async function networkNeeded({ network, hasOnePort }: Needs): Promise<NetworkOption> {
  if (hasOnePort) return 'virtual'
  return network ?? ((await namespaceObstacle()) === undefined ? undefined : 'loopback')
}
