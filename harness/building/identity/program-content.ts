/**
 * A digest of all that the members of a build can load. Two builds of one program differ in the path of their checkouts and in their
 * times, so those are left out. If a build differs in any other way, a stored measurement is not reused, which only costs time.
 */
import { join } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { isCompiledFile, isRegular, isWithin } from '../../machine/files/read.ts'
import { listFiles } from '../../machine/git.ts'
import { digestOf } from '../../subjects/fingerprint.ts'
import type { BuildFolders } from '../checkout/build-cache.ts'
import { essenceOf } from './same-code.ts'

/** Installed packages follow from the lock files, and the rest is for the compiler's next run. */
const NOT_LOADED = [
  'node_modules',
  'site-packages',
  'CMakeFiles',
  'target/**/deps',
  'target/**/build',
]
/** Objects, bytecode that Python writes when it runs, and Cargo's second name for an executable. */
const BY_PRODUCT = /\.(?:[oad]|rlib|rmeta|pyc)$|-[0-9a-f]{16}$/
const BYTECODE = /\.(?:class|beam|wasm)$/

/** `seen` has the files that a member ran or read when it started. It may load any other code that the build wrote later. */
export async function contentOf(
  seen: readonly { readonly path: string; readonly digest: string }[],
  { folder, tree }: BuildFolders,
): Promise<string> {
  const exclusions = NOT_LOADED.map((name) => `:(exclude,glob)**/${name}/**`)
  const written = await listFiles(tree, ['--others', '--', '.', ...exclusions])
  const own = new Set(seen.map(({ path }) => path).filter((path) => isWithin(folder, path)))
  for (const path of written.map((name) => join(tree, name))) {
    if (BY_PRODUCT.test(path) || !isRegular(path)) continue
    if (CODE_FILE.test(path) || BYTECODE.test(path) || (await isCompiledFile(path))) own.add(path)
  }
  const digests = seen.flatMap(({ path, digest }) => (own.has(path) ? [] : digest))
  for (const path of own) {
    if (path.endsWith('.pyc')) continue
    digests.push(digestOf([path, await essenceOf(path)].join().replaceAll(folder, '')))
  }
  return digestOf(digests.sort())
}
