/**
 * A module of ours with all that it imports as one script, for pages may fetch nothing. Each module
 * becomes a function that returns its exports, so names stay as private as they are in the source. It
 * knows the forms of import and export that our modules have, and refuses any other.
 */
import { readFileSync } from 'node:fs'
import nodeModule from 'node:module'

const IMPORT = /^import \{([^}]*)\} from '(\.[^']+)'/gm
const EXPORT = /^export (?=(?:async )?(?:function\*?|class|const) (\w+))/gm
const OTHER_FORM = /^(?:import|export)\b.*/m

/** An expression: its value is what the module exports. */
export function pageScript(entry: URL): string {
  const modules: string[] = []
  const places = new Map<string, number>()

  /** Adds a module after those that it imports, and returns its place. */
  function add(module: URL): number {
    const known = places.get(module.href)
    if (known !== undefined) return known
    const exported: string[] = []
    const imports: string[] = []
    const text = readScript(module)
      .replace(IMPORT, (_, names: string, path: string) => {
        const place = add(new URL(path, module))
        imports.push(`const {${names.replaceAll(' as ', ': ')}} = modules[${place}];`)
        return ''
      })
      .replace(EXPORT, (_, name: string) => {
        exported.push(name)
        return ''
      })
    const refused = OTHER_FORM.exec(text)
    if (refused !== null) throw new Error(`${module.pathname}: no page can have ${refused[0]}`)
    places.set(module.href, modules.length)
    const body = [...imports, text].join('\n')
    return modules.push(`(() => {\n${body}\nreturn { ${exported.join(', ')} }\n})()`) - 1
  }

  add(entry)
  const lines = modules.map((module, place) => `modules[${place}] = ${module}`)
  return `(() => {\n'use strict'\nconst modules = []\n${lines.join('\n')}\nreturn modules.at(-1)\n})()`
}

/** The text as a browser can run it, be it source or compiled. */
function readScript(module: URL): string {
  const text = readFileSync(module, 'utf8')
  return module.pathname.endsWith('.ts')
    ? withoutTypes(text)
    : text.replace(/^\/\/# sourceMappingURL=.*$/m, '')
}

/** As Node does it when it runs our source, but without saying each time that this is experimental. */
function withoutTypes(text: string): string {
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return nodeModule.stripTypeScriptTypes(text)
  } finally {
    process.emitWarning = emitWarning
  }
}
