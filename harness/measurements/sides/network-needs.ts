/** Refuses a measurement whose members need a virtual network and cannot get one, if possible before anything is built. */

import type { Revision } from '../../building/checkout/revision.ts'
import {
  chooseCommonNetwork,
  isLoopbackAccepted,
  noteFallback,
} from '../../cluster/recipe/choose-network.ts'
import { UserError } from '../../machine/errors.ts'
import { repositoryAt } from '../../machine/git.ts'
import { namespaceObstacle } from '../../network/network-access.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import { disturbsPackets } from '../../run/scenarios/planned-scenario.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { hasAdapter, nearestFolder } from '../../subjects/project-folder.ts'
import { implementationIn } from '../../subjects/registry.ts'
import type { BlockRunOptions } from '../block-run-options.ts'
import type { Context } from '../experiment/engine.ts'
import type { ProjectCommands } from './side.ts'

type Source = {
  /** Default: the working directory. */
  readonly repositoryFolder?: string | undefined
  readonly project?: ProjectCommands | undefined
}

export async function requireNetwork(): Promise<void> {
  const obstacle = await namespaceObstacle()
  if (obstacle === undefined) return
  throw new UserError(
    `the members need a virtual network, which cannot be created: ${obstacle.reason}`,
    { suggestion: obstacle.advice },
  )
}

/** Runs on other hosts, or by a caller's own executor, do not use this machine's network. */
export async function requireNetworkOfRuns(
  revisions: readonly Revision[],
  runOptions: BlockRunOptions,
  { executor, repositoryFolder }: Pick<Context, 'executor'> & Source,
): Promise<void> {
  const { project, hosts, network, peers, jobs = 1 } = runOptions
  if (executor !== undefined || hosts !== undefined || network === 'loopback') return
  const isVirtual =
    network === 'virtual' ||
    peers !== undefined ||
    disturbsPackets(await findScenario(runOptions.scenario), runOptions) ||
    (jobs !== 1 && (await hasOurAgent(revisions, { repositoryFolder, project })))
  if (isVirtual) await requireNetwork()
}

/** Says once if the members fall back to loopback. A full gate does not, because it would pass on less than it promises. */
export async function announceNetwork(
  programs: readonly MemberProgram[],
  request: Pick<Context, 'executor' | 'observer'> & { readonly runOptions: BlockRunOptions },
  isFullGate = false,
): Promise<void> {
  const { hosts, network } = request.runOptions
  if (request.executor !== undefined || hosts !== undefined) return
  const choice = await chooseCommonNetwork(programs, network)
  if (isFullGate && choice.obstacle && !isLoopbackAccepted(programs, network)) {
    const { reason, advice = '' } = choice.obstacle
    throw new UserError(`--all needs a virtual network, which cannot be created: ${reason}`, {
      suggestion: `${advice}\nTo judge what loopback can show, add --network loopback.`.trim(),
    })
  }
  noteFallback(choice, request.observer)
}

/** Anticipates the subjects that `buildSide` will find. It refuses an unknown project itself. */
export async function hasOurAgent(
  revisions: readonly Revision[],
  { repositoryFolder = process.cwd(), project }: Source,
): Promise<boolean> {
  const installed = revisions.filter(({ commit }) => commit === null)
  if (installed.some(({ name }) => name === swimbench.name)) return true
  if (installed.length === revisions.length) return false
  if (project !== undefined) return project.start === swimbench.name
  if (nearestFolder(repositoryFolder, hasAdapter) !== undefined) return false
  return implementationIn(await repositoryAt(repositoryFolder))?.at === undefined
}
