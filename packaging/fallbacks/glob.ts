/** `glob` and `globSync` for Node 20. */
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'

type Options = { readonly cwd?: string }

function matchSync(pattern: string | readonly string[], options: Options = {}): string[] {
  const tinyglobby: typeof import('tinyglobby') = createRequire(import.meta.url)('tinyglobby')
  const absolute = [pattern].flat().some(isAbsolute)
  return tinyglobby
    .globSync(pattern, { ...options, absolute, onlyFiles: false, expandDirectories: false })
    .map((path) => path.replace(/\/$/, ''))
}

async function* match(pattern: string | readonly string[], options?: Options) {
  yield* matchSync(pattern, options)
}

export const globSync = fs.globSync ?? matchSync
export const glob = fs.promises.glob ?? match
