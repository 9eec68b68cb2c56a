/**
 * Points a compiled module at fallbacks/ for the Node 24 APIs that Node 20 and 22 lack. Each fallback is
 * the native API where that exists. Global polyfills are not an option: the library must leave its
 * host process unchanged.
 */
import { dirname, relative, sep } from 'node:path'

const FALLBACKS = 'dist/packaging/fallbacks'

const STATIC_METHOD = /\b(?:(?:Map|Object)\.groupBy|Promise\.withResolvers|RegExp\.escape)(?=\()/g
const STACK = /(?<=\bnew )(?:Async)?DisposableStack\b/g
const WEB_SOCKET = /(?<=\bnew )WebSocket\b/g
const BUILTIN_IMPORT = /^import \{([^}]*)\} from ['"]node:[\w/]+['"];/gm
/** The fallback module for each named import from Node. */
const NODE_EXPORTS: ReadonlyMap<string, string> = new Map([
  ['findPackageJSON', 'find-package-json'],
  ['glob', 'glob'],
  ['globSync', 'glob'],
  ['setFlagsFromString', 'v8-flags'],
])

/** Statements keep their line and column, so the compiler's source maps stay valid. */
export function withFallbacks(code: string, path: string): string {
  const folder = relative(dirname(path), FALLBACKS).replaceAll(sep, '/')
  const imports = new Map<string, Set<string>>()
  const use = (name: string, module: string): string => {
    imports.set(module, (imports.get(module) ?? new Set<string>()).add(name))
    return name
  }
  const body = code
    .replace(STATIC_METHOD, (name) => use(name.replace('.', '_'), 'static-methods'))
    .replace(STACK, (name) => use(name, 'disposable-stack'))
    .replace(WEB_SOCKET, (name) => use(name, 'web-socket'))
    .replace(BUILTIN_IMPORT, (statement, list: string) => {
      const kept: string[] = []
      for (const name of list.split(',')) {
        const module = NODE_EXPORTS.get(name.trim())
        if (module === undefined) kept.push(name)
        else use(name.trim(), module)
      }
      return statement.replace(list, kept.join())
    })
  const added = [...imports].map(
    ([module, names]) => `import { ${[...names].join(', ')} } from '${folder}/${module}.js';\n`,
  )
  // Imports are hoisted, so they can follow the code.
  return body.replace(/^(?=\/\/# sourceMappingURL=)/m, added.join(''))
}
