/**
 * Derives a command's build from the manifest of the project in the working directory. The build must work in a fresh
 * checkout, and it must be harmless in the user's own folder, where it runs before every measurement.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { parseJson } from '../../analysis/readers/logs/fields.ts'
import { ElfFile } from '../machine/elf-file.ts'
import { isRegular } from '../machine/files/read.ts'
import { readGoBuildInfo } from '../machine/go-build-info.ts'
import { isNamedNode, isNodeExecutable } from '../machine/node-executable.ts'
import {
  defaultBinary,
  packageName,
  readCargoManifest,
  tableOf,
} from '../subjects/building/cargo-manifest.ts'
import { programName } from '../subjects/program-name.ts'
import { isFolder } from '../subjects/project-folder.ts'
import { interpreterOf } from '../subjects/shebang.ts'

const NODE_PROGRAM = /^(?:node(?:js)?|npm|npx|pnpm|yarn|tsx|ts-node)$|\.[cm]?[jt]s$/
/** As in `target/release/NAME`, with an optional target triple, and `examples/` before the name. */
const CARGO_OUTPUT = /(?:^|\/)target\/(?:(\w+(?:-\w+){2,3})\/)?([\w-]+)\/(examples\/)?([^/]+)$/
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

/** A shell command. Undefined if nothing has to be built, or if no manifest says how. */
export function projectBuild(words: readonly string[]): string | undefined {
  const names = launchWords(words).map((word) => basename(word))
  const files = programFiles(words)
  if (names.includes('java'))
    return files.length > 0 ? (mavenBuild(words) ?? makeBuild()) : undefined
  const [executable] = files
  const isForNode = (word: string): boolean => NODE_PROGRAM.test(basename(word)) && !isOwnNode(word)
  if (launchWords(words).some(isForNode) || files.some(isNodeScript))
    return npmBuild() ?? (executable && scriptBuild(executable))
  const hasInterpreter = names.filter((name) => name !== 'env').length > 1
  if (executable === undefined || hasInterpreter) return undefined
  if (interpreterOf(executable) !== undefined) return scriptBuild(executable)
  return cargoBuild(executable) ?? goBuild(executable) ?? makeBuild(executable)
}

