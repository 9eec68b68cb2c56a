/** Builds our agent at a commit, with the packages of that commit's lock file. It runs on the harness's Node. */

import { existsSync } from 'node:fs'
import { readdir, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { CODE_FILE, type Executed } from '../../../analysis/records/executed.ts'
import {
  cacheFolder,
  foldersOfBuild,
  listBuilds,
  readMark,
} from '../../building/checkout/build-cache.ts'
import {
  type BuildOptions,
  type BuildSteps,
  buildCheckout,
  UnmeasurableError,
  whileLocked,
} from '../../building/checkout/build-checkout.ts'
import {
  type CommitFiles,
  isMemberSource,
  readCommitFiles,
} from '../../building/checkout/commit-files.ts'
import { onlyInstalls } from '../../building/checkout/npm-packages.ts'
import { withoutOwnVersion } from '../../building/checkout/requirements.ts'
import type { Revision } from '../../building/checkout/revision.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { confine } from '../../machine/confinement/confine.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { removeUnlessUsed, useEntry } from '../../machine/files/cache-use.ts'
import { holdsMovedRepository } from '../../machine/files/ownership.ts'
import { isRegular } from '../../machine/files/read.ts'
import { removeFolder, writeWhole } from '../../machine/files/write.ts'
import { jsonObject } from '../../machine/json-object.ts'
import type { MeasuredProgram } from '../../run/run-options.ts'
import { digestOf, hashFiles } from '../../subjects/fingerprint.ts'
import { ownAgent } from '../../subjects/own-agent.ts'
import { ADAPTER_FILE } from '../../subjects/project-folder.ts'
import type { SettingsRequest } from '../../subjects/settings.ts'
import { type AgentDefaults, agentDefaults } from './commit-defaults.ts'

const AGENT_ENTRY = join('dist', 'agent', 'main.js')
export const AGENT_PARTS: readonly string[] = [
  'dist/agent',
  'dist/node_modules/@opentelemetry',
  'package-lock.json',
]
/** The agent reads only its version from package.json, and the lock file has that too. */
const NOT_FOR_AGENT = /^package\.json$|^(?:test|results|traces)\//
/** Older commits have only the build of the whole package. */
const AGENT_BUILD = 'packaging/build-agent.ts'

const PROJECT_ADVICE = `Write an adapter with swimbench doctor './mine --bind {address} --join {seeds}' --save, and give it a build command. Or pass both commands: --build 'cargo build --release' --start './target/release/mine --bind {address} --join {seeds}'`

export function mayBeOurAgent(repository: string): boolean {
  const manifest = readManifest(repository, 'package.json')
  return manifest.includes('"build"') && existsSync(join(repository, 'package-lock.json'))
}

/** Refuses a repository that cannot be a checkout of our agent, before anything is installed or built. */
export function refuseUnknownProject(repository: string): void {
  if (mayBeOurAgent(repository)) return
  throw new UserError(
    `cannot build or start this project: it has no ${ADAPTER_FILE}, and is not a checkout of a built-in library`,
    { suggestion: PROJECT_ADVICE },
  )
}

/** Throws `UnmeasurableError` if the commit cannot be built. */
export async function buildAgent(
  repository: string,
  revision: Revision,
  options: BuildOptions,
): Promise<MeasuredProgram & { readonly build: string }> {
  // Two clones may build the same commit.
  const tree = await whileLocked(repository, options, () =>
    whileLocked(revision.checkout, options, () => cachedBuild(repository, revision, options)),
  )
  try {
    return { ...ownAgent(join(tree, AGENT_ENTRY)), build: tree, commit: revision.commit }
  } catch (cause) {
    const message = `the Node options of ${revision.name} cannot be read: ${messageOf(cause)}`
    throw new UnmeasurableError(message, { suggestion: 'Fix agent/process/node-flags.ts.', cause })
  }
}

export type AgentBuild = AgentDefaults & {
  /** Starts members with `nodeFlags`, whatever their probe interval. */
  readonly startWithOwnFlags: MeasuredProgram['start']
}

/** Describes the build of our agent in `tree`. */
export async function inspectAgent(
  repository: string,
  { checkout, name }: Revision,
  tree: string,
  settings: SettingsRequest,
): Promise<{ agent: AgentBuild; executed: Executed; files: CommitFiles }> {
  const isSource = (path: string): boolean => path.startsWith('agent/') && isMemberSource(path)
  const files = await readCommitFiles({ repository, checkout, tree }, isSource)
  const referenced = [...files.ids].filter(
    ([path]) => !CODE_FILE.test(path) && !NOT_FOR_AGENT.test(path) && files.refersTo(path),
  )
  const agent = readAgent(join(tree, AGENT_ENTRY), name, settings)
  const executed = {
    files: await agentFiles(tree),
    code: checkout,
    referenced: digestOf(referenced),
    defaults: agent.defaults,
    overridden: agent.overridden,
  }
  return { agent, executed, files }
}

function readAgent(entry: string, name: string, settings: SettingsRequest): AgentBuild {
  try {
    const defaults = agentDefaults(entry, settings)
    const { probeIntervalMs = defaults.probeIntervalMs } = settings.changed ?? {}
    return { ...defaults, startWithOwnFlags: ownAgent(entry, probeIntervalMs).start }
  } catch (cause) {
    const message = `the default settings of ${name} cannot be read: ${messageOf(cause)}`
    throw new UnmeasurableError(message, { suggestion: 'Fix agent/protocol/presets.ts.', cause })
  }
}

/** The Node options of the build in `tree` that decide which code V8 runs. A replay sets up the heap and the threads itself. */
export function replayNodeFlags(tree: string): string[] {
  const ofHeapOrThreads =
    /space|heap|scaveng|pretenur|marking|gc\b|pool|concurrent|snapshot|builtin-calls/
  const { nodeFlags } = agentDefaults(join(tree, AGENT_ENTRY))
  return nodeFlags.filter((flag) => !ofHeapOrThreads.test(flag))
}

/** What a build of our agent consists of. */
export async function agentFiles(tree: string): Promise<Executed['files']> {
  const files = AGENT_PARTS.map(async (path) => {
    const names = await filesOfPart(tree, path)
    const digest = await hashFiles(names.map((name) => join(tree, name)))
    return { path, digest, origin: 'built' as const }
  })
  return await Promise.all(files)
}

/** Relative to `tree`. Source maps and declarations are left out, because they do not run. */
export async function filesOfPart(tree: string, part: string): Promise<string[]> {
  const entries = await readdir(join(tree, part), { recursive: true }).catch(() => [''])
  const names = entries.filter((name) => !/\.(?:map|d\.ts)$/.test(name)).sort()
  return names.map((name) => join(part, name)).filter((path) => isRegular(join(tree, path)))
}

/** Returns the checkout. We know the inputs of this build, so later commands reuse it. */
async function cachedBuild(
  repository: string,
  revision: Revision,
  options: BuildOptions,
): Promise<string> {
  const { cache = cacheFolder(), observer } = options
  const folders = foldersOfBuild(await realpath(cache), revision.checkout)
  const { folder, tree } = folders
  // What could not be fetched last time may be reachable now.
  if ((await readMark(folder))?.missing?.length) await removeUnlessUsed(folder)
  await useEntry(folder)
  const mark = await readMark(folder)
  // Native packages that were compiled for another Node may not run on this one.
  if (mark?.times && mark.node === process.version && existsSync(join(tree, AGENT_ENTRY))) {
    for (const text of mark.missing ?? []) observer.note(text)
    return tree
  }
  if (holdsMovedRepository(folder)) {
    throw new UserError(
      `${tree}.git is a submodule's git directory, moved there by an earlier release`,
      {
        suggestion:
          'Move it out of the cache. "Recovering from the git fault" in CHANGELOG.md says how to restore it.',
      },
    )
  }
  // Removes what an earlier attempt left.
  await removeFolder(folder)
  const make = async (steps: BuildSteps): Promise<string> => {
    await using _confined = await confine({ repository, tree, files: ['package.json'] })
    return await compile(steps, tree, cache)
  }
  await buildCheckout(repository, revision, { folders, node: 'harness', make }, options)
  return tree
}

async function compile(steps: BuildSteps, tree: string, cache: string): Promise<string> {
  const installed = await install(steps, tree, cache)
  const step = { doing: `compiling ${steps.name}` }
  if (existsSync(join(tree, AGENT_BUILD))) await steps.run(step, process.execPath, [AGENT_BUILD])
  else await steps.run(step, 'npm', ['run', 'build'])
  if (existsSync(join(tree, AGENT_ENTRY))) return installed
  throw new UnmeasurableError(`the build of ${steps.name} did not produce ${AGENT_ENTRY}`, {
    suggestion: PROJECT_ADVICE,
  })
}

/** Large packages of swimbench that neither the agent nor its build uses. */
const TOOL_PACKAGES =
  '0x clinic node knip publint fast-check playwright-core @biomejs/biome @duckdb/node-api @resvg/resvg-js'

/** Installs packages with `npm ci`, or takes them from a build with the same digest. Returns that digest. */
async function install(steps: BuildSteps, tree: string, cache: string): Promise<string> {
  const { name } = steps
  const text = readManifest(tree, 'package.json')
  if (text === '')
    throw new UnmeasurableError(`${name} has no package.json`, { suggestion: PROJECT_ADVICE })
  const isCopyable = onlyInstalls(text)
  const omitted = unusedPackages(tree)
  const installed = installDigest(tree, isCopyable ? omitted : text)
  const matchingBuild = (await listBuilds(cache)).find(({ mark }) => mark.installed === installed)
  const doing = `installing the packages of ${name}`
  await using _use = matchingBuild && (await useEntry(matchingBuild.folder))
  const modules = join(matchingBuild?.tree ?? '', 'node_modules')
  if (matchingBuild !== undefined && isCopyable && existsSync(modules)) {
    // Only swimbench's own build is known not to write into linked files.
    const flags = omitted.length > 0 && process.platform === 'linux' ? '-al' : '-a'
    const failure = `the packages of ${name} could not be copied`
    // A confined program could not link to another build's files.
    await steps.run({ doing, failure }, 'cp', [flags, modules, tree], cache)
    return installed
  }
  // npm installs the locked versions of the packages that remain.
  if (omitted.length > 0) {
    const slim = JSON.stringify(jsonObject(text), (key, value) =>
      /ependencies$/.test(key)
        ? Object.fromEntries(Object.entries(value).filter(([one]) => !omitted.includes(one)))
        : value,
    )
    await writeWhole(tree, 'package.json', slim)
  }
  const args = ['ci', '--include=dev', '--no-audit', '--no-fund', '--prefer-offline']
  await steps.run({ doing, failure: `the packages of ${name} could not be installed` }, 'npm', args)
  await writeWhole(tree, 'package.json', text)
  return installed
}

/** None for a commit whose build checks types, because that needs every package. */
function unusedPackages(tree: string): string[] {
  const buildsAgentAlone = existsSync(join(tree, AGENT_BUILD))
  if (!buildsAgentAlone && !readManifest(tree, 'packaging/build.ts').includes('--noCheck'))
    return []
  return [...TOOL_PACKAGES.split(' '), ...(buildsAgentAlone ? ['echarts'] : [])]
}

/** The project's own version is left out, so that a release shares the packages of its parent. */
function installDigest(tree: string, variant: unknown): string {
  const locks = ['package-lock.json', 'npm-shrinkwrap.json', '.npmrc'].map((name) =>
    withoutOwnVersion(name, readManifest(tree, name)),
  )
  return digestOf([process.version, variant, locks])
}
