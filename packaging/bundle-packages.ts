/**
 * Bundles the parts of some packages that swimbench imports into dist/node_modules, where Node finds
 * them before any installed copy. OpenTelemetry and echarts are bundled for their size, and the
 * others because their many files are slow to load. Only zod is also installed, for its types.
 */
import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join } from 'node:path'
import { type BuildOptions, build, type Plugin } from 'esbuild'
import { SMALL_LIBRARIES } from '../harness/machine/own-build/sources.ts'
import { ROOT } from './compile.ts'
import { readPatches } from './patches.ts'

const BUNDLED = new RegExp(`^(?:@opentelemetry/|@oclif/core$|zod$)|${SMALL_LIBRARIES.source}`)
/** A bundle of its own, so that only the gRPC exporter pays for loading it. */
const GRPC = '@grpc/grpc-js'
const AUTOCOMPLETE = '@oclif/plugin-autocomplete'
const ECHARTS = 'node_modules/echarts/dist/echarts.min.js'
/** The packages whose code is in that file. */
const IN_ECHARTS = ['echarts', 'zrender', 'tslib']
const REQUIRE = 'const require=process.getBuiltinModule("module").createRequire(import.meta.url);'
/** oclif and zod store state on globalThis, which belongs to the library's host program. */
const PRIVATE_GLOBALS = 'const globalThis=Object.create(global);'

const IMPORT =
  /^import (?:\{([^}]*)\}|(\w+)|.*) from ['"]([^'"]+)['"]|\bimport\(['"]([^'"]+)['"]\)/gm
const PACKAGE_NAME = /^(?:@[^/]+\/)?[^/]+/

const OPTIONS = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  target: 'node26',
  mainFields: ['module', 'main'],
  // Identifiers stay readable in flame graphs.
  minifyWhitespace: true,
  legalComments: 'none',
  metafile: true,
  logLevel: 'error',
} as const satisfies BuildOptions

/** Names imported from each specifier; `*` stands for all of them. */
type Imports = ReadonlyMap<string, ReadonlySet<string>>

/** `out`: the folder of the build. */
export async function bundlePackages(imports: Imports, out: string): Promise<void> {
  const { results, patches } = await bundleImports(imports, out)
  patches.assertAllUsed()
  cpSync(ECHARTS, join(out, ECHARTS))
  writeManifest(out, 'echarts', { './dist/*': './dist/*' })
  const inputs = results.flatMap(({ metafile }) => Object.keys(metafile.inputs))
  const folders = bundledFolders([...inputs, ...(await bundleAutocomplete(out))])
  writeLicenses(out, folders)
  writeSbom(out, folders)
}

/** If this plugin were installed, it would bring a second copy of oclif. Returns the bundled files. */
async function bundleAutocomplete(out: string): Promise<string[]> {
  const folder = join('node_modules', AUTOCOMPLETE)
  const { metafile } = await build({
    ...OPTIONS,
    entryPoints: [`${folder}/lib/index.js`, `${folder}/lib/commands/**/*.js`],
    outdir: join(out, folder, 'lib'),
    format: 'esm',
    splitting: true,
    external: ['@oclif/core'],
    banner: { js: REQUIRE },
  })
  for (const file of ['package.json', 'oclif.manifest.json'])
    cpSync(join(folder, file), join(out, folder, file))
  return Object.keys(metafile.inputs)
}

/** Bundles only the imported names. */
export async function bundleImports(imports: Imports, out: string) {
  const outdir = join(out, 'node_modules')
  const scopes = Map.groupBy(imports.keys(), (specifier) => specifier.split('/')[0])
  const patches = readPatches('packaging/patches', 'node_modules')
  const results = await Promise.all([
    build({ ...OPTIONS, entryPoints: [GRPC], outfile: join(outdir, GRPC, 'index.js') }),
    ...[...scopes].map(([scope, specifiers]) =>
      build({
        ...OPTIONS,
        entryPoints: specifiers.map((name) => ({ in: name, out: `${name}/index` })),
        outdir,
        outExtension: { '.js': '.mjs' },
        format: 'esm',
        splitting: true,
        chunkNames: `${scope}/chunks/[hash]`,
        external: [GRPC],
        banner: { js: scope === '@oclif' || scope === 'zod' ? REQUIRE + PRIVATE_GLOBALS : REQUIRE },
        define: { __dirname: 'import.meta.dirname' },
        plugins: [entryModules(imports), patches.plugin, requireBuiltins],
      }),
    ),
  ])
  for (const [name, specifiers] of Map.groupBy(imports.keys(), packageName)) {
    const paths = specifiers.map((specifier) => specifier.replace(name, '.'))
    writeManifest(out, name, Object.fromEntries(paths.map((path) => [path, `${path}/index.mjs`])))
  }
  writeManifest(out, GRPC, { '.': './index.js' })
  return { results, patches }
}

