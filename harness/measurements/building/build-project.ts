/**
 * Builds a commit of a user's project in a new checkout. Its build may read anything on the machine, so no later command reuses it.
 * Only dependencies are shared, and the later sides of a command get those of the first.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, lstatSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { runCommand } from '../../machine/command.ts'
import { removeUnlessUsed, useEntry } from '../../machine/files/cache-use.ts'
import { readText } from '../../machine/files/read.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { namesIn } from '../../machine/process-info.ts'
import { variablesOf } from '../../machine/variables.ts'
import { asksForChecks, buildScript } from '../../subjects/checked-build.ts'
import { digestOf, type Fingerprint } from '../../subjects/fingerprint.ts'
import { implementationNamed } from '../../subjects/registry.ts'
import { cacheFolder, foldersOfBuild, listBuilds } from './build-cache.ts'
import {
  type BuildOptions,
  type BuildSteps,
  type BuiltCheckout,
  buildCheckout,
  UnmeasurableError,
  whileLocked,
} from './build-checkout.ts'
import { hasAllDependencies } from './cargo-dependencies.ts'
import { type CargoCheckout, cargoLayout, offerCrates, takeCrates } from './cargo-donors.ts'
import { type Colliding, installsOutside } from './collisions.ts'
import { mapPerCommand } from './command-scope.ts'
import { listCommit } from './commit-files.ts'
import { watchReads } from './file-reads.ts'
import { chooseLocks, type Locks, type Texts } from './lock-files.ts'
import { findMemberFiles } from './member-files.ts'
import { installPackages } from './npm-packages.ts'
import { describeRevision, type Revision, WORKING_TREE } from './revision.ts'

export type Project = {
  readonly repository: string
  readonly subfolder: string
  readonly start: string
  /** `--build`. Without it, a commit is built as its own adapter says, or else with `currentBuild`, that of today's adapter. */
  readonly build: string | undefined
  readonly currentBuild: string | undefined
  readonly wantsChecks: boolean
}

export type BuiltProject = BuiltCheckout &
  Colliding & {
    /** The files that the commit lacks, and got from the working tree. */
    readonly supplied: Fingerprint
    /** The build read none of the commit's source code, so its output comes from elsewhere. */
    readonly readsNoSource: boolean
  }

export type ProjectOptions = BuildOptions & {
  /** For a base: the commit that it will be compared with. */
  readonly candidate?: Revision | undefined
  /** Called once another side can be built beside this one, without resolving or compiling its dependencies again. */
  readonly onShareable?: (() => void) | undefined
}

/** What a build is run with. `variables` is a digest of the environment. */
type Site = Project &
  ProjectOptions &
  CargoCheckout & { readonly variables: string; readonly locks: Locks }

/** These tools keep dependencies in caches of their own, which two builds at once would both fill. */
const WITH_OWN_CACHE = /(?:^|\/)(?:go\.mod|pom\.xml|build\.gradle(?:\.kts)?)$/
const POLL_MS = 100

const builds = mapPerCommand<Promise<BuiltProject>>()

/** A command builds each commit once, also if that fails. Throws `UnmeasurableError` if the commit cannot be built. */
export function buildProject(
  project: Project,
  revision: Revision,
  building: ProjectOptions,
): Promise<BuiltProject> {
  const key = keyOf(project, revision)
  const built =
    builds.get(key) ??
    whileLocked(project.repository, building, () => buildAnew(project, revision, building))
  builds.set(key, built)
  built.catch((error: unknown) => error instanceof UnmeasurableError || builds.delete(key))
  return built
}

export function isBuilt(project: Project, revision: Revision): boolean {
  return builds.has(keyOf(project, revision))
}

/** Makes the next request build the commit again. */
export function forgetBuild(project: Project, revision: Revision): void {
  builds.delete(keyOf(project, revision))
}

function keyOf(project: Project, { checkout }: Revision): string {
  return digestOf([{ ...project, wantsChecks: isChecked(project) }, checkout])
}

function isChecked({ wantsChecks, build, currentBuild }: Project): boolean {
  return wantsChecks && asksForChecks(build ?? currentBuild)
}

