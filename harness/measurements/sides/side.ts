/** Opens one side of a measurement: an installed subject, or a subject at a commit, which is built first. */

import { existsSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { configFrom } from '../../../agent/protocol/presets.ts'
import type { Executed } from '../../../analysis/records/executed.ts'
import { buildFailure, UnmeasurableError } from '../../building/checkout/build-checkout.ts'
import {
  type BuiltProject,
  buildProject,
  forgetBuild,
  type Project,
  type ProjectOptions,
} from '../../building/checkout/build-project.ts'
import { checkOut, describeMissing } from '../../building/checkout/check-out.ts'
import { untilCommandEnds } from '../../building/checkout/command-scope.ts'
import { type CommitFiles, readCommitFiles } from '../../building/checkout/commit-files.ts'
import { requireOwnPackages } from '../../building/checkout/own-packages.ts'
import {
  describeRevision,
  type Revision,
  restoreSnapshot,
  revisionOfSide,
} from '../../building/checkout/revision.ts'
import { unbuiltInputs } from '../../building/identity/unbuilt-inputs.ts'
import { placeOfCommand } from '../../building/project/build-of-run.ts'
import { ignoredProgram, isOfVirtualEnvironment } from '../../building/project/project-build.ts'
import type { Needs } from '../../cluster/recipe/recipe.ts'
import { confine } from '../../machine/confinement/confine.ts'
import { confinementAround, UNCONFINED_ADVICE } from '../../machine/confinement/confinement.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { isInterruption, UserError } from '../../machine/errors.ts'
import { checkoutAround, isWithin, readText } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { placeInTree, repositoryAt } from '../../machine/git.ts'
import { refuse } from '../../machine/option.ts'
import { refuseOnWindows } from '../../machine/platform.ts'
import { onDisk, viewAround } from '../../machine/views/view.ts'
import type { MeasuredProgram, RunOptions } from '../../run/run-options.ts'
import { asksForChecks } from '../../subjects/checked-build.ts'
import type { Fingerprint } from '../../subjects/fingerprint.ts'
import type { Setting } from '../../subjects/implementation.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { ADAPTER_FILE, hasAdapter, isFolder, nearestFolder } from '../../subjects/project-folder.ts'
import {
  findImplementation,
  implementationIn,
  implementationNamed,
  KNOWN,
  refuseFolder,
  type SubjectSpec,
} from '../../subjects/registry.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import { chooseSettings, type SettingsRequest } from '../../subjects/settings.ts'
import { openSubject, type Subject, type SubjectRequest } from '../../subjects/subject.ts'
import { installedVersion } from '../../subjects/versions.ts'
import {
  type AgentBuild,
  buildAgent,
  inspectAgent,
  mayBeOurAgent,
  refuseUnknownProject,
} from './build-agent.ts'
import { libraryDefaults } from './commit-defaults.ts'
import { type Inspected, inspectSide } from './executed-files.ts'
import type { Inputs } from './used-files.ts'

/** `--build` and `--start`. Both run in each commit's view of the project. */
export type ProjectCommands = {
  /** A shell command; undefined if there is nothing to build. */
  readonly build?: string | undefined
  /** Any subject: a folder, a command, an adapter file or a built-in name. */
  readonly start: string
}

type StartFacts = Pick<Inspected, 'neverReady' | 'startFailure' | 'confirm'>

export type Build = Partial<StartFacts> & {
  readonly revision: Revision
  readonly program: MeasuredProgram
  /** The program's files that `revision` does not already identify. */
  readonly fingerprint: Fingerprint
  /** Replaces the common settings, which are those for builds of our agent. */
  readonly settings?: Pick<RunOptions, 'protocol' | 'spans' | 'preset'>
  readonly changed?: readonly Setting[]
  /** Undefined for a build of our agent. */
  readonly subject?: Subject
  /** Only for a commit of our agent. */
  readonly agent?: AgentBuild
  /** Undefined for an installed subject. */
  readonly files?: CommitFiles
  /** The files that its code refers to, and that it lacks because git ignores them. */
  readonly ignored?: readonly string[]
  readonly inputs?: Inputs | undefined
  /** What its members run. Undefined if that is not known. */
  readonly executed?: Executed | undefined
  /** Where its commit is. `tree` is absent for a built-in library, and all of it for our agent and installed subjects. */
  readonly source?: {
    readonly repository: string
    readonly tree?: string
    readonly hasStarted?: boolean
    readonly buildCommand?: string | undefined
  }
}

export type Builds = Readonly<Record<'base' | 'candidate', Build>>

type OpenedBuild = Build & { readonly subject: Subject }

export type SideOptions = ProjectOptions & {
  /** For the member that is started after the build. */
  readonly readyDeadlineMs?: number
  readonly needs?: Needs
  readonly project?: ProjectCommands | undefined
  /** Replaces `openSubject`, for example to open a library's simulator. */
  readonly open?: ((spec: SubjectSpec, request: SubjectRequest) => Promise<Subject>) | undefined
}

type SideRequest = {
  readonly revision: Revision
  readonly building: SideOptions
  readonly settings: SettingsRequest
}

const INSTALLED_PACKAGE = /(?:^|\/)node_modules\//

/** An undefined name is the working tree of the repository around `folder`. */
export async function resolveSide(folder: string, name: string | undefined): Promise<Revision> {
  const implementation = name === undefined ? undefined : implementationNamed(name)
  if (name === undefined || implementation === undefined) {
    return revisionOfSide(await repositoryAt(folder), name)
  }
  const version = await installedVersion(implementation)
  if (name !== implementation.name && isFolder(name)) {
    const checkout = [implementation.name, version ?? [], 'in', name].flat().join(' ')
    return { name, commit: null, checkout, subject: 'its current files' }
  }
  const checkout = maskCommand(version === undefined ? name : `${name} ${version}`)
  return { name, commit: null, checkout, subject: 'installed version' }
}

/** Whether the commits of the repository around `folder` can be built without `--build` and `--start`. */
export function isBuildable(folder: string): boolean {
  if (nearestFolder(folder, hasAdapter) !== undefined) return true
  const repository = checkoutAround(folder) ?? folder
  return implementationIn(repository) !== undefined || mayBeOurAgent(repository)
}

/** Throws `UnmeasurableError` if the commit is at fault. */
export async function buildSide(
  folder: string,
  revision: Revision,
  building: SideOptions,
  settings: SettingsRequest = {},
): Promise<Build> {
  const request = { revision, building, settings }
  if (revision.commit === null) return inspect(request, await open(request, revision.name))
  refuseOnWindows('building a commit')
  return await commitSide(request, folder)
}

/** Undefined for a built-in subject. Refuses unsupported settings before anything is built. */
export async function projectAt(
  folder: string,
  commands: ProjectCommands | undefined,
  settings: SettingsRequest = {},
): Promise<Project | undefined> {
  const home = projectHome(folder, commands?.start)
  const start = home === undefined ? commands?.start : startIn(home)
  if (start === undefined || start === 'swimbench') return undefined
  const repository = await repositoryAt(home ?? folder)
  const current = findImplementation(start)
  chooseSettings(current, settings)
  const isBare = home === undefined && commands?.build === undefined
  const { place, build: derived } = await placeOfCommand(start, home ?? folder)
  const isDerived = isBare && current.buildCommand === undefined && derived !== undefined
  const currentBuild = isDerived ? derived : current.buildCommand
  return {
    repository,
    subfolder: await placeInTree(place),
    start,
    build: commands?.build,
    currentBuild,
    isDerived,
    wantsChecks: settings.checked === true && asksForChecks(commands?.build ?? currentBuild),
  }
}

async function commitSide(request: SideRequest, folder: string): Promise<Build> {
  const { revision, building, settings } = request
  const project = await projectAt(folder, building.project, settings)
  const repository = project?.repository ?? (await repositoryAt(folder))
  await restoreSnapshot(repository, revision)
  if (building.other) await restoreSnapshot(repository, building.other)
  if (project !== undefined) {
    return await projectSide(request, project).catch((error: unknown) => {
      if (!project.isDerived || !(error instanceof UnmeasurableError)) throw error
      const suggestion = `${error.suggestion ?? ''}\nIf you build it with another command, add that with --build.`
      throw new UnmeasurableError(error.message, { suggestion: suggestion.trim(), cause: error })
    })
  }
  const library = implementationIn(repository)
  if (library === undefined) refuseUnknownProject(repository)
  if (library?.at === undefined) {
    const program = await buildAgent(repository, revision, building)
    const inspected = await inspectAgent(repository, revision, program.build, settings)
    return { revision, program, fingerprint: {}, ...inspected }
  }
  chooseSettings(library, settings)
  // This comes first, because it moves all later temporary folders, and two builds must have paths of one length.
  const cwd = building.isRemote ? undefined : await confinedFolder(repository)
  await using scratch = await temporaryFolder()
  const tree = join(scratch.path, 'tree')
  for (const part of await checkOut(repository, revision.checkout, tree))
    building.observer.note(describeMissing(part, describeRevision(revision)))
  const files = await readCommitFiles({ repository, checkout: revision.checkout, tree })
  const side = await open(request, library.at(tree))
  const { program } = side.subject
  const start: typeof program.start = (member) => ({
    ...(cwd && { cwd }),
    ...program.start(member),
  })
  const subject = { ...side.subject, program: { ...program, start } }
  return await inspect(request, { ...side, subject, files, source: { repository } })
}

/** An empty working directory, which confines the members of a library's commit. */
async function confinedFolder(repository: string): Promise<string> {
  const tree = join(untilCommandEnds(await temporaryFolder()).path, 'members')
  await makeFolder(tree)
  untilCommandEnds(await confine({ repository, tree, files: [] }))
  return tree
}

async function projectSide(
  request: SideRequest,
  project: Project,
  mayRebuild = true,
): Promise<Build> {
  const { revision, building } = request
  const { repository, subfolder, start } = project
  const build = project.build ?? project.currentBuild
  const built = await buildProject(project, revision, building)
  const { tree, supplied } = built
  const side = await open(request, subjectAtCommit(start, tree, subfolder), join(tree, subfolder))
  requireConfined(side, built)
  await requireExecutable(side, built, project)
  const { isOutdated, isObserved, loaded, ...inspected } = await inspect(request, side, built)
  const startFailure = inspected.startFailure?.replaceAll(`${tree}/`, '')
  requireOwnPackages(describeRevision(revision), built, loaded)
  if (isOutdated && build !== undefined && mayRebuild) {
    forgetBuild(project, revision)
    return await projectSide(request, project, false)
  }
  const executed = {
    ...inspected.executed,
    ...(Object.keys(supplied).length > 0 && { supplied }),
  }
  if (isObserved) requireOwnCode(executed, revision)
  const warn = (text: string): void => building.observer.note(`Warning: ${text}`)
  if (startFailure) warn(`a member of ${describeRevision(revision)} did not start: ${startFailure}`)
  const shared = executed.files.find(
    ({ origin, path }) => origin === 'outside' && path.startsWith(`${repository}/`),
  )
  const hasView = viewAround(tree) !== undefined
  if (
    shared &&
    !hasView &&
    !shared.path.includes('/node_modules/') &&
    !isOfVirtualEnvironment(shared.path)
  ) {
    warn(
      `every commit uses ${shared.path} from the working tree. If that is the program, make its path relative.`,
    )
  }
  const isNamed = (path: string): boolean => inspected.files?.refersTo(path) === true
  const lacking = built.lacking.filter(isNamed)
  const buildCommand = project.build ?? side.subject.implementation.buildCommand ?? build
  const source = { repository, tree, hasStarted: isObserved, buildCommand }
  const fingerprint = { ...inspected.fingerprint, ...supplied }
  return {
    ...inspected,
    startFailure,
    fingerprint,
    executed,
    ignored: lacking,
    inputs: { built, loaded, isObserved },
    source,
  }
}

/** A member is confined by its working directory. */
function requireConfined({ program }: Build, { repository, tree }: BuiltProject): void {
  const { cwd = tree } = sampleCommand(program, configFrom('default'))
  if (!confinementAround(tree) || isWithin(tree, cwd) || isWithin(repository, cwd)) return
  throw new UserError(`a member that starts in ${cwd}, outside the project, cannot be confined`, {
    suggestion: `Let the adapter's prepare return a cwd in the project. ${UNCONFINED_ADVICE}`,
  })
}

/** If a supplied script is the whole program, the working tree would be measured under the commit's name. */
function requireOwnCode({ files, supplied = {} }: Executed, revision: Revision): void {
  const code = files.filter(({ isCode, path }) => isCode && !INSTALLED_PACKAGE.test(path))
  if (code[0] === undefined || code.some(({ path }) => !(path in supplied))) return
  throw new UnmeasurableError(
    `${describeRevision(revision)} has no ${code[0].path}, and that of the working tree runs none of the commit's code`,
    { suggestion: 'Choose a commit that has the program.' },
  )
}

async function open(
  { revision, building, settings }: SideRequest,
  spec: SubjectSpec,
  checkout?: string,
): Promise<OpenedBuild> {
  // A library names its build by a hash, which for uncommitted changes is none that the user knows.
  const prefix = revision.commit !== null && typeof spec !== 'string' ? `${revision.name}: ` : ''
  const note = (text: string): void => building.observer.note(prefix + text)
  const subject = await (building.open ?? openSubject)(spec, {
    ...settings,
    folder: checkout,
    note,
  }).catch((error) => {
    if (revision.commit === null || !(error instanceof UserError) || isInterruption(error))
      throw error
    throw new UnmeasurableError(error.message, { suggestion: error.suggestion, cause: error })
  })
  const { program, protocol, preset, changed } = subject
  // The commit hash already identifies a build, and rebuilding may give different bytes, so its files are not hashed.
  const isBuilt = revision.commit !== null && typeof spec !== 'string'
  const files = Object.entries(isBuilt ? {} : await subject.fingerprint())
  return {
    revision,
    program: { ...program, commit: revision.commit },
    fingerprint: Object.fromEntries(
      files.filter(([name]) => !checkout || !existsSync(join(checkout, name))),
    ),
    settings: { protocol, preset, spans: false },
    changed,
    subject,
  }
}

async function inspect(
  { revision, building }: SideRequest,
  side: OpenedBuild,
  built?: BuiltProject,
): Promise<OpenedBuild & Inspected> {
  const { isBuiltIn, isOurs } = side.program
  const isBuilt = built !== undefined || side.subject.implementation.buildCommand !== undefined
  // A simulator is no member, and would never report that it is ready.
  const canStart = isBuilt && !isBuiltIn && !isOurs && building.open === undefined
  const { signal, readyDeadlineMs, needs } = building
  const options = { signal, readyDeadlineMs, needs, canStart }
  const inspected = await inspectSide(side.subject, built, options)
  // What the build installs is identified by the commit, and the next build replaces it.
  const installed = inspected.executed.files.flatMap(({ origin, path }) =>
    origin === 'built' && isAbsolute(path) ? basename(path) : [],
  )
  const fingerprint = Object.fromEntries(
    Object.entries(side.fingerprint).filter(([name]) => !installed.includes(name)),
  )
  const program = { ...inspected.program, commit: revision.commit }
  const files = inspected.files ?? side.files
  const facts = files && (await libraryFacts(side.subject, files, signal))
  const executed = { ...inspected.executed, ...facts }
  return { ...side, ...inspected, program, fingerprint, executed }
}

/** What a commit of a built-in library may change without effect on a measurement. Empty for any other subject. */
export async function libraryFacts(
  subject: Subject,
  { ids }: CommitFiles,
  signal: AbortSignal,
): Promise<Pick<Executed, 'defaults' | 'overridden' | 'unbuilt'>> {
  const { isBuiltIn, checkout, files } = subject.program
  if (!isBuiltIn || checkout === undefined) return {}
  const unbuilt = unbuiltInputs(checkout, ids, files?.[0])
  return { ...(await libraryDefaults(subject, signal)), unbuilt }
}

/** A build can fail and still exit with 0, for example in a pipeline. */
async function requireExecutable(
  { program, revision }: Build,
  built: BuiltProject,
  { repository, subfolder, start, build, currentBuild }: Project,
): Promise<void> {
  const hasBuild = (build ?? currentBuild) !== undefined
  // The author's own script would be the same program for every side.
  const unbuilt = hasBuild ? undefined : await ignoredProgram(start, join(repository, subfolder))
  const { file, cwd = '.' } = sampleCommand(program, configFrom('default'))
  const isOwn = /^[^/]+\//.test(file) || file.startsWith(built.tree)
  const isOfEnvironment = isOfVirtualEnvironment(resolve(repository, subfolder, file))
  const isMissing = isOwn && !isOfEnvironment && !existsSync(onDisk(resolve(cwd, file)))
  if (!isMissing && unbuilt === undefined) return
  if (!hasBuild) refuseUnbuilt(revision, unbuilt ?? file)
  const log = await readText(join(built.folder, 'build.log'))
  const name = describeRevision(revision)
  throw buildFailure(`the build of ${name} did not produce ${file}`, log, built)
}

function refuseUnbuilt({ name }: Revision, program: string): never {
  throw new UnmeasurableError(`the checkout of ${name} has no ${program}`, {
    suggestion: "Give the command that builds it, as the adapter's build or with --build.",
  })
}

/** Call it after the last build, before measuring. Refuses if a later build replaced a file that an earlier one runs. */
export async function refuseOverwritten(builds: readonly Build[]): Promise<void> {
  // A typed command without a build has run nothing that could replace a file.
  const isOnlyStarted = ({ program, source }: Build): boolean =>
    program.typedCommand !== undefined && source?.tree !== undefined && !source.buildCommand
  if (builds.slice(1).every(isOnlyStarted)) return
  for (const build of builds.slice(0, -1)) await build.confirm?.()
}

/** The folder that `--start` names, or else the nearest one with an adapter. Undefined for other subjects. */
function projectHome(folder: string, start: string | undefined): string | undefined {
  if (start === undefined) return nearestFolder(folder, hasAdapter)
  if (basename(start) === ADAPTER_FILE) return dirname(start)
  const isBuiltIn = [swimbench, ...KNOWN].some(({ name }) => name === start)
  return !isBuiltIn && isFolder(start) ? start : undefined
}

function startIn(home: string): string {
  if (hasAdapter(home)) return resolve(home, ADAPTER_FILE)
  return implementationIn(home)?.name ?? refuseFolder(home)
}

/** A built-in name must refer to something in the checkout, or every commit would run the same program. */
function subjectAtCommit(start: string, tree: string, subfolder: string): SubjectSpec {
  const [, name, at] = /^([a-z]+)(?:@(.+))?$/.exec(start) ?? []
  const builtIn = KNOWN.find((one) => one.name === name)
  if (builtIn === undefined) return start
  if (at?.startsWith('.')) return findImplementation(`${name}@${resolve(tree, subfolder, at)}`)
  for (const root of at === undefined ? [join(tree, subfolder), tree] : []) {
    if (builtIn.isIn?.(root)) return findImplementation(`${name}@${root}`)
  }
  refuse(
    `--start ${start} would run the same program for every commit`,
    `Name its source folder or executable in the checkout: --start ${name}@./PATH`,
  )
}
