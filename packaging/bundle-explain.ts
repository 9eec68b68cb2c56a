/**
 * `explain` on a short log spends most of its time loading over a hundred small modules, so the command
 * gets a bundled copy of them. The rest of the harness stays outside, because it has process-wide state,
 * error classes and paths relative to its files.
 */
import { rmSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { build, type Plugin } from 'esbuild'

const COMMAND = 'dist/harness/cli/commands/explain.js'
const INLINED = /^(?:analysis|harness\/inspect\/explain)\//

/** The command and its chunks are all three folders below dist/. */
const keepOthersExternal: Plugin = {
  name: 'external',
  setup({ onResolve }) {
    onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) => {
      const module = relative('dist', join(resolveDir, path)).replaceAll(sep, '/')
      if (kind === 'entry-point' || INLINED.test(module)) return undefined
      return { path: `../../../${module}`, external: true }
    })
  },
}

export async function bundleExplain(): Promise<void> {
  await build({
    entryPoints: [{ in: COMMAND, out: 'commands/explain' }],
    outdir: 'dist/harness/cli',
    chunkNames: 'explain-chunks/[name]-[hash]',
    allowOverwrite: true,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    logLevel: 'error',
    plugins: [keepOthersExternal],
  })
  rmSync(`${COMMAND}.map`)
}
