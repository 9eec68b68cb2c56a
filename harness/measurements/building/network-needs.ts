/** Refuses a measurement whose members cannot get a virtual network, before anything is built for it. */

import type { Context } from '../../experiment/engine.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { virtualNetwork } from '../../machine/doctor/kernel.ts'
import { UserError } from '../../machine/errors.ts'
import { repositoryAt } from '../../machine/git.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import { hasConditions } from '../../run/scenarios/planned-scenario.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { hasAdapter, nearestFolder } from '../../subjects/project-folder.ts'
import { implementationIn } from '../../subjects/registry.ts'
import type { BlockRunOptions } from '../blocks/block-run-options.ts'
import type { Revision } from './revision.ts'
import type { ProjectCommands } from './side.ts'

type Source = {
  /** Default: the working directory. */
  readonly repositoryFolder?: string | undefined
  readonly project?: ProjectCommands | undefined
}

/** Other systems than Linux have a refusal of their own. */
export async function requireNetwork(): Promise<void> {
  if (process.platform !== 'linux') return
  const { status, detail, advice } = await virtualNetwork(thisMachine())
  if (status === 'ok') return
  throw new UserError(`the members need a virtual network, which cannot be created: ${detail}`, {
    suggestion: advice ?? undefined,
  })
}

/** Only our agent can do without one, unless `isAlwaysNeeded`. */
export async function requireNetworkFor(
  revisions: readonly Revision[],
  source: Source,
  isAlwaysNeeded: boolean,
): Promise<void> {
  const areOurs = await Promise.all(revisions.map((revision) => isOurAgent(revision, source)))
  if (isAlwaysNeeded || areOurs.includes(false)) await requireNetwork()
}

/** Runs on other hosts, or by a caller's own executor, do not use this machine's network. */
export async function requireNetworkOfRuns(
  revisions: readonly Revision[],
  runOptions: BlockRunOptions,
  { executor, repositoryFolder }: Pick<Context, 'executor'> & Source,
): Promise<void> {
  const { project, hosts, network, peers, jobs = 1 } = runOptions
  if (executor !== undefined || hosts !== undefined) return
  const isVirtual =
    network === 'virtual' ||
    peers !== undefined ||
    jobs !== 1 ||
    hasConditions(await findScenario(runOptions.scenario), runOptions)
  await requireNetworkFor(revisions, { repositoryFolder, project }, isVirtual)
}

/** Anticipates the subject that `buildSide` will find. It refuses an unknown project itself. */
async function isOurAgent({ name, commit }: Revision, source: Source): Promise<boolean> {
  const { repositoryFolder = process.cwd(), project } = source
  if (commit === null) return name === swimbench.name
  if (project !== undefined) return project.start === swimbench.name
  if (nearestFolder(repositoryFolder, hasAdapter) !== undefined) return false
  return implementationIn(await repositoryAt(repositoryFolder))?.at === undefined
}
