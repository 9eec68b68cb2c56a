/**
 * Gives all sides the same versions of the dependencies that their commits do not pin. A commit without a lock file gets that of
 * the working tree. Whatever the build of the first side still had to resolve, the later sides take from its checkout.
 * The supplied files are part of a build's cache key, so this also holds if one side was built long ago.
 */
import { basename, dirname, join } from 'node:path'
import { listFiles } from '../../machine/git.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { digestOf } from '../../subjects/fingerprint.ts'

/** Texts by their paths in the repository. */
export type Texts = Readonly<Record<string, string>>

export type Locks = {
  /** To be written into the checkout before its build. */
  readonly texts: Texts
  /** Those of the working tree that the commit lacks. */
  readonly ofWorkingTree: Texts
  /** Offers the lock files of the finished build to the later sides. */
  share(tree: string): Promise<void>
}

type FirstSide = {
  readonly checkout: string
  /** A digest of its committed manifests and lock files. */
  readonly declared: string
  /** The lock files of its checkout that are not as committed. */
  readonly resolved: Texts
}

const LOCKS_BY_MANIFEST: ReadonlyMap<string, readonly string[]> = new Map([
  ['Cargo.toml', ['Cargo.lock']],
  ['package.json', ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml']],
  ['go.mod', ['go.sum']],
  ['pyproject.toml', ['uv.lock', 'poetry.lock']],
  ['Gemfile', ['Gemfile.lock']],
  ['mix.exs', ['mix.lock']],
])

/** By the project and the lock files of its working tree. Every command builds its base first. */
const firstSides = new Map<string, FirstSide>()

/** `ids` has the object id of each file of the commit. `project` tells the projects of one repository apart. */
export function chooseLocks(
  repository: string,
  checkout: string,
  ids: ReadonlyMap<string, string>,
  project: string,
): Locks {
  const manifests = [...ids.keys()].filter((path) => LOCKS_BY_MANIFEST.has(basename(path)))
  const all = manifests.flatMap(locksBeside)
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
  return {
    texts:
      first?.declared === declared
        ? { ...ofWorkingTree, ...resolved }
        : { ...Object.fromEntries(fitting), ...ofWorkingTree },
    ofWorkingTree,
    async share(tree) {
      if (!isFirst || all.length === 0) return
      const modified = await listFiles(tree, ['--modified'])
      const written = all.filter((path) => !ids.has(path) || modified.includes(path))
      firstSides.set(key, { checkout, declared, resolved: readTexts(tree, written) })
    },
  }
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
