/**
 * Derives a command's build from the manifest of its project. The build must work in a fresh checkout, and it must be harmless in
 * the user's own folder, where it runs before every measurement. Paths are relative to `root`, the folder of the manifest.
 */
import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { parseJson } from '../../../analysis/readers/logs/fields.ts'
import { commandWords } from '../../machine/command-words.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { isRegular } from '../../machine/files/read.ts'
import { askGit } from '../../machine/git.ts'
import { readGoBuildInfo } from '../../machine/go-build-info.ts'
import { isNamedNode, isNodeExecutable } from '../../machine/node-executable.ts'
import { withoutShell } from '../command-line.ts'
import { programName } from '../program-name.ts'
import { isFolder } from '../project-folder.ts'
import { interpreterOf } from '../shebang.ts'
import { defaultBinary, packageName, readCargoManifest, tableOf } from './cargo-manifest.ts'
import { readManifest } from './checkout.ts'
import { commandsOfScript, isShellFile } from './start-script.ts'

/** A shell command, and the absolute paths of the program that it makes. */
type Derived = { readonly build: string; readonly files: readonly string[] }

const NODE_PROGRAM = /^(?:node(?:js)?|npm|npx|pnpm|yarn|tsx|ts-node)$|\.[cm]?[jt]s$/
/** As in `target/release/NAME`, with an optional target triple, and `examples/` before the name. */
const CARGO_OUTPUT = /(?:^|\/)target\/(?:(\w+(?:-\w+){2,3})\/)?([\w-]+)\/(examples\/)?([^/]+)$/
/** As in `target/*.jar`, which spares a script the version number. The folder stands for those files. */
const JARS_OF_TARGET = /(?<=(?:^|\/)target)\/[^/]*\*[^/]*$/
/** The commands that install exactly what a lock file says. */
const INSTALLERS = [
  { lockFile: 'package-lock.json', tool: 'npm', install: 'npm ci' },
  { lockFile: 'npm-shrinkwrap.json', tool: 'npm', install: 'npm ci' },
  { lockFile: 'pnpm-lock.yaml', tool: 'pnpm', install: 'pnpm install --frozen-lockfile' },
  { lockFile: 'yarn.lock', tool: 'yarn', install: 'yarn install --frozen-lockfile' },
]
const WITHOUT_LOCK_FILE = { tool: 'npm', install: 'npm install --no-package-lock' }
const PACKAGE_LISTS = ['dependencies', 'devDependencies', 'optionalDependencies', 'workspaces']
const MAKEFILES = ['GNUmakefile', 'makefile', 'Makefile']
const GO_DEPTH_MAX = 4
const NOT_GO_SOURCE = /^[._]|^(?:vendor|testdata|node_modules)$/
/** The usual tags of a generator or a build script, which an ordinary build leaves out. */
const GO_TOOL_FILE = /^\/\/(?:go:build| \+build) (?:ignore|mage|tools|generate)\b/m
/** The options of `cargo run` that change nothing but the profile and the choice of the executable. */
const CARGO_RUN =
  /^\s*cargo\s+run((?:\s+(?:-[rq]|--(?:release|quiet|locked)|--(?:bin|example)[ =][\w-]+))*)\s+(?:--\s+|(?!-))/

/** A start script that runs one of these builds its program by itself. */
const COMPILING =
  /^(?:make|cmake|ninja|cargo|go|mvnw?|gradlew?|javac|rustc|zig|cc|c\+\+|gcc|g\+\+|clang(?:\+\+)?|tsc)$/
const SCRIPTS_DEEP_MAX = 3

/** A shell command for the working directory. Undefined if nothing has to be built, or if no manifest says how. */
export function projectBuild(words: readonly string[]): string | undefined {
  return derive(words, resolve())?.build
}

/** Whether the command cannot start until the project has been built. */
export function isUnbuilt(words: readonly string[]): boolean {
  const { build, files = programFiles(words, resolve()) } = derive(words, resolve()) ?? {}
  const lacksPackages = build?.includes('node_modules') && !existsSync('node_modules')
  return lacksPackages === true || files.some((file) => !existsSync(file))
}

