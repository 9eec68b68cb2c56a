/** Works out where each file that a side runs came from, and keeps one side's build from replacing another's program. */

import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path'
import {
  CODE_FILE,
  COMPILED,
  type Executed,
  type ExecutedFile,
} from '../../../analysis/records/executed.ts'
import type { BuiltProject } from '../../building/checkout/build-project.ts'
import {
  type CommitFiles,
  isInert,
  isMemberSource,
  readCommitFiles,
  TEST,
} from '../../building/checkout/commit-files.ts'
import { isOfVirtualEnvironment } from '../../building/project/project-build.ts'
import { confinementAround } from '../../machine/confinement/confinement.ts'
import { denialOf } from '../../machine/confinement/denied-write.ts'
import { LastingError, UserError } from '../../machine/errors.ts'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { isCompiledFile, isRegular, isWithin } from '../../machine/files/read.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { readText, unlessGone } from '../../machine/process-info.ts'
import { onDisk, outsideFiles, viewAround } from '../../machine/views/view.ts'
import type { MeasuredProgram } from '../../run/run-options.ts'
import { digestOf, executablePath, hashFiles, pathsAmong } from '../../subjects/fingerprint.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { ADAPTER_FILE } from '../../subjects/project-folder.ts'
import { sampleCommand, sampleMember } from '../../subjects/sample-command.ts'
import type { Subject } from '../../subjects/subject.ts'
import { filesAmong, type Observation, type Observing, observeMember } from './observe-member.ts'

export type Inspected = Pick<Observation, 'startFailure' | 'neverReady'> & {
  /** Starts the build's own copies of what it installed outside its checkout. */
  readonly program: Subject['program'] & Pick<MeasuredProgram, 'confirmFiles'>
  readonly executed: Executed
  readonly files?: CommitFiles
  /** The absolute paths of all that a member has run or read. */
  readonly loaded: readonly string[]
  /** Something that it runs has been replaced since it was built. */
  readonly isOutdated: boolean
  /** A member was started, and became ready. */
  readonly isObserved: boolean
  /** Throws if its members no longer run what they ran after its build. */
  confirm(): Promise<void>
}

type SeenFile = {
  readonly path: string
  readonly digest: string
  /** It is an executable, or on a command line. */
  readonly isStarted: boolean
  /** It was on the adapter's command line, and has handed over to another program. */
  readonly isLauncher: boolean
}

const BUNDLE = /(?:^|\/)(?:dist|build|out|target)\/.*\.(?:[cm]?js|class)$/
export const MANIFEST: RegExp =
  /(?:^|\/)(?:Makefile|CMakeLists\.txt|Cargo\.\w+|go\.mod|pom\.xml|.*\.gradle)$/
/** Installed packages, and the interpreters of virtual environments. */
const DEPENDENCY =
  /(?:^|\/)(?:node_modules|site-packages|lib\/python[\d.]+|gems|vendor|deps)\/|\/bin\/python[\d.]*$/
const SYSTEM_SHELL = /^\/(?:usr\/)?bin\/(?:\w*sh|env)$/

/** `built` is undefined unless the side is a project at a commit. Without `canStart`, only its command line is read. */
export async function inspectSide(
  subject: Subject,
  built: BuiltProject | undefined,
  { canStart, ...observing }: Observing & { readonly canStart: boolean },
): Promise<Inspected> {
  const current = () => (built ? withOwnCopies(subject.program, built) : subject.program)
  const look = (starts: boolean) =>
    filesOf({ ...subject, program: current() }, built, starts ? observing : undefined)
  const { files, isObserved, startFailure, neverReady } = await look(canStart)
  if (built) await copyInstalled(files, subject, built)
  const inspectedAtMs = Date.now()
  return {
    program: { ...current(), ...(built && { confirmFiles: () => confirmFiles(files, built) }) },
    ...(built
      ? await describe(files, isObserved, subject, built)
      : { executed: { files: files.flatMap((file) => (file.isStarted ? outside(file) : [])) } }),
    loaded: files.map(({ path }) => path),
    isOutdated: files.some(({ path }) => built && isReplaced(path, built)),
    isObserved,
    startFailure,
    neverReady,
    async confirm() {
      const again = await look(canStart && neverReady === undefined)
      const now = again.files
      // On a busy machine, one of the two members may fail to start. There are then no digests to compare, so the
      // files that the other member ran are judged by their change times.
      const seenOnce = isObserved === again.isObserved ? [] : isObserved ? files : now
      const replaced =
        now.find(
          (file) => (built && isOfAnotherBuild(file.path, built)) || replaces(file, files, now),
        ) ?? seenOnce.find(({ path }) => built && isOverwritten(path, built, inspectedAtMs))
      if (replaced === undefined) return
      throw new UserError(`the build of one side replaces ${replaced.path}, which the other runs`, {
        suggestion:
          'Install into the checkout and start it by a relative path, for example with GOBIN=$PWD/bin, make install PREFIX=$PWD/local, or python3 -m venv .venv && .venv/bin/pip install .',
      })
    },
  }
}

