/** Refuses a side that requires other packages than the author has installed, and would run with those. */
import { basename, dirname, join, relative } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { isWithin } from '../../machine/files/read.ts'
import { isPythonEnvironment } from '../../machine/tool-folders.ts'
import { viewAround } from '../../machine/views/view.ts'
import { readManifest } from '../libraries/checkout.ts'
import { UnmeasurableError } from './build-checkout.ts'
import type { BuiltProject } from './build-project.ts'
import { packagesIn } from './requirements.ts'

/** The languages whose installed packages are used whatever a manifest asks for. */
const MANIFESTS = [
  {
    code: /\.py$/,
    manifest:
      /(?:^|\/)(?:(?:requirements|constraints)[^/]*(?:\/[^/]+)?\.txt|pyproject\.toml|setup\.(?:py|cfg)|Pipfile(?:\.lock)?|(?:uv|poetry|pdm)\.lock|environment\.ya?ml)$/,
  },
  { code: /\.rb$/, manifest: /(?:^|\/)(?:Gemfile(?:\.lock)?|[^/]+\.gemspec)$/ },
  { code: /\.php$/, manifest: /(?:^|\/)composer\.(?:json|lock)$/ },
]
const INSTALLED = /\/(?:(?:site|dist)-packages|gems)\/(?!_)/
const FOR_DEVELOPMENT = /(?:^|[/_-])(?:dev|tests?|docs?|lint)[/._-]/

/** `loaded` has the absolute paths of what a member has read. */
export function requireOwnPackages(
  name: string,
  built: BuiltProject,
  loaded: readonly string[],
): void {
  const { repository, folder, tree, commit, reads, hasBuilt, packages } = built
  const used = loaded.flatMap((path) =>
    [tree, repository].filter((one) => isWithin(one, path)).map((one) => relative(one, path)),
  )
  const kinds = MANIFESTS.filter(({ code }) => used.some((path) => code.test(path)))
  const isAboveUsed = (manifest: string): boolean =>
    used.some((path) => isWithin(dirname(manifest).replace(/(?:^|\/)requirements$/, ''), path))
  const packagesOf = (root: string, path: string) => packagesIn(path, readManifest(root, path))
  const differing = [...commit.ids.keys()]
    .filter((path) => kinds.some(({ manifest }) => manifest.test(path)))
    .filter((path) => !FOR_DEVELOPMENT.test(path) && isAboveUsed(path))
    .filter((path) => packagesOf(tree, path) !== packagesOf(repository, path))
  const [changed] = differing
  // A build or a launcher that has read the manifest has applied it, but only in a view can it change the author's packages.
  const isRead = differing.some((path) => used.includes(path) || (reads?.has(path) ?? hasBuilt))
  const hasView = viewAround(tree) !== undefined
  const loadsAuthors = loaded.some((path) => INSTALLED.test(path) && !isWithin(folder, path))
  if (changed === undefined || (isRead && (hasView || !loadsAuthors))) return
  const venv = packages.find((path) => isPythonEnvironment(join(repository, path)))
  const command = shellWord(installCommand(changed, venv ?? (hasView ? undefined : '.venv')))
  const needsStart = !hasView && venv === undefined && command.includes('.venv')
  throw new UnmeasurableError(
    `the change cannot be measured: ${name} has another ${changed} than yours, and would run with your packages`,
    {
      suggestion: `Add --build with the command that installs them, such as --build ${command}${needsStart ? ', and start .venv/bin/python' : ''}. It is remembered for this folder.`,
    },
  )
}

function installCommand(manifest: string, venv: string | undefined): string {
  if (/Gemfile|gemspec/.test(manifest)) return 'bundle install'
  const [tool] = /^(?:uv|poetry|pdm|composer)(?=\.)/.exec(basename(manifest)) ?? []
  if (tool !== undefined) return tool === 'uv' ? 'uv sync' : `${tool} install`
  const what = manifest.endsWith('.txt') ? `-r ${manifest}` : '-e .'
  return venv === undefined
    ? `python3 -m pip install ${what}`
    : `python3 -m venv ${venv} && ${venv}/bin/pip install ${what}`
}
