/** Finds the recipe before an experiment, whose clusters must all start alike and so cannot search themselves. */
import { isDeepStrictEqual } from 'node:util'
import { mayTryRoot } from '../../machine/sudo/root-if-needed.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import { type ClusterObserver, type StartedCluster, startCluster } from '../start-cluster.ts'
import { type RecipeRequest, rowsFor, withRecipe } from './find-recipe.ts'
import { keptRecipe } from './kept-recipes.ts'
import { arePlacedAlike, type Recipe, settle, settledRecipe, suits } from './recipe.ts'

/** A program may list its members in its source, but a few show as much as many. */
const MEMBERS_MAX = 8
/** A proof that does not ask about events starts its members almost at once. */
const NO_EVENT_WAIT_MS = 250

type Proving<Result> = {
  readonly eventWaitMs?: number
  readonly observer?: ClusterObserver
  /** Reads the last cluster, which may have failed, before it ends. */
  read(started: StartedCluster, recipe: Recipe): Result | Promise<Result>
}

/** Searches with clusters that serve nothing else. */
export async function proveRecipe<Result>(
  request: RecipeRequest,
  { eventWaitMs = NO_EVENT_WAIT_MS, observer = {}, read }: Proving<Result>,
): Promise<Result> {
  const { program, protocol } = request
  const needs = { ...request.needs, nodes: Math.min(request.needs.nodes, MEMBERS_MAX) }
  return await withRecipe({ ...request, needs, isProof: true }, async (trial) => {
    const signal = AbortSignal.any([request.signal, trial.signal])
    const spec = { ...needs, program, protocol, eventWaitMs, trial, signal, seed: 0 }
    await using started = await startCluster({ ...spec, ignoresJoins: true }, observer)
    await trial.tested
    signal.throwIfAborted()
    const result = await read(started, trial.recipe)
    await Promise.all(started.cluster.processes.map((process) => process.kill()))
    return result
  })
}

/** Whether a cluster could show anything that the program's recipe so far does not say. */
export async function isRecipeOpen(request: RecipeRequest): Promise<boolean> {
  const { program, needs } = request
  if (mayTryRoot() && !program.isOurs) return true
  const rows = await rowsFor(request)
  const [first = {}] = rows
  if (isDeepStrictEqual(first, keptRecipe(program, needs))) return false
  const isUnseen = settledRecipe(program) === undefined && rows.length > 1
  return (
    isUnseen || first.ownAddresses === 'unknown' || rows.some((row) => !arePlacedAlike(row, first))
  )
}

/** By what the copies of a program share. */
const settling = new WeakMap<object, Promise<void>>()

/**
 * For a command whose place is decided, such as `check` or a sweep. It takes the first row on trust, and starts members only if
 * that leaves their ports open, or if they may need root.
 */
export async function settleRecipe(request: RecipeRequest): Promise<void> {
  const { program, needs } = request
  const known = settledRecipe(program)
  if (program.isOurs || (known !== undefined && suits(known, needs.isVirtual))) return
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
  const [first = {}, ...others] = await rowsFor(request)
  // An address in the command may be its seed, which only two members can show.
  const mayHaveOtherPorts =
    !isDeepStrictEqual(first, keptRecipe(program, needs)) &&
    others.some(({ ports }) => ports?.first !== first.ports?.first)
  if (!mayHaveOtherPorts && first.ownAddresses !== 'unknown' && !mayTryRoot())
    return settle(program, first)
  const nodes = mayHaveOtherPorts ? 2 : 1
  const eventWaitMs = program.observed?.hasEvents ? EVENT_WAIT_MS.full : NO_EVENT_WAIT_MS
  await proveRecipe({ ...request, needs: { ...needs, nodes } }, { eventWaitMs, read() {} })
}
