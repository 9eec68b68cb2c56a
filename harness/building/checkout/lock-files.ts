/**
 * Gives all sides the same versions of the packages that they do not lock. A commit without a lock file gets that of the working
 * tree, or else the one that the first side's build wrote. If the sides require a package differently, the new version may be the
 * very change that is to be judged, so each side resolves its versions as in a fresh clone.
 */

import { basename, dirname, join } from 'node:path'
import { listFiles, textsNamed } from '../../machine/git.ts'
import { readManifest } from '../libraries/checkout.ts'
import type { Listing } from './commit-files.ts'
import {
  type Requirements,
  requirementsIn,
  withoutOwnVersion,
  wouldResolveAgain,
} from './requirements.ts'

/** Texts by their paths in the repository. */
export type Texts = Readonly<Record<string, string>>

export type Locks = {
  /** The names of all lock files that the commit could have, and has not. */
  readonly absent: readonly string[]
  /** To be written into its checkout before the build. */
  readonly texts: Texts
  /** Those of them that are the working tree's. */
  readonly ofWorkingTree: Texts
  /** The author's installed npm packages are those that this commit and the other side ask for. */
  readonly hasSamePackages: boolean
}

const NPM_LOCKS = ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml']
const LOCKS_BY_MANIFEST: ReadonlyMap<string, readonly string[]> = new Map([
  ['Cargo.toml', ['Cargo.lock']],
  ['package.json', NPM_LOCKS],
  ['go.mod', ['go.sum']],
  ['pyproject.toml', ['uv.lock', 'poetry.lock']],
  ['Gemfile', ['Gemfile.lock']],
  ['mix.exs', ['mix.lock']],
])

/** `others` has the commit's other side, and the first side of this command. `firstTree` is the built checkout of the latter. */
export async function chooseLocks(
  repository: string,
  commit: Listing,
  others: readonly Listing[],
  firstTree: string | undefined,
): Promise<Locks> {
  const manifests = [...commit.ids.keys()].filter((path) => LOCKS_BY_MANIFEST.has(basename(path)))
  const isAbsent = (path: string): boolean => !commit.ids.has(path)
  // The lock file of one package manager must not displace that of another.
  const unlocked = manifests.filter((path) => locksBeside(path).every(isAbsent))
  const needed = manifests.filter((path) => unlocked.length > 0 || path.endsWith('package.json'))
  const present = new Set(
    await listFiles(repository, ['--cached', '--others', '--exclude-standard']),
  )
  const today = readTexts(
    repository,
    needed.filter((path) => present.has(path)),
  )
  const sides = await Promise.all([commit, ...others].map((side) => textsAt(side, needed)))
  const agree = (kind: string, all: readonly Texts[]): boolean => {
    const [wanted = {}, ...rest] = all.map((texts) => requirementsOf(kind, texts))
    return !rest.some((other) => wouldResolveAgain(kind, wanted, other))
  }
  const locksIn = (folder: string, all: readonly Texts[]): Texts => {
    const kinds = [...new Set(unlocked.map((path) => basename(path)))].filter((one) =>
      agree(one, all),
    )
    return readTexts(
      folder,
      unlocked.filter((path) => kinds.includes(basename(path))).flatMap(locksBeside),
    )
  }
  const ofWorkingTree = locksIn(repository, [...sides, today])
  const npmLocks = [...commit.ids.keys()].filter((path) => NPM_LOCKS.includes(basename(path)))
  const locked = await Promise.all([commit, ...others].map((side) => textsAt(side, npmLocks)))
  const versions = [...locked, readTexts(repository, npmLocks)].map((texts) =>
    Object.entries(texts).map(([path, text]) => [path, withoutOwnVersion(path, text).trim()]),
  )
  const required = [...sides, today].map((texts) => requirementsOf('package.json', texts))
  return {
    absent: manifests.flatMap(locksBeside).filter(isAbsent),
    texts: { ...ofWorkingTree, ...(firstTree && locksIn(firstTree, sides)) },
    ofWorkingTree,
    hasSamePackages: areEqual(required) && areEqual(versions),
  }
}

/** A working tree may have other line endings. */
function areEqual(values: readonly object[]): boolean {
  return new Set(values.map((value) => JSON.stringify(value).replace(/\\[rn]/g, ''))).size === 1
}

async function textsAt({ location, checkout }: Listing, paths: readonly string[]): Promise<Texts> {
  if (paths.length === 0) return {}
  const texts = await textsNamed(location, checkout, [
    ...new Set(paths.map((path) => basename(path))),
  ])
  return Object.fromEntries(paths.map((path) => [path, texts.get(path)]).filter(([, text]) => text))
}

/** `kind` is the name of the manifest, so that the packages of two languages stay apart. */
function requirementsOf(kind: string, texts: Texts): Requirements {
  return requirementsIn(
    Object.fromEntries(Object.entries(texts).filter(([path]) => basename(path) === kind)),
  )
}

function locksBeside(manifest: string): string[] {
  const names = LOCKS_BY_MANIFEST.get(basename(manifest)) ?? []
  return names.map((name) => join(dirname(manifest), name))
}

/** Leaves out missing and empty files. */
export function readTexts(folder: string, paths: readonly string[]): Texts {
  const entries = paths.map((path) => [path, readManifest(folder, path)])
  return Object.fromEntries(entries.filter(([, text]) => text !== ''))
}
