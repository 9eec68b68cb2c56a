/** Turns the checkout of a commit into the layer of a view of the author's folder. */
import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { linkFolder } from '../../machine/files/cached-folder.ts'
import { openView } from '../../machine/views/open-view.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import type { BuildSteps } from './build-checkout.ts'
import type { Ids, Listing } from './commit-files.ts'
import { filesToHide } from './hidden-files.ts'
import type { Locks } from './lock-files.ts'
import { hasInstallScript } from './npm-packages.ts'

type Side = Readonly<Record<'repository' | 'subfolder' | 'tree', string>> & {
  readonly commit: Listing
  readonly locks: Locks
  readonly hidden: ReadonlySet<string>
  /** The side that this command built first. */
  readonly first?: { readonly tree: string }
}

/** Returns the paths that the view lacks. Throws `NoViewError` if the checkout has to stay a plain one. */
export async function openSideView(side: Side, steps: BuildSteps): Promise<Set<string>> {
  const { repository, subfolder, tree, commit, locks, first } = side
  const beside = (manifest: string, name: string): string[] =>
    [...commit.ids.keys()]
      .filter((path) => basename(path) === manifest)
      .map((path) => join(dirname(path), name))
  const mustInstall =
    !locks.hasSamePackages || hasInstallScript(readManifest(tree, join(subfolder, 'package.json')))
  const hidden = new Set([
    ...(await filesToHide(repository, tree, commit.ids)),
    ...(mustInstall ? beside('package.json', 'node_modules') : []),
    ...locks.absent,
    ...side.hidden,
  ])
  // Where the author has compiled nothing, as in CI, the first side's build stands in for theirs.
  for (const path of first ? beside('Cargo.toml', 'target') : []) {
    const compiled = join(first?.tree ?? '', path)
    const isNew = [repository, tree].every((folder) => !existsSync(join(folder, path)))
    if (isNew && existsSync(compiled))
      await steps.run({ doing: 'copying' }, 'cp', ['-a', '--reflink=auto', compiled, path])
  }
  await openView(repository, tree, [...hidden])
  // The adapter is loaded from the layer, and Node looks for its packages in the folders above that.
  const packages = [subfolder, '']
    .map((folder) => join(repository, folder, 'node_modules'))
    .find(existsSync)
  if (packages !== undefined) await linkFolder(packages, join(dirname(tree), 'node_modules'))
  return hidden
}

/** Keeps the tools that go by paths from mixing up the author's folder and its views, which all have one path. */
export function variablesInView(ids: Ids): Record<string, string> {
  const extended = (name: string, word: string): Record<string, string> => ({
    [name]: `${process.env[name] ?? ''} ${word}`.trim(),
  })
  const paths = [...ids.keys()]
  const goFolders = new Set(paths.filter((path) => path.endsWith('.go')).map(dirname))
  const headers = [...ids].filter(([path]) => path.endsWith('.h') && !goFolders.has(dirname(path)))
  return {
    // A daemon would serve the next build from the view in which it started.
    ...(paths.some((path) => /\.gradle(?:\.kts)?$/.test(path)) &&
      extended('GRADLE_OPTS', '-Dorg.gradle.daemon=false')),
    // Go's cache does not see a C header outside its package, but it does see the flags.
    ...(goFolders.size > 0 &&
      headers.length > 0 &&
      extended('CGO_CPPFLAGS', `-DSWIMBENCH_HEADERS=${digestOf(headers)}`)),
  }
}
