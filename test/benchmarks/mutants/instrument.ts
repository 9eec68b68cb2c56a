/** Makes every mutant of some files with Stryker's instrumenter. Each is behind a switch, so one copy holds them all. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire, stripTypeScriptTypes } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

export type Mutant = {
  readonly id: string
  readonly fileName: string
  readonly mutatorName: string
  readonly replacement: string
  /** Lines and columns start at 0. */
  readonly location: { readonly start: { readonly line: number; readonly column: number } }
}

const PACKAGE = '@stryker-mutator/instrumenter'
export const STRYKER_VERSION = '10.1.1'
/** Only this benchmark needs Stryker, so it is not among the project's packages. */
const CACHE = resolve(`node_modules/.cache/stryker-${STRYKER_VERSION}`)

/** Writes the instrumented files to the same paths below `copy`, as JavaScript. */
export async function instrument(files: readonly string[], copy: string): Promise<Mutant[]> {
  const { Instrumenter } = await importStryker()
  const silent = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false }
  const result = await new Instrumenter(silent).instrument(
    files.map((name) => ({ name, content: readFileSync(name, 'utf8'), mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [] },
  )
  for (const { name, content } of result.files) {
    mkdirSync(dirname(join(copy, name)), { recursive: true })
    // Counting what runs takes longer than the code itself, and is needed only once.
    const switched = content.replace(/\bstryCov_\w+\("/g, '__stryker__.isCovering && $&')
    writeFileSync(join(copy, name), stripTypeScriptTypes(switched))
  }
  return result.mutants
}

function importStryker() {
  // npm writes its lockfile last.
  if (!existsSync(join(CACHE, 'package-lock.json'))) {
    console.error(`Installing ${PACKAGE} into ${CACHE}.`)
    mkdirSync(CACHE, { recursive: true })
    const flags = [
      '--prefix',
      CACHE,
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      '--loglevel=error',
    ]
    execFileSync('npm', ['install', ...flags, `${PACKAGE}@${STRYKER_VERSION}`], {
      stdio: 'inherit',
    })
  }
  return import(pathToFileURL(createRequire(join(CACHE, 'package.json')).resolve(PACKAGE)).href)
}
