/** Finds the projects that would not stay inside a view, and the builds that only a view keeps from the author's files. */
import { basename, dirname, join, resolve } from 'node:path'
import { UserError } from '../../machine/errors.ts'
import { isRegular, isWithin } from '../../machine/files/read.ts'
import { temporaryDirectory, userHome } from '../../machine/files/user-cache.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { namesIn } from '../../machine/process-info.ts'
import { realPath } from '../../machine/views/authors-folders.ts'
import { executablePath } from '../../subjects/fingerprint.ts'
import { isFolder } from '../../subjects/project-folder.ts'
import { readManifest } from '../libraries/checkout.ts'
import { cargoTargetsOutside } from '../project/cargo-targets.ts'
import { installedProgram } from '../project/project-build.ts'
import { scriptsNamedIn } from '../project/start-script.ts'
import type { Listing } from './commit-files.ts'
import { linksOut } from './side-view.ts'

type Site = Readonly<Record<'repository' | 'subfolder' | 'start' | 'cache', string>>

/** These hand their paths to a server, which is outside the view. */
const CLIENT = /\b(?:(?:docker|podman)[ -](?:run|exec|compose)|bazel|buck2?|mvnd|sbtn?|sccache)\b/

const MAKEFILE = /(?:^|\/)(?:(?:GNU)?[Mm]akefile|[^/]+\.mk)$/
const RECIPE =
  /(?:^|\/)(?:CMakeLists\.txt|meson\.build|package\.json|tsconfig\.json|pom\.xml|build\.rs|Cargo\.toml|go\.(?:mod|work)|justfile|[^/]+\.(?:cmake|gradle(?:\.kts)?))$/
