/**
 * Finds the recipe with which a program's members reach each other. It comes before any attempt to understand their output,
 * because members that never meet have nothing to log.
 */
import { FORKED_ADVICE } from '../cluster/processes/startup-advice.ts'
import { declaresLoopback, needsHostEach } from '../cluster/recipe/choose-network.ts'
import { proveRecipe } from '../cluster/recipe/prove-recipe.ts'
import { networkIn, type Recipe } from '../cluster/recipe/recipe.ts'
import { rowsForAdapter } from '../cluster/recipe/table.ts'
import type { StartedCluster } from '../cluster/start-cluster.ts'
import { UserError } from '../machine/errors.ts'
import { canSeeSockets } from '../machine/port-owner.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { namespaceObstacle } from '../network/network-access.ts'
import { type Runtime, runtimeOf } from '../profiles/process-runtime.ts'
import { speaksContract } from '../subjects/from-adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { isContractEvent, type Trial, type TrialObserver } from './logged-cluster.ts'

export type MemberFacts = {
  /** The trial in which the members reached each other, or in which that could not be seen. */
  readonly trial: Trial
  readonly recipe: Recipe
  /** The members met only on one host, although neither their adapter nor their placeholders say so. */
  readonly needsLoopback: boolean
  /** How long the members took from listening to sending their first packets. Undefined if that could not be seen. */
  readonly contactMs?: number | undefined
  /** Undefined if the member's processes could not be seen. */
  readonly runtime: Runtime | undefined
  readonly hasOwnHosts: boolean
}

/** Throws if the members of a typed command do not start, or print plain logs and reach each other in no way. */
export async function observeMembers(trial: Trial, observer: TrialObserver): Promise<MemberFacts> {
  const { program, nodes, basePort } = trial
  const adapter = program.adapted?.adapter
  let reportsViews = adapter !== undefined && !speaksContract(adapter)
  const line = (_: unknown, text: string): void => {
    reportsViews ||= isContractEvent(text)
    observer.line(text)
  }
  const hasNamespaces = (await namespaceObstacle()) === undefined
  const mayMove = hasNamespaces && !declaresLoopback(program) && !needsHostEach(program)
  const needs = { nodes, basePort, network: hasNamespaces ? undefined : 'loopback' } as const
  const request = {
    ...trial,
    program: withoutPatterns(program),
    needs,
    note: observer.note,
    rows: rowsForAdapter(program, needs, mayMove),
  }
  const read = (
    { cluster, formation, loopback, network }: StartedCluster,
    recipe: Recipe,
  ): MemberFacts => {
    const { message = '', advice } = formation.problem ?? {}
    if (cluster.processes.some(({ exit }) => exit?.hasForked))
      throw new UserError(cluster.brokenBy ?? 'the command exited', { suggestion: FORKED_ADVICE })
    // A later trial explains the exit of an adapter's member better, and can judge members that report their views.
    if (formation.kind === 'broken' && program.typedCommand && !(reportsViews && cluster.brokenBy))
      throw new UserError(message, { suggestion: advice ?? undefined })
    if (formation.kind === 'partial' && !reportsViews)
      throw new UserError('the members do not reach each other', { suggestion: advice ?? message })
    if (formation.kind === 'partial') observer.note(advice ?? message)
    const runtimes = canSeeSockets() ? cluster.pids.flatMap(pidsOfTree).map(runtimeOf) : []
    const found = formation.problem === undefined ? recipe : {}
    return {
      trial: { ...trial, network: hasNamespaces ? networkIn(found) : undefined },
      recipe: found,
      needsLoopback: mayMove && found.place === 'one-host',
      contactMs: network && formation.kind === 'unobserved' ? formation.contactMs : undefined,
      // A wrapper script's shell is native too.
      runtime: runtimes.find((one) => one !== 'native') ?? runtimes[0],
      hasOwnHosts: loopback === undefined,
    }
  }
  return await proveRecipe(request, { observer: { line }, read })
}

/** The adapter's patterns and polling are still to be checked, so they must not end the members. */
function withoutPatterns(program: MemberProgram): MemberProgram {
  const { adapted, typedCommand } = program
  if (adapted === undefined || typedCommand !== undefined) return program
  const { poll: _, ...adapter } = adapted.adapter
  return { ...program, adapted: { ...adapted, adapter: { ...adapter, patterns: {} } } }
}
