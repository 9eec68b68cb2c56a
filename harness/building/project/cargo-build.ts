/** Derives the Cargo build of an executable. It is no wider than the author's, which may not have fetched the crates of other packages. */
import { existsSync, globSync, lstatSync } from 'node:fs'
import { basename, join, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { withAncestors } from '../../machine/files/read.ts'
import { userHome } from '../../machine/files/user-cache.ts'
import {
  defaultBinary,
  packageName,
  readCargoManifest,
  tableOf,
} from '../libraries/cargo-manifest.ts'
import { readManifest } from '../libraries/checkout.ts'

/** As in `target/release/NAME`, with an optional target triple, and `examples/` before the name. */
const CARGO_OUTPUT = /(?:^|\/)target\/(?:(\w+(?:-\w+){2,3})\/)?([\w-]+)\/(examples\/)?([^/]+)$/
/** The options of `cargo run` that change nothing but the profile and the choice of the executable. */
const CARGO_RUN =
  /^\s*cargo\s+run((?:\s+(?:-[rq]|--(?:release|quiet|locked)|--(?:bin|example)[ =][\w-]+))*)\s+(?:--\s+|(?!-))/

export function cargoBuild(executable: string, root: string): string | undefined {
  const [, triple, profile, examples, name = ''] = CARGO_OUTPUT.exec(executable) ?? []
  const isUsualProfile = profile === 'release' || profile === 'debug'
  if (profile === undefined || !(isUsualProfile || existsSync(join(root, 'Cargo.toml'))))
    return undefined
  const home = resolve(root, executable.slice(0, executable.lastIndexOf('target/')))
  const [crate, target] = [relative(root, home), join(home, 'target')]
  const isWorkspace = 'workspace' in readCargoManifest(home)
  const selected = isWorkspace && packageFor(name, home, join(target, triple ?? '', profile))
  return [
    'cargo build',
    ...(selected ? [`-p ${shellWord(selected)}`] : []),
    ...(profile === 'release' ? ['--release'] : []),
    ...(isUsualProfile ? [] : [`--profile ${profile}`]),
    ...(triple === undefined ? [] : [`--target ${triple}`]),
    ...(examples === undefined ? [] : [`--example ${shellWord(name)}`]),
    // Each further program of a workspace would take its time to link.
    ...(examples === undefined && membersOf(home, 'members').length > 0
      ? [`--bin ${shellWord(name)}`]
      : []),
    ...(crate === '' ? [] : [`--manifest-path ${shellWord(join(crate, 'Cargo.toml'))}`]),
    ...(isTargetMoved(home) ? [`--target-dir ${shellWord(join(crate, 'target'))}`] : []),
  ].join(' ')
}

/** Whether Cargo is set to build this crate elsewhere than in its `target`. */
function isTargetMoved(crate: string): boolean {
  const {
    CARGO_HOME = join(userHome(), '.cargo'),
    CARGO_TARGET_DIR,
    CARGO_BUILD_TARGET_DIR,
  } = process.env
  const folders = [...withAncestors(crate).map((folder) => join(folder, '.cargo')), CARGO_HOME]
  const settings = folders.flatMap((one) =>
    ['config', 'config.toml'].map((name) => readManifest(one, name)),
  )
  const isLink = lstatSync(join(crate, 'target'), { throwIfNoEntry: false })?.isSymbolicLink()
  return Boolean(
    CARGO_TARGET_DIR ||
      CARGO_BUILD_TARGET_DIR ||
      isLink ||
      /^[^#\n]*target-dir\s*=/m.test(settings.join('\n')),
  )
}

/** The same command with the executable in place of `cargo run`. Undefined for other commands, and if that is unknown. */
export function withoutCargoRun(command: string): string | undefined {
  const [cargoRun, options = ''] = CARGO_RUN.exec(command) ?? []
  if (cargoRun === undefined) return undefined
  const [, kind, chosen] = /--(bin|example)[ =](\S+)/.exec(options) ?? []
  const name = chosen ?? defaultBinary(readCargoManifest('.'))
  if (name === undefined) return undefined
  const profile = /\s(?:-r|--release)\b/.test(options) ? 'release' : 'debug'
  const folder = kind === 'example' ? `${profile}/examples` : profile
  return `${shellWord(`./target/${folder}/${name}`)} ${command.slice(cargoRun.length)}`
}

/**
 * The package of the program `name`. Undefined if the author builds it with all the default packages of the workspace: Cargo
 * unifies their features, so the package alone would give another program.
 */
function packageFor(name: string, workspace: string, output: string): string | undefined {
  const top = packageName(readCargoManifest(workspace)) ? [workspace] : []
  const members = membersOf(workspace, 'members')
  const defaults =
    [membersOf(workspace, 'default-members'), top, members].find((list) => list.length > 0) ?? []
  const owner = [...defaults, ...top, ...members].find((one) => targetsOf(one).includes(name))
  // Cargo writes these beside the programs for the packages that it was asked for, and not for their dependencies.
  const wasBuilt = (member: string): boolean =>
    targetsOf(member).some((one) =>
      [`${one}.d`, `lib${one.replaceAll('-', '_')}.d`, `examples/${one}.d`].some((file) =>
        existsSync(join(output, file)),
      ),
    )
  if (owner === undefined) return undefined
  const isAmongDefaults = defaults.includes(owner) && (!wasBuilt(owner) || defaults.every(wasBuilt))
  return isAmongDefaults ? undefined : packageName(readCargoManifest(owner))
}

function membersOf(workspace: string, list: string): string[] {
  const patterns = [tableOf(readCargoManifest(workspace)['workspace'])[list] ?? []].flat()
  const manifests = globSync(
    patterns.map((one) => join(String(one), 'Cargo.toml')),
    { cwd: workspace },
  )
  return manifests.map((path) => resolve(workspace, path, '..'))
}

/** The names of a package's library, programs and examples. */
function targetsOf(folder: string): string[] {
  const manifest = readCargoManifest(folder)
  const declared = ['package', 'lib', 'bin', 'example'].flatMap((key) => manifest[key] ?? [])
  const files = globSync(['src/bin/*', 'examples/*'], { cwd: folder })
  return [
    ...declared.map((one) => String(tableOf(one)['name'])),
    ...files.map((path) => basename(path, '.rs')),
  ]
}
