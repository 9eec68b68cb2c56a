/**
 * The base of a comparison finds the recipe of a typed command, and every other build of that command gets it. So the sides start
 * alike, and a commit that begins to refuse its seed or to bind localhost fails.
 */
import { asSentence } from '../../../analysis/documents/document.ts'
import { mapPerCommand } from '../../building/checkout/command-scope.ts'
import { completeRecipe, mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { withRecipe } from '../../cluster/recipe/find-recipe.ts'
import type { RecipeRequest } from '../../cluster/recipe/plan-search.ts'
import { proveIfOpen } from '../../cluster/recipe/prove-recipe.ts'
import { type Needs, type Recipe, settle, settledRecipe } from '../../cluster/recipe/recipe.ts'
import {
  type ClusterObserver,
  type ClusterSpec,
  type StartedCluster,
  startCluster,
} from '../../cluster/start-cluster.ts'
import { interrupted } from '../../machine/errors.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { clusterNeeds } from '../../run/scenarios/planned-scenario.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import type { Subject } from '../../subjects/subject.ts'
import type { Context } from '../experiment/engine.ts'

type Built = { readonly program: MemberProgram; readonly subject?: Subject | undefined }
type Request = Pick<Context, 'signal' | 'observer' | 'executor'> & {
  readonly runOptions: Parameters<typeof clusterNeeds>[0] & Pick<RunOptions, 'resultsDir'>
}

/** By the command as it was typed. */
const recipes = mapPerCommand<Recipe>()

/** Starts a build's first member alone. Without `needs`, the members get a host each if they can. */
export async function startFirstMember(
  spec: Omit<ClusterSpec, 'recipe'>,
  observer: ClusterObserver,
  { nodes: _, ...needs }: Partial<Needs> = { prefersHosts: true },
): Promise<StartedCluster> {
  const { program } = spec
  const lone = { ...spec, ...needs }
  const ofBase = recipes.get(program.typedCommand ?? '')
  if (ofBase !== undefined) {
    settle(program, ofBase)
    return await startCluster({ ...spec, recipe: await completeRecipe(lone) }, observer)
  }
  const request = { ...spec, needs: { ...needs, nodes: 1 } }
  const started = await withRecipe(request, async (trial) => {
    const signal = AbortSignal.any([spec.signal, trial.signal])
    const recipe = await completeRecipe(lone, trial.recipe)
    const attempt = await startCluster({ ...spec, recipe, trial, signal }, observer)
    if (!trial.signal.aborted) return attempt
    await attempt[Symbol.asyncDispose]()
    throw trial.signal.reason
  })
  share(program, [])
  return started
}

/**
 * Proves the recipe with a cluster of the base, and settles whether each build prints events, so that neither wait is a part of a run
 * or a budget. On other hosts, the first run does that instead. `prefersHosts`: a later stage injects network faults. Without
 * `needsEvents`, members that have printed none so far are presumed to print none.
 */
export async function proveWithBase(
  builds: readonly Built[],
  { signal, observer, executor, runOptions }: Request,
  { prefersHosts = false, needsEvents }: { prefersHosts?: boolean; needsEvents: boolean },
): Promise<void> {
  if (executor !== undefined || runOptions.hosts !== undefined) return
  const programs = builds.map(({ program }) => program)
  const commands = new Set(programs.map(({ typedCommand }) => typedCommand))
  // Another program may be able to run only there.
  let needs = {
    ...(await clusterNeeds(runOptions)),
    prefersHosts: prefersHosts || commands.size > 1,
  }
  const notes = new Set<string>()
  const note = (text: string): void => {
    if (!notes.has(text)) observer.note(text)
    notes.add(text)
  }
  const requestOf = ({ program, subject }: Built): RecipeRequest | undefined =>
    subject && {
      ...{ program, protocol: subject.protocol, signal, note, needs },
    }
  for (const command of commands) {
    const request = requestOf(
      builds.find(({ program }) => program.typedCommand === command) as Built,
    )
    if (request === undefined) continue
    await prove(request, note)
    const recipe = share(request.program, programs)
    if (recipe?.place === 'one-host') needs = { ...needs, network: 'loopback' }
  }
  const requests = builds.flatMap((build) => requestOf(build) ?? [])
  if (!needsEvents) for (const { observed } of programs) observed?.noteSilence(EVENT_WAIT_MS.full)
  else if (await mustTakeTurns(programs, runOptions.basePort)) {
    for (const request of requests) await awaitEvents(request)
  } else await Promise.all(requests.map(awaitEvents))
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
}

/** The runs report why members do not start, because they can tell which side is at fault. */
async function prove(request: RecipeRequest, note: (text: string) => void): Promise<void> {
  const read = ({ warnings }: StartedCluster): void => {
    for (const { code, message } of warnings)
      if (code === 'seed-changed') note(`${asSentence(message)}.`)
  }
  await proveIfOpen(request, read).catch(() => {})
}

async function awaitEvents({
  program,
  protocol,
  signal,
  needs,
  note,
}: RecipeRequest): Promise<void> {
  const eventWaitMs = EVENT_WAIT_MS.full
  const { observed } = program
  if (!observed || observed.hasEvents || observed.wasSilentFor(eventWaitMs)) return
  const spec = { ...needs, program, protocol, signal, eventWaitMs, nodes: 1, seed: 0 }
  try {
    await using started = await startCluster(
      { ...spec, recipe: await completeRecipe(spec) },
      { ...(note && { note }) },
    )
    await started.cluster.processes[0]?.kill()
  } catch {
    // The runs report this too.
  }
}

/** Gives the recipe of `base` to the programs of the same command, and to those that are built later. */
function share(base: MemberProgram, programs: readonly MemberProgram[]): Recipe | undefined {
  const recipe = settledRecipe(base)
  if (recipe === undefined || base.typedCommand === undefined) return undefined
  recipes.set(base.typedCommand, recipe)
  for (const program of programs)
    if (program.typedCommand === base.typedCommand) settle(program, recipe)
  return recipe
}
