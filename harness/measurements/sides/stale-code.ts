/**
 * Judges the author's code that both sides have, by use and age. If the program does not use a changed file, newer code may have been
 * made from that, and would hide the change. Older code is what the author's own command runs too.
 */
import { lstatSync } from 'node:fs'
import { basename, isAbsolute, join, relative } from 'node:path'
import { CODE_FILE, COMPILED, type Executed } from '../../../analysis/records/executed.ts'
import { isMemberSource } from '../../building/checkout/commit-files.ts'
import { pinnedVersions, withoutOwnVersion } from '../../building/checkout/requirements.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { UserError } from '../../machine/errors.ts'
import { isWithin, nearestExisting } from '../../machine/files/read.ts'
import { ADAPTER_FILE } from '../../subjects/project-folder.ts'
import { authorsCode, isVersionStamp, LIBRARY, releasedPackages } from './authors-code.ts'
import { MANIFEST } from './executed-files.ts'
import { changedInputs } from './identical-builds.ts'
import { type Rewrites, rewritesSinceBase } from './rewrites.ts'
import type { Build, Builds } from './side.ts'
import { type Inputs, sourcesNamedIn, usedFiles } from './used-files.ts'

type Pair = readonly [Inputs, Inputs]

/** By the name that test runners look for. A folder such as `spec` may hold anything. */
const TEST_FILE =
  /(?:^|\/)(?:test_[^/]*|conftest)\.py$|[._](?:test|spec)\.(?:[cm]?[jt]sx?|py|rb)$|Test\.(?:java|kt)$/

const PATCH_OR_ARCHIVE = /\.(?:patch|diff|whl|tgz|tar\.\w+|zip|gem)$/

/** The author's files by the released package or the library that they belong to. All others have no name. */
type Code = ReadonlyMap<string | undefined, readonly string[]>

/** Throws if that code may be stale. Otherwise returns the changed files that the program does not use. */
export async function judgeAuthorsCode(
  builds: Builds,
): Promise<Pick<Executed, 'unused' | 'unrun'>> {
  const [before, after] = [builds.base.inputs, builds.candidate.inputs]
  if (before === undefined || after === undefined) return {}
  const sides: Pair = [before, after]
  const changed = changedInputs(builds).filter((path) => !isOnlyRelease(path, sides))
  const [ofOne, ofOther] = [builds.base, builds.candidate].map(builtCode)
  const skipped = new Set(ofOne !== '' && ofOne === ofOther ? changed : [])
  const ofBase = examine(builds.base, before, skipped)
  const ofCandidate = examine(builds.candidate, after, skipped)
  const used = ofBase.used.union(ofCandidate.used)
  const packageOf = releasedPackages(after)
  const code: Code = Map.groupBy(
    [...ofBase.code.intersection(ofCandidate.code)].filter((path) => !isVersionStamp(path)),
    (path) => packageOf(path) ?? libraryName(path, before.built.repository),
  )
  for (const source of changed) refuseCopy(source, code, sides)
  const rewrites = await rewritesSinceBase(builds.base, before.built.repository)
  const others = changed.filter((source) => !used.has(source) && !TEST_FILE.test(source))
  const suspects = others.flatMap((source) =>
    olderCode(source, code, sides, rewrites)
      .slice(0, 1)
      .map((older) => ({ source, older })),
  )
  if (suspects[0] === undefined) {
    // Equal builds do not show which of the changed files were compiled.
    const unrun = skipped.size > 0 ? [] : others.filter((source) => cannotRun(source, after))
    return unrun.length > 0 ? { unrun } : {}
  }
  const unused = {
    files: suspects.map(({ source }) => source),
    older: nameOf(suspects[0].older, sides),
    isWholeChange: !changed.some(
      (path) => used.has(path) || (MANIFEST.test(path) && ofOne !== ofOther),
    ),
  }
  return { unused }
}

/** Whether an unused file is code without any effect on the member. A script that the build has read may have generated a part of it. */
function cannotRun(source: string, { built, isObserved }: Inputs): boolean {
  const { commit, hasBuilt, reads } = built
  if (!isObserved || !commit.ids.has(source) || !isMemberSource(source)) return false
  if (basename(source) === ADAPTER_FILE) return false
  return COMPILED.test(source) || !hasBuilt || reads?.has(source) === false
}

