/** The project's own text files in memory, for tests that look at the source. */
import { glob, readFile } from 'node:fs/promises'
import { sep } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Text by path from the project's root, with forward slashes. */
export type SourceTree = ReadonlyMap<string, string>

const PATTERNS = [
  '*.{md,json,ts}',
  'setup.sh',
  '.ci/*',
  '{agent,analysis,harness,test}/**/*.{ts,md}',
  '{results,traces}/*.md',
]
/** Generated files: tool output in the fixtures, and npm's lock file. */
const NOT_OURS = /^test\/fixtures\/|^package-lock\.json$/

export async function readSourceTree(root: URL): Promise<SourceTree> {
  const folder = fileURLToPath(root)
  const tree = new Map<string, string>()
  for await (const found of glob(PATTERNS, { cwd: folder })) {
    const path = found.split(sep).join('/')
    if (!NOT_OURS.test(path)) tree.set(path, await readFile(new URL(path, root), 'utf8'))
  }
  return tree
}

/** TypeScript files under a folder. */
export function modulesIn(tree: SourceTree, ...folders: readonly string[]): [string, string][] {
  return [...tree].filter(
    ([path]) => path.endsWith('.ts') && folders.some((folder) => path.startsWith(`${folder}/`)),
  )
}

/** The specifiers of a module's static imports, dynamic imports and re-exports, unresolved. */
export function importsOf(text: string): string[] {
  const found = withoutComments(text).matchAll(/\b(?:from|import)\s*\(?\s*'([^'\n]+)'/g)
  return [...found].map(([, specifier = '']) => specifier)
}

/** An approximation that suffices for word searches: `//` inside a string, as in a URL, also cuts off the line. */
export function withoutComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/\/\/.*$/gm, '')
}
