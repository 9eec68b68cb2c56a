/**
 * Builds a commit of a user's project in a view of their folder, or else in a plain checkout. Its build may read anything on the
 * machine, so no later command reuses it. In a view, the build tool decides which of the author's outputs it reuses.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, lstatSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE, type ExecutedFile } from '../../../analysis/records/executed.ts'
import { removeUnlessUsed, useEntry } from '../../machine/files/cache-use.ts'
import { bypassTo, writeInView } from '../../machine/files/layer.ts'
import { isRegular, isWithin, readText } from '../../machine/files/read.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { refuse } from '../../machine/option.ts'
import { foldersAbove } from '../../machine/tool-folders.ts'
import { NoViewError } from '../../machine/views/open-view.ts'
import { viewAround } from '../../machine/views/view.ts'
import { buildScript } from '../../subjects/checked-build.ts'
import { digestOf, type Fingerprint } from '../../subjects/fingerprint.ts'
import { implementationNamed, isBuiltInName } from '../../subjects/registry.ts'
import { cacheFolder, foldersOfBuild, listBuilds } from './build-cache.ts'
import {
  type BuildOptions,
  type BuildSteps,
  type BuiltCheckout,
  buildCheckout,
  UnmeasurableError,
  whileLocked,
} from './build-checkout.ts'
import { mapPerCommand } from './command-scope.ts'
import { type Listing, listCommit } from './commit-files.ts'
import { watchReads } from './file-reads.ts'
import { filesAddedSince, guardedFiles } from './hidden-files.ts'
import { chooseLocks, type Locks, readTexts } from './lock-files.ts'
import { findMemberFiles } from './member-files.ts'
import { describeRevision, type Revision, WORKING_TREE } from './revision.ts'
import { openSideView, variablesInView } from './side-view.ts'
import { namesRepository, viewObstacle } from './view-obstacle.ts'

export type Project = {
  readonly repository: string
  readonly subfolder: string
  readonly start: string
  /** `--build`. Without it, a commit is built as its own adapter says, or else with `currentBuild`, that of today's adapter. */
  readonly build: string | undefined
  readonly currentBuild: string | undefined
  /** `currentBuild` is not the author's word, but follows from `start`. */
  readonly isDerived?: boolean
  /** The build asks whether to turn its checks on, and the command wants them. */
  readonly wantsChecks: boolean
}

export type BuiltProject = BuiltCheckout & {
  readonly commit: Listing
  /** The files that the commit lacks, and got from the working tree. */
  readonly supplied: Fingerprint
  /** The build read none of the commit's source code, so its output comes from elsewhere. */
  readonly readsNoSource: boolean
}

export type ProjectOptions = BuildOptions & {
  /** The commit that this one will be compared with. */
  readonly other?: Revision | undefined
  /** The members run on other hosts, which have no view. */
  readonly isRemote?: boolean | undefined
}

/** What the sides of a project have in common, so that they differ only by their commits. */
type Family = {
  /** Why they get no view. */
  obstacle?: string | undefined
  fetchesAllSubmodules?: boolean
  first?: { readonly tree: string; readonly commit: Listing }
  /** Files of the author's that a build must not take for its own output. */
  readonly hidden: Set<string>
  /** Those of them that may be settings instead. A side gets them after its build, unless that has written them. */
  readonly lent: Set<string>
}

type Site = Project &
  ProjectOptions & {
    readonly revision: Revision
    readonly commit: Listing
    readonly cache: string
    readonly locks: Locks
  }

