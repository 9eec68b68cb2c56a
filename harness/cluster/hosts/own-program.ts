/**
 * Packs this build of swimbench, or another one, with its packages and the Node binary into an archive for remote
 * hosts. The archive is identified by a digest of its content, so hosts can cache it.
 */
import { createHash } from 'node:crypto'
import { existsSync, globSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { basename, dirname, extname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { REBUILT, SMALL_LIBRARIES } from '../../machine/own-build/sources.ts'

/** Files that are not needed at run time. */
const EXCLUDED = ['*.map', '*.d.ts', '*.d.mts', '*.d.cts', 'dist/test']
/** tar's exit code. A build that runs meanwhile causes it too, because a new hard link changes a file's status. */
const FILE_CHANGED = 1
const PACK_TRIES = 5

/** Sources of the member programs, which are built where they run. */
const MEMBER_SOURCES = 'harness/subjects'

type Manifest = {
  readonly version?: string
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

export type PackedProgram = {
  /** A hash of the archive's content. */
  readonly digest: string
  /** Writes the compressed archive. `extraFolder` is added to its root. */
  pack(path: string, extraFolder?: string): Promise<void>
}

/** The running build. `runner` is the path of the hosts' entry point, relative to the root of the archive. */
export function ownProgram(): PackedProgram & { readonly runner: string } {
  const root = dirname(findPackageJSON(import.meta.url) ?? '')
  const runner = fileURLToPath(new URL(`./runner${extname(import.meta.url)}`, import.meta.url))
  const build = relative(root, join(import.meta.dirname, '../../..'))
  const isCompiled = build !== ''
  const program = isCompiled
    ? programIn(root, [build, MEMBER_SOURCES])
    : programIn(root, ['agent', 'analysis', 'harness'], bundledPackages(root))
  return { ...program, runner: relative(root, runner) }
}

/** The build bundles these packages; uncompiled source needs the originals. */
function bundledPackages(root: string): string[] {
  const names = Object.keys(readManifest(root).devDependencies ?? {})
  return names.filter((name) => name.startsWith('@opentelemetry/') || SMALL_LIBRARIES.test(name))
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
}

/** `code`: the folders of `root` to pack. `extra`: packages to pack besides its dependencies. */
export function programIn(
  root: string,
  code: readonly string[],
  extra: readonly string[] = [],
): PackedProgram {
  const files = ['package.json', ...code]
  const packages = packagesOf(root, extra)
  const hash = createHash('sha256').update(process.version + process.arch)
  for (const [folder, version] of packages) hash.update(`${basename(folder)}@${version} `)
  const sources = globSync(`{${files.join()}}{,/**/*.{js,mjs,ts,go}}`, { cwd: root })
  const otherBuilds = code.includes('dist') ? [REBUILT] : []
  const isPacked = (file: string): boolean =>
    statSync(join(root, file)).isFile() && !otherBuilds.some((folder) => file.startsWith(folder))
  for (const file of sources.filter(isPacked).sort()) {
    hash.update(file).update(readFileSync(join(root, file)))
  }
  return {
    digest: hash.digest('hex').slice(0, 16),
    async pack(path, extraFolder) {
      const node = basename(process.execPath)
      const runTar = (): ReturnType<typeof runCommand> =>
        runCommand(
          'tar',
          [
            // Some package managers put symbolic links in node_modules.
            ...['--create', '--dereference', '--use-compress-program=gzip -1', `--file=${path}`],
            ...[...EXCLUDED, ...otherBuilds].map((pattern) => `--exclude=${pattern}`),
            `--transform=s|^${node}$|bin/node|`,
            ...['-C', dirname(process.execPath), node, '-C', root, ...files],
            ...[...packages.keys()].flatMap(tarArguments),
            ...(extraFolder ? ['-C', dirname(extraFolder), basename(extraFolder)] : []),
          ],
          { install: 'sudo apt-get install tar' },
        )
      let packed = await runTar()
      for (let tries = 1; tries < PACK_TRIES && packed.exit.code === FILE_CHANGED; tries++)
        packed = await runTar()
      if (packed.exit.code !== 0)
        throw new UserError(`swimbench could not be packed: ${packed.stderr.trim()}`)
    },
  }
}

/** The version of each package that is needed at run time, by folder. */
function packagesOf(root: string, extra: readonly string[]): ReadonlyMap<string, string> {
  const versions = new Map<string, string>()
  const visit = (folder: string) => {
    const manifest = readManifest(folder)
    if (folder !== root) versions.set(folder, manifest.version ?? '')
    const realFolder = realpathSync(folder)
    const names = { ...manifest.dependencies, ...manifest.optionalDependencies }
    for (const name of [...Object.keys(names), ...(folder === root ? extra : [])]) {
      const dependency = folderOf(name, realFolder)
      if (dependency !== undefined && !versions.has(dependency)) visit(dependency)
    }
  }
  visit(root)
  return versions
}

/** Resolves a package as Node does. Undefined if it is not installed, as with packages for other platforms. */
function folderOf(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name)
  if (existsSync(join(folder, 'package.json'))) return folder
  return dirname(from) === from ? undefined : folderOf(name, dirname(from))
}

/** The tar arguments that put a package under `node_modules`. A nested package is packed with its parent. */
function tarArguments(folder: string, _: number, all: readonly string[]): string[] {
  if (all.some((other) => folder.startsWith(`${other}${sep}`))) return []
  const splitAt = folder.lastIndexOf(`${sep}node_modules${sep}`)
  return ['-C', folder.slice(0, splitAt), folder.slice(splitAt + 1)]
}
