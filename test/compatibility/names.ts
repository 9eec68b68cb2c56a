/** The warning codes and environment variables of a checkout. Scripts and member programs depend on both. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const SOURCES = ['{agent,analysis,harness,packaging}/**/*.{ts,js,go,rs,java,py,sh}', 'action.yml']
const COMMENT = /\/\*\*[\s\S]*?\*\/|^\s*(?:\/\/|# ).*/gm
const VARIABLE = /\b(?:SWIMBENCH|OTEL|XDG)_[A-Z_]*[A-Z]\b/g

export async function readNames(root: string): Promise<string[]> {
  const findings = await import(join(root, 'analysis/records/findings/finding.ts'))
  const codes = findings.FINDING_KINDS.flatMap((kind) => [
    kind,
    ...(findings.declarationOf(kind).storedAs ?? []),
  ])
  const variables = globSync(SOURCES, { cwd: root }).flatMap(
    (path) => readFileSync(join(root, path), 'utf8').replace(COMMENT, '').match(VARIABLE) ?? [],
  )
  const names = [
    ...codes.map((code) => `warning ${code}`),
    ...variables.map((name) => `variable ${name}`),
  ]
  return [...new Set(names)].sort()
}
