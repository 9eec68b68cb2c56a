/**
 * Loads a user's TypeScript or JavaScript module. Node's own loader would reject `export default` in a
 * CommonJS project, TypeScript before Node 22.18, and type imports from a globally installed swimbench.
 */
import { createRequire } from 'node:module'
import { resolve } from 'node:path'

/** Returns the module's default export. The path is relative to the working directory. */
export async function importUserModule(path: string): Promise<unknown> {
  const { createJiti } = await import('jiti')
  const loader = createJiti(import.meta.url, { fsCache: false })
  return await loader.import(resolve(path), { default: true })
}

/** The same, synchronously. The module cannot use top-level await. */
export function requireUserModule(path: string): unknown {
  const { createJiti }: typeof import('jiti') = createRequire(import.meta.url)('jiti')
  const module = createJiti(import.meta.url, { fsCache: false, interopDefault: false })(
    resolve(path),
  )
  const isEsm = module?.__esModule === true || module?.[Symbol.toStringTag] === 'Module'
  if (!isEsm) return module
  if (module.default === undefined) throw new Error('it has no default export')
  return module.default
}
