/**
 * Builds a commit of a user's project in a view of their folder, or else in a plain checkout. Its build may read anything on the
 * machine, so no later command reuses it.
 */
import { existsSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE, COMPILED } from '../../../analysis/records/executed.ts'
import { confine, isUnconfined } from '../../machine/confinement/confine.ts'
import { WRITABLE_VARIABLE } from '../../machine/confinement/confinement.ts'
import { UserError } from '../../machine/errors.ts'
import { removeAbandonedSides } from '../../machine/files/abandoned-sides.ts'
import { leadsOut, readOnlyPaths, writeInLayer } from '../../machine/files/layer.ts'
import { isRegular, isWithin, realPath } from '../../machine/files/read.ts'
import { sideFolder } from '../../machine/files/side-folders.ts'
import { temporaryDirectory } from '../../machine/files/user-cache.ts'
import { viewAround } from '../../machine/views/view.ts'
import { buildScript } from '../../subjects/checked-build.ts'
import { digestOf, type Fingerprint } from '../../subjects/fingerprint.ts'
import { implementationNamed, isBuiltInName } from '../../subjects/registry.ts'
import { readManifest } from '../libraries/checkout.ts'
import { withoutDefaultsOf } from '../project/cmake-options.ts'
import { scriptsNamedIn } from '../project/start-script.ts'
import { cacheFolder } from './build-cache.ts'
import {
  type BuildOptions,
  type BuildSteps,
  type BuiltCheckout,
  buildCheckout,
  UnmeasurableError,
  whileLocked,
} from './build-checkout.ts'
import { mapPerCommand, untilCommandEnds } from './command-scope.ts'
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
  linkPackages,
  prepareView,
  targetsBuiltSince,
  variablesInView,
} from './side-view.ts'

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
  /** The author's folders of installed packages. */
  readonly packages: readonly string[]
  /** The author's ignored data that it lacks, because it has no view, or because that is in an output folder. */
  readonly lacking: readonly string[]
  /** The files of the checkout that its build has read. Undefined if the file system does not record that. */
  readonly reads: ReadonlySet<string> | undefined
  /** It has a build command. */
  readonly hasBuilt: boolean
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
  withheld: ReadonlySet<string>
  /** A build has failed without the ignored code. */
  needsCode?: boolean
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

