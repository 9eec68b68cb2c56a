/** Writes the declaration files that the package's exports refer to. The `exports` map keeps users from importing others. */
import { globSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join, normalize, relative } from 'node:path'
import { DIST, runCompiler } from './compile.ts'

const RELATIVE_MODULE = /(?:\bfrom|\bimport)\s*\(?\s*['"](\.[^'"]*)\.[jt]s['"]/g

export function writeDeclarations(): void {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>
  }
  const used = new Set(
    Object.values(exports).flatMap((entry) =>
      typeof entry === 'string' ? [] : normalize(entry.types),
    ),
  )
  const entries = [...used].map((path) => relative(DIST, path).replace(/\.d\.ts$/, '.ts'))
  // Without its internal member, a good `Mark` is the plain text that programs have always written.
  runCompiler(entries, DIST, { emitDeclarationOnly: true, stripInternal: true })
  // A set's iterator also visits the entries that are added meanwhile.
  for (const path of used) {
    for (const [, module] of readFileSync(path, 'utf8').matchAll(RELATIVE_MODULE))
      used.add(join(dirname(path), `${module}.d.ts`))
  }
  for (const path of globSync('dist/{agent,analysis,harness}/**/*.d.ts')) {
    if (!used.has(path)) rmSync(path)
  }
}
