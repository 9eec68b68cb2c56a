/**
 * Derives a command's build from the manifest of its project. The build must work in a view and in a plain checkout, and it must be
 * harmless in the user's own folder, where it runs before every measurement. Paths are relative to `root`, the folder of the manifest.
 */
import { existsSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { parseJson } from '../../../analysis/readers/logs/fields.ts'
import { commandWords } from '../../machine/command-words.ts'
import { isRegular } from '../../machine/files/read.ts'
import { askGit } from '../../machine/git.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { isNamedNode, isNodeExecutable } from '../../machine/node-executable.ts'
import { isPythonEnvironment } from '../../machine/tool-folders.ts'
import { withoutShell } from '../../subjects/command-line.ts'
import { programName } from '../../subjects/program-name.ts'
import { isFolder } from '../../subjects/project-folder.ts'
import { interpreterOf } from '../../subjects/shebang.ts'
import { commandsIn } from '../../subjects/typed-commands.ts'
import { readManifest } from '../libraries/checkout.ts'
import { cargoBuild } from './cargo-build.ts'
import { configuredBuild } from './configured-build.ts'
import { goBuild } from './go-build.ts'
import { gradleBuild, mavenBuild } from './jvm-build.ts'
import { launcherBuild } from './launcher-build.ts'
import { commandsOfScript, isShellFile } from './start-script.ts'

/** The absolute paths of a program, and the shell command that makes it. */
type Derived = { readonly build: string | undefined; readonly files: readonly string[] }

const NODE_PROGRAM = /^(?:node(?:js)?|npm|npx|pnpm|yarn|tsx|ts-node)$|\.[cm]?[jt]s$/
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

/** A start script that runs one of these builds its program by itself. */
const COMPILING =
  /^(?:make|cmake|ninja|cargo|go|mvnw?|gradlew?|javac|rustc|zig|cc|c\+\+|gcc|g\+\+|clang(?:\+\+)?|tsc)$/
const LAUNCHER = /^(?:np[mx]|pnpm|yarn|bun|deno|uvx?|poetry|pipenv|bundle|mix|(?:ba|da|z)?sh)$/
const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|p[lm]|php|lua|exs|java)$/
const COMPUTED_NAME =
  /^-?include |\$[({](?:MAKE|wildcard|notdir|patsubst|\w+:)|\bc?make |\.\/\.\.\.|^\S*%.*:/m
const SCRIPTS_DEEP_MAX = 3

/** A shell command for the working directory. Undefined if nothing has to be built, or if no manifest says how. */
export function projectBuild(words: readonly string[]): string | undefined {
  return derive(words, resolve()).build
}

/** Whether the command cannot start until the project has been built. */
export function isUnbuilt(words: readonly string[]): boolean {
  const { build, files } = derive(words, resolve())
  const lacksPackages = build?.includes('node_modules') && !existsSync('node_modules')
  return lacksPackages === true || files.some((file) => !existsSync(file))
}

/** The build of a start command that was given without one. A program that is in git, or is a script, runs as it is. */
export async function buildOfCommand(start: string, folder: string): Promise<string | undefined> {
  const builds: string[] = []
  for (const words of wordsOfCommands(start, folder)) {
    const { build, files } = derive(words, resolve(folder))
    const isNeeded = build !== undefined && (await outputAmong(files, folder)) !== undefined
    const own = launcherBuild(words, resolve(folder)) ?? (isNeeded ? build : undefined)
    if (own !== undefined) builds.push(own)
  }
  return inSequence(builds)
}

/**
 * After an edit, a committed binary is out of date, and a plain checkout lacks the packages with which the last run started a
 * script. So the command of that run is built although `buildOfCommand` would run its program as it is.
 */
export function buildOfTrackedProgram(start: string, folder: string): string | undefined {
  const { dependencies } = jsonObject(readManifest(folder, 'package.json')) ?? {}
  const builds = wordsOfCommands(start, folder).flatMap((words) => {
    const { build } = derive(words, resolve(folder))
    // A rule may lack its prerequisites.
    if (!build?.includes('node_modules')) return build?.replace(/(?<=^|&& )make\b/, 'make -B') ?? []
    // A build script may make the committed script, with tools among the `devDependencies`.
    const isNeeded = Object.keys(Object(dependencies)).length > 0 || build.includes(' run ')
    return isNeeded && existsSync(join(folder, 'node_modules')) ? build : []
  })
  return inSequence(builds)
}

/** The absolute paths in `folder` that hold the program of a start command, also behind a shell script. */
export function filesOfCommand(start: string, folder: string): string[] {
  return wordsOfCommands(start, folder).flatMap((words) => derive(words, resolve(folder)).files)
}

/** A program of the command that the author has built, and that no commit has. Relative to `folder`. */
export async function ignoredProgram(start: string, folder: string): Promise<string | undefined> {
  const files = filesOfCommand(start, folder).filter(
    (path) => existsSync(path) && !isShellFile(path),
  )
  const output = await outputAmong(files, folder)
  return output && relative(folder, output)
}

/** A program of the command that is installed outside `folder`, and is neither an interpreter nor a launcher. */
export function installedProgram(start: string, folder: string): string | undefined {
  const [words = []] = wordsOfCommands(start, folder)
  const [file, ...more] = launchWords(words).filter((word) => word !== 'env')
  // A word may be too long for a file's name, which `isRegular` refuses.
  const paths = words.map((word) => resolve(folder, word)).filter(existsSync)
  const hasOwnFile = paths.some((path) => isRegular(path) && isInside(resolve(folder), path))
  return more.length > 0 || hasOwnFile || LAUNCHER.test(basename(file ?? '')) ? undefined : file
}

function wordsOfCommands(start: string, folder: string): string[][] {
  return commandsIn(start).map((one) => commandWords(withoutShell(one, folder)))
}

function inSequence(builds: readonly string[]): string | undefined {
  const [first, ...others] = new Set(builds)
  return others.length === 0 ? first : [first, ...others].map((one) => `(${one})`).join(' && ')
}

async function outputAmong(files: readonly string[], folder: string): Promise<string | undefined> {
  for (const file of files) {
    // Only an ignored script is presumed to be generated.
    const isScript = SCRIPT.test(file) || interpreterOf(file) !== undefined
    const isIgnored = async () => (await askGit(folder, ['check-ignore', '--quiet', '--', file])).ok
    const isUntracked = async () => (await askGit(folder, ['ls-files', '--', file])).text === ''
    if (await (isScript ? isIgnored() : isUntracked())) return file
  }
  return undefined
}

function derive(words: readonly string[], root: string, depth = 0): Derived {
  const files = programFiles(words, root).map((path) => resolve(root, path))
  const build = manifestBuild(words, root)
  const script = launchWords(words)
    .map((word) => resolve(root, word))
    .findLast((path) => isInside(root, path) && isShellFile(path))
  const mayFollow = build === undefined && script !== undefined && depth < SCRIPTS_DEEP_MAX
  return (mayFollow && behindScript(script, root, depth)) || { build, files }
}

/** The build of the last program that the script starts, from a manifest in `root` or beside the script. */
function behindScript(script: string, root: string, depth: number): Derived | undefined {
  const commands = commandsOfScript(script, root)
  if (commands.some(({ words }) => COMPILING.test(basename(words[0] ?? '')))) return undefined
  let unbuilt: Derived | undefined
  for (const { cwd, words } of commands.toReversed()) {
    for (const home of new Set([dirname(script), root])) {
      const moved = words.map((word) => movedPaths(word, cwd, home))
      const derived = derive(moved, home, depth + 1)
      if (derived.files.some(existsSync)) unbuilt ??= derived
      if (derived.build === undefined) continue
      const change = home === root ? '' : `cd ${shellWord(relative(root, home))} && `
      return { ...derived, build: change + derived.build }
    }
  }
  return unbuilt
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
  const text = words.join(' ')
  if (names.includes('java') && files.length === 0) return undefined
  if (names.includes('java')) {
    const ofGradle = /\bbuild\//.test(text) ? gradleBuild(text, root) : undefined
    return ofGradle ?? mavenBuild(text, root) ?? makeBuild(root)
  }
  const [executable] = files
  const isForNode = (word: string): boolean => NODE_PROGRAM.test(basename(word)) && !isOwnNode(word)
  if (launchWords(words).some(isForNode) || files.some((path) => isNodeScript(resolve(root, path))))
    return npmBuild(root) ?? (executable && scriptBuild(executable, root))
  const hasInterpreter = names.filter((name) => name !== 'env').length > 1
  if (executable === undefined || hasInterpreter) return undefined
  const path = resolve(root, executable)
  if (/\bbuild\/install\//.test(path)) return gradleBuild(path, root)
  if (interpreterOf(path) !== undefined || isShellFile(path)) return scriptBuild(executable, root)
  return (
    configuredBuild(executable, root) ??
    cargoBuild(executable, root) ??
    goBuild(executable, root) ??
    makeBuild(root, executable)
  )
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
    .filter(
      (path) => !path.includes('node_modules/') && !isOfVirtualEnvironment(resolve(root, path)),
    )
}

/** Its interpreter, or a script that pip has written, is no output of the project's build. */
export function isOfVirtualEnvironment(path: string): boolean {
  return isPythonEnvironment(join(path, '../..'))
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

/** The default goal may only print help, so a more specific one is preferred. */
function makeBuild(root: string, executable?: string): string | undefined {
  if (makefileIn(root) === undefined) return undefined
  // A Makefile that cannot come by the program's name is for something else, such as images or tests.
  const text = readManifest(root, makefileIn(root) ?? '')
  if (executable !== undefined && !text.includes(basename(executable)) && !COMPUTED_NAME.test(text))
    return undefined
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
