/**
 * Finds builds that must not run at the same time, because they write to one place outside their checkouts. Such builds may both
 * succeed, and each with parts of the other's output.
 */

import { existsSync, lstatSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { isWithin } from '../../machine/files/read.ts'
import { temporaryDirectory, userHome } from '../../machine/files/user-cache.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { isShellFile } from '../../subjects/building/start-script.ts'
import type { BuiltCheckout } from './build-checkout.ts'

export type Colliding = Pick<BuiltCheckout, 'folder' | 'tree' | 'beganAtMs'> & {
  readonly command: string | undefined
  /** The files of its commit. */
  readonly paths: readonly string[]
}

const INSTALL = /\b(?:install|publishToMavenLocal|docker|podman|npm link)\b/
/** These fill the checkout. */
const LOCAL_INSTALL = /\b(?:p?npm|yarn|bun|bundle) install\b|\bvenv\/bin\/pip3? install\b/g
const ONLY_COMPILES = /^(?:\w+=\w* )*(?:go|cargo) build(?: (?!\/)[\w./=,'"-]+)*$/
/** A compiler's error at a line of a file in the checkout, as C, Go, Java, Rust and TypeScript print it. */
const SOURCE_ERROR =
  /(?:^|--> |\/tree\/)[\w.][\w./-]*\.(?:(?:[ch]|cc|[ch]pp):\d+:\d+: error|(?:go|rs):\d+:\d+|java:\[?\d+|ts\(\d+,)/m
const BUILD_FILE =
  /(?:^|\/)(?:(?:GNUm|[Mm])akefile|CMakeLists\.txt|justfile|pom\.xml|package\.json|\.cargo\/config[^/]*)$|\.(?:mk|gradle|gradle\.kts)$/
const SCRIPT_NAME = /[\w./-]+/g
/** `$NAME`, `${NAME}`, `${NAME:-default}` and make's `$(NAME)`. */
const VARIABLE = /\$+(?:(\w+)|[{(](\w+)(?::?-([^}]*))?[})])/g
/** An absolute path, or one that climbs out of a checkout. Lines that are appended to a log overwrite nothing. */
const OUTSIDE_PATH =
  /(?<=^|[\s='"`(:,>]|\s-[A-Za-z])(?<!>> ?["']?)(?:~|\.\.\/\.\.)?(?:\/[\w.+@-]+)+/gm
/** Devices, and the folders in which every compiler makes files with names of its own. */
const SHARED_SAFELY = /^\/(?:dev(?!\/shm\/)|proc|sys)(?:\/|$)|^(?:\/var)?\/tmp$|\/\.m2(?:\/|$)/

/** Whether the command says that it installs its result outside the checkout, as `mvn install` does. */
export function installsOutside(command: string): boolean {
  return INSTALL.test(command.replace(LOCAL_INSTALL, ''))
}

/** Whether the command only runs Go or Cargo, which lock whatever they share. */
export function onlyCompiles(command: string | undefined): boolean {
  return command === undefined || ONLY_COMPILES.test(command)
}

/** Whether a build that failed with this message would also fail alone. */
export function failsByItself(command: string | undefined, message: string): boolean {
  return onlyCompiles(command) || SOURCE_ERROR.test(message)
}

/** A path outside the checkouts that both builds name, in their commands, scripts or output, and that changed while they ran. */
export function sharedOutput(one: Colliding, other: Colliding): string | undefined {
  if (onlyCompiles(one.command) && onlyCompiles(other.command)) return undefined
  const beganAtMs = Math.min(one.beganAtMs, other.beganAtMs)
  const inBoth = (textsOf: (build: Colliding) => string[]): string[] => {
    const ofOther = outsidePaths(textsOf(other), other.tree)
    return outsidePaths(textsOf(one), one.tree).filter((path) => ofOther.includes(path))
  }
  const used = inBoth(whatRan)
  // Most of a build file may not have run. But what did run may have made a path and removed it, which shows in its folder.
  return (
    [...used, ...inBoth(buildFiles)].find((path) => hasChanged(path, beganAtMs)) ??
    used.find((path) => !existsSync(path) && hasChanged(dirname(path), beganAtMs))
  )
}

/** The command, the shell scripts that it names, and its output. */
function whatRan({ folder, tree, command = '', paths }: Colliding): string[] {
  const log = readManifest(folder, 'build.log')
  const named = new Set(`${command}\n${log}`.match(SCRIPT_NAME)?.map((word) => basename(word)))
  const scripts = paths.filter((path) => named.has(basename(path)) && isShellFile(join(tree, path)))
  return [command, log, ...scripts.map((path) => readManifest(tree, path))]
}

function buildFiles({ tree, paths }: Colliding): string[] {
  return paths.filter((path) => BUILD_FILE.test(path)).map((path) => readManifest(tree, path))
}

function outsidePaths(texts: readonly string[], tree: string): string[] {
  const named = new Set(withVariables(texts.join('\n')).match(OUTSIDE_PATH))
  const absolute = [...named].map((path) =>
    path.startsWith('~') ? join(userHome(), path.slice(1)) : resolve(tree, path),
  )
  // A folder around the checkouts changes by our own doing.
  return absolute.filter(
    (path) => !isWithin(path, tree) && !SHARED_SAFELY.test(path) && path !== temporaryDirectory(),
  )
}

function withVariables(script: string): string {
  return script.replace(VARIABLE, (text, bare, braced, fallback) => {
    const value = process.env[bare ?? braced] ?? fallback ?? ''
    return isAbsolute(value) && !/PWD|PATH$/.test(bare ?? braced) ? value : text
  })
}

function hasChanged(path: string, sinceMs: number): boolean {
  return unlessGone(false, () => lstatSync(path).ctimeMs >= sinceMs)
}
