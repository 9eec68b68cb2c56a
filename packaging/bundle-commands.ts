/**
 * Gives the commands whose start-up matters a bundle, because loading hundreds of small modules would take most
 * of it. The bundles are CommonJS, in which a package or a built-in module is loaded only when its importer runs.
 */
import { readFileSync } from 'node:fs'
import { dirname, join, relative, resolve, sep } from 'node:path'
import { build, type Plugin, transform } from 'esbuild'
import { SMALL_LIBRARIES } from '../harness/machine/own-build/sources.ts'

/** The commands of each bundle. Those that share most of their modules share one. harness/cli/main.ts has the same list. */
const COMMANDS = { explain: ['explain'], run: ['run', 'compare', 'bisect', 'report'] }
const BUNDLES = 'harness/cli/bundles'
/** A user's adapter or scenario may throw the library's `UserError`, so that class and its secrets exist only once. */
const SHARED = /\/(?:errors|credentials)\.js$/
const OCLIF = 'node_modules/@oclif/core/index.mjs'
/** Gives the `import.meta` of a module, from its path relative to the bundle. */
const IMPORT_META_OF = `const importMetaOf = (path) => {
  const filename = require('node:path').join(__dirname, path)
  const dirname = require('node:path').dirname(filename)
  return { filename, dirname, url: require('node:url').pathToFileURL(filename).href }
};`

function keepIdentities(out: string): Plugin {
  const fromBundle = (path: string): string =>
    relative(join(out, BUNDLES), path).replaceAll(sep, '/')
  return {
    name: 'identities',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: SHARED }, ({ path, resolveDir }) => {
        const module = resolve(resolveDir, path)
        const isShared = dirname(module) === join(out, 'harness/machine')
        return isShared ? { path: fromBundle(module), external: true } : undefined
      })
      onResolve({ filter: /^@oclif\/core$/ }, () => ({ path: join(out, OCLIF) }))
      onResolve({ filter: SMALL_LIBRARIES }, ({ path }) => ({
        path: join(out, 'node_modules', path, 'index.mjs'),
      }))
      // A module finds entry points and assets relative to its own file, so it keeps its location.
      onLoad({ filter: /\.m?js$/, namespace: 'file' }, async ({ path }) => {
        const source = readFileSync(path)
        if (!source.includes('import.meta')) return undefined
        const { code } = await transform(source, {
          define: { 'import.meta': 'ownImportMeta' },
          banner: `const ownImportMeta = importMetaOf(${JSON.stringify(fromBundle(path))});`,
        })
        return { contents: code }
      })
    },
  }
}

/**
 * In a package of type "module", esbuild takes all that `require` returns for the default export, which is wrong for a
 * required ES module. So packages are imported through a module that belongs to no package.
 */
const keepDefaultExports: Plugin = {
  name: 'default-exports',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[@\w][^:]*$/, namespace: 'file' }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'package' } : undefined,
    )
    onResolve({ filter: /./, namespace: 'package' }, () => ({ external: true }))
    onLoad({ filter: /./, namespace: 'package' }, ({ path }) => ({
      contents: `export * from '${path}'; export { default } from '${path}'`,
    }))
  },
}

/** `out`: the folder of the build, which has the compiled modules and the bundled packages. */
export async function bundleCommands(out: string): Promise<void> {
  await Promise.all(Object.entries(COMMANDS).map(([name, ids]) => writeBundle(out, name, ids)))
}

async function writeBundle(out: string, name: string, ids: readonly string[]): Promise<void> {
  const loaders = ids.map((id) => `${id}: () => import('./commands/${id}.js')`)
  const contents = `import { start } from './command-line/start.js'
    const id = process.argv[2]
    start({ id, load: { ${loaders.join(', ')} }[id] })`
  await build({
    absWorkingDir: out,
    stdin: { contents, resolveDir: join(out, 'harness/cli') },
    outfile: `${BUNDLES}/${name}.cjs`,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    packages: 'external',
    // run-bundle.ts runs the bundle as a script, which cannot import.
    supported: { 'dynamic-import': false },
    minifyWhitespace: true,
    logLevel: 'error',
    logOverride: { 'empty-import-meta': 'error' },
    banner: { js: IMPORT_META_OF },
    plugins: [keepIdentities(out), keepDefaultExports],
  })
}