/** The build of a start command that was given without one. A program that is in git, or is a script, runs as it is. */
export async function buildOfCommand(command: string, folder: string): Promise<string | undefined> {
  const derived = derive(commandWords(withoutShell(command, folder)), resolve(folder))
  for (const file of derived?.files ?? []) {
    // Only an ignored script is presumed to be generated.
    const isScript = /\.[cm]?[jt]s$/.test(file) || interpreterOf(file) !== undefined
    const isOutput = isScript
      ? (await askGit(folder, ['check-ignore', '--quiet', '--', file])).ok
      : (await askGit(folder, ['ls-files', '--', file])).text === ''
    if (isOutput) return derived?.build
  }
  return undefined
}

function derive(words: readonly string[], root: string, depth = 0): Derived | undefined {
  const files = programFiles(words, root).map((path) => resolve(root, path))
  const build = manifestBuild(words, root)
  if (build !== undefined) return { build, files }
  const script = launchWords(words)
    .map((word) => resolve(root, word))
    .findLast((path) => isInside(root, path) && isShellFile(path))
  return script && depth < SCRIPTS_DEEP_MAX ? behindScript(script, root, depth) : undefined
}

/** The build of the last program that the script starts, from a manifest in `root` or beside the script. */
function behindScript(script: string, root: string, depth: number): Derived | undefined {
  const commands = commandsOfScript(script, root)
  if (commands.some(({ words }) => COMPILING.test(basename(words[0] ?? '')))) return undefined
  for (const { cwd, words } of commands.toReversed()) {
    for (const home of new Set([dirname(script), root])) {
      const moved = words.map((word) => movedPaths(word, cwd, home))
      const derived = derive(moved, home, depth + 1)
      if (derived === undefined) continue
      const change = home === root ? '' : `cd ${shellWord(relative(root, home))} && `
      return { ...derived, build: change + derived.build }
    }
  }
  return undefined
}

/** A word in which the paths start at `to` instead of `from`. It may be a class path. */
function movedPaths(word: string, from: string, to: string): string {
  const move = (path: string): string => {
    const isPath = /\/|\.(?:jar|sh|[cm]?[jt]s)$/.test(path) && !path.includes('$')
    if (!isPath) return path
    const absolute = resolve(from, path)
    return isInside(to, absolute) ? `./${relative(to, absolute)}` : absolute
  }
  return /^-|=/.test(word) ? word : word.split(':').map(move).join(':')
}