/** An installed copy has the content of one side. Outside a released package, the names of the file and its folder suffice. */
function refuseCopy(source: string, code: Code, sides: Pair): void {
  if (sides.some(({ built, loaded }) => loaded.includes(join(built.tree, source)))) return
  const ending = `/${source.split('/').slice(-2).join('/')}`
  for (const [name, paths] of code) {
    for (const path of paths.filter((one) => basename(one) === basename(source))) {
      const text = readManifest('/', path)
      const isNamesake = name === undefined && source.includes('/') && path.endsWith(ending)
      if (isNamesake || (text.trim() !== '' && textsOf(source, sides).includes(text)))
        refuse(
          `both sides would load ${nameOf(path, sides)}, which is a copy of the changed ${source}`,
          'installs it',
        )
    }
  }
}

/** The code that could be made from a changed file that is not used. Throws if any of it is newer than that file. */
function olderCode(source: string, code: Code, sides: Pair, rewrites: Rewrites): string[] {
  const { repository, checkedOutAtMs } = sides[0].built
  const texts = CODE_FILE.test(source) ? [] : textsOf(source, sides)
  const repinned = code.keys().find((name) => name !== undefined && pinsDiffer(name, texts))
  if (repinned !== undefined)
    refuse(
      `${source} asks for another version of ${repinned}, and both sides would load yours`,
      'installs it',
    )
  const paths = [...code].flatMap(([name, all]) =>
    name === undefined || isMadeFrom(source, name, all) ? all : [],
  )
  const editedAtMs = changedAtMs(join(repository, source))
  // The file has lost its age if the author has edited it since the checkout, or if git may have written it again after the code was made.
  const mayBeNewer = (madeAtMs: number): boolean =>
    madeAtMs >= editedAtMs ||
    editedAtMs > checkedOutAtMs ||
    (madeAtMs >= rewrites.baseAtMs &&
      rewrites.timesMs.some((atMs) => madeAtMs < atMs && atMs <= editedAtMs))
  const newer = paths.find((path) => mayBeNewer(changedAtMs(path)))
  if (newer === undefined) return paths
  const name = nameOf(newer, sides)
  return refuse(
    `${source} has changed, and your ${name}, which is not in git, may be made from it`,
    `generates ${name} and builds your program`,
    ' If you wrote that file yourself, commit it.',
  )
}

function nameOf(path: string, [{ built }]: Pair): string {
  return isWithin(built.repository, path) ? relative(built.repository, path) : path
}

function examine({ executed }: Build, inputs: Inputs, skipped: ReadonlySet<string>) {
  const used = usedFiles(inputs, skipped)
  const interpreters = (executed?.files ?? []).map(({ path }) => path).filter(isAbsolute)
  return { used, code: new Set(authorsCode(inputs, used, interpreters)) }
}

function textsOf(path: string, sides: Pair): string[] {
  return sides.map(({ built }) => readManifest(built.tree, path))
}

/** Whether the file differs only in the project's own version. */
function isOnlyRelease(path: string, sides: Pair): boolean {
  const [before = '', after = ''] = textsOf(path, sides)
  return before !== after && withoutOwnVersion(path, before) === withoutOwnVersion(path, after)
}

/** The digests of what the build wrote for the members. */
function builtCode({ executed }: Build): string {
  return (executed?.files ?? [])
    .flatMap(({ origin, digest }) => (origin === 'built' ? digest : []))
    .sort()
    .join()
}

/** A library outside the project counts as a package. */
function libraryName(path: string, repository: string): string | undefined {
  const isLibrary =
    LIBRARY.test(path) && !isWithin(repository, path) && !/-packages\/|\/node_modules\//.test(path)
  return isLibrary ? basename(path).replace(/^lib|\..*/g, '') : undefined
}

function pinsDiffer(name: string, texts: readonly string[]): boolean {
  const [before, after] = texts.map((text) => pinnedVersions(name, text))
  return Boolean(before && after) && before !== after
}

/** A released package is made only from a patch or an archive that is named after it, and a library also from the source that it names. */
function isMadeFrom(source: string, name: string, paths: readonly string[]): boolean {
  const words = source.toLowerCase().split(/[^a-z\d-]+|-(?=\d)/)
  const isNamed = PATCH_OR_ARCHIVE.test(source) && words.includes(basename(name).toLowerCase())
  const libraries = paths.filter(
    (path) => LIBRARY.test(path) && basename(path).startsWith(`lib${name}.`),
  )
  return (
    isNamed ||
    (CODE_FILE.test(source) &&
      libraries.flatMap(sourcesNamedIn).some((one) => basename(one) === basename(source)))
  )
}

/** Installers set old modification times, but no program can set a change time. A deleted file has that of its folder. */
function changedAtMs(path: string): number {
  return lstatSync(nearestExisting(path)).ctimeMs
}

function refuse(reason: string, action: string, more = ''): never {
  throw new UserError(`the change cannot be measured: ${reason}`, {
    suggestion: `Add --build with the command that ${action}. It is remembered for this folder.${more}`,
  })
}
