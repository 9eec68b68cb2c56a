/**
 * Builds a commit of a user's project in a view of their folder, or else in a plain checkout. Its build may read anything on the
 * machine, so no later command reuses it.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE, COMPILED } from '../../../analysis/records/executed.ts'
import { removeUnlessUsed, useEntry } from '../../machine/files/cache-use.ts'
import { readOnlyPaths, writeInLayer } from '../../machine/files/layer.ts'
import { isRegular, readText } from '../../machine/files/read.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { NoViewError } from '../../machine/views/open-view.ts'
import { hasReplacedFiles, viewAround } from '../../machine/views/view.ts'
import { buildScript } from '../../subjects/checked-build.ts'
import { digestOf, type Fingerprint } from '../../subjects/fingerprint.ts'
import { implementationNamed, isBuiltInName } from '../../subjects/registry.ts'
import { readManifest } from '../libraries/checkout.ts'
import { withoutDefaultsOf } from '../project/cmake-options.ts'
import { scriptsNamedIn } from '../project/start-script.ts'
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
import { differingPaths, isMemberSource, type Listing, listCommit } from './commit-files.ts'
import { watchReads } from './file-reads.ts'
import { type IgnoredFiles, takeIgnoredFiles } from './ignored-files.ts'
import { chooseLocks, type Locks } from './lock-files.ts'
import { findMemberFiles } from './member-files.ts'
import { describeRevision, type Revision, WORKING_TREE } from './revision.ts'
import {
  giveFiles,
  giveUnbuiltFiles,
  isFree,
  leadsOut,
  openSideView,
  targetsBuiltSince,
  variablesInView,
} from './side-view.ts'
import {
  placesOfBuild,
  refuseToWriteOutside,
  UnprotectedError,
  viewObstacle,
} from './view-obstacle.ts'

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
  /** The author's ignored files of which it has copies, and those that its view shows. */
  readonly given: Pick<IgnoredFiles, 'settings' | 'code'>
  readonly shown: readonly string[]
  /** The author's ignored data that it lacks, because it has no view, or because that is in an output folder. */
  readonly lacking: readonly string[]
  /** The files of the checkout that its build has read. Undefined if the file system does not record that. */
  readonly reads: ReadonlySet<string> | undefined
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
  readonly ignored: IgnoredFiles
  /** Those of them that no side gets before its build. */
  readonly withheld: ReadonlySet<string>
  /** A build has failed without the ignored code. */
  needsCode?: boolean
  /** A build has replaced or deleted a file outside the project, which it must not repeat without a view. */
  isHarmful?: boolean
}

type Site = Project &
  ProjectOptions & {
    readonly revision: Revision
    readonly commit: Listing
    readonly cache: string
    readonly locks: Locks
    /** The sides differ only in the source code of compiled languages, from which no other code is made. */
    readonly differsInSourceOnly: boolean
  }

