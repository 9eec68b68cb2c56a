/** Users' adapters: in a file, or passed to the library as an object. */
import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { runStep } from '../../building/libraries/build-step.ts'
import { confinementAround } from '../../machine/confinement/confinement.ts'
import { maskCommand, maskOutput } from '../../machine/credentials.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { requireUserModule } from '../../machine/user-module.ts'
import type { Adapter, PrepareRequest } from '../adapter.ts'
import { buildScript } from '../checked-build.ts'
import { fromAdapter } from '../from-adapter.ts'
import type { Implementation } from '../implementation.ts'
import { ADAPTER_FILE } from '../project-folder.ts'
import { prepareConfined } from './confined-prepare.ts'
import { withGuardedCallbacks } from './guard-callbacks.ts'
import { validateAdapter } from './validate-adapter.ts'

/** `./mine.ts`, `./mine.ts@v1.2` */
const FILE = /^(.+\.[cm]?[jt]s)(?:@(.+))?$/
/** A path that starts with `/`, `./` or `../`, as no git ref does. */
const PATH = /^\.{0,2}\/\S+$/
const LAST_LINES = 12

const registeredAdapters = new Map<string, Implementation>()

/** Jobs take their arguments as text, so they refer to an adapter object by a key. No git ref can have that name. */
export function registerAdapter(value: unknown): Disposable & { readonly key: string } {
  const implementation = adapterObject(value)
  let key = `${implementation.name} (adapter)`
  for (let copy = 2; registeredAdapters.has(key); copy++)
    key = `${implementation.name} (adapter ${copy})`
  registeredAdapters.set(key, implementation)
  return { key, [Symbol.dispose]: () => void registeredAdapters.delete(key) }
}

export function adapterObject(value: unknown): Implementation {
  return fromAdapter(withBuild(validateAndGuard(value, 'adapter'), '.'))
}

/**
 * Undefined if `spec` names neither a registered object nor an adapter file. With `folder`, a checkout of another
 * commit, members run there, and the adapter is that commit's. A commit from before the adapter gets the current one.
 */
export function userAdapter(spec: string, folder?: string): Implementation | undefined {
  const [, path, at] = FILE.exec(spec) ?? []
  if (path === undefined || registeredAdapters.has(spec)) return registeredAdapters.get(spec)
  if (existsSync(path) || existsSync(resolve(folder ?? '.', path)))
    return adapterIn(path, at, folder)
  if (!PATH.test(path)) return undefined
  refuse(
    `adapter ${path} does not exist`,
    'Check the path. It is relative to the working directory.',
  )
}

function adapterIn(path: string, at: string | undefined, folder?: string): Implementation {
  // A project's adapter belongs to its own folder, wherever the command is run.
  const project = basename(path) === ADAPTER_FILE ? dirname(resolve(path)) : undefined
  const cwd = folder ?? project
  const relativePath = project === undefined ? path : ADAPTER_FILE
  const pathInCheckout = resolve(relativePath.startsWith('..') ? '.' : (cwd ?? '.'), relativePath)
  const source = existsSync(pathInCheckout) ? pathInCheckout : resolve(path)
  const loaded = load(path, source, pathInCheckout)
  validateAdapter(loaded, `adapter ${path}`)
  const isConfined = folder !== undefined && loaded.prepare && confinementAround(folder)
  const confined: Adapter = isConfined
    ? {
        ...loaded,
        prepare: (request) => prepareConfined([source, pathInCheckout], folder, request),
      }
    : loaded
  const adapter = withGuardedCallbacks(confined, `adapter ${path}`)
  if (at !== undefined && adapter.prepare === undefined) {
    const suggestion = `Remove @${at}, or add a prepare({ at }) function.`
    refuse(`adapter ${path} cannot select a version`, suggestion)
  }
  const prepare: Adapter['prepare'] = async (request) => {
    const prepared = (await adapter.prepare?.(request)) ?? { program: [] }
    if (cwd === undefined) return prepared
    return {
      ...(project && { checkout: cwd }),
      ...prepared,
      cwd: resolve(cwd, prepared.cwd ?? '.'),
    }
  }
  const located = { ...adapter, prepare }
  const implementation = fromAdapter(
    folder === undefined ? withBuild(located, cwd ?? '.') : located,
    at,
  )
  return {
    ...implementation,
    buildCommand: adapter.build,
    open: async (...request) => ({ ...(await implementation.open(...request)), sources: [source] }),
  }
}

/** Runs an adapter's `build` in the user's own folder. Commits are built by `harness/building/`. */
function withBuild(adapter: Adapter, cwd: string): Adapter {
  const { name, build } = adapter
  if (build === undefined) return adapter
  return {
    ...adapter,
    async prepare(request) {
      // Only the project's build tool knows what is out of date, so the command runs every time.
      await runBuild({ name, build }, cwd, request)
      return (await adapter.prepare?.(request)) ?? { program: [] }
    },
  }
}

export async function runBuild(
  { name, build }: { readonly name: string; readonly build: string },
  cwd: string,
  { note, checked }: Pick<PrepareRequest, 'note' | 'checked'>,
): Promise<void> {
  note(`Building ${name}: ${maskCommand(build)}`)
  const script = buildScript(build, checked)
  const { failure } = await runStep(`the build of ${name}`, 'sh', ['-c', script], { cwd })
  if (failure === undefined) return
  const lastLines = maskOutput(failure).trim().split('\n').slice(-LAST_LINES).join('\n')
  throw new UserError(`${name} does not build\n${lastLines}`.trim(), {
    suggestion: `Fix the source, or the adapter's build command: ${maskCommand(build)}`,
  })
}

function load(path: string, source: string, pathInCheckout: string): unknown {
  try {
    return requireUserModule(source, pathInCheckout)
  } catch (error) {
    throw new UserError(`adapter ${path} cannot be read: ${messageOf(error)}`, {
      suggestion: `The file must be a TypeScript or JavaScript module with "export default { … }" and no top-level await. To run it as a member instead, quote a command: 'node ${path} {address} {seeds}'.`,
      exitCode: 2,
      cause: error,
    })
  }
}

function validateAndGuard(value: unknown, subject: string): Adapter {
  validateAdapter(value, subject)
  return withGuardedCallbacks(value, subject)
}