/** Members may ignore a write that fails. And the folders that are too large to copy change with the author's. */
async function confirmFiles(files: readonly SeenFile[], built: BuiltProject): Promise<void> {
  const { denied } = confinementAround(built.tree) ?? {}
  if (denied !== undefined) {
    const { reason, remedy } = denialOf(denied)
    throw new LastingError(`a member cannot work as it does for you, because ${reason}`, {
      suggestion: remedy,
    })
  }
  await refuseFullDisk(built.tree).catch(({ message, suggestion }: UserError) => {
    throw new LastingError(message, { suggestion })
  })
  const changed = files.find(
    ({ path }) =>
      isBelowLayer(path, built) &&
      CODE_FILE.test(path) &&
      unlessGone(Infinity, () => statSync(path).ctimeMs) > built.checkedOutAtMs,
  )
  if (changed === undefined) return
  throw new LastingError(`${changed.path}, which the members load, changed during the comparison`, {
    suggestion: 'Let your own build or installation finish, and try again.',
  })
}

/** Without `observing`, or if no member starts, only the files on the command line are known. */
async function filesOf(subject: Subject, built: BuiltProject | undefined, observing?: Observing) {
  const startedAtMs = Date.now()
  const observation = observing && (await observeMember(subject, built?.tree, observing))
  const started = new Set([...namedFiles(subject), ...(observation?.started ?? [])])
  const files = new Map<string, SeenFile>()
  for (const name of new Set([...started, ...(observation?.loaded ?? [])])) {
    const [path = ''] = pathsAmong(targetOf(name, built), '/')
    if (path === '' || files.has(path) || SYSTEM_SHELL.test(path)) continue
    // What members write is not part of their program.
    const isOwn = built !== undefined && isWithin(built.tree, path)
    if (statSync(path).mtimeMs > (isOwn ? built.endedAtMs : startedAtMs)) continue
    const isStarted = started.has(name)
    const isLauncher =
      isStarted &&
      observation?.started?.flatMap((one) => targetOf(one, built)).includes(path) === false
    files.set(path, { path, digest: await hashFiles([path]), isStarted, isLauncher })
  }
  return {
    ...observation,
    files: [...files.values()],
    isObserved: observation?.started !== undefined,
  }
}

/** The files on a member's command line. */
function namedFiles({ program, protocol }: Subject): string[] {
  const { file, args, cwd = '.' } = sampleCommand(program, protocol)
  return filesAmong([executablePath(file), ...args], cwd, cwd)
}

/** Where the file is that a member of this build gets at a path. A link may lead from the layer to the folder below it, or back. */
function targetOf(path: string, built: BuiltProject | undefined): string[] {
  const view = viewAround(built?.tree)
  return unlessGone([], () => [onDisk(realpathSync.native(onDisk(path, view)), view)])
}

/** Whether it is a file of the author's that shows through the view. The build cannot have written it. */
function isBelowLayer(path: string, { repository, tree }: BuiltProject): boolean {
  return viewAround(tree) !== undefined && isWithin(repository, path)
}

function isOfAnotherBuild(path: string, { folder }: BuiltProject): boolean {
  return isWithin(dirname(folder), path) && !isWithin(folder, path)
}

function isReplaced(path: string, built: BuiltProject): boolean {
  if (isWithin(built.folder, path) || isBelowLayer(path, built)) return false
  return isOfAnotherBuild(path, built) || statSync(path).ctimeMs > built.endedAtMs
}

/** Whether a file outside the build, of which the build has no copy, has changed since this time. */
function isOverwritten(path: string, built: BuiltProject, sinceMs: number): boolean {
  if (isWithin(built.folder, path) || isRegular(join(copiesOf(built), path))) return false
  return (statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0) > sinceMs
}

