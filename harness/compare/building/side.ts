/** One side of a measurement: a commit that is built, or an implementation as it is installed. */

import { join } from 'node:path'
import { configFrom, type PresetName } from '../../../agent/protocol/presets.ts'
import { commandLine } from '../../cluster/implementations/command-line.ts'
import type { Implementation, Setting } from '../../cluster/implementations/implementation.ts'
import {
  implementationIn,
  implementationNamed,
  versionOf,
} from '../../cluster/implementations/registry.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import type { BuildOptions } from './build-checkout.ts'
import { buildProject, type ProjectCommands } from './build-project.ts'
import { type Build, buildRevision, type SideSettings } from './build-revision.ts'
import { git, placeInTree, repositoryAt } from './git.ts'
import { type Revision, resolveRevision } from './revision.ts'
import { UnmeasurableError } from './unmeasurable-error.ts'

/** What an implementation gets of what was asked for. */
export type SettingsFor = (implementation: Implementation) => Pick<SideSettings, 'protocol'> & {
  readonly preset: PresetName
  readonly turned: readonly Setting[]
}

export type SideOptions = BuildOptions & {
  /** How commits become members, where nobody here knows their project. */
  readonly project?: ProjectCommands | undefined
}

/** `folder`: in the checkout whose commits are meant. Undefined is its working tree. */
export async function resolveSide(folder: string, name: string | undefined): Promise<Revision> {
  const implementation = name === undefined ? undefined : implementationNamed(name)
  if (name === undefined || implementation === undefined) {
    return resolveRevision(await repositoryAt(folder), name)
  }
  const version = await versionOf(implementation)
  const checkout = maskCommand(version === undefined ? name : `${name} ${version}`)
  return { name, commit: null, checkout, subject: 'installed version' }
}

/**
 * `folder` may be in a checkout of ours, of an implementation that can be built, or of any project. `settingsFor`: what
 * members that are no build of ours get; their defaults when left out.
 */
export async function buildSide(
  folder: string,
  revision: Revision,
  building: SideOptions,
  settingsFor: SettingsFor = defaultSettings,
): Promise<Build> {
  const opened = (implementation: Implementation) =>
    open(implementation, revision, building, settingsFor)
  const named = revision.commit === null ? implementationNamed(revision.name) : undefined
  if (named !== undefined) return opened(named)
  const repository = await repositoryAt(folder)
  const { project } = building
  if (project !== undefined) {
    // Refuses settings that mean nothing to it, before anything is built.
    settingsFor(commandLine(project.start))
    const place = await placeInTree(process.cwd())
    return opened(await buildProject(repository, revision, project, place, building))
  }
  const theirs = await implementationIn(repository)
  if (theirs?.at === undefined) return buildRevision(repository, revision, building)
  await using scratch = await temporaryFolder()
  const tree = join(scratch.path, 'tree')
  await git(repository, ['worktree', 'add', '--detach', '--force', tree, revision.checkout])
  try {
    return await opened(theirs.at(tree))
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    throw new UnmeasurableError(error.message, { suggestion: error.suggestion, cause: error })
  } finally {
    await git(repository, ['worktree', 'remove', '--force', tree])
  }
}

async function open(
  implementation: Implementation,
  revision: Revision,
  { observer }: BuildOptions,
  settingsFor: SettingsFor,
): Promise<Build> {
  const { preset, protocol, turned } = settingsFor(implementation)
  const program = await implementation.open(preset, (text) => observer.note(text), turned)
  const { commit } = revision
  const settings = {
    protocol,
    // Programs that we do not know have settings of their own.
    preset: implementation.presets.length === 0 ? null : preset,
    spans: false,
  }
  return { revision, program: { ...program, commit }, settings }
}

export function defaultSettings({
  presets: [preset = 'lan'],
  configure = configFrom,
}: Implementation) {
  return { preset, protocol: configure(preset, {}), turned: [] }
}
