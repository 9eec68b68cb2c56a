/** Builds a library's member program on first use, and caches it by the content of its inputs. */
import { createHash } from 'node:crypto'
import { createReadStream, existsSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import { confine } from '../../machine/confinement/confine.ts'
import { type DoctorCheck, doctorCheck, type Machine } from '../../machine/doctor/doctor-check.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { cachedFolder, copyFiles } from '../../machine/files/cached-folder.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { refuseOnWindows } from '../../machine/platform.ts'
import { variablesOf } from '../../machine/variables.ts'
import { toolchainProblem } from './build-failure.ts'
import { stepRunner } from './build-step.ts'
import { COMMIT_CHECKOUT, checkoutFiles, readManifest } from './checkout.ts'
import type { Library, Source } from './library.ts'
import { resolveSource } from './source.ts'

/** Part of the cache key. Increment it when a `compile` produces something different from the same files. */
const RECIPE_VERSION = 1
/** In the folder of a build: the version of the toolchain that made it. */
const COMPILER_FILE = 'compiler'
const PROGRESS_EVERY_MS = 15_000

export type BuiltMember = {
  /** Holds what `compile` put in `output`. */
  readonly folder: string
  readonly version: string
  readonly checkout: string | undefined
  readonly checks?: string
}

/** `versionOrPath` is the text after `@`, if any. A cached build needs neither the compiler nor the network. */
export async function buildMember(
  library: Library,
  versionOrPath: string | undefined,
  note: (text: string) => void,
  wantsChecks = false,
): Promise<BuiltMember> {
  refuseOnWindows(`building ${library.name}`)
  const machine = thisMachine()
  const source = await resolveSource(library, versionOrPath, machine)
  const { version } = source
  const compiler = await library.toolchain.findVersion(machine)
  const plainFolder = await folderForCompiler(library, source, compiler)
  const checkedFolder = `${plainFolder}-checked`
  const checks = wantsChecks ? library.toolchain.checks : undefined
  const obstacle = existsSync(checkedFolder) ? undefined : await checks?.problem?.(machine)
  if (obstacle) note(`${library.name} runs without ${checks?.name}, because ${obstacle}.`)
  const checked = checks !== undefined && !obstacle
  const folder = checked ? checkedFolder : plainFolder
  const target = { library, version }
  const problem = await toolchainProblem(target, machine, existsSync(folder) ? 'run' : 'build')
  if (problem !== undefined) throw problem
  await cachedFolder(folder, async ({ output, scratch }) => {
    for (const [from, files] of memberFiles(library)) await copyFiles(from, scratch, files)
    await writeWhole(output, COMPILER_FILE, compiler ?? '')
    await using _confined = await confineCommit(library, source, scratch)
    await withProgress(
      `${library.name} ${version}${checked ? ` with ${checks.name}` : ''}`,
      note,
      () => library.compile({ source, output, scratch, checked, run: stepRunner(target, scratch) }),
    )
  })
  const checkout = source.from === 'checkout' ? source.folder : undefined
  return { folder, version, checkout, ...(checked && { checks: checks.name }) }
}

async function confineCommit(
  library: Library,
  source: Source,
  tree: string,
): Promise<AsyncDisposable | undefined> {
  if (
    source.from !== 'checkout' ||
    !source.folder.match(COMMIT_CHECKOUT) ||
    !library.toolchain.runsSource
  )
    return undefined
  const caches = [join(userCache(), 'cargo-target')]
  return await confine({ repository: process.cwd(), tree, files: library.files, caches })
}

/** Whether the pinned version can be run, for `doctor`. Builds and downloads nothing. */
export async function examineLibrary(library: Library, machine: Machine): Promise<DoctorCheck> {
  const { name, pinned: version } = library
  const isBuilt = existsSync(await cachePath(library, { from: 'release', version, isPinned: true }))
  const problem = await toolchainProblem({ library, version }, machine, isBuilt ? 'run' : 'build')
  if (problem) return doctorCheck(name, 'missing', problem.message, problem.suggestion)
  return doctorCheck(name, 'ok', `${version}, ${isBuilt ? 'cached' : 'built on first use'}`)
}

/**
 * The member's source files, by folder. They are not compiled into `dist`, so the installed package has them at the
 * same path.
 */
function memberFiles({ name, files, toolchain }: Library): [string, readonly string[]][] {
  const root = dirname(findPackageJSON(import.meta.url) ?? '.')
  return Object.entries({ 'member-code': toolchain.sharedFiles ?? [], [name]: files }).map(
    ([folder, names]) => [join(root, 'harness/subjects', folder), names],
  )
}

/**
 * Two sides must have the same compiler, so a build is made again after an upgrade. The first build keeps a key without the
 * compiler's version, and is therefore still found after the compiler has been removed.
 */
async function folderForCompiler(
  library: Library,
  source: Source,
  compiler: string | undefined,
): Promise<string> {
  const first = await cachePath(library, source)
  const builtWith = readManifest(first, COMPILER_FILE)
  const isOutdated = compiler !== undefined && builtWith !== '' && builtWith !== compiler
  return isOutdated ? await cachePath(library, source, compiler) : first
}

async function cachePath(library: Library, source: Source, compiler?: string): Promise<string> {
  const inputs = [
    RECIPE_VERSION,
    process.platform,
    process.arch,
    Object.entries(process.env)
      .filter(([name]) => library.toolchain.buildVariables?.test(name))
      .sort(),
    await Promise.all(memberFiles(library).map(([folder, files]) => digestOf(folder, files))),
    source.from === 'checkout' && (await digestsOfCheckout(library, source.folder)),
    // An executable embeds the path of its source. Builds of commits have paths of one length, and can be compared byte by byte.
    ...(source.from === 'checkout' && source.folder.match(COMMIT_CHECKOUT)
      ? ['confined commit', await surroundingsOfCommit(library)]
      : []),
    ...(compiler === undefined ? [] : [compiler]),
  ]
  const digest = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 16)
  const label = source.from === 'checkout' ? 'checkout' : source.version
  return join(userCache(), 'programs', `${library.name}-${label}-${digest}`)
}

