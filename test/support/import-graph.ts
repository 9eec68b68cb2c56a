/** The imports between the files of a source tree. */
import { join, normalize } from 'node:path/posix'
import { importsOf, modulesIn, type SourceTree } from './source-tree.ts'

/** `folder/a.ts imports folder/b.ts`, resolved, for every relative import. */
export function relativeImports(path: string, text: string): string[] {
  return importsOf(text)
    .filter((specifier) => specifier.startsWith('.'))
    .map((specifier) => normalize(join(path, '..', specifier)))
}

/** One circle for each import that closes one, walking from file to file in the order of their names. */
export function circlesIn(tree: SourceTree, layers: readonly string[]): string[] {
  const modules = new Map(modulesIn(tree, ...layers).sort())
  const done = new Set<string>()
  const circles: string[] = []
  const visit = (path: string, way: readonly string[]) => {
    const met = way.indexOf(path)
    if (met >= 0) circles.push([...way.slice(met), path].join(' → '))
    if (met >= 0 || done.has(path)) return
    for (const target of relativeImports(path, modules.get(path) ?? '')) {
      visit(target, [...way, path])
    }
    done.add(path)
  }
  for (const path of modules.keys()) visit(path, [])
  return circles
}