/** What these modules of a build import from the bundled packages. A module that the build lacks imports nothing. */
export function importsIn(out: string, modules: readonly string[]): Imports {
  const paths = modules.toSorted().map((module) => join(out, module))
  const code = paths.filter(existsSync).map((path) => readFileSync(path, 'utf8'))
  const imports = new Map<string, Set<string>>()
  for (const [, named = '*', local, from, dynamic] of code.join('\n').matchAll(IMPORT)) {
    const specifier = from ?? dynamic ?? ''
    if (!BUNDLED.test(specifier)) continue
    const list = local === undefined ? named : 'default'
    const names = list.split(',').flatMap((entry) => /\S+/.exec(entry)?.[0] ?? [])
    imports.set(specifier, new Set([...(imports.get(specifier) ?? []), ...names]))
  }
  return imports
}

/** Each entry point exports only the imported names, so that the rest is tree-shaken. */
function entryModules(imports: Imports): Plugin {
  const namespace = 'entry'
  return {
    name: namespace,
    setup({ onResolve, onLoad }) {
      onResolve({ filter: BUNDLED }, ({ kind, path }) =>
        kind === 'entry-point' ? { path, namespace } : undefined,
      )
      onLoad({ filter: /./, namespace }, async ({ path }) => {
        const used = [...(imports.get(path) ?? [])]
        const names = used.includes('*') ? await namedExports(path) : used
        return { contents: `export { ${names.join()} } from '${path}'`, resolveDir: ROOT }
      })
    },
  }
}

async function namedExports(specifier: string): Promise<string[]> {
  const interop = ['default', '__esModule', 'module.exports']
  return Object.keys(await import(specifier)).filter((name) => !interop.includes(name))
}

/** Importing a built-in module evaluates its lazy exports: node:http then loads undici into every agent. */
const requireBuiltins: Plugin = {
  name: 'builtin',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[a-z]/ }, ({ kind, path }) =>
      isBuiltin(path) && kind === 'import-statement'
        ? { path, namespace: 'builtin', sideEffects: false }
        : undefined,
    )
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}')`,
    }))
  },
}

function packageName(specifier: string): string {
  return PACKAGE_NAME.exec(specifier)?.[0] ?? specifier
}

function readManifest(folder: string): { name: string; version: string; license: string } {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}

function writeManifest(out: string, name: string, exports: Readonly<Record<string, string>>): void {
  const { version, license } = readManifest(join('node_modules', name))
  writeFileSync(
    join(out, 'node_modules', name, 'package.json'),
    JSON.stringify({ name, version, license, exports }),
  )
}

function bundledFolders(inputs: readonly string[]): string[] {
  const bundled = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [])
  return [...new Set([...bundled, ...IN_ECHARTS.map((name) => `node_modules/${name}`)])].sort()
}

/** Packages with identical license files are listed together, above one copy of the text. */
function writeLicenses(out: string, folders: readonly string[]): void {
  const textOf = (folder: string): string =>
    globSync(`${folder}/{LICENSE,LICENSE.*,license,license.*,licenses/*,NOTICE*}`)
      .map((file) => readFileSync(file, 'utf8'))
      .join('\n\n')
  const sections = [...Map.groupBy(folders, textOf)].map(([text, alike]) => {
    const titles = alike
      .map(readManifest)
      .map(({ name, version, license }) => `==== ${name} ${version} (${license})`)
    return `${titles.join('\n')}\n\n${text}`
  })
  writeFileSync(join(out, 'THIRD-PARTY-LICENSES.txt'), sections.join('\n\n'))
}

/** A CycloneDX bill of materials. A user's lock file and `npm sbom` do not list the bundled packages. */
function writeSbom(out: string, folders: readonly string[]): void {
  const componentOf = (folder: string) => {
    const { name, version, license } = readManifest(folder)
    const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`
    const licenses = [{ expression: license }]
    return { type: 'library', 'bom-ref': purl, name, version, purl, licenses }
  }
  const components = new Map(folders.map(componentOf).map((one) => [one.purl, one]))
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { ...componentOf('.'), type: 'application' } },
    components: [...components.values()],
  }
  writeFileSync(join(out, 'sbom.cdx.json'), JSON.stringify(sbom, null, 1))
}
