/** Builds a base and then its candidate, so that they differ only by their commits. */

import { join } from 'node:path'
import {
  differingPaths,
  isInert,
  isProse,
  listCommit,
} from '../../building/checkout/commit-files.ts'
import type { Revision } from '../../building/checkout/revision.ts'
import { UserError } from '../../machine/errors.ts'
import { repositoryAt } from '../../machine/git.ts'
import type { SettingsRequest } from '../../subjects/settings.ts'
import type { SideName } from '../side-names.ts'
import { checkPrograms } from './check-programs.ts'
import { areIdentical } from './identical-builds.ts'
import {
  type Build,
  type Builds,
  buildSide,
  projectAt,
  refuseOverwritten,
  type SideOptions,
} from './side.ts'

type PairOptions = SideOptions & {
  /** The runs start their first member as it is started after a build: on this machine, and without peers. */
  readonly startsAlone: boolean
  /** The caller measures nothing if the sides are identical, so the base's build may stand for the candidate's. */
  readonly skipsIdentical?: boolean
}

/** Once the base has let the whole deadline pass, nothing can be timed. The candidate only has to show whether it fixes that. */
const SECOND_DEADLINE_MS = 10_000
const PLAIN_FILE_MODE = '100644'
/** How shells, Java, Node and Python say that a program's files are missing. */
const NOT_BUILT =
  /: not found|No such file|Could not find or load main|ClassNotFound|Unable to access jarfile|Cannot find (?:module|package)|No module named/

export async function buildPair(
  folder: string,
  revisions: Readonly<Record<SideName, Revision>>,
  options: PairOptions,
  settings: SettingsRequest | undefined,
): Promise<Builds> {
  const build = (revision: Revision, other: Revision, more = {}): Promise<Build> =>
    buildSide(folder, revision, { ...options, ...more, ...(other.commit && { other }) }, settings)
  const base = await build(revisions.base, revisions.candidate)
  const shared = options.skipsIdentical && (await sharedBuild(folder, base, revisions.candidate))
  if (shared && (await areIdentical(shared))) return shared
  const isBaseMute = options.startsAlone && base.neverReady !== undefined
  const deadline = isBaseMute ? { readyDeadlineMs: SECOND_DEADLINE_MS } : {}
  const builds = { base, candidate: await build(revisions.candidate, revisions.base, deadline) }
  const areOwn = Object.values(builds).every(({ source }) => source?.tree !== undefined)
  const project = areOwn ? await projectAt(folder, options.project, settings) : undefined
  if (options.startsAlone) refuseWithoutStart(builds, project?.isDerived === true)
  await refuseOverwritten([builds.base, builds.candidate])
  return project ? await checkPrograms(builds, project, options.observer) : builds
}

/**
 * The base's build for both sides, if the candidate only edits prose that this build did not read and its member did not load.
 * A new or deleted file needs a build, because a pattern may match it.
 */
async function sharedBuild(
  folder: string,
  base: Build,
  revision: Revision,
): Promise<Builds | undefined> {
  const { files, inputs, source } = base
  if (files === undefined || revision.commit === null) return undefined
  const repository = source?.repository ?? (await repositoryAt(folder))
  const { ids } = await listCommit(repository, revision.checkout)
  const isEdited = (path: string): boolean =>
    [files.ids, ids].every((side) => side.get(path)?.startsWith(PLAIN_FILE_MODE))
  // We know the builds of built-in subjects, which embed only what their code refers to.
  const isUnread = (path: string): boolean =>
    inputs === undefined ||
    (inputs.built.reads?.has(path) === false &&
      !inputs.loaded.includes(join(inputs.built.tree, path)))
  const changed = differingPaths(files.ids, ids)
  if (
    !changed.every(
      (path) => isProse(path) && isInert(path, files) && isEdited(path) && isUnread(path),
    )
  )
    return undefined
  return { base, candidate: { ...base, revision, files: { ...files, ids } } }
}

/** A cluster starts its other members when the first is ready, so every run would fail in the same way. */
function refuseWithoutStart({ base, candidate }: Builds, isDerived: boolean): void {
  if (base.neverReady !== undefined && candidate.neverReady !== undefined) {
    const { message, suggestion } = base.neverReady
    throw new UserError(`no member of either side became ready: ${message}`, { suggestion })
  }
  const lacksBuild = ({ source, startFailure = '' }: Build): boolean =>
    source?.tree !== undefined &&
    (isDerived || source.buildCommand === undefined) &&
    NOT_BUILT.test(startFailure)
  if (!lacksBuild(base) || !lacksBuild(candidate)) return
  const cause = isDerived ? 'after the derived build' : 'and no build is known'
  throw new UserError(`neither side starts, ${cause}: ${base.startFailure}`, {
    suggestion:
      "Give the command that builds the program, such as --build 'make', or set build in the adapter.",
  })
}
