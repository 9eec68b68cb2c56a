/** Builds everything that runs: modules, bundled packages, page scripts and command bundles. */
import {
  chmodSync,
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { changedSources, SOURCES_FILE, type Sources } from '../harness/machine/own-build/sources.ts'
import { PAGES, pageScript } from '../harness/pages/page-script.ts'
import { bundleCommands } from './bundle-commands.ts'
import { bundlePackages, importsIn } from './bundle-packages.ts'
import { compile, compiledName } from './compile.ts'

export type Build = { readonly folder: string; readonly sources: Sources }

type Options = {
  /** A build with the same packaging and packages. What has not changed since is taken from it. */
  readonly base?: Build | undefined
  readonly extraModules?: readonly string[]
}

const MODULE = /^(?:agent|analysis|harness)\/.*\.ts$/

export const isModule = (path: string): boolean => MODULE.test(path)

const pageBundle = (name: string): string => `analysis/browser/${name}.bundle.js`

/** `out` must be empty or absent. */
export async function buildProgram(
  out: string,
  sources: Sources,
  { base, extraModules = [] }: Options,
): Promise<void> {
  const modules = [...Object.keys(sources).filter(isModule), ...extraModules]
  const changed = new Set(base ? changedSources(base.sources, sources) : modules)
  compile(
    modules.filter((path) => changed.has(path)),
    out,
  )
  if (base) {
    const unchanged = modules.filter((path) => !changed.has(path)).map(compiledName)
    share(
      base.folder,
      out,
      unchanged.flatMap((path) => [path, `${path}.map`]),
    )
  }

  const edited = [...changed].map(compiledName)
  if (base && isDeepStrictEqual(importsIn(base.folder, edited), importsIn(out, edited))) {
    share(base.folder, out, filesBelow(base.folder, 'node_modules'))
  } else {
    await bundlePackages(importsIn(out, modules.map(compiledName)), out)
  }
  await bundleCommands(out)

  if (base && !edited.some((path) => path.startsWith('analysis/'))) {
    share(base.folder, out, PAGES.map(pageBundle))
  } else {
    writePageScripts(out)
  }
  chmodSync(join(out, 'harness/cli/main.js'), 0o755)
  writeFileSync(join(out, SOURCES_FILE), JSON.stringify(sources))
}

/** The installed package has no esbuild, so it reads finished bundles. */
function writePageScripts(out: string): void {
  for (const name of PAGES) writeFileSync(join(out, pageBundle(name)), pageScript(name))
}

function filesBelow(build: string, folder: string): string[] {
  return readdirSync(join(build, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(build, join(entry.parentPath, entry.name)))
}

/** Links the files into another build, or copies them where the file system has no hard links. */
function share(from: string, to: string, paths: readonly string[]): void {
  for (const folder of new Set(paths.map(dirname))) mkdirSync(join(to, folder), { recursive: true })
  for (const path of paths) {
    if (path.endsWith('.map') && !existsSync(join(from, path))) continue
    try {
      linkSync(join(from, path), join(to, path))
    } catch {
      copyFileSync(join(from, path), join(to, path))
    }
  }
}