/** The build of a commit is compared with that of another, which may be made today. So every variable and setting counts. */
async function surroundingsOfCommit({ toolchain }: Library): Promise<string[]> {
  const settings = (toolchain.settingsFiles?.() ?? []).map((path) => readManifest('', path))
  return [...(await variablesOf(undefined)), ...settings]
}

function digestsOfCheckout({ toolchain }: Library, checkout: string): Promise<string[]> {
  const folders = [checkout, ...(toolchain.replacements?.(checkout) ?? [])]
  return Promise.all(folders.map(async (folder) => digestOf(folder, await checkoutFiles(folder))))
}

async function digestOf(folder: string, files: readonly string[]): Promise<string> {
  const hash = createHash('sha256')
  try {
    for (const file of files) {
      hash.update(`\0${file}\0`)
      for await (const chunk of createReadStream(join(folder, file))) hash.update(chunk)
    }
  } catch (cause) {
    throw new UserError(`cannot read the source in ${folder}: ${messageOf(cause)}`, { cause })
  }
  return hash.digest('hex')
}

async function withProgress(
  subject: string,
  note: (text: string) => void,
  build: () => Promise<void>,
): Promise<void> {
  const startMs = performance.now()
  const elapsed = () => `${Math.ceil((performance.now() - startMs) / 1000)} s`
  note(`Building ${subject}. Later runs use the cached build.`)
  const timer = setInterval(
    () => note(`Still building ${subject} (${elapsed()}).`),
    PROGRESS_EVERY_MS,
  )
  await build().finally(() => clearInterval(timer))
  note(`Built ${subject} in ${elapsed()}.`)
}
