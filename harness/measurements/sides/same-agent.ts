/** Whether two builds of our agent differ only in comments and layout. The compiler has already removed their types. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { hashFiles } from '../../subjects/fingerprint.ts'
import { AGENT_PARTS, filesOfPart } from './build-agent.ts'

/** Each build has this package, and a regular expression cannot find the comments of JavaScript. */
const ESBUILD = 'node_modules/.bin/esbuild'

export async function haveSameAgent(tree: string, otherTree: string): Promise<boolean> {
  const esbuild = join(tree, ESBUILD)
  if (!existsSync(esbuild)) return false
  for (const part of AGENT_PARTS) {
    const names = [...(await filesOfPart(tree, part)), ...(await filesOfPart(otherTree, part))]
    for (const name of new Set(names)) {
      const [path, otherPath] = [join(tree, name), join(otherTree, name)]
      if ((await hashFiles([path])) === (await hashFiles([otherPath]))) continue
      const code = await codeOf(path, esbuild)
      if (code === undefined || code !== (await codeOf(otherPath, esbuild))) return false
    }
  }
  return true
}

/** Undefined for a file that is missing or is not JavaScript. */
async function codeOf(path: string, esbuild: string): Promise<string | undefined> {
  if (!path.endsWith('.js')) return undefined
  const flags = ['--minify-whitespace', '--legal-comments=none']
  const { exit, stdout, cutShort } = await runCommand(esbuild, [path, ...flags])
  return exit.code === 0 && !cutShort ? stdout : undefined
}