const FAILED = 'the build failed there'
/** As in `test -e FILE || …` and `if [ ! -f FILE ]`. */
const GUARD = /(?:test|\[) (?:! -[efsx] "?([\w./-]+)|-[efsx] "?([\w./-]+)"?(?: \]+)? *\|\|)/g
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

/** Makes the next request build the commit again. */
export function forgetBuild(project: Project, revision: Revision): void {
  builds.delete(keyOf(project, revision.checkout))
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
    ignored: await takeIgnoredFiles(repository),
    withheld: new Set(guardedFiles(build ?? '', repository, subfolder)),
  }
  families.set(keyOf(project), family)
  const others = [other ?? [], family.first?.commit ?? []].flat()
  const locks = await chooseLocks(repository, commit, others, family.first?.tree)
  const differsInSourceOnly =
    other !== undefined &&
    differingPaths(commit.ids, other.ids).every((path) => COMPILED.test(path))
  const site = { ...project, ...building, revision, commit, cache, locks, differsInSourceOnly }
  const built = await buildWithRemedies(site, family)
  if (family.first === undefined && family.obstacle !== undefined && !isBuiltInName(start)) {
    building.observer.note(
      `Each side is a plain checkout, and not a view of your folder, because ${family.obstacle}.`,
    )
  }
  family.first ??= { tree: built.tree, commit }
  return built
}

/** The files that a build, or a shell script that it names, makes only if they are missing. The author's would be kept. */
function guardedFiles(build: string, repository: string, subfolder: string): string[] {
  const text = [build, ...scriptsNamedIn(build, join(repository, subfolder))].join('\n')
  return [...text.matchAll(GUARD)]
    .map(([, negated, plain]) => join(subfolder, negated ?? plain ?? ''))
    .filter((path) => isRegular(join(repository, path)))
}

/** No command reuses them. The name of a project's build has more than the commit. */
async function removeEarlierBuilds(cache: string, repository: string): Promise<void> {
  for (const { folder, mark } of await listBuilds(cache)) {
    if (mark.repository === repository && basename(folder) !== mark.checkout)
      await removeUnlessUsed(folder).catch(() => false)
  }
}

/** No message proves why a build has failed, so each remedy that may apply is tried. The later sides keep those that help. */
async function buildWithRemedies(site: Site, family: Family): Promise<BuiltProject> {
  const { ignored, first } = family
  const trial = { ...family }
  const hasLateCode = ignored.code.some((path) => !isGivenFirst(site, path))
  const hasSubmodules = site.commit.entries.some(({ isSubmodule }) => isSubmodule)
  /** Changes `trial`, and says how. */
  const remedyFor = ({ message }: Error): string | undefined => {
    // A build cannot remove the folders that its view shows, because they are mounts.
    if (/\bE?BUSY\b/i.test(message) && trial.withheld === family.withheld) {
      trial.withheld = new Set([...family.withheld, ...ignored.packages, ...ignored.cargoTargets])
      return 'without your installed packages'
    }
    if (hasLateCode && !trial.needsCode) {
      trial.needsCode = true
      return `with your ${shortList(ignored.code)}, which git ignores`
    }
    if (first !== undefined) return undefined
    if (hasSubmodules && !trial.fetchesAllSubmodules) {
      trial.fetchesAllSubmodules = true
      return 'with all submodules'
    }
    if (trial.obstacle !== undefined || trial.isHarmful || SOURCE_ERROR.test(message))
      return undefined
    // A launcher with privileges, such as a snap's, does not work in a view.
    trial.obstacle = FAILED
    return 'a plain checkout'
  }
  let failure: UnmeasurableError | undefined
  for (;;) {
    try {
      const built = await buildUndisturbed(site, trial)
      Object.assign(family, trial)
      return built
    } catch (error) {
      const isOfBuild = error instanceof UnmeasurableError
      // The error in the view is the one that the author can act on.
      if (failure && trial.obstacle === FAILED && (isOfBuild || error instanceof UnprotectedError))
        throw failure
      const remedy = isOfBuild && remedyFor(error)
      if (!remedy) throw error
      failure = error
      site.observer.note(`${describeRevision(site.revision)} did not build. Trying ${remedy}.`)
    }
  }
}

/** A build that finds its output may keep it, so the author's code comes after the build, unless it cannot be out of date. */
function isGivenFirst({ differsInSourceOnly }: Site, path: string): boolean {
  return differsInSourceOnly && COMPILED.test(path)
}

async function buildUndisturbed(site: Site, family: Family): Promise<BuiltProject> {
  const built = await buildOnce(site, family)
  const targets = family.ignored.cargoTargets.filter((path) => built.shown.includes(path))
  const changed = await targetsBuiltSince(built.checkedOutAtMs, site.repository, targets)
  if (changed.length === 0) return built
  site.observer.note(`You have built in ${shortList(changed)} meanwhile, so the build is repeated.`)
  await removeFolder(built.folder)
  return await buildOnce(site, { ...family, withheld: new Set([...family.withheld, ...changed]) })
}

async function buildOnce(site: Site, family: Family): Promise<BuiltProject> {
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
  const { ignored } = family
  const beganAtMs = Date.now()
  const side = () => ({ ...site, ...family, tree })
  const supplied = { ...sources, ...locks.ofWorkingTree }
  const given = { settings: [] as string[], code: [] as string[] }
  let shown: string[] = []
  let reads: ReadonlySet<string> | undefined = new Set()
  const make = async (steps: BuildSteps): Promise<string> => {
    const folder = join(tree, subfolder)
    if (!existsSync(folder)) throw new UnmeasurableError(`${steps.name} has no folder ${subfolder}`)
    for (const [path, text] of Object.entries({ ...locks.texts, ...sources }))
      if (isFree(tree, path)) await writeInLayer(join(tree, path), text)
    try {
      if (wantsView)
        shown = await openSideView(side(), await placesOfBuild(side(), build ?? ''), steps)
    } catch (error) {
      if (!(error instanceof NoViewError)) throw error
      family.obstacle = `none can be mounted here (${error.message})`
    }
    given.settings = giveFiles(side(), ignored.settings)
    const first = ignored.code.filter((path) => family.needsCode || isGivenFirst(site, path))
    given.code = giveFiles(side(), first)
    const command =
      site.build ?? buildCommandIn(folder, start) ?? (await currentBuildOf(site, family))
    if (command !== undefined && !viewAround(tree)) refuseToWriteOutside(side(), command)
    try {
      if (command !== undefined) reads = await runBuild(command, steps, site, tree)
    } catch (error) {
      family.isHarmful ||= hasReplacedFiles(tree)
      throw error
    }
    given.code.push(...(await giveUnbuiltFiles(side(), beganAtMs)))
    for (const [path, text] of Object.entries(scripts).filter(([one]) => isFree(tree, one))) {
      await writeInLayer(join(tree, path), text)
      supplied[path] = text
    }
    return ''
  }
  const borrowing = {
    ...(wantsView && { reach: await readOnlyPaths(repository, tree) }),
    skipsUnused: !family.fetchesAllSubmodules,
  }
  const recipe = { folders, node: 'user', other: site.other, borrowing, make } as const
  const built = await buildCheckout(repository, revision, recipe, site)

  const paths = Object.keys(supplied)
  if (paths.length > 0 && revision.name !== WORKING_TREE) {
    site.observer.note(
      `${describeRevision(revision)} lacks ${shortList(paths)}, so it gets ${paths.length === 1 ? 'that file' : 'those files'} from the working tree.`,
    )
  }
  const digests = Object.entries(supplied).map(([path, text]) => [path, digestOf(text)])
  const links = ignored.settings.filter((path) => leadsOut(ignored.copies, path))
  const unbuilt = missingSettings(tree, commit, ignored)
  // Every build that runs has one read, which is ours.
  const readsNoSource =
    Boolean(reads?.size) && ![...(reads ?? [])].some((one) => CODE_FILE.test(one))
  return {
    ...built,
    ...{ commit, given, shown, reads, readsNoSource },
    lacking: [...unbuilt, ...(viewAround(tree) ? [] : [...ignored.largeData, ...links])],
    supplied: Object.fromEntries(digests),
  }
}

/** Only the whole name counts, because code often quotes words such as `target` and `out`. */
function missingSettings(tree: string, { ids }: Listing, { amongOutput }: IgnoredFiles): string[] {
  const sources = [...ids.keys()].filter(isMemberSource)
  return amongOutput.filter(
    (path) =>
      isFree(tree, path) && sources.some((one) => readManifest(tree, one).includes(basename(path))),
  )
}

/** Returns the files of the checkout that the build has read, if that is known. */
async function runBuild(
  command: string,
  steps: BuildSteps,
  site: Site,
  tree: string,
): Promise<ReadonlySet<string> | undefined> {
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
  return reads.length === 0 ? undefined : new Set(reads.map((path) => relative(tree, path)))
}

/** A derived build has the options of the author's build folder, of which some may only be the defaults of another commit. */
async function currentBuildOf(site: Site, { first }: Family): Promise<string | undefined> {
  const { currentBuild, isDerived, repository, other } = site
  if (currentBuild === undefined || !isDerived) return currentBuild
  const others = [other ? await listCommit(repository, other.checkout) : [], first?.commit ?? []]
  return await withoutDefaultsOf(currentBuild, [site.commit, ...others.flat()])
}

function buildCommandIn(checkout: string, start: string): string | undefined {
  try {
    return implementationNamed(start, checkout)?.buildCommand
  } catch {
    // The adapter may import something that the build installs. Any other error is reported when it is opened.
    return undefined
  }
}