const ATTEMPTS_MAX = 4
/** An absolute path after `cd` or `make -C`. */
const ENTERED = /(?:\bcd |\s-C ?)(?:"(\/[^"]*)"|'(\/[^']*)'|(\/[^\s;&|]*))/g
/** A compiler's error at a line of source, as C, Go, Java, Rust and TypeScript print it. */
const SOURCE_ERROR =
  /\.(?:(?:[ch]|cc|[ch]pp):\d+:\d+: error|(?:go|rs):\d+:\d+|java:\[?\d+|ts\(\d+,)/

const builds = mapPerCommand<Promise<BuiltProject>>()
const families = mapPerCommand<Family>()

/** A command builds each commit once, also if that fails. Throws `UnmeasurableError` if the commit cannot be built. */
export function buildProject(
  project: Project,
  revision: Revision,
  building: ProjectOptions,
): Promise<BuiltProject> {
  const key = keyOf(project, revision.checkout)
  const built =
    builds.get(key) ??
    whileLocked(project.repository, building, () => buildAnew(project, revision, building))
  builds.set(key, built)
  built.catch((error: unknown) => error instanceof UnmeasurableError || builds.delete(key))
  return built
}

/** Makes the next request build the commit again. From now on, all sides lack the author's `outputs`. */
export function forgetBuild(
  project: Project,
  revision: Revision,
  outputs: readonly ExecutedFile[],
): void {
  builds.delete(keyOf(project, revision.checkout))
  const family = families.get(keyOf(project))
  for (const { path, origin } of outputs) {
    family?.hidden.add(path)
    if (origin === 'source') family?.lent.add(path)
  }
}

function keyOf(project: Project, checkout?: string): string {
  return digestOf([project, checkout])
}

async function buildAnew(
  project: Project,
  revision: Revision,
  building: ProjectOptions,
): Promise<BuiltProject> {
  const { repository, subfolder, start } = project
  const build = project.build ?? project.currentBuild
  const commit = await listCommit(repository, revision.checkout)
  const other = building.other && (await listCommit(repository, building.other.checkout))
  const cache = await realpath(building.cache ?? cacheFolder())
  await removeEarlierBuilds(cache, repository)
  const family: Family = families.get(keyOf(project)) ?? {
    obstacle: building.isRemote
      ? 'the members run on other hosts'
      : viewObstacle({ ...project, cache }, build),
    hidden: new Set(guardedFiles(build ?? '', repository, subfolder)),
    lent: new Set(),
  }
  families.set(keyOf(project), family)
  const others = [other ?? [], family.first?.commit ?? []].flat()
  const locks = await chooseLocks(repository, commit, others, family.first?.tree)
  const site = { ...project, ...building, revision, commit, cache, locks }
  if (family.first !== undefined) return await buildUndisturbed(site, family)
  const built = await buildFirst(site, family)
  family.first = { tree: built.tree, commit }
  if (family.obstacle !== undefined && !isBuiltInName(start)) {
    building.observer.note(
      `Each side is a plain checkout without the files that git ignores, and not a view of your folder, because ${family.obstacle}.`,
    )
  }
  return built
}

/** No command reuses them. The name of a project's build has more than the commit. */
async function removeEarlierBuilds(cache: string, repository: string): Promise<void> {
  for (const { folder, mark } of await listBuilds(cache)) {
    if (mark.repository === repository && basename(folder) !== mark.checkout)
      await removeUnlessUsed(folder).catch(() => false)
  }
}

/**
 * Some builds need a clean folder, a launcher with privileges, or a submodule that the author has not initialized. No message
 * proves that, so a failure of the first side is followed by such an attempt. If that fails too, the first error stands.
 */
async function buildFirst(site: Site, family: Family): Promise<BuiltProject> {
  try {
    return await buildUndisturbed(site, family)
  } catch (error) {
    if (!(error instanceof UnmeasurableError)) throw error
    const mayBeView = family.obstacle === undefined && !SOURCE_ERROR.test(error.message)
    if (!mayBeView && !site.commit.entries.some(({ isSubmodule }) => isSubmodule)) throw error
    if (namesRepository(site, site.build ?? site.currentBuild)) throw error
    site.observer.note(`${describeRevision(site.revision)} did not build. Trying a fresh clone.`)
    const obstacle = family.obstacle ?? 'the build failed there'
    const asClone = { obstacle, fetchesAllSubmodules: true }
    const built = await buildOnce(site, { ...family, ...asClone }).catch((second: unknown) => {
      throw second instanceof UnmeasurableError ? error : second
    })
    Object.assign(family, asClone)
    return built
  }
}

/** The author may edit and build meanwhile. What they have added is then hidden from another attempt. */
async function buildUndisturbed(site: Site, family: Family): Promise<BuiltProject> {
  const { repository, commit, observer, revision } = site
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const { hidden, ...built } = await buildOnce(site, family)
    if (hidden === undefined) return built
    const isVisible = (path: string): boolean =>
      ![path, ...foldersAbove(path)].some((one) => hidden.has(one))
    const added = await filesAddedSince(built.checkedOutAtMs, repository, built.tree, commit.ids)
    const seen = added.filter(isVisible)
    if (seen.length === 0) return built
    observer.note(`${shortList(seen)} changed in your folder during the build, so it is repeated.`)
    for (const path of seen) family.hidden.add(path)
    await removeFolder(built.folder)
  }
  throw new UnmeasurableError(`your folder kept changing while ${revision.name} was built`, {
    suggestion: 'Let your own build finish, and try again.',
  })
}

/** `hidden` is set if there is a view. */
async function buildOnce(
  site: Site,
  family: Family,
): Promise<BuiltProject & { readonly hidden: ReadonlySet<string> | undefined }> {
  const { repository, subfolder, start, revision, commit, locks } = site
  const build = site.build ?? site.currentBuild
  const { sources, scripts } = await findMemberFiles({ ...site, build }, commit)
  // Each build gets a path that none has had. Go's own cache does not see a changed C header, and would restore old output at an old path.
  const folders = foldersOfBuild(
    site.cache,
    `${revision.checkout}-${randomBytes(6).toString('hex')}`,
  )
  await useEntry(folders.folder)
  const { tree } = folders
  const wantsView = family.obstacle === undefined && !isBuiltInName(start)
  let hidden: ReadonlySet<string> | undefined
  let readsNoSource = false
  const given = { ...sources, ...locks.ofWorkingTree }
  const make = async (steps: BuildSteps): Promise<string> => {
    const folder = join(tree, subfolder)
    if (!existsSync(folder)) throw new UnmeasurableError(`${steps.name} has no folder ${subfolder}`)
    for (const [path, text] of Object.entries({ ...locks.texts, ...sources }))
      await supply(tree, path, text)
    try {
      if (wantsView) hidden = await openSideView({ ...site, ...family, tree }, steps)
    } catch (error) {
      if (!(error instanceof NoViewError)) throw error
      family.obstacle = `none can be mounted here (${error.message})`
    }
    const command = site.build ?? buildCommandIn(folder, start) ?? site.currentBuild
    if (hidden === undefined) refuseToEnter(repository, command ?? '', family.obstacle)
    if (command !== undefined) readsNoSource = await runBuild(command, steps, site, tree)
    for (const [path, text] of Object.entries({
      ...scripts,
      ...readTexts(repository, [...family.lent]),
    })) {
      if (isRegular(join(tree, path))) continue
      await supply(tree, path, text)
      given[path] = text
    }
    return ''
  }
  const borrowing = {
    ...(wantsView && { reach: await bypassTo(repository, tree) }),
    skipsUnused: !family.fetchesAllSubmodules,
  }
  const recipe = { folders, node: 'user', other: site.other, borrowing, make } as const
  const built = await buildCheckout(repository, revision, recipe, site)

  const paths = Object.keys(given)
  if (paths.length > 0 && revision.name !== WORKING_TREE) {
    site.observer.note(
      `${describeRevision(revision)} lacks ${shortList(paths)}, so it gets ${paths.length === 1 ? 'that file' : 'those files'} from the working tree.`,
    )
  }
  const digests = Object.entries(given).map(([path, text]) => [path, digestOf(text)])
  return { ...built, commit, readsNoSource, supplied: Object.fromEntries(digests), hidden }
}

/** Without a view, a build that changes to the author's folder would replace their files. */
function refuseToEnter(repository: string, command: string, obstacle: string | undefined): void {
  const folders = [...command.matchAll(ENTERED)].map(([, ...paths]) => paths.join(''))
  if (!folders.some((folder) => isWithin(repository, folder))) return
  refuse(
    `the build would run in ${repository} itself, which gets no view, because ${obstacle}`,
    'Use a relative path in the build. It starts in the checkout of each commit.',
  )
}

/** Returns whether the build read none of the checkout's source code. */
async function runBuild(
  command: string,
  steps: BuildSteps,
  site: Site,
  tree: string,
): Promise<boolean> {
  // `npm ci` refuses a lock file that was written for another manifest.
  const hasOtherLock = join(site.subfolder, 'package-lock.json') in site.locks.texts
  const adapted = hasOtherLock ? command.replace(/\bnpm ci\b/, 'npm install') : command
  const listReads = await watchReads(tree, `${tree}.git/HEAD`)
  // This read shows whether the file system records reads.
  await readText(`${tree}.git/HEAD`)
  const variables = viewAround(tree) && variablesInView(site.commit.ids)
  const step = { doing: `building ${steps.name}`, variables }
  await steps.run(
    step,
    'sh',
    ['-c', buildScript(adapted, site.wantsChecks)],
    join(tree, site.subfolder),
  )
  const reads = await listReads()
  return reads.length > 0 && !reads.some((path) => CODE_FILE.test(path))
}

async function supply(tree: string, path: string, text: string): Promise<void> {
  // A committed link may lead out of the checkout.
  for (let part = path; part !== '.'; part = dirname(part))
    if (lstatSync(join(tree, part), { throwIfNoEntry: false })?.isSymbolicLink()) return
  await writeInView(join(tree, path), text)
}

function buildCommandIn(checkout: string, start: string): string | undefined {
  try {
    return implementationNamed(start, checkout)?.buildCommand
  } catch {
    // The adapter may import something that the build installs. Any other error is reported when it is opened.
    return undefined
  }
}