/** As in `test -e FILE || …` and `if [ ! -f FILE ]`. */
const GUARD = /(?:test|\[) (?:! -[efsx] "?([\w./-]+)|-[efsx] "?([\w./-]+)"?(?: \]+)? *\|\|)/g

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
  await removeAbandonedSides(cache)
  const family: Family = families.get(keyOf(project)) ?? {
    obstacle: viewObstacle(repository, cache, building),
    ignored: await takeIgnoredFiles(
      repository,
      untilCommandEnds(await sideFolder(cache, revision.checkout)).path,
    ),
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

/** Why the project gets plain checkouts, as a clause. */
function viewObstacle(
  repository: string,
  cache: string,
  options: ProjectOptions,
): string | undefined {
  if (isUnconfined()) return `${WRITABLE_VARIABLE} lets it change any file`
  if (options.isRemote) return 'the members run on other hosts'
  if (process.platform !== 'linux') return 'that needs Linux'
  if (isWithin(repository, cache)) return 'the cache is inside it'
  return isWithin(repository, realPath(temporaryDirectory())) ? 'TMPDIR is inside it' : undefined
}

/** The files that a build, or a shell script that it names, makes only if they are missing. The author's would be kept. */
function guardedFiles(build: string, repository: string, subfolder: string): string[] {
  const text = [build, ...scriptsNamedIn(build, join(repository, subfolder))].join('\n')
  return [...text.matchAll(GUARD)]
    .map(([, negated, plain]) => join(subfolder, negated ?? plain ?? ''))
    .filter((path) => isRegular(join(repository, path)))
}

/** No message proves why a build has failed, so each remedy that may apply is tried. None takes protection away. The later sides keep those that help. */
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
    if (first !== undefined || !hasSubmodules || trial.fetchesAllSubmodules) return undefined
    trial.fetchesAllSubmodules = true
    return 'with all submodules'
  }
  for (;;) {
    try {
      const built = await buildUndisturbed(site, trial)
      Object.assign(family, trial)
      return built
    } catch (error) {
      const remedy = error instanceof UnmeasurableError && remedyFor(error)
      if (!remedy) throw error
      site.observer.note(`${describeRevision(site.revision)} did not build. Trying ${remedy}.`)
    }
  }
}

/** A build that finds its output may keep it, so the author's code comes after the build, unless it cannot be out of date. */
function isGivenFirst({ differsInSourceOnly }: Site, path: string): boolean {
  return differsInSourceOnly && COMPILED.test(path)
}

async function buildUndisturbed(site: Site, family: Family): Promise<BuiltProject> {
  for (const isRepeated of [false, true]) {
    const built = await buildOnce(site, family)
    const shown = family.ignored.cargoTargets.filter((path) => built.shown.includes(path))
    const targets = shown.map((path) => join(site.repository, path))
    const changed = await targetsBuiltSince(built.checkedOutAtMs, built.tree, targets)
    if (changed.length === 0) return built
    if (isRepeated) break
    site.observer.note(
      `You have built in ${shortList(changed)} meanwhile, so the build is repeated.`,
    )
    family.withheld = new Set([...family.withheld, ...shown])
  }
  throw new UserError('Cargo has twice built for you in the folder that a side was building in', {
    suggestion: 'Let your own build finish, and try again.',
  })
}

async function buildOnce(site: Site, family: Family): Promise<BuiltProject> {
  const { repository, subfolder, start, revision, commit, locks } = site
  const build = site.build ?? site.currentBuild
  const { sources, scripts } = await findMemberFiles({ ...site, build }, commit)
  const { folder: home, path } = untilCommandEnds(await sideFolder(site.cache, revision.checkout))
  const tree = join(path, 'tree')
  const wantsView = family.obstacle === undefined && !isBuiltInName(start)
  const { ignored } = family
  const beganAtMs = Date.now()
  const side = () => ({ ...site, ...family, tree })
  const supplied = { ...sources, ...locks.ofWorkingTree }
  const given = { settings: [] as string[], code: [] as string[] }
  let shown: string[] = []
  let reads = new Set<string>() as ReadonlySet<string> | undefined
  let hasBuilt = false
  const make = async (steps: BuildSteps): Promise<string> => {
    const folder = join(tree, subfolder)
    if (!existsSync(folder)) throw new UnmeasurableError(`${steps.name} has no folder ${subfolder}`)
    for (const [path, text] of Object.entries({ ...locks.texts, ...sources }))
      if (isFree(tree, path)) await writeInLayer(join(tree, path), text)
    const wanted = wantsView ? await prepareView(side(), steps) : undefined
    const files = [...commit.ids.keys(), ...Object.keys(sources)]
    const paths = wanted?.map((one) => join(repository, one))
    const { obstacle } = untilCommandEnds(await confine({ repository, tree, files, shown: paths }))
    if (obstacle !== undefined && family.first && viewAround(family.first.tree))
      throw new UserError(`${steps.name} gets no view, unlike the other side: ${obstacle}`)
    family.obstacle ??= obstacle
    if (viewAround(tree)) {
      shown = wanted ?? []
      await linkPackages(side())
    }
    given.settings = giveFiles(side(), ignored.settings)
    const first = ignored.code.filter((path) => family.needsCode || isGivenFirst(site, path))
    given.code = giveFiles(side(), first)
    const command =
      site.build ?? buildCommandIn(folder, start) ?? (await currentBuildOf(site, family))
    hasBuilt = command !== undefined
    if (command !== undefined) reads = await runBuild(command, steps, site, tree)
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
  const folders = { folder: home, tree }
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
  const readsNoSource = hasBuilt && reads?.values().some((one) => CODE_FILE.test(one)) === false
  return {
    ...built,
    ...{ commit, given, shown, reads, hasBuilt, readsNoSource },
    packages: ignored.packages,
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
  const listReads = await watchReads(tree)
  const variables = viewAround(tree) && variablesInView(site.commit.ids)
  const step = { doing: `building ${steps.name}`, variables }
  await steps.run(
    step,
    'sh',
    ['-c', buildScript(adapted, site.wantsChecks)],
    join(tree, site.subfolder),
  )
  const reads = await listReads()
  return reads && new Set(reads.map((path) => relative(tree, path)))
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
