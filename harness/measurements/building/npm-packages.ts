/**
 * Performs the `npm ci` or `npm install` with which a project's build begins. The packages are cached before the rest of the
 * build can write into them, and a checkout with the same manifest and lock file gets a copy.
 */

import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { findProgram, runCommand } from '../../machine/command.ts'
import { useEntry } from '../../machine/files/cache-use.ts'
import { cachedFolder } from '../../machine/files/cached-folder.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { asksForChecks } from '../../subjects/checked-build.ts'
import type { BuildSteps } from './build-checkout.ts'
import { targetOf } from './observe-member.ts'
import { stateOf, stateOfProgram } from './surroundings.ts'

/** Other flags may install into another folder. */
const LEADING_INSTALL =
  /^\s*npm (ci|install|i)((?: --(?:no-[a-z-]+|(?:omit|include|loglevel)=\w+|production|silent|quiet|(?:prefer-)?offline|ignore-scripts|legacy-peer-deps|force))*)\s*(?:&&|$)/
/** `doctor` writes this, so that a build in the user's own folder leaves its packages alone. */
const UNLESS_INSTALLED = /^\(test -d node_modules \|\| (npm [\w -]+)\)/
const INPUTS = ['package.json', 'package-lock.json', 'npm-shrinkwrap.json', '.npmrc']
const LOCAL_PACKAGE = /"(?:file|link|workspace):|"link": true/
/** npm runs these while it installs. They may write anywhere, so a copy of `node_modules` cannot replace them. */
const INSTALL_SCRIPT = /^(?:(?:pre|post)?(?:install|prepare|dependencies)|prepublish)$/
/** swimbench's own `prepare` script does nothing under `npm ci`. */
const OWN_PREPARE = 'node packaging/prepare.js'

type Installation = {
  readonly folder: string
  readonly repository: string
  /** A digest of the variables, which decide how packages are installed. */
  readonly variables: string
  /** The lock file is not the commit's, so npm may have to adapt it to the manifest. */
  readonly hasSuppliedLock: boolean
}

/** Whether installing the packages of this package.json only fills `node_modules`. */
export function onlyInstalls(manifest: string): boolean {
  const { scripts, workspaces } = jsonObject(manifest) ?? {}
  const hasScript = Object.entries(scripts ?? {}).some(
    ([name, script]) => INSTALL_SCRIPT.test(name) && script !== OWN_PREPARE,
  )
  return workspaces === undefined && !hasScript
}

/** Returns the part of `command` that is left to run. */
export async function installPackages(
  steps: BuildSteps,
  build: string,
  { folder, repository, variables, hasSuppliedLock }: Installation,
): Promise<string> {
  const modules = join(folder, 'node_modules')
  const command = existsSync(modules) ? build : build.replace(UNLESS_INSTALLED, '$1')
  const [install, verb, flags = ''] = LEADING_INSTALL.exec(command) ?? []
  // Such a command may go on after a failed installation, or needs a variable for all of its steps.
  if (install === undefined || /\|\||[;\n]/.test(command) || asksForChecks(command)) return command
  const step = { doing: `installing the packages of ${steps.name}` }
  const npm = (action = ''): Promise<void> =>
    steps.run(step, 'sh', ['-c', `npm ${action}${flags} --no-audit --no-fund`], folder)
  const mayCache = !existsSync(modules) && !existsSync(join(folder, 'binding.gyp'))
  // Node is asked, because a version manager's `node` is the same file for every version.
  const node = await runCommand('node', ['--version'], { cwd: repository, runsAs: 'build' }).catch(
    () => undefined,
  )
  const tools = [variables, node?.stdout.trim() || process.version]
  // A copy stands in for npm, so it depends on what npm would have read.
  const settings = [flags, ...tools, stateOfProgram('npm'), ...npmSettingsFiles().map(stateOf)]
  const cached = mayCache ? entryFor(folder, settings) : undefined
  await using _use = cached === undefined ? undefined : await useEntry(cached)
  if (cached !== undefined && existsSync(cached)) {
    await steps.run(step, 'cp', ['-RP', join(cached, 'node_modules'), folder])
    // The script of a package may read the project's files.
    if (readManifest(modules, '.package-lock.json').includes('"hasInstallScript"'))
      await npm('rebuild')
  } else {
    await npm(hasSuppliedLock ? 'install' : verb)
    // npm may have written the lock file, which the other side then gets.
    const entry = mayCache && existsSync(modules) && entryFor(folder, settings)
    if (entry)
      await cachedFolder(entry, ({ output }) => steps.run(step, 'cp', ['-RP', modules, output]))
  }
  return command.slice(install.length).trim()
}

/** The user's settings, and the global ones under the prefix of Node. */
function npmSettingsFiles(): string[] {
  const chosen = (name: string): string | undefined =>
    process.env[name] ?? process.env[name.toUpperCase()]
  const prefix =
    chosen('npm_config_prefix') ??
    dirname(dirname(targetOf(findProgram('node') ?? process.execPath)[0] ?? '/'))
  return [
    chosen('npm_config_userconfig') ?? join(homedir(), '.npmrc'),
    chosen('npm_config_globalconfig') ?? join(prefix, 'etc/npmrc'),
  ]
}

/** Undefined if the installation depends on other files of the checkout. */
function entryFor(folder: string, settings: readonly string[]): string | undefined {
  const texts = INPUTS.map((name) => readManifest(folder, name))
  const installed = readManifest(folder, 'node_modules/.package-lock.json')
  if (!onlyInstalls(texts[0] ?? '') || LOCAL_PACKAGE.test([...texts, installed].join()))
    return undefined
  const inputs = JSON.stringify([process.platform, process.arch, settings, texts])
  const digest = createHash('sha256').update(inputs).digest('hex').slice(0, 16)
  return join(userCache(), 'programs', `npm-packages-${digest}`)
}
