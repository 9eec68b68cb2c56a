/** Removes the declaration files that no export of the package refers to. The `exports` map keeps users from importing them. */
import { globSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'

const RELATIVE_MODULE = /(?:\bfrom|\bimport)\s*\(?\s*['"](\.[^'"]*)\.[jt]s['"]/g

export function pruneDeclarations(): void {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>
  }
  const used = new Set(
    Object.values(exports).flatMap((entry) =>
      typeof entry === 'string' ? [] : normalize(entry.types),
    ),
  )
  // A set's iterator also visits the entries that are added meanwhile.
  for (const path of used) {
    for (const [, module] of readFileSync(path, 'utf8').matchAll(RELATIVE_MODULE))
      used.add(join(dirname(path), `${module}.d.ts`))
  }
  for (const path of globSync('dist/{agent,analysis,harness}/**/*.d.ts')) {
    if (!used.has(path)) rmSync(path)
  }
}
