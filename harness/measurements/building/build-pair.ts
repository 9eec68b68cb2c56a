/**
 * Builds a base and its candidate, so that they differ only by their commits. The candidate of a project starts as soon as the base
 * has their dependencies. If there is any sign that the two builds disturbed each other, they are repeated in turn.
 */
import { relatePrograms } from '../../../analysis/metrics/program-relation.ts'
import { UserError } from '../../machine/errors.ts'
import { refuseOnWindows } from '../../machine/platform.ts'
import type { SettingsRequest } from '../../subjects/settings.ts'
import { SIDES, type SideName } from '../side-names.ts'
import { cacheFolder, hasCollided, rememberCollision } from './build-cache.ts'
import { type BuildOptions, UnmeasurableError, whileLocked } from './build-checkout.ts'
import {
  type BuiltProject,
  buildProject,
  forgetBuild,
  isBuilt,
  type Project,
} from './build-project.ts'
import { failsByItself, onlyCompiles, sharedOutput } from './collisions.ts'
import { areIdentical } from './identical-builds.ts'
import { describeRevision, type Revision, restoreSnapshot } from './revision.ts'
import { type Build, buildSide, projectAt, refuseOverwritten, type SideOptions } from './side.ts'

type PairOptions = SideOptions & {
  /** The runs start their first member as it is started after a build: on this machine, and without peers. */
  readonly startsAlone: boolean
}

type Revisions = Readonly<Record<SideName, Revision>>
type Builds = Record<SideName, Build>
type Pair = BuildOptions & {
  readonly cache: string
  readonly project: Project
  readonly revisions: Revisions
}

/** Once the base has let the whole deadline pass, nothing can be timed. The candidate only has to show whether it fixes that. */
const SECOND_DEADLINE_MS = 10_000
/** How shells, Java, Node and Python say that a program's files are missing. */
const NOT_BUILT =
  /: not found|No such file|Could not find or load main|ClassNotFound|Unable to access jarfile|Cannot find (?:module|package)|No module named/

export async function buildPair(
  folder: string,
  revisions: Revisions,
  options: PairOptions,
  settings: SettingsRequest | undefined,
): Promise<Builds> {
  const areCommits = SIDES.every((side) => revisions[side].commit !== null)
  const project = areCommits ? await projectAt(folder, options.project, settings) : undefined
  const { signal, observer, cache = cacheFolder() } = options
  const pair = project && { signal, observer, cache, project, revisions }
  /** Builds each side unless this command has already, and starts one of its members. */
  const openInTurn = async (): Promise<Builds> => {
    const isCommit = revisions.candidate.commit !== null
    const ofBase = isCommit ? { ...options, candidate: revisions.candidate } : options
    const base = await buildSide(folder, revisions.base, ofBase, settings)
    const isBaseMute = options.startsAlone && base.neverReady !== undefined
    const ofCandidate = isBaseMute ? { ...options, readyDeadlineMs: SECOND_DEADLINE_MS } : options
    return { base, candidate: await buildSide(folder, revisions.candidate, ofCandidate, settings) }
  }
  const wereAtOnce = pair !== undefined && (await buildAtOnce(pair))
  let builds = await openInTurn()
  if (wereAtOnce && (await forgetMixed(pair, builds))) builds = await openInTurn()
  if (options.startsAlone) refuseWithoutStart(builds)
  await refuseOverwritten([builds.base, builds.candidate])
  return builds
}

/** Returns whether both sides were built at the same time. Otherwise `openInTurn` builds what is missing. */
async function buildAtOnce(pair: Pair): Promise<boolean> {
  const { project, revisions, cache } = pair
  const isNeeded = SIDES.every((side) => !isBuilt(project, revisions[side]))
  const areSame = revisions.base.checkout === revisions.candidate.checkout
  if (!isNeeded || areSame || hasCollided(cache, nameOf(project))) return false
  refuseOnWindows('building a commit')
  for (const side of SIDES) await restoreSnapshot(project.repository, revisions[side])
  return await whileLocked(project.repository, pair, () => buildBoth({ ...pair, isLocked: true }))
}

async function buildBoth(pair: Pair): Promise<boolean> {
  const { project, revisions } = pair
  const { base, candidate } = revisions
  let second: Promise<BuiltProject> | undefined
  const onShareable = (): void => {
    second = buildProject(project, candidate, pair)
  }
  const first = buildProject(project, base, { ...pair, candidate, onShareable })
  const [{ status }] = await Promise.allSettled([first])
  if (second === undefined) return await first.then(() => false)
  try {
    await Promise.allSettled([second])
    const path = sharedOutput(await first, await second)
    if (path !== undefined) await forgetCollided(pair, path)
    return path === undefined
  } catch (error) {
    const command = project.build ?? project.currentBuild
    if (!(error instanceof UnmeasurableError) || failsByItself(command, error.message)) throw error
    const failed = status === 'rejected' ? base : candidate
    pair.observer.note(`${describeRevision(failed)} did not build. Trying it alone.`)
    forgetBuild(project, failed)
    await buildProject(project, failed, pair)
    // So they did collide, and the other may have some of this side's output.
    await forgetCollided(pair)
    return false
  }
}

/** Only the members show that a build has installed their program, or that both sides got one program from different code. */
async function forgetMixed(pair: Pair, builds: Builds): Promise<boolean> {
  const { base, candidate } = builds
  const installed = base.installed ?? candidate.installed
  if (installed !== undefined) {
    await forgetCollided(pair, installed)
    return true
  }
  const isSuspect =
    !onlyCompiles(candidate.source?.buildCommand) &&
    candidate.executed?.files.some(({ origin, isCode }) => origin === 'built' && isCode) &&
    base.executed?.compiled !== candidate.executed.compiled &&
    relatePrograms(base.executed, candidate.executed).programs === 'identical' &&
    !(await areIdentical(builds))
  if (!isSuspect) return false
  pair.observer.note('Different code gave the same program, so the builds are repeated in turn.')
  for (const side of SIDES) forgetBuild(pair.project, pair.revisions[side])
  return true
}

async function forgetCollided(
  { project, revisions, observer, cache }: Pair,
  path?: string,
): Promise<void> {
  const cause = path ? `Both builds use ${path}, which has changed` : 'The two builds collide'
  observer.note(`${cause}, so they are repeated in turn.`)
  for (const side of SIDES) forgetBuild(project, revisions[side])
  await rememberCollision(cache, nameOf(project))
}

function nameOf({ repository, build, currentBuild }: Project): string {
  return `${repository} ${build ?? currentBuild}`
}

/** A cluster starts its other members when the first is ready, so every run would fail in the same way. */
function refuseWithoutStart({ base, candidate }: Builds): void {
  if (base.neverReady !== undefined && candidate.neverReady !== undefined) {
    const { message, suggestion } = base.neverReady
    throw new UserError(`no member of either side became ready: ${message}`, { suggestion })
  }
  const lacksBuild = ({ source, startFailure = '' }: Build): boolean =>
    source?.tree !== undefined && source.buildCommand === undefined && NOT_BUILT.test(startFailure)
  if (!lacksBuild(base) || !lacksBuild(candidate)) return
  throw new UserError(`neither side starts, and no build is known: ${base.startFailure}`, {
    suggestion:
      "Each commit runs in a fresh checkout. Give the command that builds it there, such as --build 'make', or set build in the adapter.",
  })
}
