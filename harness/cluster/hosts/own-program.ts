/**
 * This program, or another build of it, with its packages and its Node, as one archive for hosts that have none of them. It is known by what
 * is in it, so a host that has had it keeps it, and two that have the same name are the same.
 */
import { createHash } from 'node:crypto'
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { basename, dirname, extname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'

/** Of what is not needed to run. */
const LEFT_OUT = ['*.map', '*.d.ts', '*.d.mts', '*.d.cts', 'dist/test']

/** Sources of the member programs, which are built where they run. */
const MEMBER_SOURCES = 'harness/subjects'

type Manifest = {
  readonly version?: string
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

export type PackedProgram = {
  /** Made of all that is in it. */
  readonly digest: string
  /** Writes the compressed archive. `extraFolder` is added to its root. */
  pack(path: string, extraFolder?: string): Promise<void>
}

/** This very program, and the file of it that runs on hosts, from the root of the archive. */
export function ownProgram(): PackedProgram & { readonly runner: string } {
  const root = dirname(findPackageJSON(import.meta.url) ?? '')
  const runner = fileURLToPath(new URL(`./runner${extname(import.meta.url)}`, import.meta.url))
  const isCompiled = relative(root, runner).startsWith(`dist${sep}`)
  const program = isCompiled
    ? programIn(root, ['dist', MEMBER_SOURCES])
    : programIn(root, ['agent', 'analysis', 'harness'], bundledPackages(root))
  return { ...program, runner: relative(root, runner) }
}

/** The build bundles the agent's OpenTelemetry packages; uncompiled source needs the originals. */
function bundledPackages(root: string): string[] {
  const names = Object.keys(readManifest(root).devDependencies ?? {})
  return names.filter((name) => name.startsWith('@opentelemetry/'))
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
  for (const file of sources.filter((file) => extname(file) !== '').sort()) {
    hash.update(file).update(readFileSync(join(root, file)))
  }
  return {
    digest: hash.digest('hex').slice(0, 16),
    async pack(path, extraFolder) {
      const node = basename(process.execPath)
      const { exit, stderr } = await runCommand(
        'tar',
        [
          // Some package managers keep links there.
          ...['--create', '--dereference', '--use-compress-program=gzip -1', `--file=${path}`],
          ...LEFT_OUT.map((pattern) => `--exclude=${pattern}`),
          `--transform=s|^${node}$|bin/node|`,
          ...['-C', dirname(process.execPath), node, '-C', root, ...files],
          ...[...packages.keys()].flatMap(placeInArchive),
          ...(extraFolder ? ['-C', dirname(extraFolder), basename(extraFolder)] : []),
        ],
        { install: 'sudo apt-get install tar' },
      )
      if (exit.code !== 0) throw new UserError(`swimbench could not be packed: ${stderr.trim()}`)
    },
  }
}

/** The folders of all packages that it needs when it runs, and their versions. */
function packagesOf(root: string, extra: readonly string[]): ReadonlyMap<string, string> {
  const found = new Map<string, string>()
  const visit = (folder: string) => {
    const manifest = readManifest(folder)
    if (folder !== root) found.set(folder, manifest.version ?? '')
    const place = realpathSync(folder)
    const names = { ...manifest.dependencies, ...manifest.optionalDependencies }
    for (const name of [...Object.keys(names), ...(folder === root ? extra : [])]) {
      const dependency = folderOf(name, place)
      if (dependency !== undefined && !found.has(dependency)) visit(dependency)
    }
  }
  visit(root)
  return found
}

/** As Node looks for it. Undefined for what only other platforms need. */
function folderOf(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name)
  if (existsSync(join(folder, 'package.json'))) return folder
  return dirname(from) === from ? undefined : folderOf(name, dirname(from))
}

/** Every package stands beside its `node_modules` as it stands here; those inside others come with them. */
function placeInArchive(folder: string, _: number, all: readonly string[]): string[] {
  if (all.some((other) => folder.startsWith(`${other}${sep}`))) return []
  const place = folder.lastIndexOf(`${sep}node_modules${sep}`)
  return ['-C', folder.slice(0, place), folder.slice(place + 1)]
}
