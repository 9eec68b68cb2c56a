/** Finds the recipe before an experiment, whose clusters must all start alike and so cannot search themselves. */
import { type ClusterObserver, type StartedCluster, startCluster } from '../start-cluster.ts'
import { completeRecipe } from './choose-network.ts'
import { withRecipe } from './find-recipe.ts'
import { planSearch, type RecipeRequest } from './plan-search.ts'
import { arePlacedAlike, type Recipe, settle, settledRecipe, suits } from './recipe.ts'

/** A program may list its members in its source, but a few show as much as many. */
const MEMBERS_MAX = 8
/** A proof does not ask about events, so it starts its members almost at once. */
const EVENT_WAIT_MS = 250

type Proving<Result> = {
  readonly observer?: ClusterObserver
  /** Reads the last cluster, which may have failed, before it ends. */
  read(started: StartedCluster, recipe: Recipe): Result | Promise<Result>
}

/** Searches with clusters that serve nothing else. */
export async function proveRecipe<Result>(
  request: RecipeRequest,
  { observer = {}, read }: Proving<Result>,
): Promise<Result> {
  const { program, protocol } = request
  const needs = { ...request.needs, nodes: Math.min(request.needs.nodes, MEMBERS_MAX) }
  return await withRecipe({ ...request, needs, isProof: true }, async (trial) => {
    const signal = AbortSignal.any([request.signal, trial.signal])
    const recipe = await completeRecipe({ ...needs, program }, trial.recipe)
    const spec = { program, protocol, recipe, nodes: needs.nodes, trial, signal, seed: 0 }
    await using started = await startCluster(
      { ...spec, eventWaitMs: EVENT_WAIT_MS, ignoresJoins: true },
      observer,
    )
    await trial.tested
    signal.throwIfAborted()
    const result = await read(started, trial.recipe)
    await Promise.all(started.cluster.processes.map((process) => process.kill()))
    return result
  })
}

/** Settles the recipe of a comparison's base. Members start only if they could show more than is known. */
export async function proveIfOpen(
  request: RecipeRequest,
  read: Proving<void>['read'],
): Promise<void> {
  const { program } = request
  const { rows, kept } = await planSearch(request)
  const [first = {}] = rows
  // Once a lone member has accepted its seed, only another placement is still in question.
  const isRival = (row: Recipe): boolean =>
    settledRecipe(program) === undefined ? row !== first : !arePlacedAlike(row, first)
  const isOpen = first !== kept && (first.ownAddresses === 'unknown' || rows.some(isRival))
  if (isOpen) await proveRecipe(request, { read })
  else settle(program, first)
}

/** By what the copies of a program share. */
const settling = new WeakMap<object, Promise<void>>()

/**
 * For a command whose place is decided, such as `check` or a sweep. It takes the first row on trust, and starts members only if
 * that leaves their ports open.
 */
export async function settleRecipe(request: RecipeRequest): Promise<void> {
  const { program, needs } = request
  const known = settledRecipe(program)
  if (program.isOurs || (known !== undefined && suits(known, needs.network))) return
  const key = program.observed ?? program.start
  const settled = settling.get(key) ?? findFirst(request)
  settling.set(key, settled)
  await settled.catch((error) => {
    settling.delete(key)
    throw error
  })
}

async function findFirst(request: RecipeRequest): Promise<void> {
  const { program, needs } = request
  const { rows, kept } = await planSearch(request)
  const [first = {}] = rows
  // An address in the command may be its seed, which only two members can show.
  const mayHaveOtherPorts =
    first !== kept &&
    rows.some(({ place, ports }) => place === first.place && ports?.first !== first.ports?.first)
  if (!mayHaveOtherPorts && first.ownAddresses !== 'unknown') return settle(program, first)
  const nodes = mayHaveOtherPorts ? 2 : 1
  await proveRecipe({ ...request, needs: { ...needs, nodes } }, { read() {} })
}