function manifestBuild(words: readonly string[], root: string): string | undefined {
  const names = launchWords(words).map((word) => basename(word))
  const files = programFiles(words, root)
  if (names.includes('java'))
    return files.length > 0 ? (mavenBuild(words, root) ?? makeBuild(root)) : undefined
  const [executable] = files
  const isForNode = (word: string): boolean => NODE_PROGRAM.test(basename(word)) && !isOwnNode(word)
  if (launchWords(words).some(isForNode) || files.some((path) => isNodeScript(resolve(root, path))))
    return npmBuild(root) ?? (executable && scriptBuild(executable, root))
  const hasInterpreter = names.filter((name) => name !== 'env').length > 1
  if (executable === undefined || hasInterpreter) return undefined
  const path = resolve(root, executable)
  if (interpreterOf(path) !== undefined || isShellFile(path)) return scriptBuild(executable, root)
  return cargoBuild(executable, root) ?? goBuild(executable, root) ?? makeBuild(root, executable)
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

/** The project's own program may be named `node`. */
function isOwnNode(word: string): boolean {
  return isNamedNode(word) && !word.includes('=') && !isNodeExecutable(word)
}

/** The command up to its program, such as `env A=b node --flag member.js`, without variables. */
function launchWords(words: readonly string[]): string[] {
  const programAt = words.findIndex(
    (word) => basename(word) === programName(words) || isOwnNode(word),
  )
  return words.slice(0, programAt + 1).filter((word) => !/^\w+=/.test(word))
}

/** The files and folders of the project that hold the program, whether or not they exist yet. */
function programFiles(words: readonly string[], root: string): string[] {
  return launchWords(words)
    .filter((word) => !word.startsWith('-'))
    .flatMap((word) => word.split(':'))
    .filter((path) => /\/|\.(?:jar|[cm]?[jt]s)$/.test(path) || isFolder(resolve(root, path)))
    .map((path) => path.replace(JARS_OF_TARGET, ''))
    .filter((path) => !/[*=$]/.test(path) && isInside(root, resolve(root, path)))
    .filter((path) => !path.includes('node_modules/'))
}

function isInside(root: string, path: string): boolean {
  return !relative(root, path).startsWith('..')
}

function nameIn(root: string, path: string): string {
  return relative(root, resolve(root, path))
}

/** `npm ci` would delete the packages in the user's own folder, so they are installed only where there are none. */
function npmBuild(root: string): string | undefined {
  const manifest: Record<string, unknown> = Object(parseJson(readManifest(root, 'package.json')))
  const { tool, install } =
    INSTALLERS.find(({ lockFile }) => existsSync(join(root, lockFile))) ?? WITHOUT_LOCK_FILE
  const hasPackages = PACKAGE_LISTS.some((list) => Object.keys(Object(manifest[list])).length > 0)
  const script = ['build', 'compile'].find((name) => name in Object(manifest['scripts']))
  const steps = [
    ...(hasPackages ? [`(test -d node_modules || ${install})`] : []),
    ...(script === undefined ? [] : [`${tool} run ${script}`]),
  ]
  return steps.length === 0 ? undefined : steps.join(' && ')
}

/** A script is a source file, unless a rule makes it. */
function scriptBuild(script: string, root: string): string | undefined {
  return makeGoals(root).includes(nameIn(root, script)) ? makeBuild(root, script) : undefined
}

function cargoBuild(executable: string, root: string): string | undefined {
  const [, triple, profile, examples, name = ''] = CARGO_OUTPUT.exec(executable) ?? []
  const isUsualProfile = profile === 'release' || profile === 'debug'
  if (profile === undefined || !(isUsualProfile || existsSync(join(root, 'Cargo.toml'))))
    return undefined
  const crate = nameIn(root, executable.slice(0, executable.lastIndexOf('target/')))
  const isWorkspace = hasMembers(join(root, crate))
  return [
    'cargo build',
    ...(isWorkspace && isInOtherMember(join(root, crate), name) ? ['--workspace'] : []),
    ...(profile === 'release' ? ['--release'] : []),
    ...(isUsualProfile ? [] : [`--profile ${profile}`]),
    ...(triple === undefined ? [] : [`--target ${triple}`]),
    ...(examples === undefined ? [] : [`--example ${shellWord(name)}`]),
    // Each further program of a workspace would take its time to link.
    ...(examples === undefined && isWorkspace ? [`--bin ${shellWord(name)}`] : []),
    ...(crate === '' ? [] : [`--manifest-path ${shellWord(join(crate, 'Cargo.toml'))}`]),
    ...(isTargetMoved(join(root, crate))
      ? [`--target-dir ${shellWord(join(crate, 'target'))}`]
      : []),
  ].join(' ')
}

/**
 * Whether Cargo may have been told to build in one fixed folder, by a variable, or by a setting to whose folder `target` is a link.
 * The build of a commit would then replace the author's program there, and their own Cargo would take it for up to date.
 */
function isTargetMoved(crate: string): boolean {
  if (process.env['CARGO_TARGET_DIR'] || process.env['CARGO_BUILD_TARGET_DIR']) return true
  return (
    isFolder(crate) &&
    lstatSync(join(crate, 'target'), { throwIfNoEntry: false })?.isSymbolicLink() === true
  )
}

function hasMembers(crate: string): boolean {
  return 'members' in tableOf(readCargoManifest(crate)['workspace'])
}

/** Whether `name` may belong to a member of the workspace that Cargo does not build by default. */
function isInOtherMember(crate: string, name: string): boolean {
  const manifest = readCargoManifest(crate)
  const hasDefaults = 'default-members' in tableOf(manifest['workspace'])
  return hasDefaults || (packageName(manifest) ?? name) !== name
}

/** The main package is the one that the executable was built from, or else the one named like it, the only one, or the module's root. */
function goBuild(executable: string, root: string): string | undefined {
  if (!existsSync(join(root, 'go.mod'))) return undefined
  const name = basename(executable)
  const mains = goFolders(root, GO_DEPTH_MAX)
    .filter(isMainPackage)
    .map((folder) => relative(root, folder) || '.')
  const builtFrom = goPackageOf(resolve(root, executable))
  const main =
    mains.find((folder) => folder === builtFrom) ??
    mains.find((folder) => basename(folder) === name) ??
    mains.find((folder) => folder === dirname(nameIn(root, executable))) ??
    (mains.length === 1 || mains[0] === '.' ? mains[0] : undefined)
  if (main === undefined) return undefined
  return `go build -o ${shellWord(executable)} ${shellWord(main === '.' ? main : `./${main}`)}`
}

/** The folder of an executable's main package within its module, from the build information that Go embeds. */
function goPackageOf(executable: string): string | undefined {
  using elf = ElfFile.open(executable)
  if (elf === undefined) return undefined
  const { path, module } = readGoBuildInfo(elf)
  return path && module && (relative(module, path) || '.')
}

/** The folder and those below it that can hold a package of its module. */
function goFolders(folder: string, depth: number): string[] {
  const children = (depth === 0 ? [] : entriesOf(folder))
    .filter((name) => !NOT_GO_SOURCE.test(name))
    .map((name) => join(folder, name))
    .filter((path) => isFolder(path) && !existsSync(join(path, 'go.mod')))
  return [folder, ...children.flatMap((child) => goFolders(child, depth - 1))]
}

function isMainPackage(folder: string): boolean {
  return entriesOf(folder)
    .filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'))
    .map((name) => readManifest(folder, name))
    .some((source) => /^package main\b/m.test(source) && !GO_TOOL_FILE.test(source))
}

/** `package` alone does not fill the folder of dependencies that a class path may name. */
function mavenBuild(words: readonly string[], root: string): string | undefined {
  if (!existsSync(join(root, 'pom.xml'))) return undefined
  const needsCopies = words.some((word) => word.includes('target/dependency/'))
  const goals = needsCopies ? 'package dependency:copy-dependencies' : 'package'
  return `${existsSync(join(root, 'mvnw')) ? './mvnw' : 'mvn'} --batch-mode --quiet -DskipTests ${goals}`
}

/** The default goal may only print help, so a more specific one is preferred. */
function makeBuild(root: string, executable?: string): string | undefined {
  if (makefileIn(root) === undefined) return undefined
  const goals = makeGoals(root)
  const wanted = executable === undefined ? ['build'] : [nameIn(root, executable), 'build']
  const defaultGoal = goals.find((one) => !one.startsWith('.'))
  const goal = [...wanted, ...(defaultGoal === 'all' ? [] : ['all'])].find((one) =>
    goals.includes(one),
  )
  return goal === undefined ? 'make' : `make ${shellWord(goal)}`
}

function makefileIn(root: string): string | undefined {
  return MAKEFILES.find((name) => isRegular(join(root, name)))
}

function makeGoals(root: string): string[] {
  return readManifest(root, makefileIn(root) ?? '')
    .split('\n')
    .flatMap((line) => /^([\w./ -]+):(?!=)/.exec(line)?.[1]?.split(' ') ?? [])
}

function isNodeScript(path: string): boolean {
  return NODE_PROGRAM.test(basename(interpreterOf(path)?.[0] ?? ''))
}

function entriesOf(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    // It is no folder, or is closed to this user, like the data folder of a container.
    return []
  }
}
