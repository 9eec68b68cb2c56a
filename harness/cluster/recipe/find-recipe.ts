/** The one search for a recipe. It has the caller start its own cluster with each row, so the cluster that passes is the one that is measured. */
import { UserError } from '../../machine/errors.ts'
import { brokenFormation } from '../formation.ts'
import { startCluster } from '../start-cluster.ts'
import { completeRecipe } from './choose-network.ts'
import { retryNote, type SeenAttempt } from './failure-text.ts'
import { findAddresses, readyAtOnce } from './find-ports.ts'
import { keepRecipe } from './kept-recipes.ts'
import { bestAttempt, nextRow } from './next-row.ts'
import { planSearch, type RecipeRequest, type SearchPlan } from './plan-search.ts'
import { arePlacedAlike, type Recipe, settle } from './recipe.ts'
import { ofBroken } from './sightings.ts'
import { type Referee, Trial } from './trial.ts'

/** Some programs probe only every ten seconds. Once a row has had that long, the others need only show that they do better. */
const PATIENCE_MS = { first: 11_000, later: 6000, final: 21_000 }
const SILENT_KINDS = ['silent', 'partly-silent', 'fell-silent']

/**
 * Calls `attempt` until its cluster passes, or no row is left. `attempt` passes the trial to `startCluster`, and throws once the
 * trial's signal is aborted. Its last cluster may have failed, and then has all attempts as its problem.
 */
export async function withRecipe<Result>(
  request: RecipeRequest,
  attempt: (trial: Trial) => Promise<Result>,
): Promise<Result> {
  const search = new Search(request, await planSearch(request))
  for (;;) {
    using trial = search.begin()
    try {
      if (trial.recipe.ownAddresses === 'unknown') await findOwnAddresses(request, trial)
      const result = await attempt(trial)
      await search.end(trial)
      return result
    } catch (error) {
      if (!trial.signal.aborted || request.signal.aborted) throw error
      request.note?.((trial.signal.reason as Error).message)
    }
  }
}

class Search implements Referee {
  readonly program: RecipeRequest['program']
  readonly protocol: RecipeRequest['protocol']
  tried: SeenAttempt[] = []
  readonly #request: RecipeRequest
  readonly #plan: SearchPlan
  #row: Recipe
  /** No row has passed, and the best is started again with all its time. */
  #isFinal = false

  constructor(request: RecipeRequest, plan: SearchPlan) {
    this.program = request.program
    this.protocol = request.protocol
    this.#request = request
    this.#plan = plan
    this.#row = plan.rows[0] ?? {}
  }

  get patienceMs(): number | undefined {
    const { isProof, needs } = this.#request
    if (this.awaitsTest) return PATIENCE_MS.final
    const hasRival = this.#plan.rows.some((row) => !arePlacedAlike(row, this.#row))
    const isOpen = (hasRival || this.tried.length > 0) && !this.#isFinal && !this.#isKept
    if ((!isOpen && !isProof) || needs.hasOnePort) return undefined
    const hasWaited = this.tried.some(({ failure }) => SILENT_KINDS.includes(failure.kind))
    return hasWaited ? PATIENCE_MS.later : PATIENCE_MS.first
  }

  get awaitsTest(): boolean {
    return this.#isFinal && bestAttempt(this.tried)?.failure.kind === 'fell-silent'
  }

  /** A kept recipe may be that of a slow program. Only its ports go out of date unseen, with an edit of a file. */
  get watchesStart(): boolean {
    const isTrusted = this.#isFinal || (this.#isKept && this.#row.ownAddresses === undefined)
    return (
      this.#row.ports !== undefined &&
      !isTrusted &&
      !this.#request.isSettled &&
      !this.#request.isRemote
    )
  }

  get #isKept(): boolean {
    return this.#row === this.#plan.kept
  }

  begin(): Trial {
    return new Trial(this.#row, this)
  }

  failed(attempt: SeenAttempt): string | undefined {
    // A row fails a second time if it has gone on, or was started again, for lack of another.
    const earlier = this.tried.findIndex(({ row }) => row === attempt.row)
    if (earlier >= 0) this.tried[earlier] = attempt
    else this.tried.push(attempt)
    if (this.#request.isSettled) return undefined
    const next = this.#isFinal ? undefined : nextRow(this.#plan.rows, this.tried)
    if (next !== undefined) {
      this.#row = next
      return retryNote(attempt, next, false)
    }
    const best = this.#isFinal ? undefined : bestAttempt(this.tried)
    this.#isFinal = true
    if (best === undefined || best === attempt) return undefined
    this.#row = best.row
    return retryNote(attempt, best.row, true)
  }

  async end({ recipe, hasPassed }: Trial): Promise<void> {
    const { program, needs, signal, isSettled } = this.#request
    const { rows, kept, keptFor } = this.#plan
    if (isSettled || signal.aborted) return
    // Where no row has passed, later clusters report that for the command as it was typed, or for the row that did best.
    const isUsable = hasPassed !== false || bestAttempt(this.tried) !== undefined
    const settled = isUsable ? recipe : rows[0]
    if (settled !== undefined && settled.ownAddresses !== 'unknown') settle(program, settled)
    // One member alone says too little, and a kept row that was passed over has not failed.
    const isVacant = kept === undefined || this.tried.some(({ row }) => row === kept)
    if (keptFor !== undefined && hasPassed !== undefined && needs.nodes > 1 && isVacant)
      await keepRecipe(program, keptFor, hasPassed ? recipe : undefined)
  }
}

/** Has the next command search again, because the members of a run have sent nothing. */
export async function forgetRecipe(request: RecipeRequest): Promise<void> {
  const { keptFor } = await planSearch(request)
  if (keptFor !== undefined) await keepRecipe(request.program, keptFor, undefined)
}

/** Completes the trial's recipe. Throws if the members do not get that far. */
async function findOwnAddresses(request: RecipeRequest, trial: Trial): Promise<void> {
  const { program, protocol } = request
  const signal = AbortSignal.any([request.signal, trial.signal])
  const spec = { program: readyAtOnce(program), protocol, signal, nodes: 1, seed: 0 }
  const recipe = await completeRecipe({ ...spec, basePort: 0 }, trial.recipe)
  const log: Trial['log'] = (...line) => trial.log(...line)
  await using started = await startCluster({ ...spec, recipe }, { log })
  const { cluster } = started
  const found = await findAddresses(cluster, program.typedCommand ?? '', trial.recipe, signal)
  const shared = found?.find((address, at) => found.indexOf(address) !== at)
  if (found === undefined) trial.fail(cluster, await ofBroken(cluster))
  else if (shared !== undefined && trial.recipe.place === 'one-host')
    trial.fail(cluster, { kind: 'exited', seen: `two members listen on ${shared}` })
  else {
    trial.recipe = { ...trial.recipe, ownAddresses: found }
    return
  }
  await cluster.stop()
  signal.throwIfAborted()
  const own = brokenFormation(cluster.brokenBy ?? `two members listen on ${shared}`).problem
  const { message = '', advice } = (own && trial.explain(own)) ?? {}
  throw new UserError(message, { suggestion: advice ?? undefined })
}
