/** Refuses sides that would use packages or generated code of the author's, if those may not belong to their commits. */
import { statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { CODE_FILE, COMPILED, type ExecutedFile } from '../../../analysis/records/executed.ts'
import { UserError } from '../../machine/errors.ts'
import { isRegular, isWithin } from '../../machine/files/read.ts'
import { isPythonEnvironment } from '../../machine/tool-folders.ts'
import { readManifest } from '../libraries/checkout.ts'
import { UnmeasurableError } from './build-checkout.ts'
import type { BuiltProject } from './build-project.ts'
import { isMemberSource, TEST } from './commit-files.ts'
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
const IMPORT = /.*\b(?:import|require(?:_relative)?)\b.*/g
const FOR_DEVELOPMENT = /(?:^|[/_-])(?:dev|tests?|docs?|lint)[/._-]/

/** A build or a launcher that has read a changed manifest is taken to have applied it. `files` are those of a member. */
export function requireOwnPackages(
  name: string,
  { repository, tree, commit, reads, shown }: BuiltProject,
  files: readonly ExecutedFile[],
): void {
  const used = files.filter(({ origin }) => origin !== 'outside').map(({ path }) => path)
  const kinds = MANIFESTS.filter(({ code }) => used.some((path) => code.test(path)))
  if (kinds.length === 0 || reads === undefined) return
  const isAboveUsed = (manifest: string): boolean =>
    used.some((path) => isWithin(dirname(manifest).replace(/(?:^|\/)requirements$/, ''), path))
  const packagesOf = (folder: string, path: string) => packagesIn(path, readManifest(folder, path))
  const differing = [...commit.ids.keys()]
    .filter((path) => kinds.some(({ manifest }) => manifest.test(path)))
    .filter((path) => !FOR_DEVELOPMENT.test(path) && isAboveUsed(path))
    .filter((path) => packagesOf(tree, path) !== packagesOf(repository, path))
  const [changed] = differing
  if (changed === undefined || differing.some((path) => reads.has(path) || used.includes(path)))
    return
  const venv = shown.find((path) => isPythonEnvironment(join(repository, path)))
  throw new UnmeasurableError(
    `the change cannot be measured: ${name} has another ${changed} than yours, and would run with your packages`,
    {
      suggestion: `Add --build with the command that installs them, such as --build ${shellWord(installCommand(changed, venv))}. It is remembered for this folder.`,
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

/** What the checks of a pair need to know about a side. */
export type Inputs = {
  readonly checkedOutAtMs: number
  /** The author's ignored code that the side uses, and that its build has not written. */
  readonly generated: readonly string[]
  /** Whether the file is source that its build has read, or any file that its member has. */
  isRead(path: string): boolean
}

export function inputsOf(built: BuiltProject, files: readonly ExecutedFile[]): Inputs {
  const { tree, commit, given, reads, checkedOutAtMs } = built
  const loaded = new Set(files.map(({ path }) => path))
  const isRead = (path: string): boolean =>
    loaded.has(path) || (CODE_FILE.test(path) && (reads?.has(path) ?? true))
  // A member may load a module long after its start.
  const imports = (given.code.length === 0 ? [] : [...commit.ids.keys()])
    .filter((path) => isMemberSource(path) && !COMPILED.test(path))
    .flatMap((path) => readManifest(tree, path).match(IMPORT) ?? [])
  const imported = new Set(imports.join(' ').match(/[\w-]+/g))
  const isUsed = (path: string): boolean =>
    reads?.has(path) || isRead(path) || imported.has(basename(path).replace(/\..*/, ''))
  const isAuthors = (path: string): boolean =>
    (statSync(join(tree, path), { throwIfNoEntry: false })?.mtimeMs ?? Infinity) < checkedOutAtMs
  const ofLargeFolders = files
    .filter(({ path, origin }) => origin === 'source' && CODE_FILE.test(path))
    .map(({ path }) => path)
    .filter((path) => !isRegular(join(tree, path)))
  return {
    checkedOutAtMs,
    generated: [...given.code.filter(isAuthors).filter(isUsed), ...ofLargeFolders],
    isRead,
  }
}

/** Any file that neither the build nor the program reads may be a schema or a generator, from which that code was made. */
export function refuseStaleCode(sides: readonly Inputs[], changed: readonly string[]): void {
  const [generated] = sides.flatMap((side) => side.generated)
  const source = changed.find(
    (path) => !TEST.test(path) && !sides.some((side) => side.isRead(path)),
  )
  if (generated === undefined || source === undefined) return
  throw new UserError(
    `the change cannot be measured: ${source} has changed, and your ${generated}, which git ignores, may be made from it`,
    {
      suggestion: `Add --build with the command that generates ${generated} and builds your program. It is remembered for this folder. If you wrote that file yourself, commit it.`,
    },
  )
}
