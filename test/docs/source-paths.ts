/** Finds the source files and folders that a README names in backticks, but that do not exist. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** A source file, a folder, or any path from the root. Other files, such as `record.json`, are usually output. */
const SOURCE_PATH =
  /\w\.(?:ts|js|go|rs|py|java|sh)$|\w\/$|^(?:agent|analysis|harness|packaging|test)\//
/** Build output, absolute paths, and bare extensions such as `.d.ts`. */
const NOT_SOURCE = /^(?:dist\/|\/|\.\w)/

/** A path is relative to the README's folder, to the root, or to the folder of an earlier path in its paragraph or table row. */
export function missingPaths(folder: string, markdown: string): string[] {
  const missing: string[] = []
  for (const passage of markdown.split(/\n(?=\n|\||- )/)) {
    const bases = new Set([folder, '.'])
    for (const [, name] of passage.matchAll(/`([\w./-]+)`/g)) {
      if (!SOURCE_PATH.test(name) || NOT_SOURCE.test(name)) continue
      const found = [...bases].map((base) => join(base, name)).find((path) => existsSync(path))
      if (found === undefined) missing.push(name)
      else bases.add(name.endsWith('/') ? found : dirname(found))
    }
  }
  return missing
}
