/**
 * Bundles each page's script from `analysis/browser/` into one file, because pages must work without fetching anything.
 */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

export const PAGES = ['report-page', 'flame-graph-page', 'live-page'] as const

const FOLDER = join(import.meta.dirname, '../../analysis/browser')
const bundles = new Map<string, string>()

/**
 * Returns a page's script. The built package reads a prebuilt bundle. Only running from source needs esbuild, which is
 * a dev dependency.
 */
export function pageScript(name: (typeof PAGES)[number]): string {
  if (!import.meta.url.endsWith('.ts'))
    return readFileSync(join(FOLDER, `${name}.bundle.js`), 'utf8')
  const script = bundles.get(name) ?? bundle(`${name}.ts`)
  bundles.set(name, script)
  return script
}

function bundle(entry: string): string {
  const esbuild: typeof import('esbuild') = createRequire(import.meta.url)('esbuild')
  const options = { bundle: true, write: false, format: 'iife', charset: 'utf8' } as const
  const built = esbuild.buildSync({ ...options, entryPoints: [entry], absWorkingDir: FOLDER })
  void esbuild.stop()
  return built.outputFiles.map(({ text }) => text).join('')
}