/** Whether the command cannot start until the project has been built. */
export function isUnbuilt(words: readonly string[]): boolean {
  const lacksPackages = projectBuild(words)?.includes('node_modules') && !existsSync('node_modules')
  return lacksPackages === true || programFiles(words).some((file) => !existsSync(file))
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
function programFiles(words: readonly string[]): string[] {
  return launchWords(words)
    .filter((word) => !word.startsWith('-'))
    .flatMap((word) => word.split(':'))
    .filter((path) => /\/|\.(?:jar|[cm]?[jt]s)$/.test(path) || isFolder(path))
    .filter((path) => !/[*=]/.test(path) && !relative('.', path).startsWith('..'))
    .filter((path) => !path.includes('node_modules/'))
}

/** `npm ci` would delete the packages in the user's own folder, so they are installed only where there are none. */
function npmBuild(): string | undefined {
  const manifest: Record<string, unknown> = Object(parseJson(textOf('package.json')))
  const { tool, install } =
    INSTALLERS.find(({ lockFile }) => existsSync(lockFile)) ?? WITHOUT_LOCK_FILE
  const hasPackages = PACKAGE_LISTS.some((list) => Object.keys(Object(manifest[list])).length > 0)
  const script = ['build', 'compile'].find((name) => name in Object(manifest['scripts']))
  const steps = [
    ...(hasPackages ? [`(test -d node_modules || ${install})`] : []),
    ...(script === undefined ? [] : [`${tool} run ${script}`]),
  ]
  return steps.length === 0 ? undefined : steps.join(' && ')
}

/** A script is a source file, unless a rule makes it. */
function scriptBuild(script: string): string | undefined {
  return makeGoals().includes(relative('.', script)) ? makeBuild(script) : undefined
}

function cargoBuild(executable: string): string | undefined {
  const [, triple, profile, examples, name = ''] = CARGO_OUTPUT.exec(executable) ?? []
  const isUsualProfile = profile === 'release' || profile === 'debug'
  if (profile === undefined || !(isUsualProfile || existsSync('Cargo.toml'))) return undefined
  const crate = relative('.', executable.slice(0, executable.lastIndexOf('target/')))
  return [
    'cargo build',
    ...(isInOtherMember(crate, name) ? ['--workspace'] : []),
    ...(profile === 'release' ? ['--release'] : []),
    ...(isUsualProfile ? [] : [`--profile ${profile}`]),
    ...(triple === undefined ? [] : [`--target ${triple}`]),
    ...(examples === undefined ? [] : [`--example ${shellWord(name)}`]),
    ...(crate === '' ? [] : [`--manifest-path ${shellWord(join(crate, 'Cargo.toml'))}`]),
  ].join(' ')
}

/** Whether `name` may belong to a member of the workspace that Cargo does not build by default. */
function isInOtherMember(crate: string, name: string): boolean {
  const manifest = readCargoManifest(crate)
  const workspace = tableOf(manifest['workspace'])
  if (!('members' in workspace)) return false
  return 'default-members' in workspace || (packageName(manifest) ?? name) !== name
}

/** The main package is the one that the executable was built from, or else the one named like it, the only one, or the module's root. */
function goBuild(executable: string): string | undefined {
  if (!existsSync('go.mod')) return undefined
  const name = basename(executable)
  const mains = goFolders('.', GO_DEPTH_MAX).filter(isMainPackage)
  const builtFrom = goPackageOf(executable)
  const main =
    mains.find((folder) => folder === builtFrom) ??
    mains.find((folder) => basename(folder) === name) ??
    mains.find((folder) => folder === dirname(relative('.', executable))) ??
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
    .map((name) => textOf(join(folder, name)))
    .some((source) => /^package main\b/m.test(source) && !GO_TOOL_FILE.test(source))
}

/** `package` alone does not fill the folder of dependencies that a class path may name. */
function mavenBuild(words: readonly string[]): string | undefined {
  if (!existsSync('pom.xml')) return undefined
  const needsCopies = words.some((word) => word.includes('target/dependency/'))
  const goals = needsCopies ? 'package dependency:copy-dependencies' : 'package'
  return `${existsSync('mvnw') ? './mvnw' : 'mvn'} --batch-mode --quiet -DskipTests ${goals}`
}

/** The default goal may only print help, so a more specific one is preferred. */
function makeBuild(executable?: string): string | undefined {
  if (!MAKEFILES.some(isFile)) return undefined
  const goals = makeGoals()
  const wanted = executable === undefined ? ['build'] : [relative('.', executable), 'build']
  const defaultGoal = goals.find((one) => !one.startsWith('.'))
  const goal = [...wanted, ...(defaultGoal === 'all' ? [] : ['all'])].find((one) =>
    goals.includes(one),
  )
  return goal === undefined ? 'make' : `make ${shellWord(goal)}`
}

function makeGoals(): string[] {
  return textOf(MAKEFILES.find(isFile) ?? '')
    .split('\n')
    .flatMap((line) => /^([\w./ -]+):(?!=)/.exec(line)?.[1]?.split(' ') ?? [])
}

function isNodeScript(path: string): boolean {
  return NODE_PROGRAM.test(basename(interpreterOf(path)?.[0] ?? ''))
}

/** Empty if there is no such file. */
function textOf(path: string): string {
  return isFile(path) ? readFileSync(path, 'utf8').replace(/^\uFEFF/, '') : ''
}

function entriesOf(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    // It is no folder, or is closed to this user, like the data folder of a container.
    return []
  }
}

function isFile(path: string): boolean {
  return existsSync(path) && isRegular(path)
}