/** An absolute path at the end of a command that writes to it, or after `-o` or `>`. */
const WRITTEN_PATH =
  /(?:\s-o |> ?|\b(?:cp|mv|install|rm|ln|rsync)\b[^\n;&|]* (?=\S+\s*(?:$|[;&|])))["']?(\/[^\s"';&|]+)/gm

/** Why the project gets a plain checkout, as a clause. */
export function viewObstacle(site: Site, build = ''): string | undefined {
  const { repository, subfolder, start, cache } = site
  const folder = join(repository, subfolder)
  if (process.platform !== 'linux') return 'that needs Linux'
  const scratch = realPath(temporaryDirectory())
  if (isWithin(repository, cache)) return 'the cache is inside it'
  if (isWithin(repository, scratch)) return 'TMPDIR is inside it'
  const adapter = readManifest('/', resolve(start))
  if (/\bprepare\b\s*[:(,]/.test(adapter)) return "the adapter's prepare would run outside it"
  const words: string[] = `${build} ${adapter || start}`.match(/[\w./-]+/g) ?? []
  const outside = words.find(
    (word) => word.startsWith('../') && !isWithin(repository, resolve(folder, word)),
  )
  // A build that reads such a path works only in a view. One that also starts it has written it.
  if (outside !== undefined && build !== '' && (adapter || start).includes(outside))
    return `${outside} is outside it`
  const texts = [
    ...[build, start, adapter, process.env['RUSTC_WRAPPER'], process.env['CC']],
    ...scriptsNamedIn(words.join(' '), folder),
    ...(words.some((word) => basename(word) === 'make') ? [recipesOf(folder, words)] : []),
    ...(words.includes('cargo') ? cargoWrappers(folder) : []),
  ]
  const [client] = CLIENT.exec(texts.join('\n').replace(/^\s*#.*/gm, '')) ?? []
  return client && `${client} works outside it`
}

/** A build was not started, because it could have replaced a file of the author's. */
export class UnprotectedError extends UserError {}

type Checkout = Omit<Site, 'cache'> & {
  readonly tree: string
  readonly commit: Listing
  readonly obstacle?: string | undefined
}

/** Call it before the build of a plain checkout. */
export function refuseToWriteOutside(checkout: Checkout, build: string): void {
  const { repository, subfolder, tree, start, commit, obstacle } = checkout
  const text = recipesText(checkout, build)
  // As in `make OUT=$BIN`. The shell sets PWD anew.
  const values = (text.match(/\b[A-Z_]{3,}\b/g) ?? []).flatMap((name) =>
    /PWD$|PATH$|^VIRTUAL_ENV$/.test(name) ? [] : (process.env[name] ?? []),
  )
  const links = linksOut(tree, commit.ids.keys())
  const isNamed = [text, ...values, ...links].some((one) => namesFolder(one, repository))
  const installed = /\binstall\b/.test(build) && installedProgram(start, join(tree, subfolder))
  const isAuthors = (path: string): boolean =>
    !['/tmp', temporaryDirectory()].includes(dirname(path)) &&
    (isRegular(path) || (isFolder(path) && isWithin(userHome(), path)))
  const [place] = [
    ...(isNamed ? [repository] : []),
    ...[...writtenPaths(text), ...(installed ? [executablePath(installed)] : [])].filter(isAuthors),
    ...(/--target-dir [^/~$'"]/.test(build) ? [] : cargoTargets(checkout, text)),
  ]
  if (place === undefined) return
  throw new UnprotectedError(
    `the build could write to ${place}, and gets no view, because ${obstacle}`,
    { suggestion: 'Let the build write only to relative paths. It starts in the checkout.' },
  )
}

/** In a container the folder may be `/src` or `/app`, which many relative paths end in. */
export function namesFolder(text: string, folder: string): boolean {
  const parts = text.split(folder)
  const beginsPath = /(?:^|[\s"'`=:,(>]|(?:^|[\s"'])-[a-zA-Z])$/
  return parts.some(
    (after, at) =>
      at > 0 && beginsPath.test(parts[at - 1]?.slice(-3) ?? '') && !/^[\w.-]/.test(after),
  )
}

/** The places outside the project to which the build is seen to write, so that a view can cover them wherever they are. */
export async function placesOfBuild(checkout: Checkout, build: string): Promise<string[]> {
  const text = recipesText(checkout, build)
  const targets = cargoTargets(checkout, text)
  // No view covers /tmp itself, so a folder in it has to exist. Cargo would make it too.
  await Promise.allSettled(targets.map(makeFolder))
  return [...writtenPaths(text), ...targets]
}

function writtenPaths(text: string): string[] {
  return [...text.matchAll(WRITTEN_PATH)].map(([, path = '']) => path)
}

function cargoTargets({ repository, subfolder, start, commit }: Checkout, text: string): string[] {
  const crates = [...commit.ids.keys()]
    .filter((path) => basename(path) === 'Cargo.toml')
    .map((path) => join(repository, dirname(path)))
  return cargoTargetsOutside(repository, join(repository, subfolder), crates, [start, text])
}

/** The command, the project's build files and the scripts that they name, without comments, and with the home folder written out. */
function recipesText({ subfolder, tree, commit }: Checkout, build: string): string {
  const folder = join(tree, subfolder)
  const words: string[] = build.match(/[\w./-]+/g) ?? []
  const usesMake = words.some((word) => basename(word) === 'make')
  const present = namesIn(folder).map((name) => join(subfolder, name))
  const recipes = [...new Set([...commit.ids.keys(), ...present])]
    .filter((path) => RECIPE.test(path) || (usesMake && MAKEFILE.test(path)))
    .map((path) => join(tree, path))
    .map((path) =>
      path === join(folder, 'Makefile') ? recipesOf(folder, words) : readManifest('/', path),
    )
  const direct = [build, ...recipes].join('\n')
  const scripts = new Set(direct.match(/[\w./-]+\.(?:py|[cm]?js|rb|pl)\b/g))
  return [
    direct,
    ...scriptsNamedIn(direct, folder),
    ...[...scripts].map((one) => readManifest(folder, one)),
  ]
    .join('\n')
    .replace(/^\s*#.*/gm, '')
    .replace(/(?<![\w/])~(?=\/)|\$(?:HOME\b|[({]HOME[)}])/g, userHome)
}

/** The Makefile without its rules for other purposes, which often use containers. */
function recipesOf(folder: string, goals: readonly string[]): string {
  const isOther = (goal: string): boolean =>
    /docker|image|container|test|lint|deploy|install|clean|run|up$|down$/.test(goal) &&
    !goals.includes(goal)
  return readManifest(folder, 'Makefile').replace(/^([\w.-]+):.*(?:\n\t.*)*/gm, (rule, goal) =>
    isOther(goal) ? '' : rule,
  )
}

function cargoWrappers(folder: string): string[] {
  const homes = [join(folder, '.cargo'), process.env['CARGO_HOME'] ?? join(userHome(), '.cargo')]
  return homes.map((home) => readManifest(home, 'config.toml'))
}