async function buildAnew(
  project: Project,
  revision: Revision,
  building: ProjectOptions,
): Promise<BuiltProject> {
  const { repository, subfolder, start, currentBuild } = project
  const build = project.build ?? currentBuild
  const [variables, commit, candidate] = await Promise.all([
    variablesOf(repository, [build]).then(digestOf),
    listCommit(repository, revision.checkout),
    building.candidate && listCommit(repository, building.candidate.checkout),
  ])
  const family = digestOf([project.build ?? [start, currentBuild], subfolder, variables])
  const [locks, { sources, scripts }] = await Promise.all([
    chooseLocks(repository, commit, family, candidate),
    findMemberFiles({ ...project, build }, commit),
  ])
  const cache = await realpath(building.cache ?? cacheFolder())
  const prefix = `${revision.checkout}-${family}${isChecked(project) ? '-checked' : ''}-`
  const earlier = namesIn(cache).filter((name) => name.startsWith(prefix))
  // Each build gets a path that none has had. Go's own cache does not see a changed C header, and would restore old output at an old path.
  const folders = foldersOfBuild(cache, prefix + randomBytes(6).toString('hex'))
  await useEntry(folders.folder)
  const { tree } = folders
  const supplied = Object.keys({ ...sources, ...scripts, ...locks.ofWorkingTree })
  const files = { tree, ids: commit.ids, candidateIds: candidate?.ids, supplied }
  const site = { ...project, ...building, ...files, family, cache, variables, locks }
  let command: string | undefined
  let readsNoSource = false
  let given: Texts = {}
  const make = async (steps: BuildSteps) => {
    const folder = join(tree, subfolder)
    if (!existsSync(folder)) throw new UnmeasurableError(`${steps.name} has no folder ${subfolder}`)
    for (const [path, text] of Object.entries({ ...locks.textsFor(tree), ...sources }))
      await supply(tree, path, text)
    command = project.build ?? buildCommandIn(folder, start) ?? currentBuild
    if (command !== undefined) readsNoSource = await runBuild(command, steps, site)
    const lacking = Object.entries(scripts).filter(([path]) => !existsSync(join(tree, path)))
    for (const [path, text] of lacking) await supply(tree, path, text)
    given = { ...sources, ...Object.fromEntries(lacking), ...locks.ofWorkingTree }
    return ''
  }
  const built = await buildCheckout(repository, revision, { folders, node: 'user', make }, building)
  // Until now, the earlier builds of the commit may have been donors.
  for (const name of earlier) await removeUnlessUsed(join(cache, name)).catch(() => false)
  await locks.share(tree)

  const paths = Object.keys(given)
  if (paths.length > 0 && revision.name !== WORKING_TREE) {
    building.observer.note(
      `${describeRevision(revision)} lacks ${shortList(paths)}, so it gets ${paths.length === 1 ? 'that file' : 'those files'} from the working tree.`,
    )
  }
  const digests = Object.entries(given).map(([path, text]) => [path, digestOf(text)])
  const facts = { command, readsNoSource, paths: [...commit.ids.keys()] }
  return { ...built, ...facts, supplied: Object.fromEntries(digests) }
}

/** Returns whether the build read none of the checkout's source code. */
async function runBuild(command: string, steps: BuildSteps, site: Site): Promise<boolean> {
  const { subfolder, ids, locks, tree } = site
  const folder = join(tree, subfolder)
  const cargo = cargoLayout(ids, command)
  if (cargo) await takeCrates(site, cargo)
  const hasSuppliedLock = join(subfolder, 'package-lock.json') in locks.textsFor(tree)
  const mayShare = site.onShareable && !installsOutside(command) && (await hasWarmCache(site))
  const listReads = await watchReads(dirname(tree))
  // This read shows whether the file system records reads.
  await readText(`${tree}.git/HEAD`)
  const rest = await installPackages(steps, command, { ...site, folder, hasSuppliedLock })
  if (rest !== '') {
    const script = buildScript(rest, isChecked(site))
    const running = steps.run({ doing: `building ${steps.name}` }, 'sh', ['-c', script], folder)
    const isShareable = () => locks.isResolved(tree) && (!cargo || hasAllDependencies(tree, cargo))
    if (mayShare && (await holdsBefore(running, isShareable))) {
      await locks.share(tree)
      offerCrates(site)
      site.onShareable?.()
    }
    await running
  }
  offerCrates(site)
  const reads = await listReads()
  return reads.length > 0 && !reads.some((path) => CODE_FILE.test(path))
}

/** An earlier build of the repository is the evidence. */
async function hasWarmCache({ repository, ids, cache }: Site): Promise<boolean> {
  if (![...ids.keys()].some((path) => WITH_OWN_CACHE.test(path))) return true
  return (await listBuilds(cache)).some(({ mark }) => mark.repository === repository)
}

/** Waits until the condition holds, or until the work has ended in any way. */
async function holdsBefore(work: Promise<void>, condition: () => boolean): Promise<boolean> {
  const ended = Promise.allSettled([work]).then(() => true)
  while (!condition()) if (await Promise.race([ended, sleep(POLL_MS, false)])) return false
  return true
}

async function supply(tree: string, path: string, text: string): Promise<void> {
  // A committed link may lead out of the checkout.
  for (let part = path; part !== '.'; part = dirname(part))
    if (lstatSync(join(tree, part), { throwIfNoEntry: false })?.isSymbolicLink()) return
  await writeWhole(join(tree, dirname(path)), basename(path), text)
  if (text.startsWith('#!')) await runCommand('chmod', ['+x', join(tree, path)])
}

function buildCommandIn(checkout: string, start: string): string | undefined {
  try {
    return implementationNamed(start, checkout)?.buildCommand
  } catch {
    // The adapter may import something that the build installs. Any other error is reported when it is opened.
    return undefined
  }
}