/** Whether the build wrote this file outside its checkout. Installers keep modification times, but not change times. */
function isInstalled(path: string, built: BuiltProject): boolean {
  const { folder, beganAtMs, endedAtMs } = built
  if (isBelowLayer(path, built)) return false
  const { ctimeMs } = statSync(path)
  return !isWithin(folder, path) && ctimeMs > beganAtMs && ctimeMs <= endedAtMs
}

/** Whether another file of this name ran before, and no longer does. */
function replaces(file: SeenFile, before: SeenFile[], now: SeenFile[]): boolean {
  const lacks = (files: SeenFile[], { digest }: SeenFile) =>
    !files.some((other) => other.digest === digest)
  return (
    lacks(before, file) &&
    before.some((old) => basename(old.path) === basename(file.path) && lacks(now, old))
  )
}

function copiesOf({ tree }: BuiltProject): string {
  return outsideFiles(tree)
}

/** Only binaries on the command line can be moved. Anything else that a build installs is found by its path. */
async function copyInstalled(files: SeenFile[], subject: Subject, built: BuiltProject) {
  const installed = files.map(({ path }) => path).filter((path) => isInstalled(path, built))
  const named = namedFiles(subject).flatMap((path) => targetOf(path, built))
  for (const path of installed) if (!named.includes(path) || !(await isCompiledFile(path))) return
  await copyFiles('/', copiesOf(built), installed)
}

/** Also replaces an absolute path into the author's folder, which would be the same file for every side. */
function withOwnCopies<P extends MemberProgram>(program: P, built: BuiltProject): P {
  const { repository, tree } = built
  const inTree = (path: string): string =>
    isWithin(repository, path) && !isWithin(tree, path)
      ? join(tree, relative(repository, path))
      : path
  // A plain checkout lacks the author's virtual environment, which works from any folder.
  const environmentsFile = (path: string): string[] =>
    viewAround(tree) || !isWithin(tree, path) || existsSync(path)
      ? []
      : [join(repository, relative(tree, path))].filter(isOfVirtualEnvironment)
  const copyOf = (word: string, cwd = '.'): string | undefined =>
    [
      ...targetOf(resolve(cwd, word), built).map((path) => join(copiesOf(built), path)),
      ...(isAbsolute(word) ? [inTree(word)] : []),
      ...environmentsFile(resolve(cwd, word)),
    ].find((path) => path !== word && unlessGone(false, () => isRegular(path)))
  return {
    ...program,
    files: program.files?.map((file) => copyOf(file) ?? file),
    start(member) {
      const command = program.start(member)
      const { file, args, cwd } = command
      const moved = (word: string) => word.replace(/[^=:]+/g, (part) => copyOf(part, cwd) ?? part)
      const own = { file: copyOf(executablePath(file), cwd) ?? file, args: args.map(moved) }
      return { ...command, ...own, ...(cwd !== undefined && { cwd: inTree(cwd) }) }
    },
  }
}

function outside({ path, digest }: SeenFile): ExecutedFile {
  return { path, digest, origin: 'outside' }
}

async function describe(
  seen: SeenFile[],
  isObserved: boolean,
  subject: Subject,
  built: BuiltProject,
): Promise<Pick<Inspected, 'executed' | 'files'>> {
  const { tree, repository } = built
  const { entries, ids } = built.commit
  const read = new Set(seen.map(({ path }) => relative(tree, path)))
  const unread = [...ids.keys()].filter((one) => !read.has(one))
  const files: ExecutedFile[] = []
  for (const file of seen) {
    const { path } = file
    if (isGiven(path, built)) files.push(await fileOfAuthor(file, tree))
    else if (isWithin(tree, path)) files.push(await fileOfTree(file, built))
    else if (isBelowLayer(path, built) && !DEPENDENCY.test(relative(repository, path)))
      files.push(await fileOfAuthor(file, repository))
    else if (isWithin(copiesOf(built), path) || isInstalled(path, built)) {
      const installed = { ...outside(file), path: path.replace(copiesOf(built), '') }
      files.push(built.readsNoSource ? installed : { ...installed, origin: 'built', isCode: true })
    } else {
      const own = ownVersionOf(path, unread, built)
      if (own !== undefined && !seen.some((other) => other.path === own))
        files.push({ ...outside(file), unused: await hashFiles([own]) })
      else if (file.isStarted) files.push(outside(file))
    }
  }
  const [adapter] = subject.program.sources ?? []
  const isAdapter = (path: string) => basename(path) === basename(adapter ?? ADAPTER_FILE)
  const code = entries.filter(
    ({ path, isSubmodule }) =>
      isSubmodule ||
      MANIFEST.test(path) ||
      (CODE_FILE.test(path) && !isAdapter(path) && !TEST.test(path)),
  )
  // An interpreter that never started tells nothing about the modules that it would load.
  const isKnown = isObserved || files.some((file) => file.origin !== 'outside' || file.unused)
  // A launcher or a configuration file may name further files.
  const commitFiles = await readCommitFiles(
    built,
    (path) =>
      isMemberSource(path) || files.some((file) => file.path === path && file.origin === 'source'),
  )
  const data = entries.filter(
    ({ path }) => !CODE_FILE.test(path) && !MANIFEST.test(path) && !isInert(path, commitFiles),
  )
  const executed = {
    files,
    data: digestOf(data),
    referenced: digestOf(data.filter(({ path }) => commitFiles.refersTo(path))),
    ...(adapter && { adapter: await hashFiles([adapter]), launch: launchOf(subject, tree) }),
    ...(isKnown && {
      code: digestOf(code),
      compiled: digestOf(code.filter(({ path }) => COMPILED.test(path))),
    }),
  }
  return { executed, files: commitFiles }
}

