/**
 * Loads a user's TypeScript or JavaScript module. Node's own loader would reject `export default` in a
 * CommonJS project, and type imports from a globally installed swimbench.
 */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import type { Jiti } from 'jiti'
import { decodeText } from '../../analysis/records/text-decoding.ts'

const loadedTexts = new Map<string, string>()

/** Returns the module's default export. The path is relative to the working directory. */
export async function importUserModule(path: string): Promise<unknown> {
  const { createJiti } = await import('jiti')
  const loader = createJiti(import.meta.url, { fsCache: false })
  await preload(loader, resolve(path), true)
  return await loader.import(resolve(path), { default: true })
}

/** Like `importUserModule`, but synchronous (no top-level await). The module runs as if it were at `virtualPath`. */
export function requireUserModule(path: string, virtualPath: string = path): unknown {
  const { createJiti }: typeof import('jiti') = createRequire(import.meta.url)('jiti')
  const loader = createJiti(import.meta.url, { fsCache: false, interopDefault: false })
  // A program that uses the library may edit the file between two calls.
  const text = readFileSync(path, 'latin1')
  if (loadedTexts.get(resolve(path)) !== text) delete loader.cache[resolve(path)]
  loadedTexts.set(resolve(path), text)
  preload(loader, resolve(path), false, resolve(virtualPath))
  const module =
    virtualPath === path ? loader(resolve(path)) : loader.cache[resolve(virtualPath)]?.exports
  const isEsm = module?.__esModule === true || module?.[Symbol.toStringTag] === 'Module'
  if (!isEsm) return module
  if (module.default === undefined) throw new Error('it has no default export')
  return module.default
}

/**
 * Module loaders read only UTF-8 files, and only at their real path. For a file with a byte order mark or at a virtual
 * path, this evaluates the module and puts it into the loader's cache.
 */
function preload(loader: Jiti, path: string, async: boolean, filename: string = path): unknown {
  const bytes = readFileSync(path)
  if (getBOMEncoding(bytes) === null && filename === path) return undefined
  return loader.evalModule(decodeText(bytes), { filename, async, forceTranspile: true })
}
