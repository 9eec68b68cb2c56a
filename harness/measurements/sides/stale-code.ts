/**
 * Judges the author's code that both sides have, by use and age. If the program does not use a changed file, newer code may have been
 * made from that, and would hide the change. Older code is what the author's own command runs too.
 */
import { existsSync, lstatSync } from 'node:fs'
import { basename, isAbsolute, join, relative } from 'node:path'
import { CODE_FILE, type Executed } from '../../../analysis/records/executed.ts'
import { pinnedVersions, withoutOwnVersion } from '../../building/checkout/requirements.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { UserError } from '../../machine/errors.ts'
import { isWithin, withAncestors } from '../../machine/files/read.ts'
import {
  authorsCode,
  isVersionStamp,
  LIBRARY,
  ownPackages,
  releasedPackages,
} from './authors-code.ts'
import { changedInputs } from './identical-builds.ts'
import type { Build, Builds } from './side.ts'
import { type Inputs, sourcesNamedIn, usedFiles } from './used-files.ts'

type Pair = readonly [Inputs, Inputs]

/** By the name that test runners look for. A folder such as `spec` may hold anything. */
const TEST_FILE =
  /(?:^|\/)(?:test_[^/]*|conftest)\.py$|[._](?:test|spec)\.(?:[cm]?[jt]sx?|py|rb)$|Test\.(?:java|kt)$/

/** Throws if that code may be stale. Otherwise returns the changed files that it could be made from, if there are any. */
export function judgeAuthorsCode(builds: Builds): Executed['unused'] {
  const [before, after] = [builds.base.inputs, builds.candidate.inputs]
  if (before === undefined || after === undefined) return undefined
  const sides: Pair = [before, after]
  const { repository, checkedOutAtMs } = before.built
  const changed = changedInputs(builds).filter((path) => !isOnlyRelease(path, sides))
  const skipped = new Set(haveSameProgram(builds) ? changed : [])
  const [ofBase, ofCandidate] = [
    examine(builds.base, before, skipped),
    examine(builds.candidate, after, skipped),
  ]
  const code = [...ofBase.code.intersection(ofCandidate.code)]
  const used = ofBase.used.union(ofCandidate.used)
  const shown = (path: string): string =>
    isWithin(repository, path) ? relative(repository, path) : path
  const loaded = new Set(sides.flatMap((side) => side.loaded))
  const isLoaded = (path: string): boolean =>
    sides.some(({ built }) => loaded.has(join(built.tree, path)))
  for (const source of changed.filter((path) => !isLoaded(path))) {
    const copy = code.find((path) => isCopy(path, source, sides))
    if (copy !== undefined)
      refuse(
        `both sides would load ${shown(copy)}, which is a copy of the changed ${source}`,
        'installs it',
      )
  }
  const unused = changed.filter((path) => !used.has(path) && !TEST_FILE.test(path))
  if (unused.length === 0) return undefined
  const packageOf = releasedPackages(new Set(ownPackages(after)))
  const byPackage = Map.groupBy(
    code.filter((path) => !isVersionStamp(path)),
    (path) => packageOf(path) ?? libraryName(path, repository),
  )
  const suspects = unused.flatMap((source) => {
    const texts = textsOf(source, sides)
    // A file that the author has edited since the checkout has lost its age.
    const editedAtMs = changedAtMs(join(repository, source))
    const sinceMs = editedAtMs > checkedOutAtMs ? 0 : editedAtMs
    return [...byPackage].flatMap(([name, paths]) => {
      if (name !== undefined && !CODE_FILE.test(source) && pinsDiffer(name, texts))
        refuse(
          `${source} asks for another version of ${name}, and both sides would load yours`,
          'installs it',
        )
      if (name !== undefined && !isMadeFrom(source, name, paths)) return []
      const newer = paths.find((path) => changedAtMs(path) >= sinceMs)
      if (newer === undefined) return [{ source, older: shown(paths[0] ?? '') }]
      return refuse(
        `${source} has changed, and your ${shown(newer)}, which is not in git, may be made from it`,
        `generates ${shown(newer)} and builds your program`,
        ' If you wrote that file yourself, commit it.',
      )
    })
  })
  const [first] = suspects
  if (first === undefined) return undefined
  const files = [...new Set(suspects.map(({ source }) => source))]
  return { files, older: first.older, isWholeChange: !changed.some((path) => used.has(path)) }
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

/** Whether the builds wrote the same code for the members. */
function haveSameProgram({ base, candidate }: Builds): boolean {
  const [before, after] = [base, candidate].map(({ executed }) =>
    (executed?.files ?? [])
      .flatMap(({ origin, digest }) => (origin === 'built' ? digest : []))
      .sort()
      .join(),
  )
  return before !== '' && before === after
}

/** An installed copy has the content of one side, or at least the name of the file and its folder. */
function isCopy(path: string, source: string, sides: Pair): boolean {
  if (basename(path) !== basename(source)) return false
  const [folder] = source.split('/').slice(-2, -1)
  const isInSamePackage =
    folder !== undefined &&
    path.endsWith(`/${folder}/${basename(source)}`) &&
    !path.includes('/node_modules/')
  const text = readManifest('/', path)
  return isInSamePackage || (text.trim() !== '' && textsOf(source, sides).includes(text))
}

/** A library outside the project counts as a package. */
function libraryName(path: string, repository: string): string | undefined {
  const isLibrary =
    LIBRARY.test(path) && !isWithin(repository, path) && !/-packages\/|\/node_modules\//.test(path)
  return isLibrary ? basename(path).replace(/^lib|\..*/g, '') : undefined
}

function pinsDiffer(name: string, texts: readonly string[]): boolean {
  const [before, after] = texts.map((text) => pinnedVersions(name, text))
  return before !== '' && after !== '' && before !== after
}

/** A released package is made only from a file that is named after it, such as a patch, and a library also from the source that it names. */
function isMadeFrom(source: string, name: string, paths: readonly string[]): boolean {
  const isNamed =
    !CODE_FILE.test(source) &&
    source
      .toLowerCase()
      .split(/[^a-z\d-]+/)
      .includes(basename(name).toLowerCase())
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
  return lstatSync(withAncestors(path).find(existsSync) ?? '/').ctimeMs
}

function refuse(reason: string, action: string, more = ''): never {
  throw new UserError(`the change cannot be measured: ${reason}`, {
    suggestion: `Add --build with the command that ${action}. It is remembered for this folder.${more}`,
  })
}