/** Whether it is the copy of an ignored file, which the build has left as it was. */
function isGiven(path: string, { tree, given, checkedOutAtMs }: BuiltProject): boolean {
  const name = relative(tree, path)
  const isCopy = given.settings.includes(name) || given.code.includes(name)
  return isCopy && statSync(path).mtimeMs < checkedOutAtMs
}

async function fileOfTree(file: SeenFile, built: BuiltProject): Promise<ExecutedFile> {
  const { tree, commit, checkedOutAtMs, beganAtMs, readsNoSource } = built
  const path = relative(tree, file.path)
  const isOutput = BUNDLE.test(path) || (await isCompiledFile(file.path))
  const { mtimeMs } = statSync(file.path)
  const isCheckedOut = mtimeMs >= checkedOutAtMs && mtimeMs <= beganAtMs
  // Cargo links a program that it finds up to date, which copies that into the layer with its old time.
  const isBuilt = isOutput ? mtimeMs > beganAtMs && !readsNoSource : !isCheckedOut
  const origin = isBuilt ? 'built' : isOutput ? 'prebuilt' : 'source'
  const isCode = isOutput ? isBuilt : !file.isLauncher && isScript(file)
  const blob = isOutput && { blob: commit.entries.find((entry) => entry.path === path)?.id }
  return { path, digest: file.digest, origin, ...(isCode && { isCode }), ...blob }
}

/** A file that git ignores. If a member starts it as a script, it is presumed to be generated. */
async function fileOfAuthor(file: SeenFile, folder: string): Promise<ExecutedFile> {
  const path = relative(folder, file.path)
  const isGenerated = BUNDLE.test(path) || (file.isStarted && CODE_FILE.test(path))
  const isOutput = isGenerated || (await isCompiledFile(file.path))
  return { path, digest: file.digest, origin: isOutput ? 'prebuilt' : 'source' }
}

/** Shell scripts are left out, because they usually only start the program. */
function isScript({ path, isStarted }: SeenFile): boolean {
  if (CODE_FILE.test(path) || /\.(?:class|beam)$/.test(path)) return true
  return isStarted && /^#!(?!.*\b\w*sh\b)/.test(readText(path))
}

/** The checkout's version of a file in the working tree or of an installed Python module. */
function ownVersionOf(path: string, unread: string[], built: BuiltProject): string | undefined {
  const [, module] = /\/(?:site|dist)-packages\/(.+)/.exec(path) ?? []
  const name = module
    ? unread.find((one) => `/${one}`.endsWith(`/${module}`))
    : isWithin(built.repository, path) && relative(built.repository, path)
  return name ? pathsAmong([name], built.tree)[0] : undefined
}

function launchOf({ program, protocol }: Subject, tree: string): string {
  const { adapter, member } = program.adapted ?? {}
  const sample = member?.(sampleMember(protocol))
  const extras = sample && [adapter?.environment?.(sample), adapter?.files?.(sample)]
  const text = JSON.stringify([sampleCommand(program, protocol), extras])
  // A version or a path may contain the commit's hash.
  return digestOf(text.replaceAll(tree, '').replaceAll(program.version ?? tree, ''))
}
