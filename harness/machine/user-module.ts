/**
 * Loads a user's TypeScript or JavaScript module. Node's own loader would reject `export default` in a
 * CommonJS project, TypeScript before Node 22.18, and type imports from a globally installed swimbench.
 */
import { resolve } from 'node:path'

/** Returns the module's default export. The path is relative to the working directory. */
export async function importUserModule(path: string): Promise<unknown> {
  const { createJiti } = await import('jiti')
  const loader = createJiti(import.meta.url, { fsCache: false })
  return await loader.import(resolve(path), { default: true })
}
