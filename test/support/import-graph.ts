/** The imports between the files of a source tree. */
import { join, normalize } from 'node:path/posix'
import { importsOf, modulesIn, type SourceTree } from './source-tree.ts'

/** Resolves a file's relative imports to paths from the repository root. */
export function relativeImports(path: string, text: string): string[] {
  return importsOf(text)
    .filter((specifier) => specifier.startsWith('.'))
    .map((specifier) => normalize(join(path, '..', specifier)))
}

/** Finds import cycles by depth-first search in file name order. Reports one for each import that closes a cycle. */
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
