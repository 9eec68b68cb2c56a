/**
 * Gives all sides the same versions for the requirements that they have in common and do not lock. A commit without a lock file
 * gets that of the working tree. Whatever the build of the first side still had to resolve, the later sides take from its checkout.
 * A requirement that differs is resolved as in a fresh clone, because the new version may be the very change that is to be judged.
 */

import { basename, dirname, join } from 'node:path'
import { git, listFiles } from '../../machine/git.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import { mapPerCommand } from './command-scope.ts'
import { differingPaths, type Listing } from './commit-files.ts'
import { fitLock, type Requirements, requirementsIn, wouldResolveAgain } from './requirements.ts'

/** Texts by their paths in the repository. */
export type Texts = Readonly<Record<string, string>>

export type Locks = {
  /** To be written into this checkout of the commit before its build. */
  textsFor(tree: string): Texts
  /** Those of the working tree that the commit lacks. */
  readonly ofWorkingTree: Texts
  /** Whether this checkout has a lock file for every manifest whose versions are open. */
  isResolved(tree: string): boolean
  /** Offers the lock files of this checkout to the later sides. */
  share(tree: string): Promise<void>
}

/** By the name of the manifest, so that the packages of two languages stay apart. */
type RequirementsByKind = Readonly<Record<string, Requirements>>

type FirstSide = {
  readonly checkout: string
  /** A digest of its committed manifests and lock files. */
  readonly declared: string
  /** The lock files of its checkout that are not as committed. */
  readonly resolved: Texts
  readonly requirements: RequirementsByKind
}

const LOCKS_BY_MANIFEST: ReadonlyMap<string, readonly string[]> = new Map([
  ['Cargo.toml', ['Cargo.lock']],
  ['package.json', ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml']],
  ['go.mod', ['go.sum']],
  ['pyproject.toml', ['uv.lock', 'poetry.lock']],
  ['Gemfile', ['Gemfile.lock']],
  ['mix.exs', ['mix.lock']],
])

const PRESENT = ['--cached', '--others', '--exclude-standard']

/** By the project and the lock files of its working tree. Every command builds its base first. */
const firstSides = mapPerCommand<FirstSide>()

/** `project` tells the projects of one repository apart. `candidate` is the commit that a base will be compared with. */
export async function chooseLocks(
  repository: string,
  commit: Listing,
  project: string,
  candidate: Listing | undefined,
): Promise<Locks> {
  const { checkout, ids } = commit
  const manifests = [...ids.keys()].filter(isManifest)
  const all = manifests.flatMap(locksBeside)
  const unlocked = manifests.filter((manifest) => !isLocked(manifest, ids))
  // The lock file of one package manager must not displace that of another.
  const lacking = manifests
    .map(locksBeside)
    .filter((paths) => !paths.some((path) => ids.has(path)))
    .flat()
  const declared = digestOf([...manifests, ...all].map((path) => [path, ids.get(path)]))
  const ofWorkingTree = readTexts(repository, lacking)
  const key = digestOf([repository, project, readTexts(repository, all)])
  const first = firstSides.get(key)
  const isFirst = first === undefined || first.checkout === checkout
  const resolved = isFirst ? {} : first.resolved
  const fitting = Object.entries(resolved).filter(([path]) => lacking.includes(path))
  const shared = first?.declared === declared ? resolved : Object.fromEntries(fitting)
  const isOpen = unlocked.length > 0 || Object.keys(ofWorkingTree).length > 0
  const today = isOpen ? requirementsOf(repository, await listFiles(repository, PRESENT)) : {}
  // What the candidate resolves anew, its base must resolve at the same time. A release in between would look like the commit's doing.
  const ofCandidate = isOpen && candidate ? await diverging(commit, candidate) : []
  const ofFirst = isFirst || first.declared === declared ? [] : [first.requirements]
  return {
    textsFor(tree) {
      const wanted = requirementsOf(tree, manifests)
      return {
        ...fitLocks(ofWorkingTree, wanted, [today, ...ofFirst, ...ofCandidate]),
        ...fitLocks(shared, wanted, ofFirst),
      }
    },
    ofWorkingTree,
    isResolved(tree) {
      const written = new Map(Object.entries(readTexts(tree, all)))
      // Go's versions follow from its manifest alone.
      const open = unlocked.filter(
        (path) => basename(path) !== 'go.mod' && !isLocked(path, written),
      )
      return Object.keys(requirementsOf(tree, open)).length === 0
    },
    async share(tree) {
      if (!isFirst || all.length === 0) return
      const modified = await listFiles(tree, ['--modified'])
      const written = all.filter((path) => !ids.has(path) || modified.includes(path))
      const requirements = requirementsOf(tree, manifests)
      firstSides.set(key, { checkout, declared, resolved: readTexts(tree, written), requirements })
    },
  }
}

/** The requirements of the candidate, if it will choose another version for a package of its base. Otherwise empty. */
async function diverging(base: Listing, candidate: Listing): Promise<RequirementsByKind[]> {
  if (!differingPaths(base.ids, candidate.ids).some(isManifest)) return []
  const [before, after] = await Promise.all([requirementsAt(base), requirementsAt(candidate)])
  const diverges = Object.entries(before).some(([kind, wanted]) =>
    wouldResolveAgain(kind, wanted, after[kind] ?? {}),
  )
  return diverges ? [after] : []
}

async function requirementsAt({ location, entries }: Listing): Promise<RequirementsByKind> {
  const texts: Record<string, string> = {}
  for (const { path, id, isSubmodule } of entries)
    if (isManifest(path) && !isSubmodule)
      texts[path] = await git(location, ['cat-file', 'blob', id])
  return requirementsByKind(texts)
}

function isManifest(path: string): boolean {
  return LOCKS_BY_MANIFEST.has(basename(path))
}

/** The member of a workspace has its lock file in a folder above it. */
function isLocked(manifest: string, ids: ReadonlyMap<string, string>): boolean {
  if (locksBeside(manifest).some((path) => ids.has(path))) return true
  const folder = dirname(manifest)
  return folder !== '.' && isLocked(join(dirname(folder), basename(manifest)), ids)
}

function requirementsOf(folder: string, paths: readonly string[]): RequirementsByKind {
  return requirementsByKind(readTexts(folder, paths.filter(isManifest)))
}

function requirementsByKind(texts: Texts): RequirementsByKind {
  const kinds = [...LOCKS_BY_MANIFEST.keys()].map((kind) => {
    const manifests = Object.entries(texts).filter(([path]) => basename(path) === kind)
    return [kind, requirementsIn(Object.fromEntries(manifests))] as const
  })
  return Object.fromEntries(kinds.filter(([, found]) => Object.keys(found).length > 0))
}

function fitLocks(
  locks: Texts,
  wanted: RequirementsByKind,
  others: readonly RequirementsByKind[],
): Texts {
  const fitted = Object.entries(locks).flatMap(([path, text]) => {
    const [kind = ''] =
      [...LOCKS_BY_MANIFEST].find(([, names]) => names.includes(basename(path))) ?? []
    const ofOthers = others.map((other) => other[kind] ?? {})
    const lock = fitLock(path, text, wanted[kind] ?? {}, ofOthers)
    return lock === undefined ? [] : [[path, lock]]
  })
  return Object.fromEntries(fitted)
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
